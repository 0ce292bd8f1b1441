name: Advisories

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "23 5 * * 1"

permissions:
  contents: read

jobs:
  plugin-jars:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/languages
      - uses: ./.github/actions/cache
      - name: Package the plugin jars, each with its bill of materials
        run: JAVA_HOME="$JAVA_HOME_25_X64" mvn -B -ntp -T 2 -DskipTests package
      - name: Check what they hold against the published advisories
        run: |
          go install github.com/google/osv-scanner/v2/cmd/osv-scanner@v2.7.1
          release/sbom/check "$(go env GOPATH)/bin/osv-scanner"
