#!/usr/bin/env bash
# update.sh: has the libraries for Java fill in results.tsv, after a new case or a new release of theirs.  It needs protoc.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

jars=$(../../../lib/jars.sh rest-proxy com.fasterxml.jackson.core:jackson-databind:2.23.0 org.apache.avro:avro:1.12.2 \
  com.google.protobuf:protobuf-java-util:4.36.2 com.google.guava:guava:33.8.0-jre com.github.erosb:everit-json-schema:1.14.6 org.slf4j:slf4j-nop:2.0.20)
java -cp "$jars/*" JavaResults.java results.tsv
