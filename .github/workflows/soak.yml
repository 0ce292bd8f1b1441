name: Soak

on:
  schedule:
    - cron: "41 1 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: ./.github/actions/languages
      - uses: ./.github/actions/cache
      - name: Run all tests in their long form, with a new seed
        timeout-minutes: 330
        run: |
          export PATH="$PATH:$CONDA/bin" JAVA_HOME="$JAVA_HOME_25_X64"
          mapfile -t suites < <(.ci/suite)
          .ci/run -Psoak -Dchaos.seed="$GITHUB_RUN_ID" || status=$?
          .ci/suite "${suites[@]}" -Psoak -Dchaos.seed="$GITHUB_RUN_ID"
          exit "${status:-0}"
      - uses: ./.github/actions/logs
        if: always()
        with:
          name: logs
