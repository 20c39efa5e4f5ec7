#!/usr/bin/env bash
# run.sh [DATA_DIR...]: Apache Kafka's DumpLogSegments reads what the stories left behind (BROKER=odradek or apache).
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && PYTHONPATH=tests/lib exec python3 compat/suites/dump-log/check_dump.py "$@"
