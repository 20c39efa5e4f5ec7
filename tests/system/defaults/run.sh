#!/usr/bin/env bash
# run.sh: every client with its own default configs, all at once and at full speed: no failure and no warning that Apache Kafka does not
# cause (BROKER=odradek or apache; --long: all clients for a minute on each).
exec "$(dirname "${BASH_SOURCE[0]}")/defaults.py" "$@"
