# Sourced: kafkajs and the npm package `odradek` from its sources, around $ODRADEK or the release build.
#
#   run_node ARGUMENT...
source "$(dirname "${BASH_SOURCE[0]}")/install_once.sh"

run_node() (
  clients=$(install_once npm-fixtures kafkajs@2.2.4 npm install --silent --no-audit --no-fund --prefix . kafkajs@2.2.4)
  modules=$(mktemp -d)
  trap 'rm -rf "$modules"' EXIT
  cp -r packaging/npm "$modules/odradek"
  mkdir -p "$modules/odradek/bin"
  ln -sf "$(realpath "${ODRADEK:-build/release/odradek}")" "$modules/odradek/bin/odradek"
  NODE_PATH=$modules:$clients/node_modules timeout 900 node "$@"
)
