#!/usr/bin/env bash
# run.sh [--three | FILE...]: compose files as people have them, with only the image changed, each with a client inside and one outside.
# Alone it takes those with one broker and some with three; --three: all with three.
#
# In a network namespace of its own: the files' ports are fixed, and those of the machine are left alone.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

((EUID == 0)) || { echo "tests/system/images needs root: network namespaces, and podman as most servers have it" >&2; exit 1; }
tests/system/images/setup.sh
venv images kafka-python==2.0.2 six==1.17.0
clients=$PWD/build/compat/images/client
rm -rf "$clients"; mkdir -p "$clients/cluster"
packages() { "$python" -c 'import kafka, os; print(os.path.dirname(os.path.dirname(kafka.__file__)))'; }
cp -r "$(packages)/kafka" "$(packages)/six.py" tests/system/images/round_trip.py "$clients"
python_here=$python
# One that gives up connecting to a broker that is gone (KIP-601).
venv kafka-python-3.0.12 kafka-python==3.0.12
cp -r "$(packages)/kafka" tests/system/images/{cluster,kept}_trip.py "$clients/cluster"
image=${ODRADEK_IMAGE:-localhost/odradek}
[[ ${ODRADEK_IMAGE:-} ]] || ./dev image -q >/dev/null
./dev image -q --target scratch -t odradek-scratch >/dev/null
podman build -q --format docker --isolation chroot --network host -t "$image-client" -f tests/system/images/client.Dockerfile "$clients" >/dev/null
exec tests/lib/podman_network.sh env PYTHONPATH=tests/lib "$python_here" tests/system/images/images.py "$@"
