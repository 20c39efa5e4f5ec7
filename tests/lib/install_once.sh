# Sourced: what the clients' registries give is installed once a machine, not once a clone.
#
#   install_once NAME VERSIONS COMMAND...    COMMAND fills the current folder; prints that folder, under $ODRADEK_CACHE (~/.cache/odradek)
#
# The folder is named by VERSIONS, too, so clones that want different ones do not disturb each other.  What is in it does not change afterwards.
install_once() {
  local home
  home=${ODRADEK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/odradek}/$1-$(sha256sum <<<"$2" | cut -c1-12)
  mkdir -p "${home%/*}"
  (
    flock 9
    [[ ! -e $home/complete ]] || exit 0
    rm -rf "$home"; mkdir "$home"; cd "$home"
    "${@:3}" >"$home.log" 2>&1 </dev/null || { tail -40 "$home.log" >&2; exit 1; }
    touch complete
  ) 9>"$home.lock" || return 1
  echo "$home"
}
