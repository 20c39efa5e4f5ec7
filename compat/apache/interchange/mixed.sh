#!/usr/bin/env bash
# mixed.sh [--long] [STORY...]: clusters of Odradek and Apache Kafka nodes; see mixed.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

venv "confluent-kafka-2.16.2" "confluent-kafka==2.16.2"
exec "$python" compat/apache/interchange/mixed.py "$@"
