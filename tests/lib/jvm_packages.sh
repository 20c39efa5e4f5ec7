# Sourced: the Maven artifacts of packaging/jvm around $ODRADEK or the release build.  They are built again when the program or a source has changed.
#
#   jvm_packages       sets $repository, and $odradek_jars to the class path of the core and the JUnit extension
#   run_junit FILE...  compiles these tests, and runs them with kafka-clients
source "$(dirname "${BASH_SOURCE[0]}")/jvm.sh"

ODRADEK=$(realpath "${ODRADEK:-build/release/odradek}")

jvm_packages() {
  local version; version=$("$ODRADEK" --version | awk '{ print $NF }')
  local state; state=$(find "$ODRADEK" packaging/jvm -type f -printf '%p %T@\n' | sort | sha256sum)
  repository=$PWD/build/compat/maven
  mkdir -p "$repository"
  (
    flock 9
    [[ ! -e $repository/state || $(<"$repository/state") != "$state" ]] || exit 0
    packaging/jvm/build.sh "$ODRADEK" "$(uname -m)" "$version" "$repository"
    echo "$state" >"$repository/state"
  ) 9>"$repository.lock"
  odradek_jars=$(printf '%s:' "$repository"/io/odradek/odradek{,-junit5,-program}/"$version"/*.jar)
}

run_junit() (
  jvm_packages
  libs=$(tests/lib/jars.sh testing "org.apache.kafka:kafka-clients:$(<tests/lib/apache_release)" org.slf4j:slf4j-nop:1.7.36 \
    org.junit.platform:junit-platform-console-standalone:6.1.3)
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$odradek_jars$libs/*" -d "$work/classes" "$@"
  XDG_CACHE_HOME=$work timeout 600 "${jvm[@]}" -cp "$odradek_jars$libs/*:$work/classes" org.junit.platform.console.ConsoleLauncher execute \
    --disable-banner --disable-ansi-colors --scan-class-path "$work/classes" --fail-if-no-tests
)
