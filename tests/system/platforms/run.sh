#!/usr/bin/env bash
# run.sh [NAME[:CASE]...]: runs the checks NAME.check of this folder, or all of them, one at a time.  Closing line: `N passed, N failed`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

if (($# == 0)); then
  checks=(tests/system/platforms/*.check)
  checks=("${checks[@]##*/}")
  set -- "${checks[@]%.check}"
fi
for wanted; do
  [[ -x tests/system/platforms/${wanted%%:*}.check ]] ||
    { echo "there is no platform ${wanted%%:*}; there are: $(basename -s .check tests/system/platforms/*.check | xargs)" >&2; exit 2; }
done

passed=0 failed=0
for wanted; do
  IFS=: read -ra words <<<"$wanted"
  echo "=== $wanted"
  started=$SECONDS
  if "tests/system/platforms/${words[0]}.check" "${words[@]:1}"; then
    passed=$((passed + 1))
    echo "$wanted: passed in $((SECONDS - started)) s"
  else
    failed=$((failed + 1))
    echo "$wanted: FAILED"
  fi
done
echo "$passed passed, $failed failed"
((failed == 0))
