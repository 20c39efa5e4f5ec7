#!/usr/bin/env bash
# without_proc.sh COMMAND...: runs it as a Mac would, without /proc, with stacks of 512 KiB and a soft limit of 256 descriptors.
set -euo pipefail
ulimit -S -s 512 -n 256
options=(--mount)
((EUID == 0)) || options+=(--map-root-user)
exec unshare "${options[@]}" sh -c 'mount -t tmpfs -o ro none /proc && exec "$@"' sh "$@"
