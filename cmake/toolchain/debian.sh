# Installs the groups of .ci/packages with apt, and a compiler and a CMake in place of those that are too old.

is_installed() { [[ $(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null) == installed ]]; }

# Other systems can have apt as a tool, but it does not manage them.
is_debian() { has_command apt-get && is_installed dpkg; }

# glibc dates every derivative, and needs no package lists: Debian 12 has 2.36, Ubuntu 22.04 has 2.35.
is_recent_debian() { is_debian && version_at_least "$(glibc_version)" 2 36; }

is_ubuntu() { [[ $(dpkg-query -W base-files 2>/dev/null) == *ubuntu* ]]; }

# Debian has no GCC 16, but it has clang 22.  A compiler that the user has named stays.
needs_clang() { [[ ${CXX:-clang++-22} == clang++-22 ]] && ! has_recent_compiler; }

missing_packages() {  # GROUP...: the packages of these groups that are not installed, each after a space
  local wanted group package
  [[ " $* " != *" build "* ]] || ! needs_clang || set -- "$@" clang
  for wanted in "$@"; do
    [[ $wanted != node ]] || ! has_command npm || continue  # Node.js from elsewhere brings its own npm
    while read -r group package _; do
      [[ $group != "$wanted" ]] || is_installed "$package" || printf ' %s' "$package"
    done <.ci/packages
  done
}

can_become_root() {  # ask|silent: whether sudo may ask for a password
  [[ $(id -u) != 0 ]] || return 0
  has_command sudo || return 1
  sudo -n true 2>/dev/null && return
  if [[ $1 == ask ]]; then
    say "Some packages are missing, and apt needs sudo. To build without it, set ODRADEK_TOOLCHAIN=conda."
    sudo -v
  else
    [[ " $(id -Gn) " == *" sudo "* ]]
  fi
}

apt_command() { echo "apt-get update && apt-get install --no-install-recommends$(missing_packages "$@")"; }  # GROUP...

install_debian_packages() {  # GROUP...
  local missing root=(env)
  read -ra missing <<<"$(missing_packages "$@")"
  ((${#missing[@]})) || return 0
  if [[ $(id -u) != 0 ]]; then
    has_command sudo || die "sudo is not installed. Run as root: $(apt_command "$@")"
    root=(sudo env)  # sudo drops the caller's variables
  fi
  say "Installing the system's packages with apt: ${missing[*]}"
  "${root[@]}" apt-get update -q || return
  "${root[@]}" DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "${missing[@]}" && return
  [[ " ${missing[*]} " != *" clang-22 "* ]] ||
    say "If apt did not find clang-22: Debian 12 has it in the suite bookworm-security. Add that suite to apt's sources."
  return 1
}

# The benchmarks and their tests compile C, and the package clang-22 brings no `cc`.
use_recent_compiler() { ! needs_clang || export CXX=clang++-22 CC=${CC:-clang-22}; }

use_recent_cmake() {
  has_recent_cmake && return
  PATH=$PWD/build/cmake/cmake/data/bin:$PATH
  has_recent_cmake && return
  install_debian_packages cmake || return
  say "This system has no CMake 4.4, so pip installs it in build/cmake."
  python3 -m pip install --quiet --upgrade --root-user-action ignore --target build/cmake 'cmake==4.4.*' >&2 || return
  hash -r
}
