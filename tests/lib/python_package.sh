# Sourced: pytest, confluent-kafka, kafka-python, aiokafka and the package `odradek` from its sources, around $ODRADEK or the release build.
#
#   run_pytest ARGUMENT...
source "$(dirname "${BASH_SOURCE[0]}")/venv.sh"

ODRADEK=$(realpath "${ODRADEK:-build/release/odradek}")
export ODRADEK

pytest_venv=(fixtures-async confluent-kafka==2.16.2 kafka-python==3.0.13 pytest==9.2.0 aiokafka==0.15.0 pytest-xdist==3.9.0)  # a caller may name another

run_pytest() (
  venv "${pytest_venv[@]}"
  package=$(mktemp -d)
  trap 'rm -rf "$package"' EXIT
  cp -r packaging/python/odradek "$package"
  mkdir -p "$package/odradek/bin"
  ln -sf "$ODRADEK" "$package/odradek/bin/odradek"
  PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$package:tests/lib timeout 900 "$python" -m pytest -q -p odradek.testing -p no:cacheprovider "$@"
)
