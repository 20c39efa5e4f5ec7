# shellcheck shell=bash
# Sourced: some clients' tests are in no package of their language, but in Debian's source package.
#
#   unpack_debian_source PACKAGE VERSION    its original archive into the current folder, by this machine's own package sources
unpack_debian_source() {
  local list archive=$1_$2.orig.tar.xz
  local apt=(apt-get -q -o Dir::Etc::sourcelist=/dev/null -o "Dir::Etc::sourceparts=$PWD/apt/parts" -o "Dir::State::lists=$PWD/apt/lists")
  mkdir -p apt/parts apt/lists/partial
  # The sources of binary packages name those of source packages, too.
  for list in /etc/apt/sources.list /etc/apt/sources.list.d/*; do
    [[ ! -s $list ]] || sed 's/^Types: deb$/Types: deb-src/; s/^deb /deb-src /' "$list" >"apt/parts/${list##*/}"
  done
  "${apt[@]}" update || echo "a source without source packages does not matter"
  "${apt[@]}" source --download-only "$1" || echo "only $archive is needed"
  tar xJf "$archive" --strip-components=1
}
