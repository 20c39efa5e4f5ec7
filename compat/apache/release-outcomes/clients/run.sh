#!/usr/bin/env bash
# run.sh LIBRARY VERSION [BOOTSTRAP]: installs a client. With BOOTSTRAP its program then serves the calls of ../client_process.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../../.."
source tests/lib/venv.sh
source tests/lib/jvm.sh

here=compat/apache/release-outcomes/clients
library=$1 version=$2 bootstrap=${3:-}
codecs=(lz4==4.4.5 python-snappy==0.7.3 zstandard==0.26.0)
case $library-$version in
  kafka-python-*) venv "$library-$version" "$library==$version" "${codecs[@]}" crc32c==2.9.post0 ;;
  aiokafka-0.8.*) venv "$library-$version" "$library==$version" kafka-python==2.0.2 "${codecs[@]}" ;;
  aiokafka-*) venv "$library-$version" "$library==$version" cramjam==2.16.0 ;;
  confluent-kafka-*) venv "$library-$version" "$library==$version" ;;
  java-*)
    libs=$(tests/lib/jars.sh "kafka-clients-$version" "org.apache.kafka:kafka-clients:$version" org.slf4j:slf4j-simple:1.7.36)
    classes=$(install_once release-outcomes-java "$version $(cat "$here"/*.java)" javac -J-XX:TieredStopAtLevel=1 -cp "$libs/*" -d . "$PWD/$here"/*.java)
    [[ $bootstrap ]] || exit 0
    exec "${jvm[@]}" -cp "$libs/*:$classes" Calls "$bootstrap"
    ;;
  *) echo "there is no program for the library $library" >&2; exit 2 ;;
esac
[[ -z $bootstrap ]] || exec "$python" "$here/with_${library//-/_}.py" "$bootstrap"
