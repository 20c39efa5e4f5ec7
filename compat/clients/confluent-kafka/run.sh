#!/usr/bin/env bash
# run.sh VERSION setup | ROLE...: confluent-kafka, which is librdkafka in Python.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

version=$1; shift
venv "confluent-kafka-$version" "confluent-kafka==$version"
[[ $1 != defaults ]] || PYTHONPATH=tests/lib exec "$python" compat/clients/confluent-kafka/defaults.py "${@:2}"
[[ $1 == setup ]] || PYTHONPATH=tests/lib exec "$python" compat/clients/confluent-kafka/tweets_story.py "$@"
