# Sourced: Scala's compilers and embedded-kafka, as jars from Maven Central.  Nothing needs sbt.
#
#   use_scala 2.12|2.13|3    sets the command $scalac, the class paths $scala_jars and $library_jar, and $library_version
jars=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../../tests/lib/jars.sh")
# shellcheck disable=SC2034  # the caller reads it
clients_version=3.1.0  # the oldest that embedded-kafka works with
collection_compat=2.6.0  # gives Scala 2.12 the classes of 2.13 that embedded-kafka and we use

class_path() {  # ARGUMENTS of jars.sh
  local folder; folder=$("$jars" "$@") || return
  local files=("$folder"/*.jar) IFS=:
  echo "${files[*]}"
}

# shellcheck disable=SC2034  # the caller reads them
use_scala() {
  local compiler main strict=-Werror compat=()
  case $1 in
    2.12) compiler=scala-compiler:2.12.21 main=scala.tools.nsc.Main library_version=3.4.1 strict=-Xfatal-warnings
      compat=("org.scala-lang.modules:scala-collection-compat_2.12:$collection_compat") ;;
    2.13) compiler=scala-compiler:2.13.18 main=scala.tools.nsc.Main library_version=4.3.1 ;;
    3) compiler=scala3-compiler_3:3.3.7 main=dotty.tools.dotc.Main library_version=4.2.0 ;;
  esac
  scala_jars=$(class_path "scala-${compiler#*:}" "org.scala-lang:$compiler")
  library_jar=$(class_path --alone "embedded-kafka-$1" "io.github.embeddedkafka:embedded-kafka_$1:$library_version" "${compat[@]}")
  scalac=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$scala_jars" "$main" -encoding UTF-8 -release 11 -deprecation -feature "$strict")
}
