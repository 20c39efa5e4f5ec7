#!/usr/bin/env bash
# live_groups.sh: the coordinators of working groups move from Apache Kafka to Odradek and back; see live_groups.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

venv "confluent-kafka-2.16.2" "confluent-kafka==2.16.2"
PYTHONPATH=tests/lib:compat/apache/oracle:tests/system/three-nodes exec "$python" compat/apache/interchange/live_groups.py "$@"
