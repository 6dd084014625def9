#!/usr/bin/env bash
# Prints the path of a root file system with Debian's packages, for `docker import`:
#
#   test/docker/debian-image.sh PACKAGE...
#
# The packages come through apt; nothing is installed. The archive is kept in .cache/, which git ignores.
set -euo pipefail
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"
cache=${ROLLCALL_CACHE:-$root/.cache}/debian-images
archive=$cache/$(IFS=+ && echo "$*").tar

mkdir -p "$cache"
# Parallel tests share the state of apt in the cache.
exec {lock}>"$cache/lock"
flock "$lock"
if [[ ! -f $archive ]]; then
  stage=$(mktemp -d "$cache/stage.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  debian_rootfs "$stage/root" "$cache" base-passwd "$@" >&2
  for name in passwd group; do cp "$stage/root/usr/share/base-passwd/$name.master" "$stage/root/etc/$name"; done
  install -d -m 1777 "$stage/root/tmp"
  # PostgreSQL's optional JIT compiler would double the size of its image.
  tar -C "$stage/root" --numeric-owner --exclude 'libLLVM*' --exclude 'libz3*' --exclude 'llvmjit*' --exclude bitcode -cf "$stage/image.tar" .
  mv "$stage/image.tar" "$archive"
fi
echo "$archive"
