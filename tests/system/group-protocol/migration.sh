#!/usr/bin/env bash
# migration.sh: a working group moves to the consumer protocol and back, one consumer at a time (BROKER=odradek or apache).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
PYTHONPATH=tests/lib exec "$python" tests/system/group-protocol/check_migration.py "$@"
