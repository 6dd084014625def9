#!/usr/bin/env bash
# Compiles lookup.c with musl, so that it resolves names like Alpine does, and prints the program's path. Compiler and musl come
# from Debian's packages (through apt; nothing is installed). The program is kept in .cache/, which git ignores.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$root/scripts/tools/debian.sh"
cache=${ROLLCALL_CACHE:-$root/.cache}/musl
source=$root/test/docker/lookup.c

if [[ ! -x $cache/lookup || $source -nt $cache/lookup ]]; then
  mkdir -p "$cache"
  stage=$(mktemp -d "$cache/stage.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  debian_rootfs "$stage/tools" "$cache" tcc musl-dev >&2
  cp "$source" "$stage/tools/lookup.c"
  machine=$(uname -m)
  musl=/usr/lib/$machine-linux-musl
  chroot "$stage/tools" /usr/bin/tcc -static -nostdinc -nostdlib "-I/usr/include/$machine-linux-musl" -o /lookup \
    "$musl"/crt{1,i}.o /lookup.c "$musl/libc.a" "/usr/lib/$machine-linux-gnu/tcc/libtcc1.a" "$musl/crtn.o" >&2
  mv "$stage/tools/lookup" "$cache/lookup"
fi
echo "$cache/lookup"
