#!/usr/bin/env bash
# run.sh [KAFKA_VERSION...]: kafka-python 2.0.2's own integration tests against the broker (BROKER=odradek or apache).
# run.sh --security: the tests of kafka-python 3.0.12 with SASL and TLS, whose own fixtures start a broker for each login (BROKER=odradek or apache).
# run.sh --fixtures: those of 2.0.2 for one broker and for SASL with their own fixtures, which start it from the folder of `odradek shims`.
# run.sh --releases: the SASL tests of 3.0.12 with their own fixtures, and that folder as five releases; --releases --long: all its integration tests.
#
# The tests are in no package, but in Debian's source of python3-kafka: its original archive is fetched with this machine's own
# package sources.  KAFKA_VERSION is what the tests believe to talk to (0.10.2.2, 1.1.1 and 2.4.0 unless told).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/debian_source.sh

home=$PWD/build/compat/kafka-python-suite
if [[ ! -e $home/complete ]]; then
  rm -rf "$home"; mkdir -p "$home"
  (cd "$home"; unpack_debian_source python-kafka 2.0.2) >"$home.log" 2>&1 || { tail -20 "$home.log" >&2; exit 1; }
  touch "$home/complete"
fi
# kafka-python 2.0.2 does not run on a later Python, and these packages suit its tests.
venv_python=python3.11 venv kafka-python-suite pytest==7.4.4 pytest-mock==3.14.0 pytest-timeout==2.3.1 mock==5.1.0 lz4==4.3.3 python-snappy==0.7.3 \
  crc32c==2.7.1 xxhash==3.5.0 zstandard==0.23.0
if [[ ${1:-} == --security || ${1:-} == --releases ]]; then
  release=kafka-python==3.0.12
  sources=$home/$release
  if [[ ! -e $sources/complete ]]; then
    rm -rf "$sources"; mkdir -p "$sources"
    "$python" -m pip download -q --disable-pip-version-check --no-deps --no-binary kafka-python -d "$sources" "$release"
    tar xzf "$sources"/*.tar.gz -C "$sources" --strip-components=1
    # Two files of the tests are not in this archive: an empty one, and one that 2.0.2 has.  Nor are the templates in servers/.
    touch "$sources/test/__init__.py"
    cp "$home/test/service.py" "$sources/test/service.py"
    touch "$sources/complete"
  fi
  set -- "$1" "$sources" "${@:2}"
fi
PYTHONPATH=tests/lib exec "$python" compat/suites/kafka-python-suite/suite.py "$home" "$@"
