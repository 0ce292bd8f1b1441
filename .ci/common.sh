# shellcheck shell=bash
# What .ci/run, .ci/suite and .ci/broker share.

# Java 17, the oldest that the plugins run on, for the workers of Kafka 3. Without it, the JDK that builds runs them.
java=$( (grep -lsE '^JAVA_VERSION="17\.' /usr/lib/jvm/*/release || true) | tail -1)
java=${java%/release}

# These tests keep every core busy; more modules at a time would only slow each other down.
options=(-B -ntp -fae -T2C -Psystem -Dbabelqueue.oldest.java="$java")

# Error Prone on the tests' own code, which mvn verify leaves out.
lint_tests=-Derrorprone.tests='-Xplugin:ErrorProne -Xep:BadImport:OFF -Xep:InlineFormatString:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:NullAway:OFF -XepExcludedPaths:.*/generated-sources/.*'

# Optional copies of BabelQueue's conformance suite; see docs/development/testing.md. The project's own cases always run.
public=${BABELQUEUE_PUBLIC_SUITE:-../shared/conformance}
[ ! -f "$public/manifest.json" ] || options+=(-Dbabelqueue.conformance.public="$public")
published=${BABELQUEUE_PUBLISHED_SUITE:-../shared/conformance-1.14}
[ ! -f "$published/manifest.json" ] || options+=(-Dbabelqueue.conformance.published="$published")

# absent_suites: names each optional copy that this run lacks.
absent_suites() {
  [ -f "$published/manifest.json" ] || echo "BabelQueue's published suite did not run (optional): clone" \
    "https://github.com/BabelQueue/conformance and set BABELQUEUE_PUBLISHED_SUITE to its folder"
  [ -f "$public/manifest.json" ] || echo "our cases were not compared with a copy (optional): BABELQUEUE_PUBLIC_SUITE names none"
}

# printed TAG [SUFFIX]: the lines that tests printed with this tag, each once.
printed() {
  find . -path "*/target/*-reports/*${2:-}-output.txt" -exec grep -ahE "^\[($1)\]" {} + | sort | uniq -c || true
}

# closing_lines LOG
closing_lines() {
  echo "---- closing lines of the test runners"
  grep -aE 'Tests run: [1-9].*(Failures|Errors)' "$1" | grep -v ' -- in ' || true
  grep -aE '^\[(INFO|ERROR)\] (BUILD|Total time)' "$1" || true
}

# failures LOG [SUFFIX]
failures() {
  echo "---- what failed; see $1, and each module's target/*-reports and target/process-logs"
  grep -aE '^\[ERROR\] BabelQueue.* FAILURE|COMPILATION ERROR|Failed to execute goal' "$1" | cut -c1-400 | head -20 || true
  grep -aA12 -E '<<< (FAILURE|ERROR)!' "$1" | cut -c1-300 | head -120 || true
  printed roundtrip "${2:-}"
}
