#!/usr/bin/env bash
# run.sh: Testcontainers for Python, Java and Node.js start our image where they know Kafka's, and modules.py does what the modules for
# Go, .NET and Rust do.  $ODRADEK_IMAGE names an image that is built already.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/jvm_packages.sh
source tests/lib/containers.sh

work=$PWD/build/compat/testcontainers
mkdir -p "$work"
venv testcontainers testcontainers==4.16.0 packaging==26.4 kafka-python==2.0.2 six==1.17.0
packages=(@testcontainers/kafka@12.2.0 @testcontainers/redpanda@12.1.0 kafkajs@2.2.4)
modules=$(install_once npm-testcontainers "${packages[*]}" npm install --silent --no-audit --no-fund --ignore-scripts --prefix . "${packages[@]}")
libs=$(tests/lib/jars.sh testcontainers org.testcontainers:testcontainers-kafka:2.0.5 "org.apache.kafka:kafka-clients:$(<tests/lib/apache_release)" org.slf4j:slf4j-simple:1.7.36)
jvm_packages
libs=$odradek_jars$libs
javac -d "$work" -cp "$libs/*" compat/tools/testcontainers/Fixtures.java
odradek_image
# The modules read Confluent Platform's release from the tag, and Node's starts a ZooKeeper for one before 8.
export TESTED_IMAGE=localhost/$ODRADEK_CHECK_PREFIX-testcontainers
for tag in 7.9.0 8.0.0; do "$CONTAINERS" tag "$ODRADEK_IMAGE" "$TESTED_IMAGE:$tag"; done
trap '"$CONTAINERS" rmi "$TESTED_IMAGE":{7.9.0,8.0.0} >/dev/null' EXIT

# shellcheck disable=SC2016  # for the inner shell
PYTHONPATH=tests/lib NODE_PATH=$modules/node_modules in_engine_network bash -c '
  set -euo pipefail
  work=$1 python=$2 libs=$3 here=compat/tools/testcontainers
  if [[ $CONTAINERS == podman ]]; then
    export DOCKER_HOST=unix://$work/podman.sock
    podman system service --time=0 "$DOCKER_HOST" >"$work/service.log" 2>&1 &
    service=$!
    # podman itself is not what is tested: its end by our signal is no verdict, the fixtures say that.
    trap "kill $service; wait $service || true" EXIT
    for ((tries = 0; tries < 100; tries++)); do [[ ! -S $work/podman.sock ]] || break; sleep 0.1; done
  else
    DOCKER_HOST=$(docker context inspect --format "{{.Endpoints.docker.Host}}")  # not every library knows contexts
    export DOCKER_HOST
  fi
  # Ryuk would need an image registry.  This machine may be a container itself, which is not where the fixtures are.
  export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true TESTCONTAINERS_CONNECTION_MODE=docker_host TESTCONTAINERS_HOST_OVERRIDE=localhost
  failed=0
  : >"$work/results"
  run() { timeout 300 "$@" | tee -a "$work/results" || failed=1; }
  run "$python" $here/fixtures.py
  run java -Xshare:auto -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$work:$libs/*" Fixtures
  run node $here/fixtures.js
  run "$python" $here/modules.py
  awk "/^[0-9]+ passed, [0-9]+ failed/ { passed += \$1; failed += \$3 } END { print passed + 0 \" passed, \" failed + 0 \" failed\" }" "$work/results"
  exit $failed
' testcontainers "$work" "$python" "$libs"
