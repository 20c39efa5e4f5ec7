#!/usr/bin/env bash
# bulk.sh [FOLDER]: a bulk load is ended by a stop or by kill -9, and Odradek or Apache Kafka goes on; see bulk.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

venv "confluent-kafka-2.16.2" "confluent-kafka==2.16.2"
PYTHONPATH=tests/lib exec "$python" compat/apache/interchange/bulk.py "$@"
