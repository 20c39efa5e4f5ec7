#!/usr/bin/env bash
# run.sh: clients over their quotas wait for as long as Apache Kafka 4.3.1 lets them wait (BROKER=odradek or apache).
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && PYTHONPATH=tests/lib exec python3 tests/system/quotas/check_quotas.py "$@"
