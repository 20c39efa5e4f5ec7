#!/usr/bin/env bash
# run.sh: the scrub of three running brokers finds damage that no client reads, and raises no false alarm.
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && PYTHONPATH=tests/lib exec python3 tests/system/scrub/check_scrub.py
