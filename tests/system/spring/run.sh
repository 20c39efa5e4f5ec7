#!/usr/bin/env bash
# run.sh [boot4|boot3|older|order|attach|example|example4]...: odradek-spring, in copies of examples/testing/spring; by default boot4, boot3, order and attach.
#   boot4, boot3  the example and the tests of this folder, with this release of Spring Boot
#   older         the example with Spring Boot 3.1 to 3.4
#   order         the warning if Apache Kafka's broker comes first among the dependencies
#   attach        the example's two contexts, on a broker that already runs
#   example       the example alone, with Spring Boot 4 and 3; example4 takes only 4
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/jvm_packages.sh

jvm_packages
export ODRADEK_REPOSITORY=$repository
here=tests/system/spring
outside=$(mktemp -d)
trap 'rm -rf "$outside"' EXIT
project=$outside/project
tests=$project/src/test/java/example
boot3=3.5.16
spring_kafka='<groupId>org.springframework.kafka</groupId>'
order_warning="starts Apache Kafka's broker, not Odradek"

# Maven takes a release that it has seen for unchanged. So ours is deleted before each run, in a local repository that no other suite uses.
downloads=${ODRADEK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/odradek}/maven-spring
mkdir -p "$downloads"

wrapper=()  # a command that runs Maven

maven_test() (
  cd "$project"
  flock -n 9 || { echo "waiting for another run that uses $downloads"; flock 9; }
  rm -rf "$downloads/io/odradek"
  timeout 900 "${wrapper[@]}" mvn -B -Dmaven.repo.local="$downloads" test >"$outside/log" 2>&1 </dev/null 9>&-
) 9>"$downloads.lock"

fail() {
  tail -150 "$outside/log"
  grep '^Caused by' "$outside/log" || true  # the summary of a context that fails to load lacks the cause
  echo "$1" >&2
  exit 1
}

expect_output() { grep -F -m1 "$1" "$outside/log" || fail "the output lacks: $1"; }

passes() {
  maven_test || fail "the tests have failed"
  grep 'Tests run:' "$outside/log"
}

passes_on_odradek() {
  passes
  if grep -F "$order_warning" "$outside/log"; then fail "there is a warning without a reason"; fi
}

copy_example() {  # [RELEASE-OF-BOOT-3]
  echo "Spring Boot ${1:-4}"
  rm -rf "$project"
  cp -r examples/testing/spring "$project"
  # Spring Boot 3 has no starter for Kafka, and up to 3.3 it cannot read classes of Java 25.
  [[ $# == 0 ]] || sed -i -e "/<parent>/,/<\/parent>/s/<version>[^<]*/<version>$1/; s/starter-kafka/starter/; s/<java.version>[^<]*/<java.version>17/" \
    -e "/<dependencies>/a <dependency>$spring_kafka<artifactId>spring-kafka</artifactId></dependency>" "$project/pom.xml"
}

add_tests() {
  cp -r tests/system/fixtures/seed "$here/broker.properties" "$project"
  cp "$here"/*.java "$tests"
  sed -i '/odradek-spring/{p;s//odradek-junit5/}' "$project/pom.xml"
}

example4() { copy_example; passes_on_odradek; }

example() { example4; copy_example "$boot3"; passes_on_odradek; }

boot4() { copy_example; add_tests; passes_on_odradek; }

boot3() { copy_example "$boot3"; add_tests; cp "$here"/boot3/*.java "$tests"; passes_on_odradek; }

# @EmbeddedKafka starts the KRaft kind by default only with Spring Boot 3.2.
older() {
  for release in 3.4.13 3.3.13 3.2.12; do
    copy_example "$release"
    passes_on_odradek
  done
  copy_example 3.1.12
  if maven_test; then fail "spring-kafka-test 3.0 works now: remove its refusal"; fi
  expect_output 'spring-kafka-test to 3.2.10'
  local newer="<dependency>$spring_kafka<artifactId>spring-kafka-test</artifactId><version>3.2.10</version></dependency>"
  sed -i "/<repositories>/i <dependencyManagement><dependencies>$newer</dependencies></dependencyManagement>" "$project/pom.xml"
  rm -r "$project/target"
  passes_on_odradek
}

# @EmbeddedOdradek works in either order.
warns_with_apache_first() {
  sed -i "/<dependencies>/a <dependency>$spring_kafka<artifactId>spring-kafka-test</artifactId><scope>test</scope></dependency>" "$project/pom.xml"
  passes
  expect_output "$order_warning"
}

order() {
  copy_example; warns_with_apache_first
  copy_example "$boot3"; warns_with_apache_first
}

attach() {
  local wrapper=("$ODRADEK" run --env ODRADEK_FIXTURES=attach --set num.partitions=2 --set group.initial.rebalance.delay.ms=0
    --set offsets.topic.num.partitions=1 --set transaction.state.log.num.partitions=1 --set share.coordinator.state.topic.num.partitions=1 --)
  example
}

[[ $# -gt 0 ]] || set -- boot4 boot3 order attach
for part in "$@"; do
  case $part in
    boot4 | boot3 | older | order | attach | example | example4) "$part" ;;
    *) sed -n '2,7s/^# //p' "$here/run.sh" >&2; exit 2 ;;
  esac
done
echo "$# passed, 0 failed"  # a part that fails ends the script
