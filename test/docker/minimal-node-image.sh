#!/usr/bin/env bash
# Prints the path of a root file system like that of node:26-bookworm-slim, for `docker import`: Debian 12 from mmdebstrap, and Node.
#
# Unlike the image of scripts/base-image.sh, this system has apt and none of the packages that compose/Dockerfile installs. Its
# mirror is test/docker/debian-mirror.ts. The archive is kept in .cache/, which git ignores.
set -euo pipefail
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"
cache=${ROLLCALL_CACHE:-$root/.cache}/minimal-node-image
node=$(ROLLCALL_NODE_IGNORE_SYSTEM=1 "$root/scripts/node.sh")/node
archive=$cache/$({ "$node" --version && cat "${BASH_SOURCE[0]}"; } | sha256sum | cut -c1-12).tar

if [[ ! -f $archive ]]; then
  debian_need yes mmdebstrap:mmdebstrap
  rm -rf --one-file-system "$cache"
  mkdir -p "$cache"
  # The image judges the dates of a mirror's index as this machine does.
  apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date >"$cache/apt.conf"
  echo 'deb http://mirror.example/debian bookworm main' >"$cache/sources.list"
  TMPDIR=$cache unshare --mount mmdebstrap --quiet --mode=root --variant=minbase --include=libatomic1 \
    --aptopt="$cache/apt.conf" --aptopt='APT::Sandbox::User "root"' --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    --customize-hook="copy-in '$node' /usr/local/bin" --customize-hook="copy-in '$cache/sources.list' /etc/apt" \
    bookworm "$cache/new.tar" "deb $(debian_mirror) bookworm main" >&2
  mv "$cache/new.tar" "$archive"
fi
echo "$archive"
