#!/usr/bin/env bash
# run.sh [python|node|java]: these three suites of this folder, on $ODRADEK or the release build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source tests/lib/python_package.sh
source tests/lib/npm_package.sh
source tests/lib/jvm_packages.sh

[[ ${1:-} =~ ^(python|node|java)?$ ]] || { echo "the suites are python, node and java, not $1" >&2; exit 2; }
[[ ${1:-python} != python ]] || run_pytest examples/testing/python
[[ ${1:-node} != node ]] || run_node --test examples/testing/node/orders.test.js
[[ ${1:-java} != java ]] || run_junit examples/testing/java/*.java
