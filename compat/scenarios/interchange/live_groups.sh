#!/usr/bin/env bash
# live_groups.sh: the coordinators of working groups move from Apache Kafka to Odradek and back; see live_groups.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source compat/lib/venv.sh

venv "confluent-kafka-2.16.1" "confluent-kafka==2.16.1"
PYTHONPATH=compat/lib:tests/oracle:tests/cluster_of_three exec "$python" compat/scenarios/interchange/live_groups.py "$@"
