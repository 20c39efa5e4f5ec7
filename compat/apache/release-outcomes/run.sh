#!/usr/bin/env bash
# run.sh [OPTION...]: real clients have the same outcomes on an emulated release as on the real one. --help lists the options.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

PYTHONPATH=.:tests/lib:compat/apache/oracle:compat/apache/releases exec python3 compat/apache/release-outcomes/check_outcomes.py "$@"
