#!/usr/bin/env bash
# run.sh [OPTIONS]: a chaos run (chaos.py) with the pinned client library.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
exec "$python" tests/system/chaos/chaos.py "$@"
