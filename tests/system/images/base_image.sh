#!/usr/bin/env bash
# base_image.sh ARCH NAME: makes a minimal image of Debian 12 from its packages, for machines that reach no image registry.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/debian_root.sh

arch=$1 name=$2
echo "making $name from Debian's packages"
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
bootstrap_debian bookworm "$arch" "$root" >/dev/null
tar -C "$root" -c . | podman import --arch "$arch" - "$name" >/dev/null
