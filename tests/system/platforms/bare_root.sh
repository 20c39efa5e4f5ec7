# Sourced by the checks: a bare Debian root with a fresh clone of HEAD, and the README's commands in it.
#
# The root gets two things that a bare one lacks: this machine's certificate authorities, and ccache unless CCACHE_DISABLE is set.
source tests/lib/debian_root.sh
source tests/lib/venv.sh

((EUID == 0)) || { echo "the platforms are tried in a chroot, which needs root: sudo ./dev platforms" >&2; exit 1; }

clone=/srv/odradek  # in the root
root='' running='' keeps_root=''
trap leave_root EXIT

fail() {
  tail -n 60 "$log" >&2
  echo "$1; the whole output is in $log" >&2
  exit 1
}

bootstrap() {  # RELEASE: writes root.tar
  bootstrap_debian "$1" "$(dpkg --print-architecture)" root && tar -C root -cf root.tar . && rm -rf root
}

name_root() {  # NAME ACCOUNT
  leave_root
  account=$2 root=$PWD/build/platforms/$1 log=$PWD/build/platforms/$1.log keeps_root=''
  ccache_dir=$root/ccache
  mkdir -p "$root"; : >"$log"
}

unpack_root() {  # RELEASE
  local bare
  rm -rf "$root"; mkdir -p "$root/ccache"
  bare=$(install_once "root-$1" "minbase and security" bootstrap "$1" 2>>"$log") || fail "debootstrap has failed"
  tar -C "$root" -xf "$bare/root.tar"
}

share_network() {
  cp /etc/resolv.conf "$root/etc"
  printf '127.0.0.1 localhost %s\n' "$HOSTNAME" >"$root/etc/hosts"
  cp /etc/ssl/certs/ca-certificates.crt "$root/authorities.crt"
  variables=({SSL_CERT_FILE,PIP_CERT,CONDA_SSL_VERIFY,MAMBA_SSL_VERIFY}'=/authorities.crt')
  if [[ -e /etc/ssl/certs/java/cacerts ]]; then  # Java has a store of its own
    cp /etc/ssl/certs/java/cacerts "$root/authorities.jks"
    variables+=('MAVEN_OPTS=-Djavax.net.ssl.trustStore=/authorities.jks')
  fi
}

add_packages() { as root "apt-get update -q && apt-get install -q -y --no-install-recommends $* && rm -r /var/lib/apt/lists/*"; }

add_micromamba() {
  local micromamba
  micromamba=$(command -v micromamba) || { echo "micromamba is not in PATH: install it, because the roots get a copy of it" >&2; exit 1; }
  install "$micromamba" "$root/usr/local/bin"
}

