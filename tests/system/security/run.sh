#!/usr/bin/env bash
# run.sh [CLIENT@VERSION...]: clients log in by TLS and SASL, and get their own errors where they may not (BROKER=odradek or apache).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
export PYTHONPATH=tests/lib:compat/apache/oracle
if (($# == 0)); then
  python3 tests/system/security/check_token_keys.py
  [[ ${BROKER:-odradek} == apache ]] || python3 tests/system/security/check_secrets.py
  [[ ${BROKER:-odradek} == apache ]] || python3 tests/system/security/check_own_logins.py
  [[ ${BROKER:-odradek} == apache ]] || python3 tests/system/security/check_defaults.py
  [[ ${BROKER:-odradek} == apache ]] || python3 tests/system/security/check_stale_log.py
  if [[ ${BROKER:-odradek} != apache ]]; then
    source tests/lib/venv.sh
    venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
    "$python" tests/system/security/check_manual.py
  fi
  python3 tests/system/security/check_story.py
fi
exec python3 tests/system/security/check_security.py "$@"
