#!/usr/bin/env bash
# run.sh [--from-git]: each package that ./dev package makes, installed into an empty place, starts a broker and serves a round trip; with
# --from-git also the Python package that pip builds from the repository.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

./dev package
work=$PWD/build/compat/packages
rm -rf "$work"; mkdir -p "$work"
passed=0
version=$(build/release/odradek-static --version | awk '{ print $NF }')

# Its listener with GSSAPI looks for its keytab, for which it starts odradek-kerberos.
has_kerberos() {  # PROGRAM
  local settings=(listeners=SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0 inter.broker.listener.name=SASL
    listener.security.protocol.map=SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
    'sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required principal="kafka/localhost@HOME.TEST" keyTab="/missing";')
  # It refuses to start and ends with an error, in which the keytab has to be named.
  { timeout 20 "$1" dev --memory "${settings[@]/#/--set=}" 2>&1 || true; } | grep -qF "'/missing' not found"
}

# Python: the pytest fixture, the class, and the command line.
clients=(kafka-python==3.0.13 confluent-kafka==2.16.2 aiokafka==0.15.0)
make_venv "$work/venv" pytest==9.2.0 "${clients[@]}" "build/packages/odradek-$version-py3-none-manylinux2014_$(uname -m).whl"
[[ $("$work/venv/bin/odradek" --version) == "odradek $version" ]]
(cd tests/system/packages && "$work/venv/bin/python" -m pytest -q -p no:cacheprovider -W ignore::DeprecationWarning python)
has_kerberos "$work/venv/bin/odradek"
passed=$((passed + 1))

# What `pip install "odradek @ git+URL#subdirectory=packaging/python"` does, which builds the whole program.
if [[ ${1:-} == --from-git ]]; then
  git clone -q . "$work/repository"
  python3 -m venv "$work/from-git"
  launcher=()
  if command -v ccache >/dev/null; then launcher=("CMAKE_CXX_COMPILER_LAUNCHER=$PWD/cmake/ccache_launcher.sh"); fi
  # pip's build looks for g++, which ccache takes for another compiler than c++.
  env "${launcher[@]}" TMPDIR="$work" CCACHE_BASEDIR="$work" CXX="$(command -v c++)" \
    "$work/from-git/bin/pip" install -q --disable-pip-version-check "odradek @ git+file://localhost$work/repository#subdirectory=packaging/python" pytest==9.2.0 "${clients[@]}"
  (cd tests/system/packages && "$work/from-git/bin/python" -m pytest -q -p no:cacheprovider -W ignore::DeprecationWarning python/test_fixture.py)
  passed=$((passed + 1))
fi

# Node.js
mkdir "$work/npm"
(
  cd "$work/npm"
  npm install --silent --no-audit --no-fund "$OLDPWD/build/packages/odradek-$version.tgz" kafkajs@2.2.4 typescript@7.1.2 >/dev/null
  [[ $(npx odradek --version) == "odradek $version" ]]
  has_kerberos node_modules/.bin/odradek
  cp ../../../../tests/system/packages/*.{js,mts} .
  npx tsc --noEmit --strict --module nodenext --target es2022 types.mts
  timeout 60 node round_trip.js
  timeout 300 node lifecycle.js
)
passed=$((passed + 1))

# For other systems pip takes the wheel that has the program only for its containers.
"$work/venv/bin/pip" install -q --disable-pip-version-check --no-index --find-links build/packages --only-binary :all: --platform macosx_14_0_arm64 \
  --target "$work/macos" odradek
[[ -e $work/macos/odradek/testing.py && ! -e $work/macos/odradek/bin && -e $work/macos/odradek/programs/linux-$(uname -m)/odradek ]]
"$work/venv/bin/pip" install -q --disable-pip-version-check --no-index --find-links build/packages --only-binary :all: \
  --platform "musllinux_1_1_$(uname -m)" --target "$work/alpine" odradek
[[ $("$work/alpine/odradek/bin/odradek" --version) == "odradek $version" ]]
passed=$((passed + 1))

# Maven: the program in the jar runs.
(cd "$work" && jar --extract --file "$OLDPWD/build/packages/maven/io/odradek/odradek-program/$version/odradek-program-$version-linux-$(uname -m).jar" io)
chmod +x "$work"/io/odradek/program/*/odradek*
has_kerberos "$work"/io/odradek/program/*/odradek
passed=$((passed + 1))

# Debian: into a root of its own, with dpkg's own database.
root=$work/debian
mkdir -p "$root/var/lib/dpkg/info" "$root/var/lib/dpkg/updates"; touch "$root/var/lib/dpkg/status"
install -D -m 644 <(echo root:x:0:) "$root/etc/group"
dpkg --root="$root" --force-script-chrootless --install "build/packages/odradek_${version}_$(dpkg --print-architecture).deb" >/dev/null
[[ $("$root/usr/bin/odradek" --version) == "odradek $version" ]]
has_kerberos "$root/usr/bin/odradek"
[[ $(stat -c %a:%g "$root/etc/odradek/server.properties") == 640:$(grep ^odradek-config: "$root/etc/group" | cut -d: -f3) ]]
"$root/usr/bin/odradek" config explain --no-environment -c "$root/etc/odradek/server.properties" | grep -q '^log.dirs=/var/lib/odradek/logs'
# The same package again leaves the mode.
dpkg --root="$root" --force-script-chrootless --install "build/packages/odradek_${version}_$(dpkg --print-architecture).deb" >/dev/null
[[ $(stat -c %a "$root/etc/odradek/server.properties") == 640 ]]
mkdir -p "$root/run/systemd/system" "$work/systemd"
install <(printf '#!/bin/sh\necho "$@" >>%q\n' "$work/systemd/calls") "$work/systemd/systemctl"
PATH=$work/systemd:$PATH dpkg --root="$root" --force-script-chrootless --remove odradek >/dev/null
grep -qx 'disable --now odradek.service' "$work/systemd/calls"
passed=$((passed + 1))

echo "$passed passed, 0 failed"
