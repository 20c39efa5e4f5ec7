# Makes a minimal Debian in a folder, from the mirrors that this machine uses.

debian_mirror() {  # LABEL DEFAULT
  apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n 1p | grep . || echo "$2"
}

# An installed Debian and its official image have the suite of security updates, which debootstrap leaves out.
# Debian 12 has clang 22 only there.
bootstrap_debian() {  # RELEASE ARCH FOLDER
  local release=$1 arch=$2 root=$3
  debootstrap --variant=minbase --arch="$arch" "$release" "$root" "$(debian_mirror Debian http://deb.debian.org/debian)" &&
    echo "deb $(debian_mirror Debian-Security http://deb.debian.org/debian-security) $release-security main" >>"$root/etc/apt/sources.list" &&
    rm -rf "${root:?}"/var/cache/apt/* "$root"/var/lib/apt/lists/*
}
