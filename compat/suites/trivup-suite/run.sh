#!/usr/bin/env bash
# run.sh [--long]: confluent-kafka-python's integration tests on three brokers that trivup starts from the folder of `odradek shims`.
#
# The tests are those of Debian's source package, because PyPI has none.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/debian_source.sh

sources=$(install_once confluent-kafka-tests 1.7.0 unpack_debian_source python-confluent-kafka 1.7.0)
venv trivup-suite trivup==0.12.2 confluent-kafka==2.0.2 pytest==7.4.4 pytest-timeout==2.3.1 setuptools==65.5.0
PYTHONPATH=tests/lib exec "$python" compat/suites/trivup-suite/suite.py "$sources" "$@"
