#!/usr/bin/env bash
# run.sh [python|java]: these two suites of this folder, on $ODRADEK or the release build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source compat/lib/python_package.sh
source compat/lib/jvm_packages.sh

[[ ${1:-} == java ]] || run_pytest examples/testing/python
[[ ${1:-} == python ]] || run_junit examples/testing/java/*.java
