#!/usr/bin/env bash
# run.sh [ARGUMENT OF PYTEST...]: what `odradek dev` says when real clients get nowhere, and transactional producers after a reset.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/python_package.sh

NODE_PATH=$(install_once npm-kafkajs kafkajs@2.2.4 npm install --prefix . --no-audit --no-fund --ignore-scripts kafkajs@2.2.4)/node_modules
export NODE_PATH
run_pytest tests/system/hints "$@"
