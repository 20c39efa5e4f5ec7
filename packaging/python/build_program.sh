#!/usr/bin/env bash
# build_program.sh DIR CMAKE_FOLDER: pip's build of the program, into DIR/bin.  It chooses the toolchain as ./dev does, but never runs apt.
set -euo pipefail
out=$1
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source cmake/toolchain/toolchain.sh
has_recent_cmake || PATH=$2:$PATH

# pip shows the output of a build only if it fails, so the decision also goes to the terminal, if there is one.
say() {
  printf '%s\n' "$@" >&2
  { printf '\n  odradek: %s\n' "$*" >/dev/tty; } 2>/dev/null || true
}

die_of_configuration() {
  [[ $toolchain == apt && $(missing_packages build) ]] || die "CMake could not configure the build; its output above says why."
  die "Odradek needs a C++ compiler and some libraries. Run as root:" "  $(apt_command build)" \
    "Or set ODRADEK_TOOLCHAIN=conda, and pip takes them from conda-forge with micromamba, mamba or conda."
}

# The package must outlive the cache that holds the environment.
copy_conda_libraries() {
  local name path
  mkdir "$out/lib"
  ldd "$build/odradek" "$build/odradek-kerberos" | while read -r name _ path _; do
    [[ ! $path -ef $conda_environment/lib/$name ]] || cp -f "$path" "$out/lib/$name"
  done
}

# Not build/release: pip removes its cmake and ninja afterwards, and a clone's own build would be left without them.
build=build/python
options=(--preset release --fresh -B "$build")
choose_toolchain silent "$build" build
if [[ $toolchain == conda ]]; then
  use_conda_forge "$toolchain_reason"
  # CMake would pad a build's own search path with empty entries, which stand for the working directory.
  options+=(-DCMAKE_BUILD_WITH_INSTALL_RPATH=ON "-DCMAKE_INSTALL_RPATH=\$ORIGIN/../lib")
fi
[[ $toolchain != apt ]] || use_recent_compiler
discard_build_of_other_toolchain "$build"
cmake "${options[@]}" || die_of_configuration

target=odradek
[[ $(cmake_cache_value "$build" ODRADEK_HAS_STATIC_LIBRARIES) =~ ^(ON|TRUE)$ ]] && target=odradek_static
[[ $target == odradek_static || $toolchain == conda ]] || say "There are no static libraries here, so the program will need the shared ones."
say "Compiling takes 5 to 25 minutes on 2 cores; pip install -v shows the progress."
cmake --build "$build" --target "$target"

rm -rf "$out"
mkdir -p "$out/bin"
cp "$build/${target/_/-}" "$out/bin/odradek"
cp "$build/odradek-kerberos" "$out/bin"
[[ $toolchain != conda || $target == odradek_static ]] || copy_conda_libraries
