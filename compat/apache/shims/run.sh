#!/usr/bin/env bash
# run.sh [PART...]: the tools that the program answers to print what Apache's own print, on a broker of ours each; the part `cluster`, on several.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
PYTHONPATH=tests/lib:compat/apache/shims exec python3 compat/apache/shims/check_all.py "$@"
