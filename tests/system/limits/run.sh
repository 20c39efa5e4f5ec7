#!/usr/bin/env bash
# run.sh: every configured limit at the size that users reach, and one beyond it (BROKER=odradek or apache).
exec "$(dirname "${BASH_SOURCE[0]}")/limits.py" "$@"
