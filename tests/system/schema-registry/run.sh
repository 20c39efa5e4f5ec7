#!/usr/bin/env bash
# run.sh [--long] [ARGUMENT OF PYTEST...]: the schema registry with the clients of Confluent's, through kills and behind logins.
# --long: 30,000 random pairs of Avro schemas instead of 1,500, and the figures with 100,000 schemas.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/python_package.sh
source tests/lib/golang.sh

here=tests/system/schema-registry
if [[ ${1:-} == --long ]]; then
  export LONG=1
  set -- -s "${@:2}"
fi
golang $here/go-protobuf github.com/confluentinc/confluent-kafka-go/v2 2.11.1
export GO_PROTOBUF=$program
golang $here/go github.com/twmb/franz-go/pkg/sr 1.9.0
modules=(@confluentinc/schemaregistry@1.10.1 @kafkajs/confluent-schema-registry@4.1.0 kafkajs@2.2.4)
NPM_CLIENTS=$(install_once npm-schema-registry "${modules[*]}" npm install --no-audit --no-fund --ignore-scripts --prefix . "${modules[@]}")/node_modules
AVRO_JARS=$(tests/lib/jars.sh avro org.apache.avro:avro:1.12.2 org.slf4j:slf4j-nop:2.0.17)
PROTOBUF_JARS=$(tests/lib/jars.sh protobuf com.squareup.wire:wire-schema-jvm:5.3.0 com.google.protobuf:protobuf-java-util:4.31.1)
export GO_CLIENT=$program NPM_CLIENTS AVRO_JARS PROTOBUF_JARS
pytest_venv=(schema-registry 'confluent-kafka[avro,json,protobuf]==2.16.2' pytest==9.2.0)
run_pytest $here "$@"
