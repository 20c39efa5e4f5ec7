# Decides where the compiler and the libraries come from.  ./dev and pip's build source this file, in the top folder of the repository.
source cmake/toolchain/shell.sh
source cmake/toolchain/debian.sh
source cmake/toolchain/conda_forge.sh

conda_environment=''

cmake_cache_value() {  # FOLDER NAME
  [[ ! -e $1/CMakeCache.txt ]] || sed -n "s/^$2:[A-Z]*=//p" "$1/CMakeCache.txt"
}

# A build folder names its sources by their full path.  In a copy of the clone it would go on building the original.
is_configured() {  # FOLDER
  [[ -e $1/build.ninja && $(cmake_cache_value "$1" CMAKE_HOME_DIRECTORY) -ef . ]]
}

conda_environment_of() {  # FOLDER: prints nothing for a build with the system's compiler
  cmake_cache_value "$1" CMAKE_CXX_COMPILER | sed -n 's|\(/conda-forge/env-[0-9a-f]*\)/bin/[^/]*$|\1|p'
}

# Ninja would miss the change, also that of an environment which was installed again: a package's files have the date of its release.
discard_build_of_other_toolchain() {  # FOLDER
  local previous
  [[ -e $1/CMakeCache.txt ]] || return 0
  previous=$(conda_environment_of "$1")
  if [[ $conda_environment ]]; then
    [[ $previous -ef $conda_environment && ! $previous/complete -nt $1/CMakeCache.txt ]] && return
  else
    [[ $previous ]] || return 0
  fi
  say "$1 was made with another compiler or other libraries, so it is built anew."
  rm -rf "$1"
}

# The compiler of an active conda environment does not find the libraries that apt installs.
uses_conda_compiler() {  # FOLDER
  local compiler=${CXX:-c++}
  if is_configured "$1"; then compiler=$(cmake_cache_value "$1" CMAKE_CXX_COMPILER); fi
  compiler=$(command -v "$compiler") && [[ -d ${compiler%/*}/../conda-meta ]]
}

has_recent_cmake() { version_at_least "$(cmake --version 2>/dev/null)" 4 4; }
has_recent_compiler() { version_at_least "$(${CXX:-c++} -dumpversion 2>/dev/null)" 16; }
has_python_for() { [[ " $* " != *" test "* ]] || version_at_least "$(python3 --version 2>/dev/null)" 3 15; }  # GROUP...

apt_has_all() {  # GROUP...
  is_recent_debian && has_python_for "$@" && { has_recent_compiler || ! is_ubuntu; }
}

# Only CMake knows what it will find, so this configures a folder for a trial.
finds_libraries() {  # ON|OFF: with those of the tests
  local trial status=0
  say "Looking for the libraries on this system."
  trial=$(mktemp -d "${TMPDIR:-/tmp}/odradek.XXXXXX") || exit 1
  cmake --preset release -B "$trial" "-DODRADEK_BUILD_TESTS=$1" >/dev/null 2>&1 || status=$?
  rm -rf "$trial"
  return "$status"
}

system_lacks() {  # FOLDER GROUP...: prints the first thing that is missing or too old, if any
  local groups=" ${*:2} " tests=OFF
  [[ $groups != *" test "* ]] || tests=ON
  if [[ $groups == *" format "* ]] && ! has_command clang-format-14; then
    echo "clang-format 14"
  elif ! has_recent_cmake; then
    echo "CMake 4.4 or later"
  elif ! has_command ninja; then
    echo Ninja
  elif ! has_python_for "${@:2}"; then
    echo "Python 3.15 or later"
  elif is_configured "$1" && [[ $tests == OFF || $(cmake_cache_value "$1" ODRADEK_BUILD_TESTS) == ON ]]; then
    return 0
  elif ! has_recent_compiler; then
    echo "GCC 16 or later"
  elif ! finds_libraries "$tests"; then
    echo "some of the libraries"
  fi
}

# choose_toolchain ask|silent FOLDER GROUP...: decides how the build in FOLDER gets these groups of .ci/packages, and installs nothing.
# Sets `toolchain` to apt, to installed if the system has all in another way, or to conda with a `toolchain_reason`.
# shellcheck disable=SC2034  # the callers read both
choose_toolchain() {
  local password=$1 folder=$2 lacking; shift 2
  toolchain=conda toolchain_reason=''
  case ${ODRADEK_TOOLCHAIN:-} in
    conda) toolchain_reason="ODRADEK_TOOLCHAIN is conda"; return ;;
    system) if is_recent_debian; then toolchain=apt; else toolchain=installed; fi; return ;;
    ?*) die "ODRADEK_TOOLCHAIN is '$ODRADEK_TOOLCHAIN'; it must be system or conda, or unset." ;;
  esac
  if [[ $(uname -sm) == Darwin* ]]; then
    toolchain_reason="this is macOS"
  elif [[ $(conda_environment_of "$folder") ]]; then
    toolchain_reason="$folder was made that way (ODRADEK_TOOLCHAIN=system changes it)"
  elif apt_has_all "$@" && ! uses_conda_compiler "$folder" && { [[ -z $(missing_packages "$@") ]] || can_become_root "$password"; }; then
    toolchain=apt
  else
    lacking=$(system_lacks "$folder" "$@")
    if [[ -z $lacking ]]; then
      toolchain=installed
    elif uses_conda_compiler "$folder"; then
      toolchain_reason="your conda environment has its own compiler but lacks $lacking (deactivate it to use the system's packages)"
    elif apt_has_all "$@"; then
      toolchain_reason="this system lacks $lacking, and apt needs root or sudo"
    elif is_recent_debian && ! has_python_for "$@"; then
      toolchain_reason="the tests need Python 3.15 or later, which apt does not have"
    elif is_recent_debian; then
      toolchain_reason="this system lacks GCC 16 or later, and so does apt"
    elif is_debian; then
      toolchain_reason="this system lacks $lacking, and its packages are older than those of Debian 12"
    else
      toolchain_reason="this system lacks $lacking"
    fi
  fi
}
