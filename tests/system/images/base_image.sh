#!/usr/bin/env bash
# base_image.sh ARCH NAME: makes a minimal image of Debian 12 from its packages, for machines that reach no image registry.
set -euo pipefail
arch=$1 name=$2
echo "making $name from Debian's packages"
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
# A machine has its sources in files of either form, not always of both.
sources=()
for file in /etc/apt/sources.list.d/*.sources /etc/apt/sources.list; do [[ ! -e $file ]] || sources+=("$file"); done
mirror=$(sed -n -e '/^URIs: */{s///;p;q}' -e '/^deb /{s/^deb \(\[[^]]*\] \)\{0,1\}\([^ ]*\).*/\2/p;q}' /dev/null "${sources[@]}")
debootstrap --variant=minbase --arch="$arch" bookworm "$root" ${mirror:+"$mirror"} >/dev/null
rm -rf "$root"/var/cache/apt/* "$root"/var/lib/apt/lists/*
tar -C "$root" -c . | podman import --arch "$arch" - "$name" >/dev/null
