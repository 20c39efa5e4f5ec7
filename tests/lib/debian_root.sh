# Makes a minimal Debian in a folder, from the mirrors that this machine uses.

debian_mirror() {  # LABEL
  apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n 1p | grep . ||
    { echo "apt knows no source with the label $1. Add one to its sources if there is none, and run apt-get update." >&2; return 1; }
}

# An installed Debian and its official image have the suite of security updates, which debootstrap leaves out.
# Debian 12 has clang 22 only there.
bootstrap_debian() {  # RELEASE ARCH FOLDER
  local release=$1 arch=$2 root=$3 mirror security
  mirror=$(debian_mirror Debian) && security=$(debian_mirror Debian-Security) || return
  debootstrap --variant=minbase --arch="$arch" "$release" "$root" "$mirror" &&
    echo "deb $security $release-security main" >>"$root/etc/apt/sources.list" &&
    rm -rf "${root:?}"/var/cache/apt/* "$root"/var/lib/apt/lists/*
}
