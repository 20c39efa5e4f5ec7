#!/usr/bin/env bash
# The configuration, then the scripts of users.
set -o errexit -o nounset
. /usr/lib/odradek/image.sh
file=/opt/bitnami/kafka/config/server.properties
image_configure "$file"
for script in /docker-entrypoint-initdb.d/*.sh; do
  if [[ -x $script ]]; then "$script"; elif [[ -e $script ]]; then . "$script"; fi
done
# They may have edited a mounted file.
if [[ -e $script && $(odradek container file "$file") != "$file" ]]; then image_configure "$file"; fi
