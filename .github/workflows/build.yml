name: Build

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: build-${{ github.ref }}
  cancel-in-progress: true

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The upgrade test builds the last release from its commit.
          fetch-depth: 0
      - uses: ./.github/actions/languages
      - uses: ./.github/actions/cache
      - name: Run the gate
        # Below the job's limit, so that the logs of a run that hangs are kept too.
        timeout-minutes: 80
        run: PATH="$PATH:$CONDA/bin" JAVA_HOME="$JAVA_HOME_25_X64" .ci/run
      - uses: ./.github/actions/logs
        if: always()
        with:
          name: logs
      - name: Keep the files that were tested, for the release
        if: github.ref_type == 'tag'
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: release
          path: release/target/release
          if-no-files-found: error

  quickstart:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: windows-2025, jdk: JAVA_HOME_25_X64, launcher: babelqueue-connect.cmd}
          - {os: macos-26, jdk: JAVA_HOME_25_arm64, launcher: babelqueue-connect}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: pwsh
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Choose JDK 25
        run: Add-Content $env:GITHUB_ENV "JAVA_HOME=$env:${{ matrix.jdk }}"
      - name: Run the quickstart
        run: mvn -q -Pquickstart verify
      - name: Start the command line
        run: ./cli/${{ matrix.launcher }} init source sqs --queue orders
      - name: Show the quickstart's logs
        if: failure()
        run: Get-Content quickstart/target/*.log -Tail 200

  list-suites:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(.ci/suite | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  suite:
    needs: list-suites
    runs-on: ubuntu-24.04
    timeout-minutes: 50
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list-suites.outputs.names) }}
    env:
      SUITE: ${{ matrix.name }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/languages
      - uses: ./.github/actions/cache
      - name: Run the suite
        timeout-minutes: 40
        run: PATH="$PATH:$CONDA/bin" JAVA_HOME="$JAVA_HOME_25_X64" .ci/suite "$SUITE"
      - uses: ./.github/actions/logs
        if: always()
        with:
          name: logs-${{ matrix.name }}

  guarantees:
    needs: [verify, suite, stock-workers]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      actions: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/cache
      - name: Collect the reports of the gate and the suites
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh run download "$GITHUB_RUN_ID" --pattern 'logs*' --dir "$RUNNER_TEMP/logs"
          for folder in "$RUNNER_TEMP"/logs/*; do cp -r "$folder/." .; done
      - name: Check that the tests of each guarantee have run
        run: >-
          JAVA_HOME="$JAVA_HOME_25_X64" mvn -B -ntp -pl conformance/report -am test -Dconformance.partial
          -Dtest=GuaranteeTableTest -Dsurefire.failIfNoSpecifiedTests=false

  # Stock workers of Kafka 3.7 and 3.9 on each older Java that is supported, and of 4.x on Java 25.
  stock-workers:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        java: [17, 21]
    env:
      JDK: JAVA_HOME_${{ matrix.java }}_X64
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/cache
      - name: Install what the tests need
        run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends rabbitmq-server redis-server prometheus
      - name: Build
        run: JAVA_HOME="$JAVA_HOME_25_X64" mvn -B -ntp -T 2 -DskipTests install
      - name: Make a release and try it
        run: JAVA_HOME="$JAVA_HOME_25_X64" mvn -B -ntp -Prelease -pl release verify -Dit.test=StockKafkaIT -Dbabelqueue.oldest.java="${!JDK}"
      - uses: ./.github/actions/logs
        if: always()
        with:
          name: logs-java-${{ matrix.java }}

  # The release command resolves dependencies without those of the tests, which could change a version that is shipped.
  same-libraries:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/cache
      - name: Check that the release has the libraries that the tests run
        run: |
          export JAVA_HOME="$JAVA_HOME_25_X64"
          libraries() { grep -o 'pkg:maven[^"]*' smt/target/*-plugin.cdx.json ./*-connectors/*/target/*-plugin.cdx.json | sort -u; }
          mvn -B -ntp -DskipTests package
          libraries > "$RUNNER_TEMP/tested"
          git clean -qfdx
          mvn -B -ntp -Prelease -DskipTests package
          libraries | diff "$RUNNER_TEMP/tested" -
