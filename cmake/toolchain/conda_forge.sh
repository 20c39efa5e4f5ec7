# Installs the packages of environment.yml from conda-forge, without root, and builds with them.
#
# An environment is named by its packages and never changes, so clones and branches share it without disturbing each other.

conda_platform() {
  case $(uname -sm) in
    'Linux x86_64') echo linux-64 ;;
    'Linux aarch64') echo linux-aarch64 ;;
    'Darwin x86_64') echo osx-64 ;;
    'Darwin arm64') echo osx-arm64 ;;
    *) die "This machine is $(uname -sm). The build with conda-forge needs Linux or macOS, on x86-64 or arm64. See docs/develop/install.md." ;;
  esac
}

# conda-forge brings neither the C library nor Apple's SDK.
require_c_library() {  # PLATFORM
  if [[ $1 == osx-* ]]; then
    SDKROOT=${SDKROOT:-$(xcrun --show-sdk-path)} || die "The compiler needs Apple's SDK. Install it: xcode-select --install"
    export SDKROOT
  else
    version_at_least "$(glibc_version)" 2 28 ||
      die "The build needs glibc 2.28 or later, and this system has $(glibc_version). Use the container image: see docs/develop/install.md."
  fi
}

conda_packages() {  # PLATFORM: the dependencies in environment.yml, one a line
  local other=osx
  [[ $1 != osx-* ]] || other=linux
  sed -n '/^dependencies:/,/^[a-z]/s/^  - //p' environment.yml | sed -e "/# \[$other\]/d" -e 's/ *#.*//'
  [[ $1 != osx-* ]] || echo 'cxx-compiler 2.0.*'  # On Linux this package would bring an older GCC.
}

# The compiler's and pkg-config's files hold the environment's path without quotes, so it must be a plain one.
conda_folder() {
  local folder folders=("${XDG_CACHE_HOME:-${HOME:-$PWD/build}/.cache}/odradek" "$PWD/build") special='[][:space:]"$%&'\''()*,:;<>?[\`|#]'
  [[ -z ${ODRADEK_CACHE:-} ]] || folders=("$ODRADEK_CACHE")
  for folder in "${folders[@]}"; do
    [[ $folder == /* ]] || folder=$PWD/$folder
    if [[ ! $folder =~ $special ]] && mkdir -p "$folder/conda-forge" 2>/dev/null && [[ -w $folder/conda-forge ]]; then
      (cd "$folder/conda-forge" && pwd)
      return
    fi
  done
  die "conda-forge's compiler needs a writable folder whose path has no spaces or special characters. These will not do:" \
    "${folders[@]/#/  }" "Set ODRADEK_CACHE to such a folder."
}

conda_installer() {  # REASON
  local installer
  for installer in micromamba mamba conda; do
    has_command "$installer" || continue
    echo "$installer"
    return
  done
  die "The compiler and the libraries must come from conda-forge, because $1." \
    "That needs micromamba, mamba or conda, and none of them is in PATH. Install one of them, and run the command again." \
    "micromamba is a single program that needs no root. For other ways, see docs/develop/install.md."
}

install_conda_environment() {  # INSTALLER PLATFORM PREFIX
  local installer=$1 platform=$2 prefix=$3 downloads=${3%/*}/downloads package packages=() options=(--yes)
  while read -r package; do packages+=("$package"); done <<<"$(conda_packages "$platform")"
  rm -rf "$prefix"  # what an interrupted installation has left
  mkdir -p "$downloads"
  case $installer in
    micromamba) options+=(--root-prefix "$downloads") ;;
    conda) options+=(--no-default-packages) ;;
  esac
  # The user's .condarc still applies, for its proxies and certificates, but its pinned versions do not.
  # The environment must not link to the downloads, which are removed.  The three installers share these variables, but not the options for them.
  CONDA_PKGS_DIRS=$downloads/pkgs CONDA_SUBDIR=$platform CONDA_ALLOW_SOFTLINKS=false CONDA_ALWAYS_SOFTLINK=false \
    "$installer" create "${options[@]}" --prefix "$prefix" --no-pin \
    --override-channels --channel "${ODRADEK_CONDA_CHANNEL:-conda-forge}" "${packages[@]}" >&2 </dev/null ||
    die "$installer could not install the packages of environment.yml. Run the command again: finished downloads are kept."
  touch "$prefix/complete"
  rm -rf "$downloads"
}

activate_conda_environment() {  # PLATFORM PREFIX
  # These would mix in the libraries of the system, or of another conda environment.
  unset CPATH C_INCLUDE_PATH CPLUS_INCLUDE_PATH LIBRARY_PATH PKG_CONFIG PKG_CONFIG_PATH PKG_CONFIG_LIBDIR PYTHONHOME
  [[ -z ${CONDA_PREFIX:-} ]] || unset CONDA_PREFIX CFLAGS CPPFLAGS CXXFLAGS LDFLAGS
  export PATH=$2/bin:$PATH CMAKE_PREFIX_PATH=$2 CXX=$2/bin/c++
  [[ $1 != osx-* ]] || CXX=$2/bin/clang++
  export ODRADEK_TOOLCHAIN=conda  # a script that calls ./dev again would take this compiler for the system's
}

use_conda_forge() {  # REASON.  Sets conda_environment.
  local platform folder installer
  platform=$(conda_platform)
  require_c_library "$platform"
  folder=$(conda_folder)
  # The solver picks the packages by the version of glibc, and machines with different ones may share a home.
  conda_environment=$folder/env-$({ echo "$platform"; glibc_version; conda_packages "$platform"; } | sha256 | cut -c1-12)
  [[ -e $conda_environment/complete ]] || installer=$(conda_installer "$1") || exit 1
  say "The compiler and the libraries come from conda-forge, because $1."
  if [[ ${installer:-} ]]; then
    say "Installing them with $installer in $conda_environment: about 400 MB to download, and 2 GB on disk."
    (
      lock_descriptor_9 "another installation in $folder"
      [[ -e $conda_environment/complete ]] || install_conda_environment "$installer" "$platform" "$conda_environment"
    ) 9>"$folder/lock"
    [[ -e $conda_environment/complete ]] || exit 1  # bash 3.2 goes on after a failed subshell
  fi
  activate_conda_environment "$platform" "$conda_environment"
}
