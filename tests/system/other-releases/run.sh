#!/usr/bin/env bash
# run.sh: clients find the release that `odradek dev --as-version` names, and work with it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

venv other-releases kafka-python==3.0.13 confluent-kafka==2.16.2
PYTHONPATH=tests/lib exec "$python" tests/system/other-releases/check_releases.py "$@"
