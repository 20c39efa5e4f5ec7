#!/usr/bin/env bash
# run.sh: franz-go's own tests that log in or connect by TLS (BROKER=odradek or apache).
# run.sh --three [--record] [TEST...]: all that need a broker, against three nodes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/golang.sh

program=$PWD/build/compat/golang/franz-go.test
if [[ ! -x $program || compat/clients/franz-go/go.mod -nt $program ]]; then
  mkdir -p "${program%/*}"
  go=$(golang_command)
  # The tests are in the module, whose own go.mod pins what they need.
  (cd compat/clients/franz-go && "$go" mod download && cd "$("$go" list -m -f '{{.Dir}}' github.com/twmb/franz-go)" && "$go" test -c -o "$program" ./pkg/kgo) >&2
fi
if [[ ${1:-} == --three ]]; then
  PYTHONPATH=tests/lib exec python3 compat/suites/franz-go-suite/three.py "$program" "${@:2}"
fi
PYTHONPATH=tests/lib:tests/system/security:compat/apache/oracle exec python3 compat/suites/franz-go-suite/suite.py "$program"
