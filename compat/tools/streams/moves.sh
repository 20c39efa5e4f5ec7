#!/usr/bin/env bash
# moves.sh [--seconds N] [--seed S]: Kafka Streams runs exactly-once while replicas move and nodes fail (BROKER=odradek or apache).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
PYTHONPATH=tests/lib exec "$python" compat/tools/streams/check_moves.py "$@"
