#!/usr/bin/env bash
# run.sh [--apache | NAME...]: seeds, export and import.  --apache: data go from Apache Kafka to Odradek and back.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
venv data 'confluent-kafka[avro,protobuf]==2.16.2'
PYTHONPATH=tests/lib exec "$python" tests/system/data/check_data.py "$@"
