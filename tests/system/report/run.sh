#!/usr/bin/env bash
# run.sh [STORY...]: the report of what clients did. The story `verdicts` compares it with what happens on Apache Kafka 4.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/jvm.sh

pythons=()
for version in 1.4.7 2.0.2 3.0.13; do
  venv "report-$version" "kafka-python==$version"
  pythons+=(--python "$version=$python")
done
for version in 2.1.5 2.2.15 2.3.0; do
  venv "report-$version" "kafka-python==$version"
  pythons+=(--python-that-probes-once "$version=$python")
done
release=$(<tests/lib/apache_release)
libs=$(tests/lib/jars.sh "kafka-clients-$release" "org.apache.kafka:kafka-clients:$release" org.slf4j:slf4j-simple:1.7.36)
export JAVA_WITH_KAFKA="${jvm[*]} -cp $libs/*"
venv report-findings confluent-kafka==2.16.2 kafka-python==3.0.13
PYTHONPATH=$PWD/tests/lib exec "$python" tests/system/report/check_report.py "${pythons[@]}" "$@"
