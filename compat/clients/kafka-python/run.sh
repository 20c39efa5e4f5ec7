#!/usr/bin/env bash
# run.sh VERSION setup | ROLE...: kafka-python, from 1.4.7 of 2019 to today's.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

version=$1; shift
venv "kafka-python-$version" "kafka-python==$version" lz4==4.4.5 python-snappy==0.7.3 zstandard==0.26.0 crc32c==2.9.post0
[[ $1 != defaults ]] || PYTHONPATH=tests/lib exec "$python" compat/clients/kafka-python/defaults.py "${@:2}"
[[ $1 == setup ]] || PYTHONPATH=tests/lib exec "$python" compat/clients/kafka-python/tweets_story.py "$@"
