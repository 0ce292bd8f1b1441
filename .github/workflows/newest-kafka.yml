# The sinks reach some internals of Connect by reflection; see docs/support.md. This finds a release that changes them.
name: Newest Kafka

on:
  schedule:
    - cron: "17 4 * * 3"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  internals:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/languages
      - uses: ./.github/actions/cache
      - name: Build with Kafka's newest release, and test on its stock workers
        run: |
          export PATH="$PATH:$CONDA/bin" JAVA_HOME="$JAVA_HOME_25_X64"
          .ci/install release
          mvn -B -ntp -N versions:update-property -Dproperty=kafka.version -DgenerateBackupPoms=false
          grep '<kafka.version>' pom.xml
          mvn -B -ntp install -DskipTests -Derrorprone=-g -Dspotless.check.skip
          mvn -B -ntp -pl brokers/common,conformance/compatibility,release verify --fail-at-end \
            -Dtest='WorkerInternalsTest,RetentionWatchTest,OpenTransactionsTest,CommittedReadsTest' \
            -Dit.test='PublicKafkaIT,WorkerClientsIT,CommittedReadsIT,StockKafkaIT' \
            -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
      - uses: ./.github/actions/logs
        if: always()
        with:
          name: logs
