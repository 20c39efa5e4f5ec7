#!/usr/bin/env bash
# run.sh [--three | NAME...]: compose files as people have them, with Odradek's image, each with a client inside and one outside.
# images.py lists the names.  $ODRADEK_IMAGE names an image that is built already.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/containers.sh

clients=$PWD/build/compat/images/client
rm -rf "$clients"; mkdir -p "$clients/cluster"
packages() { "$python" -c 'import kafka, os; print(os.path.dirname(os.path.dirname(kafka.__file__)))'; }
venv images kafka-python==2.0.2 six==1.17.0
python_of_clients=$python  # The check also runs them outside the containers, and this release needs an older Python.
cp -a "$(packages)/kafka" "$(packages)/six.py" tests/system/images/{round_trip,neighbor}.py "$clients"
# This release gives up connecting to a broker that is gone (KIP-601).
venv kafka-python-3.0.13 kafka-python==3.0.13
cp -a "$(packages)/kafka" tests/system/images/{cluster,kept}_trip.py "$clients/cluster"
chmod -R a+rX "$clients"
odradek_image
[[ $# != 0 && " $* " != *" scratch "* ]] || ./dev image -q --target scratch -t "localhost/$ODRADEK_CHECK_PREFIX-scratch" >/dev/null
in_engine_network env PYTHONPATH=tests/lib "$python_of_clients" tests/system/images/images.py "$@"
