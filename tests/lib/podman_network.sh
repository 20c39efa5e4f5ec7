#!/usr/bin/env bash
# podman_network.sh COMMAND...: runs it in a network namespace of its own, for containers whose ports are fixed.
#
# One at a time on a machine: podman has one name server for all its networks, and it answers only in the namespace in which it began.
set -euo pipefail
exec flock --close /run/lock/odradek-podman unshare --net -- bash -c 'ip link set lo up && exec "$@"' podman_network "$@"
