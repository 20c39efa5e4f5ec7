#!/usr/bin/env bash
# ccache as a compiler launcher.  A precompiled header has other bytes each time it is compiled, so ccache would then find none of its objects.
# This script leaves a checksum of all that the header includes beside it, which ccache takes in its place (CCACHE_PCH_EXTSUM).
set -euo pipefail
export CCACHE_PCH_EXTSUM=1 CCACHE_NOHASHDIR=1 CCACHE_INODECACHE=1
# Precompiled headers need the first four.  The locale changes only messages, and containers and pip have another one.
export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime,locale
ccache "$@"
for argument; do
  [[ $argument == *.[gp]ch.d ]] || continue
  sed 's/^[^:]*://; s/\\$//' "$argument" | xargs sha256sum | cut -c1-64 | LC_ALL=C sort -u | sha256sum >"${argument%.d}.sum"
done
