#!/usr/bin/env bash
# build.sh PROGRAM DIR: wheels, an npm package, a Debian package and Maven artifacts in DIR, with their checksums.  Each has this program, which is linked
# statically, and odradek-kerberos, which lies beside it and is not.  The program's architecture need not be this machine's.  The packages for the other
# architecture that DIR has already stay.
set -euo pipefail
program=$(realpath "$1"); kerberos=${program%/*}/odradek-kerberos; mkdir -p "$2"; out=$(realpath "$2")
cd "$(dirname "${BASH_SOURCE[0]}")"
source ../tests/lib/venv.sh
source origin.sh

# Python, npm and Debian each have their own name for it.
machine=$(LC_ALL=C readelf --file-header "$program" | sed -n 's/^ *Machine: *//p')
case $machine in
  *X86-64) wheel_arch=x86_64 npm_arch=x64 debian_arch=amd64 ;;
  AArch64) wheel_arch=aarch64 npm_arch=arm64 debian_arch=arm64 ;;
  *) echo "$program is for $machine; there are packages for x86-64 and arm64 only" >&2; exit 1 ;;
esac
version=$(sed -n 's/^project(odradek VERSION \([0-9.]*\).*/\1/p' ../CMakeLists.txt)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

pack_wheel() {  # PLATFORM IS-PURE
  sed -i "s/^Tag: .*/Tag: py3-none-$1/; s/^Root-Is-Purelib: .*/Root-Is-Purelib: $2/" "$work"/wheel/*/*.dist-info/WHEEL
  "$python" -m wheel pack --dest-dir "$out" "$work"/wheel/* >/dev/null
}

build_wheels() {
  echo "building the wheels"
  # Releases are built on Debian 12, for its C library, and the wheel is the same with every Python.
  venv_python=python3 venv packaging scikit-build-core==1.2.1 wheel==0.48.0
  # The pip of Debian 12 has no -C.
  "$python" -m pip wheel -q --no-build-isolation --no-deps --config-settings "cmake.define.ODRADEK_PROGRAM=$program" -w "$work" ./python
  "$python" -m wheel unpack --dest "$work/wheel" "$work"/odradek-*.whl >/dev/null
  # PyPI shows the README, and does not resolve its relative links.
  [[ -z $project_url ]] || sed -i -e "0,/^Version: .*/s||&\nAuthor: $project_owner\nProject-URL: Source, $project_url|" \
    -e "s|](\.\./\.\./|]($project_url/blob/HEAD/|g" "$work"/wheel/*/*.dist-info/METADATA
  # The program is linked statically: any Linux of its architecture will do.
  rm -f "$out"/odradek-*_"$wheel_arch".whl
  pack_wheel "manylinux2014_$wheel_arch" false
  local package; package=$(echo "$work"/wheel/*/odradek)
  rm "$package/bin/odradek-kerberos"  # it needs glibc
  pack_wheel "musllinux_1_1_$wheel_arch" false
  # On other systems the fixtures make an image from the program for their engine's architecture.
  rm -r "$package/bin"
  for wheel in "$out/odradek-$version"-py3-none-manylinux2014_*.whl; do
    local arch=${wheel##*manylinux2014_}
    "$python" -m zipfile --extract "$wheel" "$work/linux"
    install -D "$work/linux/odradek/bin/odradek" "$package/programs/linux-${arch%.whl}/odradek"
  done
  pack_wheel any true
}

# npm takes one file for a name and a version, so that file has the programs of both architectures.
build_npm() {
  echo "building the npm package"
  local file=odradek-$version.tgz root=$work/package fields=("version=$version" bin.odradek=bin/odradek.bin)
  cp -r npm "$root"
  [[ ! -e $out/$file ]] || tar -xf "$out/$file" -C "$work" --exclude package/bin/odradek-kerberos package/bin
  install -D "$program" "$root/bin/linux-$npm_arch/odradek"
  install "$kerberos" "$root/bin/linux-$npm_arch"
  install npm-launcher.sh "$root/bin/odradek.bin"  # without this ending, Yarn 4 runs a shell script as JavaScript
  [[ -z $project_url ]] ||
    fields+=("author=$project_owner" "homepage=$project_url" repository.type=git "repository.url=git+$project_url.git" repository.directory=packaging/npm)
  (cd "$root" && npm pkg set "${fields[@]}" && npm pack --silent --pack-destination "$work" >/dev/null)
  mv "$work/$file" "$out"
}

build_debian() {
  echo "building the Debian package"
  local root=$work/debian
  install -D "$program" "$root/usr/bin/odradek"
  install "$kerberos" "$root/usr/bin"
  install -D -m 644 debian/odradek.service "$root/lib/systemd/system/odradek.service"
  install -D -m 640 debian/server.properties "$root/etc/odradek/server.properties"
  install -D -m 755 -t "$root/DEBIAN" debian/{postinst,prerm,postrm}
  echo /etc/odradek/server.properties >"$root/DEBIAN/conffiles"
  (cd "$root" && find lib usr -type f -exec md5sum {} + >DEBIAN/md5sums)
  {
    sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$debian_arch/" debian/control
    echo "Maintainer: ${DEBFULLNAME:-The Odradek developers} <${DEBEMAIL:-odradek@localhost}>"
    echo "Installed-Size: $(du -sk --apparent-size --exclude DEBIAN "$root" | cut -f1)"
    [[ -z $project_url ]] || echo "Homepage: $project_url"
  } >"$root/DEBIAN/control"
  dpkg-deb --root-owner-group --build "$root" "$out" >/dev/null
}

build_maven() {
  echo "building the Maven artifacts"
  jvm/build.sh "$program" "$wheel_arch" "$version" "$out/maven" --javadoc
  jvm/scala/build.sh "$version" "$out/maven" --javadoc
  (cd "$out/maven" && jar --create --no-manifest --no-compress --file "../odradek-$version-maven.zip" io/odradek/*/"$version")
}

read_origin
[[ $project_url ]] || echo "git's remote 'origin' has no host, so the packages name no address and no owner. Only publishing needs them."
rm -f "$out/SHA256SUMS"
build_wheels
build_npm
build_debian
build_maven
(cd "$out" && sha256sum odradek-"$version"{-*.whl,.tgz,-maven.zip} odradek_"$version"_*.deb >SHA256SUMS)
ls -l "$out"
