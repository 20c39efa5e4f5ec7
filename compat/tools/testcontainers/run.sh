#!/usr/bin/env bash
# run.sh: the real Testcontainers for Python and Java start our image where they know Kafka's, through podman's Docker-compatible socket;
# and what the modules for Go, Node, .NET and Rust do, done with podman (modules.py).
#
# In a network namespace of its own, as tests/system/images.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/jvm_packages.sh

((EUID == 0)) || { echo "compat/tools/testcontainers needs root, see tests/system/images/run.sh" >&2; exit 1; }
work=$PWD/build/compat/testcontainers
mkdir -p "$work"
tests/system/images/setup.sh
venv testcontainers testcontainers==4.13.3 packaging==25.0 kafka-python==2.0.2 six==1.17.0
libs=$(tests/lib/jars.sh testcontainers org.testcontainers:kafka:1.21.3 "org.apache.kafka:kafka-clients:$(<tests/lib/apache_release)" org.slf4j:slf4j-simple:1.7.36)
jvm_packages
libs=$odradek_jars$libs
javac -d "$work" -cp "$libs/*" compat/tools/testcontainers/Fixtures.java
./dev image -q >/dev/null
# By a name as the modules expect it; they look at the release in the tag.
podman tag odradek localhost/odradek:8.0.0

# shellcheck disable=SC2016  # for the inner shell
exec tests/lib/podman_network.sh bash -c '
  set -euo pipefail
  socket=$1/podman.sock python=$2 libs=$3
  podman system service --time=0 "unix://$socket" >"$1/service.log" 2>&1 &
  service=$!
  # podman itself is not what is tested: its end by our signal is no verdict, the fixtures say that.
  trap "kill $service; wait $service || true" EXIT
  for ((tries = 0; tries < 100; tries++)); do [[ ! -S $socket ]] || break; sleep 0.1; done
  export DOCKER_HOST=unix://$socket TESTCONTAINERS_RYUK_DISABLED=true
  # This machine may be a container itself, which is not where the fixtures are.
  export TESTCONTAINERS_CONNECTION_MODE=docker_host TESTCONTAINERS_HOST_OVERRIDE=localhost
  failed=0
  : >"$1/results"
  timeout 300 "$python" compat/tools/testcontainers/fixtures.py | tee -a "$1/results" || failed=1
  timeout 300 "$python" compat/tools/testcontainers/modules.py | tee -a "$1/results" || failed=1
  timeout 300 java -Xshare:auto -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$1:$libs/*" Fixtures | tee -a "$1/results" || failed=1
  awk "/^[0-9]+ passed, [0-9]+ failed/ { passed += \$1; failed += \$3 } END { print passed + 0 \" passed, \" failed + 0 \" failed\" }" "$1/results"
  exit $failed
' testcontainers "$work" "$python" "$libs"
