#!/usr/bin/env bash
# rolling.sh [STORY...]: upgrades from the last release; see rolling.py.
# $ODRADEK_RELEASED names that release's program. Without it, the release is built from the git history, once on a machine.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

version=0.4.0
release=be0546ff228f15c0d604ebd716bf35ca63253c19
root=$PWD

build_release() {
  mkdir source && git -C "$root" archive "$release" | tar -x -C source &&
    cmake -S source -B build -G Ninja -DODRADEK_WERROR=OFF && ninja -C build odradek &&
    mv build/odradek . && rm -rf source build
}

if [[ -z ${ODRADEK_RELEASED:-} ]]; then
  git cat-file -e "$release" 2>/dev/null ||
    { echo "this clone lacks the commit $release: run git fetch --unshallow, or set ODRADEK_RELEASED to that release's program" >&2; exit 1; }
  echo "the first run builds the release ${release:0:7}, which takes minutes" >&2
  ODRADEK_RELEASED=$(install_once odradek-released "$release" build_release)/odradek
fi
[[ $("$ODRADEK_RELEASED" --version) == *"$version" ]] ||
  { echo "$ODRADEK_RELEASED is not the release $version" >&2; exit 2; }
export ODRADEK_RELEASED
venv confluent-kafka-2.16.2 confluent-kafka==2.16.2
PYTHONPATH=tests/lib:tests/system/three-nodes exec "$python" tests/system/upgrade/rolling.py "$@"
