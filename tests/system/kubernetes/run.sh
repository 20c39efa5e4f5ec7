#!/usr/bin/env bash
# run.sh [validate]: the manifests of examples/kubernetes under Kubernetes' own API server and controllers, with kafka-python at work.
# validate: only whether the API server accepts them. $ODRADEK_IMAGE names an image that is built already.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

[[ ${1:-validate} == validate ]] || { echo "the argument is '$1'; it must be validate, or none" >&2; exit 2; }
((EUID == 0)) || { echo "tests/system/kubernetes needs root: network namespaces, and podman as most servers have it" >&2; exit 1; }
if ! hash etcd kube-apiserver kube-controller-manager kubectl 2>/dev/null; then
  command -v micromamba >/dev/null ||
    { echo "put etcd, kube-apiserver, kube-controller-manager and kubectl on PATH, or micromamba, which installs them" >&2; exit 1; }
  packages=(kubernetes-server=1.34 kubernetes-client=1.34 etcd)
  PATH=$PATH:$(install_once kubernetes "${packages[*]}" micromamba create -y -q -p ./env -c conda-forge "${packages[@]}")/env/bin
fi
if (($# == 0)); then
  export CONTAINERS=podman  # Docker cannot put a container into a pod's network namespace
  source tests/lib/containers.sh
  odradek_image
fi
venv kafka-python-3.0.13 kafka-python==3.0.13
# In a network namespace of its own: the ports are fixed, and nothing is reachable from the machine.
PYTHONPATH=tests/lib exec unshare --net "$python" tests/system/kubernetes/check_kubernetes.py "${ODRADEK_IMAGE:-localhost/odradek}" "$@"
