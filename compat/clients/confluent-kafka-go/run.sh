#!/usr/bin/env bash
# run.sh VERSION setup | ROLE...: confluent-kafka-go.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/golang.sh

version=$1; shift
golang compat/clients/confluent-kafka-go github.com/confluentinc/confluent-kafka-go/v2 "$version"
[[ $1 == setup ]] || exec "$program" "$@"
