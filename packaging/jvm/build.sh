#!/usr/bin/env bash
# build.sh PROGRAM PROCESSOR VERSION DIR: the Maven artifacts in the repository folder DIR.  PROCESSOR is the program's: x86_64 or aarch64.
# A program for the other one that DIR has already stays, and io.odradek:odradek depends on both.
set -euo pipefail
program=$(realpath "$1") processor=$2 version=$3
mkdir -p "$4"; repository=$(realpath "$4")
cd "$(dirname "${BASH_SOURCE[0]}")"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# The oldest releases that the artifacts work with.  Only the compiler sees them.
libs=$(../../compat/lib/jars.sh --alone jvm-packages org.apache.kafka:kafka-clients:2.8.2 org.apiguardian:apiguardian-api:1.1.2 \
  org.junit.jupiter:junit-jupiter-api:5.8.2 org.junit.platform:junit-platform-commons:1.8.2 org.springframework.kafka:spring-kafka-test:3.3.10 \
  org.springframework:spring-{beans,context,core,test}:6.2.11 com.google.code.findbugs:jsr305:3.0.2)

folder_of() { echo "$repository/io/odradek/$1/$version"; }  # ARTIFACT

publish() {  # FILE ARTIFACT ENDING
  local target; target=$(folder_of "$2")/$2-$version$3
  install -D -m 644 "$1" "$target"
  sha1sum <"$target" | cut -d' ' -f1 >"$target.sha1"
}

publish_pom() {  # ARTIFACT; the rest of the project is the input
  {
    echo '<project xmlns="http://maven.apache.org/POM/4.0.0">'
    echo '  <modelVersion>4.0.0</modelVersion>'
    echo "  <groupId>io.odradek</groupId><artifactId>$1</artifactId><version>$version</version>"
    cat
    echo '</project>'
  } >"$work/pom"
  publish "$work/pom" "$1" .pom
}

publish_classes() {  # FOLDER ARTIFACT JAVA-RELEASE
  mkdir "$work/$1"
  find "$1" -name '*.java' -print0 |
    xargs -0 javac -J-XX:TieredStopAtLevel=1 --release "$3" -encoding UTF-8 -g -parameters -Xlint:all,-path -Werror -proc:none -cp "$libs/*:$work/core" -d "$work/$1"
  [[ ! -d $1/META-INF ]] || cp -r "$1/META-INF" "$work/$1"
  jar --create --file "$work/$1.jar" -C "$work/$1" .
  jar --create --file "$work/$1-sources.jar" -C "$1" .
  publish "$work/$1.jar" "$2" .jar
  publish "$work/$1-sources.jar" "$2" -sources.jar
}

resources=$work/program/io/odradek/program/linux-$processor
install -D "$program" "$resources/odradek"
install "${program%/*}/odradek-kerberos" "$resources"
cat "$resources"/odradek* | sha256sum | cut -c1-16 >"$resources/sha256"
jar --create --file "$work/program.jar" -C "$work/program" .
publish "$work/program.jar" odradek-program "-linux-$processor.jar"
publish_pom odradek-program <<<'  <description>The program odradek, in a classified jar for each processor</description>'

publish_classes core odradek 11
{
  echo "  <description>A native broker that speaks Apache Kafka's protocol, for tests</description>"
  echo '  <dependencies>'
  for jar in "$(folder_of odradek-program)"/*.jar; do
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