# new_root RELEASE NAME ACCOUNT: ACCOUNT is root, or the name of a user with sudo.
new_root() {
  local release=$1 packages=()
  name_root "$2" "$3"
  unpack_root "$release"
  share_network
  [[ ${CCACHE_DISABLE:-} ]] || { share_ccache "$release"; packages+=(ccache); }
  [[ $account == root ]] || packages+=(sudo)
  ((${#packages[@]} == 0)) || add_packages "${packages[@]}"

  git clone -q --no-hardlinks . "$root$clone"
  if [[ $account != root ]]; then
    as root "useradd -m $account && chown -R $account: $clone && echo '$account ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/$account"
    variables+=(CCACHE_READONLY=1 CCACHE_NOSTATS=1 CCACHE_TEMPDIR=/tmp/ccache)  # the cache is root's
  fi
  echo "$2: $(git rev-parse --short HEAD) in a bare root, as $account"
}

# root_without_sudo RELEASE NAME PACKAGE...: it has these packages, git among them, and no ccache.  With KEEP_ROOT=1 it stays, and the next
# such run only moves its clone to HEAD.
root_without_sudo() {
  local state=bare
  name_root "$2" anna
  keeps_root=${KEEP_ROOT:-}
  if [[ $keeps_root && -e $root/prepared ]]; then state=kept; else unpack_root "$1"; fi
  share_network
  if [[ $state == bare ]]; then
    add_packages "${@:3}"
    as root "useradd -m $account && git init -q $clone && chown -R $account: $clone && touch /prepared"
  fi
  git bundle create -q "$root/head.bundle" HEAD
  as "$account" 'git fetch -q /head.bundle HEAD && git reset -q --hard FETCH_HEAD'
  echo "$2: $(git rev-parse --short HEAD) in a $state root, as $account without sudo; the output goes to $log"
}

# A root of this machine's release has its compiler, and so finds its objects if the options are the same.
share_ccache() {  # RELEASE
  if command -v ccache >/dev/null && grep -qx "VERSION_CODENAME=$1" /etc/os-release; then
    ccache_dir=$(ccache --get-config cache_dir)
    variables+=("CCACHE_MAXSIZE=$(ccache --get-config max_size)" "ODRADEK_WERROR=${ODRADEK_WERROR:-}")
  else
    ccache_dir=${ODRADEK_CACHE:-$HOME/.cache/odradek}/ccache-$1
  fi
  mkdir -p "$ccache_dir"
  # The launcher is for the builds that ./dev does not start.
  variables+=(CCACHE_DIR=/ccache "CMAKE_CXX_COMPILER_LAUNCHER=$clone/cmake/ccache_launcher.sh")
}

leave_root() {
  stop
  [[ -z $root || $keeps_root ]] || rm -rf "$root"
}

# start ACCOUNT SCRIPT: in the background, in the clone.  The mounts and all processes end with it, for it has namespaces of its own.
start() {
  local home=/home/$1
  [[ $1 != root ]] || home=/root
  printf '\n%s$ %s\n' "$1" "$2" >>"$log"
  # Bash stays the first process: the kernel would not kill one that has changed its user.
  unshare --mount --pid --kill-child --mount-proc="$root/proc" bash -ec '
    mount --rbind /dev "$1/dev"; mount --rbind /sys "$1/sys"; mount --bind "$2" "$1/ccache"
    chroot --userspec="$3:$3" "$1" "${@:4}"; exit $?' chroot "$root" "$ccache_dir" "$1" \
    /usr/bin/env -i -C "$([[ -d $root$clone ]] && echo "$clone" || echo /)" HOME="$home" USER="$1" \
    PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "${variables[@]}" bash -ec "$2" >>"$log" 2>&1 </dev/null &
  running=$!
}

stop() {
  [[ $running ]] || return 0
  kill -KILL "$running" 2>/dev/null || true  # it may have ended already
  wait "$running" 2>/dev/null || true  # its status is that of the kill
  running=
}

succeeds() {  # ACCOUNT SCRIPT
  local code=0
  start "$@"
  wait "$running" || code=$?
  running=
  return "$code"
}

as() { succeeds "$@" || fail "this has failed: $2"; }  # ACCOUNT SCRIPT

# readme TAG: the block of code that opens with this tag, in the README or the page on installing.
readme() {
  awk -v start="\`\`\`$1" '$0 == start { on = 1; next } /^```/ { on = 0 } on' README.md docs/develop/install.md | grep . ||
    { echo "neither README.md nor docs/develop/install.md has a block '$1'" >&2; return 1; }
}

# serve SCRIPT: its last command starts a broker, here on a free port.  The README's Python program must get its ten records back.
serve() {
  local port records
  port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
  start "$account" "$(sed 's/  *# .*//' <<<"$1") --port $port"
  until (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
    kill -0 "$running" 2>/dev/null || fail "no broker has started"
    sleep 1
  done
  venv readme kafka-python==3.0.13
  records=$(readme python | sed "s/:9092/:$port/" | timeout 60 "$python" - 2>>"$log") || fail "the README's client has failed"
  [[ $(awk '{ print $NF }' <<<"$records" | sort | xargs) == "$(seq 0 9 | xargs)" ]] || fail "the README's client got: $records"
  stop
  echo "  the broker has served the README's client"
}
