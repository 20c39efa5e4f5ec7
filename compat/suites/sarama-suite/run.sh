#!/usr/bin/env bash
# run.sh [--record] [TEST...]: Sarama's functional tests against three nodes (BROKER=odradek or apache).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/golang.sh

folder=$PWD/build/compat/golang
program=$folder/sarama.test proxy=$folder/toxiproxy
if [[ ! -x $program || compat/clients/sarama/go.mod -nt $program || compat/suites/sarama-suite/go.mod -nt $proxy ]]; then
  mkdir -p "$folder"
  go=$(golang_command)
  (cd compat/suites/sarama-suite && "$go" build -mod=readonly -o "$proxy" github.com/Shopify/toxiproxy/v2/cmd/server) >&2
  # The tests are in the module, whose own go.mod pins what they need.
  (cd compat/clients/sarama && "$go" mod download && cd "$("$go" list -m -f '{{.Dir}}' github.com/IBM/sarama)" && "$go" test -c -tags functional -o "$program" .) >&2
  touch "$program" "$proxy"
fi
PYTHONPATH=tests/lib:tests/system/three-nodes exec python3 compat/suites/sarama-suite/suite.py "$program" "$@"
