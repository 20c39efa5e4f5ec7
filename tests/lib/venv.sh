# Sourced by the Python clients' run.sh: a virtual environment with pinned packages, made once a machine.
#
#   venv NAME PACKAGE==VERSION...    sets $python to that of the environment
#
# The environment has the Python of .python-version, unless a package needs an older one or the caller names one in $venv_python.
source "$(dirname "${BASH_SOURCE[0]}")/install_once.sh"

python_version_folder=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")

python_for() {  # PACKAGE...
  local package
  for package; do
    case $package in
      # These releases are under test, and either do not run on the project's Python or have no build for it.
      kafka-python==1.* | kafka-python==2.0.* | aiokafka==0.8.* | aiokafka==0.14.* | confluent-kafka==2.0.* | confluent-kafka==2.16.1)
        echo python3.11
        return
        ;;
    esac
  done
  echo "python$(<"$python_version_folder/.python-version")"
}

make_venv() {  # DIR PACKAGE...
  local name=${venv_python:-$(python_for "${@:2}")} base
  # pyenv chooses by the current folder.
  base=$(cd "$python_version_folder" && "$name" -c 'import ensurepip, sys; print(sys.executable)') ||
    { echo "To install ${*:2}, put $name with its module venv in PATH." >&2; return 1; }
  "$base" -m venv "$1" && "$1/bin/python" -m pip install --quiet --disable-pip-version-check "${@:2}"
}

venv() {
  local home
  home=$(install_once "venv-$1" "${venv_python:-$(python_for "${@:2}")} ${*:2}" make_venv . "${@:2}")
  python=$home/bin/python
}
