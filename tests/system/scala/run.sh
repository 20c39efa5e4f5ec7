#!/usr/bin/env bash
# run.sh [2.12|2.13|3|example]...: the artifacts for Scala; by default 2.12, 2.13 and 3.
#   2.12, 2.13, 3  odradek-embedded-kafka with this Scala: 2.12 and 2.13 with the oldest kafka-clients, 3 with the newest
#   example        examples/testing/scala outside the clone, with each; needs sbt
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/jvm_packages.sh
source packaging/jvm/scala/compiler.sh

(($#)) || set -- 2.12 2.13 3
for part; do
  [[ $part =~ ^(2\.1[23]|3|example)$ ]] || { sed -n '2,4s/^# //p' "$0" >&2; exit 2; }
  [[ $part != example ]] || command -v sbt >/dev/null || { echo "sbt is not in PATH: conda-forge has it" >&2; exit 1; }
done

version=$("$ODRADEK" --version | awk '{ print $NF }')
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
jvm_packages
(
  flock 9
  ! cmp -s "$repository"/{state,scala-state} || exit 0
  packaging/jvm/scala/build.sh "$version" "$repository"
  cp "$repository"/{state,scala-state}
) 9>"$repository.lock"

suite() {  # SCALA KAFKA-RELEASE
  local libs artifact=odradek-embedded-kafka_$1
  use_scala "$1"
  libs=$(class_path "scala-suite-$1" "org.scalatest:scalatest-funsuite_$1:3.2.19" "org.apache.kafka:kafka-streams:$2" org.slf4j:slf4j-nop:1.7.36)
  libs=$odradek_jars$repository/io/odradek/$artifact/$version/$artifact-$version.jar:$scala_jars:$libs:$library_jar
  mkdir "$work/$1"
  "${scalac[@]}" -classpath "$libs" -d "$work/$1" tests/system/scala/{*,library-"${library_version%%.*}"/*}.scala
  XDG_CACHE_HOME=$work timeout 600 "${jvm[@]}" -cp "$libs:$work/$1" org.scalatest.tools.Runner -oWS -s EmbeddedKafkaTest
}

example() {
  cp -r examples/testing/scala "$work/example"
  (cd "$work/example" && ODRADEK_REPOSITORY=$repository timeout 900 sbt -batch -no-colors +test 'export Test/dependencyClasspath') \
    >"$work/log" 2>&1 </dev/null || { tail -150 "$work/log"; return 1; }
  grep -E 'Tests: succeeded|Passed: Total' "$work/log"
  local apache; apache=$(grep -o 'org/apache/kafka/[^/]*' "$work/log" | sort -u)
  [[ $apache == org/apache/kafka/kafka-clients ]] || { echo "of Apache Kafka the class path must have only the client, but has: $apache" >&2; return 1; }
}

for part; do
  case $part in
    2.12 | 2.13) suite "$part" "$clients_version" ;;
    3) suite 3 "$(<tests/lib/apache_release)" ;;
    example) example ;;
  esac
done
echo "$# passed, 0 failed"  # a part that fails ends the script
