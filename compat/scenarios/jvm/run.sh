#!/usr/bin/env bash
# run.sh [core|spring|scala|start]...: the packages for the JVM; by default core.
#   core    brokers, clusters, forks and the JUnit extension
#   spring  examples/testing/spring outside the clone, by Maven, with Spring Boot 4 and 3
#   scala   examples/testing/scala outside the clone, with Scala 2.13 and 3; needs sbt
#   start   how soon a broker serves, beside Spring's own
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source compat/lib/jvm_packages.sh

jvm_packages
export ODRADEK_REPOSITORY=$repository
outside=$(mktemp -d)
trap 'rm -rf "$outside"' EXIT
cp -r examples/testing/{spring,scala} "$outside"

# Prints the output only of a failure.
in_copy_of() {  # EXAMPLE COMMAND...
  (cd "$outside/$1" && timeout 900 "${@:2}") >"$outside/log" 2>&1 </dev/null || { tail -150 "$outside/log"; return 1; }
  grep -E 'Tests run:|Tests: succeeded|Passed: Total' "$outside/log"
}

core() { run_junit compat/scenarios/jvm/BrokerTest.java; }

spring() {
  # Maven takes a release that it has seen for unchanged.
  rm -rf ~/.m2/repository/io/odradek
  cp -r compat/scenarios/fixtures/seed "$outside/spring"
  cp compat/scenarios/jvm/{Kit,Seed}Test.java "$outside/spring/src/test/java/example"
  in_copy_of spring mvn -B test
  # Spring Boot 3 has no starter for Kafka, and its @EmbeddedKafka needs Apache's broker.
  rm -r "$outside/spring/target" "$outside"/spring/src/test/java/example/{EmbeddedKafka,Kit}Test.java
  sed -i -e 's/4\.2\.0/3.5.16/; s/starter-kafka/starter/' \
    -e '/<dependencies>/a <dependency><groupId>org.springframework.kafka</groupId><artifactId>spring-kafka</artifactId></dependency>' "$outside/spring/pom.xml"
  in_copy_of spring mvn -B test
}

scala() {
  command -v sbt >/dev/null || { echo "sbt is not in PATH: conda-forge has it" >&2; return 1; }
  in_copy_of scala sbt -batch -no-colors +test
}

start() {
  local libs; libs=$(compat/lib/jars.sh spring-broker org.springframework.kafka:spring-kafka-test:4.0.9 org.slf4j:slf4j-nop:2.0.17)
  timeout 300 java -cp "$odradek_jars$libs/*" compat/scenarios/jvm/StartTimes.java
}

for part in "${@:-core}"; do
  case $part in
    core | spring | scala | start) "$part" ;;
    *) sed -n '2,6s/^# //p' "$0" >&2; exit 2 ;;
  esac
done
echo "$(($# ? $# : 1)) passed, 0 failed"  # a part that fails ends the script
