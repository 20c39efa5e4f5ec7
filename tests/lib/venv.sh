# Sourced by the Python clients' run.sh: a virtual environment with pinned packages, made once a machine.
#
#   venv NAME PACKAGE==VERSION...    sets $python to that of the environment
source "$(dirname "${BASH_SOURCE[0]}")/install_once.sh"

# The newest Python that every client's release still runs on.
system_python() {
  local name
  for name in python3.11 python3.10 python3.9 python3; do
    command -v "$name" >/dev/null && "$name" -c 'import venv, ensurepip' 2>/dev/null && { echo "$name"; return; }
  done
  echo "no Python with venv: run ./dev setup compat" >&2
  return 1
}

make_venv() {  # DIR PACKAGE...
  "$(system_python)" -m venv "$1" && "$1/bin/python" -m pip install --quiet --disable-pip-version-check "${@:2}"
}

venv() {
  local home
  home=$(install_once "venv-$1" "${*:2}" make_venv . "${@:2}")
  python=$home/bin/python
}
