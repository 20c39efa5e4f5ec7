#!/usr/bin/env bash
# run.sh [--long] [OPTION...] [TEXT...]: `odradek run --chaos` around services with and without a bug. check_chaos.py has the options.
# --long needs micromamba, for the Python 3.8 of an old Faust.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh
source tests/lib/jvm.sh
here=tests/system/run-chaos

release=$(<tests/lib/apache_release)
libs=$(tests/lib/jars.sh "run-chaos-$release" "org.apache.kafka:kafka-streams:$release" org.slf4j:slf4j-simple:1.7.36)
sources=("$PWD/$here"/services/*.java "$PWD/compat/tools/streams/Repartition.java")
compile() { javac -J-XX:TieredStopAtLevel=1 -cp "$libs/*" -d classes "${sources[@]}" && jar cf services.jar -C classes .; }
classes=$(install_once run-chaos-classes "$release $(cat "${sources[@]}")" compile)
export CLASSES="$classes/services.jar:$libs/*" CLASS_ARCHIVE=$classes/classes.jsa JVM="${jvm[*]}"

faust() {  # RELEASE
  local packages=("faust-streaming==$1" kafka-python==2.0.2 aiohttp==3.8.6 yarl==1.9.4 croniter==1.4.1)
  make_faust() { micromamba create -y -q -p ./env -c conda-forge python=3.8 pip && NO_CYTHON=1 env/bin/python -m pip install --quiet "${packages[@]}"; }
  install_once faust "${packages[*]}" make_faust
}

platformatic() {  # RELEASE
  install_once npm-platformatic "$1" npm install --silent --no-audit --no-fund --prefix . "@platformatic/kafka@$1"
}

if [[ " $* " == *" --long "* ]]; then
  venv run-chaos kafka-python==1.4.7; KAFKA_PYTHON_1=$python
  venv run-chaos kafka-python==2.0.2; KAFKA_PYTHON_2=$python
  venv_python=python3.14 venv run-chaos quixstreams==3.28.2; QUIX=$python  # Its confluent-kafka has no build for 3.15.
  OLD_FAUST=$(faust 0.2.1)/env/bin/python
  FIXED_FAUST=$(faust 0.2.2)/env/bin/python
  OLD_PLATFORMATIC=$(platformatic 1.22.0)/node_modules
  FIXED_PLATFORMATIC=$(platformatic 2.20.0)/node_modules
  export KAFKA_PYTHON_1 KAFKA_PYTHON_2 QUIX OLD_FAUST FIXED_FAUST OLD_PLATFORMATIC FIXED_PLATFORMATIC
fi

venv run-chaos kafka-python==3.0.13 confluent-kafka==2.16.2 pytest==9.2.0
PYTHONPATH=$PWD/tests/lib exec "$python" "$here/check_chaos.py" "$@"
