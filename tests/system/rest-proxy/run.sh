#!/usr/bin/env bash
# run.sh [ARGUMENT OF PYTEST...]: the REST proxy's v2 and v3 beside confluent-kafka, its limits, its logins, and the ways to start it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/python_package.sh

pytest_venv=(schema-registry 'confluent-kafka[avro,json,protobuf]==2.16.2' pytest==9.2.0)
run_pytest tests/system/rest-proxy "$@"
