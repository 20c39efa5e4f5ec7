#!/usr/bin/env bash
# run.sh [--write VERSION]: data of earlier format versions opens whole.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
PYTHONPATH=tests/lib exec "$python" tests/system/upgrade/check_upgrade.py "$@"
