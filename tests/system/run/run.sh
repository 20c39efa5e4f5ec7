#!/usr/bin/env bash
# run.sh [CHECK...]: `odradek run` around kafka-python, tox, nox, shells and terminals, and its examples in the manual.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
venv run kafka-python==3.0.13 pytest==9.2.0 tox==4.71.1 nox==2026.12.24
PYTHONPATH=$PWD/tests/lib exec "$python" tests/system/run/check_run.py "$@"
