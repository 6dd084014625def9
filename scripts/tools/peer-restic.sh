#!/usr/bin/env bash
# Prints the directory with Debian 13's restic and restic-rest-server, for the tests and the stand-in base image. Fetches the packages into .peers/.
set -euo pipefail
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"
peers=${ROLLCALL_PEERS:-$root/.peers}
folder=$peers/restic-trixie

if [[ ! -d $folder ]]; then
  mkdir -p "$peers"
  stage=$(mktemp -d "$peers/restic.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  debian_unpack restic-rest-server trixie "$stage/server" >&2
  debian_unpack restic trixie "$stage/client" >&2
  mv "$stage/server/usr/bin/restic-rest-server" "$stage/client/usr/bin"
  # Another process may have been faster.
  mv -T "$stage/client/usr/bin" "$folder" 2>/dev/null || true
fi
"$folder/restic" version >/dev/null
realpath "$folder"
