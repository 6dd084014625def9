#!/usr/bin/env bash
# Prints a directory with three installations of nft, for the tests and the stand-in base image: image/ has the nft of Rollcall's images, and
# bookworm/ and trixie/ have the nft of Debian 12 and 13. Each program is sbin/nft. Fetches the packages into .peers/.
set -euo pipefail
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
installer=$root/compose/image/install-nft
peers=${ROLLCALL_PEERS:-$root/.peers}
folder=$peers/nft-$(sha256sum <"$installer" | cut -c1-12)

if [[ ! -d $folder ]]; then
  mkdir -p "$peers"
  stage=$(mktemp -d "$peers/nft.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  sh "$installer" "$stage/all/image" >&2
  for release in bookworm trixie; do sh "$installer" "$stage/all/$release" "$release" >&2; done
  # Another process may have been faster.
  mv -T "$stage/all" "$folder" 2>/dev/null || true
fi
realpath "$folder"
