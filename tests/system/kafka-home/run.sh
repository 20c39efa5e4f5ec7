#!/usr/bin/env bash
# run.sh [STORY...]: the folder of `odradek shims` in place of Kafka's: quick starts, clusters with ZooKeeper, tools with --zookeeper.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
PYTHONPATH=tests/lib:tests/system/commands exec python3 tests/system/kafka-home/check_home.py "$@"
