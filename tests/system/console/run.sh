#!/usr/bin/env bash
# run.sh [--long] [--from-disk] [STORY...]: the console's pages in Chromium, on real brokers with real clients.
#   --long       also 5,000 topics, 10 million records, and the code to paste in every language
#   --from-disk  the pages of cmd/broker/http/console/web, not those in the program: an edit needs no build
# Screenshots are in build/compat/console/screenshots.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

(($#)) || tests/system/console/check_sources.sh
venv console playwright==1.66.1 confluent-kafka==2.16.2 kafka-python==3.0.13
PYTHONPATH=tests/lib exec "$python" tests/system/console/check_console.py "$@"
