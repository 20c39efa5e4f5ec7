#!/usr/bin/env bash
# run.sh: failing disks, directories of others, configs that act after a while, clients on slow links (BROKER=odradek or apache).
exec "$(dirname "${BASH_SOURCE[0]}")/operators.py" "$@"
