#!/usr/bin/env bash
# run.sh [PART...]: unchanged examples and tests of the fixtures, with ODRADEK_FIXTURES=container.
# The parts are packages, container, python, node, fixtures, java, spring and scala; the default is all.  $ODRADEK_IMAGE names an image that is built already.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/python_package.sh
source tests/lib/npm_package.sh
source tests/lib/jvm_packages.sh
source tests/lib/containers.sh

odradek_image
export ODRADEK_FIXTURES=container ODRADEK_CONTAINER_ENGINE=$CONTAINERS
here=tests/system/fixtures-container

run_part() {
  case $1 in
    packages) ./dev package >/dev/null && run_pytest "$here/test_from_packages.py" ;;
    container) run_pytest "$here"/test_{container,desktop_engines}.py && run_junit "$here/ContainerTest.java" ;;
    python) examples/testing/run.sh python ;;
    java) examples/testing/run.sh java && tests/system/jvm/run.sh brokers ;;
    node) examples/testing/run.sh node && run_node tests/system/packages/round_trip.js ;;
    # Without the tests that look at the broker's process or files, listen on 127.0.0.2, or need the installed wheel.
    fixtures) tests/system/fixtures/run.sh -k 'not (nothing_grows or broker_that_hangs or test_attach.py)' &&
      run_pytest tests/system/packages/python/test_lifecycle.py -k 'not (listeners_of_its_own or ram_disk or shows_the_log or of_the_readme)' ;;
    spring) tests/system/spring/run.sh example ;;
    scala) tests/system/scala/run.sh 2.13 example ;;
    *) echo "there is no part $1" >&2; return 2 ;;
  esac
}

(($#)) || set -- packages container python node fixtures java spring scala
failed=0
for part; do
  echo "--- $part"
  run_part "$part" || failed=$((failed + 1))
done
echo "$(($# - failed)) passed, $failed failed"
((failed == 0))
