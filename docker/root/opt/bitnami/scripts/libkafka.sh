# shellcheck shell=bash
# The functions of Bitnami's libraries that its Helm chart and scripts of users call.  libfile.sh, libfs.sh, liblog.sh, libos.sh and
# libvalidations.sh are links to this file.

info() { echo "INFO  $*" >&2; }
warn() { echo "WARN  $*" >&2; }
error() { echo "ERROR $*" >&2; }
debug() { if is_boolean_yes "${BITNAMI_DEBUG:-}"; then echo "DEBUG $*" >&2; fi; }

is_boolean_yes() { [[ ${1:-} =~ ^(1|[Yy][Ee][Ss]|[Tt][Rr][Uu][Ee])$ ]]; }
is_empty_value() { [[ -z ${1:-} ]]; }
am_i_root() { ((EUID == 0)); }
ensure_dir_exists() { mkdir -p -- "$1"; }

# retry_while COMMAND [TRIES] [SECONDS]: runs the command until it succeeds.
retry_while() {
  local words try
  read -r -a words <<<"$1"
  for ((try = 1; try < ${2:-12}; try++)); do
    "${words[@]}" && return
    sleep "${3:-5}"
  done
  "${words[@]}"
}

# edit_in_place FILE SED_ARGUMENT...: not by `sed -i`, which cannot replace a file that is a mount point.
edit_in_place() {
  local text
  text=$(sed "${@:2}" "$1") && printf '%s\n' "$text" >"$1"
}

# replace_in_file FILE PATTERN REPLACEMENT [false]: by sed, with an extended regular expression; false: with a basic one.
replace_in_file() {
  local flavor=(-E) delimiter=$'\001'
  [[ ${4:-true} == true ]] || flavor=()
  edit_in_place "$1" "${flavor[@]}" "s$delimiter$2$delimiter$3${delimiter}g"
}

# remove_in_file FILE PATTERN: removes the lines that match.
remove_in_file() { edit_in_place "$1" -E "/$2/d"; }

# kafka_common_conf_set FILE KEY VALUE: the value is written as it is, with the escapes of a properties file.
kafka_common_conf_set() {
  local line lines=() is_dropped='' is_continued=''
  if [[ -e $1 ]]; then
    while IFS= read -r line || [[ $line ]]; do
      if [[ -z $is_continued ]]; then
        is_dropped=
        if [[ $line =~ ^[[:space:]]*"$2"[[:space:]]*[=:] ]]; then is_dropped=yes; fi
      fi
      [[ $is_dropped ]] || lines+=("$line")
      is_continued=
      if [[ $line =~ (^|[^\\])(\\\\)*\\$ ]]; then is_continued=yes; fi
    done <"$1"
  fi
  printf '%s\n' "${lines[@]}" "$2=${3:-}" >"$1"
}

kafka_server_conf_set() { kafka_common_conf_set "${KAFKA_CONF_FILE:-/opt/bitnami/kafka/config/server.properties}" "$@"; }

kafka_producer_consumer_conf_set() {
  local client
  for client in producer consumer; do kafka_common_conf_set "${KAFKA_CONF_DIR:-/opt/bitnami/kafka/config}/$client.properties" "$@"; done
}
