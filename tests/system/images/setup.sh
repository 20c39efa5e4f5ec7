#!/usr/bin/env bash
# setup.sh: podman on Debian, also on a machine that is itself a container and reaches no image registry: the base image is then made
# from Debian's packages.  And the image of the clients inside.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
base=debian:bookworm-slim

./dev setup containers
# Some machines do not let a limit of resources be raised, and podman's defaults do so: the runtime is given a bundle without.
if ! grep -qs odradek /etc/containers/containers.conf; then
  mkdir -p /etc/containers /usr/local/lib/odradek
  install -m 755 tests/system/images/runc-without-limits /usr/local/lib/odradek/runc
  [[ ! -e /etc/containers/containers.conf ]] || cp /etc/containers/containers.conf /etc/containers/containers.conf.before-odradek
  cat >/etc/containers/containers.conf <<'CONF'
# By Odradek's tests/system/images/setup.sh.
[containers]
pids_limit = 0
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[engine.runtimes]
runc = ["/usr/local/lib/odradek/runc"]
CONF
fi
if ! podman image exists "$base" && ! timeout 60 podman pull -q "$base" >/dev/null 2>&1; then
  tests/system/images/base_image.sh "$(dpkg --print-architecture)" "$base"
fi
