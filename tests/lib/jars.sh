#!/usr/bin/env bash
# jars.sh [--alone] NAME GROUP:ARTIFACT:VERSION...: fetches these jars and what they need from Maven Central, once, and prints their folder.
# --alone: without what they need.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/install_once.sh"

fetch_jars() {
  {
    echo "<project xmlns='http://maven.apache.org/POM/4.0.0'><modelVersion>4.0.0</modelVersion>"
    echo "<groupId>odradek.compat</groupId><artifactId>jars</artifactId><version>1</version><dependencies>"
    for coordinate in "$@"; do
      IFS=: read -r group artifact version <<<"$coordinate"
      echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version>$exclusions</dependency>"
    done
    echo "</dependencies></project>"
  } >pom.xml
  mvn -q -B -f pom.xml dependency:copy-dependencies -DoutputDirectory=libs
}

exclusions=
if [[ $1 == --alone ]]; then
  exclusions='<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>'
  shift
fi
name=$1; shift
home=$(install_once "jars-$name" "$*" fetch_jars "$@")
echo "$home/libs"
