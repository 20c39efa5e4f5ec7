#!/usr/bin/env bash
# run.sh [CHECK...]: `odradek run` around kafka-python, shells and terminals, and its examples in the README and the manual.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source compat/lib/venv.sh
venv readme-pytest kafka-python==3.0.12 pytest==8.4.2
PYTHONPATH=$PWD/compat/lib exec "$python" compat/scenarios/run/check_run.py "$@"
