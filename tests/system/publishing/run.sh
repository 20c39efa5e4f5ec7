#!/usr/bin/env bash
# run.sh: actionlint accepts the workflows, and the packages of both architectures can be published under one name.  Nothing is uploaded.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

if ! command -v actionlint >/dev/null; then
  command -v micromamba >/dev/null || { echo "put actionlint in PATH, or micromamba, which installs it" >&2; exit 1; }
  PATH=$PATH:$(install_once actionlint 1.7.12 micromamba create -y -q -p ./env -c conda-forge --no-deps actionlint=1.7.12)/env/bin
fi
actionlint .github/workflows/*.yml
sed -n '/^```yaml workflow$/,/^```$/ { /^```/!p }' docs/develop/ci.md | actionlint -

venv publishing pytest==9.2.0 packaging==26.4
exec "$python" -m pytest -q -p no:cacheprovider tests/system/publishing "$@"
