#!/usr/bin/env bash
# run.sh VERSION setup | ROLE...: a Scala 2.13 program on kafka-clients VERSION, compiled without sbt.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/jvm.sh

scala=2.13.18
version=$1; shift
libs=$(tests/lib/jars.sh "scala-kafka-$version" "org.scala-lang:scala-library:$scala" \
  "org.apache.kafka:kafka-clients:$version" org.slf4j:slf4j-simple:1.7.36)
classes=build/compat/scala/$version
if [[ ! -e $classes/complete || -n $(find compat/clients/scala -name '*.scala' -newer "$classes/complete") ]]; then
  compiler=$(tests/lib/jars.sh "scala-$scala" "org.scala-lang:scala-compiler:$scala")
  mkdir -p "$classes"
  java -cp "$compiler/*" scala.tools.nsc.Main -cp "$(echo "$libs"/*.jar | tr ' ' :)" -d "$classes" compat/clients/scala/*.scala
  touch "$classes/complete"
fi
[[ $1 != defaults ]] || exec "${jvm[@]}" -cp "$libs/*:$classes" Defaults "${@:2}"
[[ $1 == setup ]] || exec "${jvm[@]}" -cp "$libs/*:$classes" TweetsStory "$@"
