#!/usr/bin/env bash
# run.sh: the scrub of three running brokers finds damage that no client reads, and raises no false alarm.
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && PYTHONPATH=compat/lib exec python3 compat/scenarios/scrub/check_scrub.py
