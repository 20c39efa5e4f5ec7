#!/usr/bin/env bash
# run.sh [NAME...]: Odradek's own commands, as scripts use them.  Runs check_NAME.py of this folder, or all.  Closing line: `N passed, N failed`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

checks=(tests/system/commands/check_*.py)
(($# == 0)) || checks=("${@/*/tests/system/commands/check_&.py}")
output=$(mktemp)
trap 'rm -f "$output"' EXIT
passed=0 failed=0
for check in "${checks[@]}"; do
  echo "--- $check"
  code=0
  PYTHONPATH=tests/lib python3 "$check" | tee "$output" || code=$?
  read -r right wrong < <(sed -n 's/^\([0-9]*\) passed, \([0-9]*\) failed$/\1 \2/p' "$output" | tail -n 1) || right=0 wrong=1
  passed=$((passed + right)) failed=$((failed + (code != 0 && wrong == 0 ? 1 : wrong)))
done
echo "$passed passed, $failed failed"
((failed == 0))
