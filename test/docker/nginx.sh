#!/usr/bin/env bash
# Prints the path of a root file system with Debian's nginx, for `docker import`. The packages come through apt; nothing is installed.
# The archive is kept in .cache/, which git ignores.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"
cache=${ROLLCALL_CACHE:-$root/.cache}/nginx

if [[ ! -f $cache/nginx.tar ]]; then
  mkdir -p "$cache"
  stage=$(mktemp -d "$cache/stage.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  debian_rootfs "$stage/root" "$cache" nginx base-passwd >&2
  for name in passwd group; do cp "$stage/root/usr/share/base-passwd/$name.master" "$stage/root/etc/$name"; done
  tar -C "$stage/root" --numeric-owner -cf "$stage/nginx.tar" .
  mv "$stage/nginx.tar" "$cache/nginx.tar"
fi
echo "$cache/nginx.tar"
