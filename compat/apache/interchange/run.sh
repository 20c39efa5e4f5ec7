#!/usr/bin/env bash
# run.sh [ROUNDS]: one data directory, handed to and fro between Odradek and Apache Kafka 4.4.0, two ways each round.  2 rounds
# see every combination; the long form is 10.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

venv "confluent-kafka-2.16.2" "confluent-kafka==2.16.2"
PYTHONPATH=tests/lib exec "$python" compat/apache/interchange/interchange.py "$@"
