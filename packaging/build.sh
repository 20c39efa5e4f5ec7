#!/usr/bin/env bash
# build.sh PROGRAM DIR: a wheel, an npm package, Maven artifacts and a Debian package in DIR, each with this program, which is linked statically, and with
# odradek-kerberos, which lies beside it and is not.  The packages are for the program's architecture, which need not be this machine's.
set -euo pipefail
program=$(realpath "$1"); kerberos=${program%/*}/odradek-kerberos; mkdir -p "$2"; out=$(realpath "$2")
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Python, npm and Debian each have their own name for it.
machine=$(LC_ALL=C readelf --file-header "$program" | sed -n 's/^ *Machine: *//p')
case $machine in
  *X86-64) wheel_arch=x86_64 npm_arch=x64 npm_suffix='' debian_arch=amd64 ;;
  AArch64) wheel_arch=aarch64 npm_arch=arm64 npm_suffix=-arm64 debian_arch=arm64 ;;
  *) echo "$program is for $machine; there are packages for x86-64 and arm64 only" >&2; exit 1 ;;
esac
version=$(sed -n 's/^project(odradek VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)

source compat/lib/venv.sh
venv packaging scikit-build-core==1.2.1 wheel==0.45.1
cd packaging
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The pip of Debian 12 has no -C.
"$python" -m pip wheel -q --no-build-isolation --no-deps --config-settings "cmake.define.ODRADEK_PROGRAM=$program" -w "$work" ./python
# The program is linked statically: any Linux of its architecture will do.
rm -f "$out"/odradek-*_"$wheel_arch".whl
"$python" -m wheel tags --remove --platform-tag "manylinux2014_$wheel_arch" "$work"/odradek-*.whl >/dev/null
mv "$work"/odradek-*.whl "$out"

# For other systems, without the program: there the package attaches to a container.
"$python" -m wheel unpack --dest "$work/any" "$out"/odradek-"$version"-*_"$wheel_arch".whl >/dev/null
rm -r "$work"/any/*/odradek/bin
sed -i 's/^Tag: .*/Tag: py3-none-any/; s/^Root-Is-Purelib: .*/Root-Is-Purelib: true/' "$work"/any/*/*.dist-info/WHEEL
"$python" -m wheel pack --dest-dir "$out" "$work"/any/* >/dev/null

jvm/build.sh "$program" "$wheel_arch" "$version" "$out/maven"

cp -r npm "$work"
install -D "$program" "$work/npm/bin/odradek"
install "$kerberos" "$work/npm/bin"
(cd "$work/npm" && npm pkg set version="$version" "cpu[0]=$npm_arch" && npm pack --silent --pack-destination "$work" >/dev/null)
mv "$work/odradek-$version.tgz" "$out/odradek-$version$npm_suffix.tgz"

root=$work/debian
install -D "$program" "$root/usr/bin/odradek"
install "$kerberos" "$root/usr/bin"
install -D -m 644 debian/odradek.service "$root/lib/systemd/system/odradek.service"
install -D -m 644 debian/server.properties "$root/etc/odradek/server.properties"
install -D -m 755 debian/postinst "$root/DEBIAN/postinst"
echo /etc/odradek/server.properties >"$root/DEBIAN/conffiles"
sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$debian_arch/" debian/control >"$root/DEBIAN/control"
dpkg-deb --root-owner-group --build "$root" "$out" >/dev/null
ls -l "$out"
