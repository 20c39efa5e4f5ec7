#!/usr/bin/env bash
# run.sh VERSION setup | ROLE...: aiokafka, the asyncio client.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

version=$1; shift
venv "aiokafka-$version" "aiokafka==$version" cramjam==2.16.0
[[ $1 != defaults ]] || PYTHONPATH=tests/lib exec "$python" compat/clients/aiokafka/defaults.py "${@:2}"
[[ $1 == setup ]] || PYTHONPATH=tests/lib exec "$python" compat/clients/aiokafka/tweets_story.py "$@"
