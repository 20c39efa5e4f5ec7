#!/usr/bin/env bash
# describe_configs.sh: writes apache_described.tsv anew, from a broker of Apache Kafka 4.4.0 whose server.properties is describe_configs.properties.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../../.."
here=tests/unit/cluster/config work=$PWD/build/describe-configs
libs=$(tests/lib/apache_jars.sh)
PYTHONPATH=tests/lib python3 -m harness with-node --kind apache --config "$here/describe_configs.properties" "$work" -- \
  timeout 120 java -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$libs/*" "$here/DescribeConfigs.java" 127.0.0.1:29192 "$work/out.tsv"
sed "s|$work/data|/data|g" "$work/out.tsv" >"$here/apache_described.tsv"
wc -l "$here/apache_described.tsv"
