#!/usr/bin/env bash
# run.sh: `odradek fault` and `odradek tap` against unchanged clients, on one broker, with security, and on three.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
PYTHONPATH=tests/lib exec "$python" tests/system/faults/check_faults.py
