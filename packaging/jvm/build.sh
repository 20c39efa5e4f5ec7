#!/usr/bin/env bash
# build.sh PROGRAM PROCESSOR VERSION DIR [--javadoc]: the Maven artifacts for Java in the repository folder DIR.  PROCESSOR is the program's: x86_64 or
# aarch64.  A program for the other one that DIR has already stays, and io.odradek:odradek depends on both.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/repository.sh"
program=$(realpath "$1") processor=$2 with_javadoc=${5:-}
open_repository "$3" "$4"
cd "$(dirname "${BASH_SOURCE[0]}")"

# The oldest releases that the artifacts work with.  Only the compiler sees them.
libs=$(../../tests/lib/jars.sh --alone jvm-packages org.apache.kafka:kafka-clients:2.8.2 org.apiguardian:apiguardian-api:1.1.2 \
  org.junit.jupiter:junit-jupiter-api:5.8.2 org.junit.platform:junit-platform-{commons,engine,launcher}:1.8.2 org.opentest4j:opentest4j:1.2.0 \
  org.springframework.kafka:spring-kafka-test:3.3.10 org.springframework:spring-{beans,context,core,test}:6.2.11 com.google.code.findbugs:jsr305:3.0.2)

publish_classes() {  # FOLDER ARTIFACT JAVA-RELEASE
  mkdir "$work/$1"
  find "$1" -name '*.java' -print0 |
    xargs -0 javac -J-XX:TieredStopAtLevel=1 --release "$3" -encoding UTF-8 -g -parameters -Xlint:all,-path -Werror -proc:none -cp "$libs/*:$work/core" -d "$work/$1"
  [[ ! -d $1/META-INF ]] || cp -r "$1/META-INF" "$work/$1"
  publish_jar "$work/$1" "$2"
  publish_jar "$1" "$2" sources
  [[ $with_javadoc ]] || return 0
  javadoc -J-XX:TieredStopAtLevel=1 -quiet -notimestamp --release "$3" -encoding UTF-8 -Xdoclint:all,-missing -cp "$libs/*:$work/core" \
    -sourcepath "$1" -subpackages io.odradek -d "$work/$1-javadoc"
  publish_jar "$work/$1-javadoc" "$2" javadoc
}

resources=$work/program/io/odradek/program/linux-$processor
install -D "$program" "$resources/odradek"
install "${program%/*}/odradek-kerberos" "$resources"
cat "$resources"/odradek* | sha256sum | cut -c1-16 >"$resources/sha256"
publish_jar "$work/program" odradek-program "linux-$processor"
if [[ $with_javadoc ]]; then
  # Maven Central asks for these three jars, also of an artifact without Java.
  mkdir "$work/note"
  echo 'This artifact has no Java code. The program is in the jars with the classifiers linux-x86_64 and linux-aarch64.' >"$work/note/README"
  for classifier in '' sources javadoc; do publish_jar "$work/note" odradek-program "$classifier"; done
fi
publish_pom odradek-program <<<'  <description>The program odradek, in a classified jar for each processor</description>'

# The artifacts are loaded into suites with old clients, so they ask for an old Java.
publish_classes core odradek 11
{
  echo "  <description>A native broker that speaks Apache Kafka's protocol, for tests</description>"
  echo '  <dependencies>'
  for jar in "$(folder_of odradek-program)"/*-linux-*.jar; do
    classifier=${jar##*"$version-"}
    echo "    <dependency><groupId>io.odradek</groupId><artifactId>odradek-program</artifactId><version>$version</version>"
    echo "      <classifier>${classifier%.jar}</classifier></dependency>"
  done
  echo '  </dependencies>'
} | publish_pom odradek

publish_classes junit5 odradek-junit5 11
publish_pom odradek-junit5 <poms/odradek-junit5.xml
publish_classes spring odradek-spring 17
publish_pom odradek-spring <poms/odradek-spring.xml
