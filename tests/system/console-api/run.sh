#!/usr/bin/env bash
# run.sh [--scale] [CHECK...]: the console's JSON API on real brokers, also against hostile pages and clients.
# --scale: its pages with 5,000 topics, 10 million records and records of 10 MB.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

source tests/lib/venv.sh
venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
PYTHONPATH=tests/lib exec "$python" tests/system/console-api/check_api.py "$PWD/build/compat/console-api" "$@"
