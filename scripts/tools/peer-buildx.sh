#!/usr/bin/env bash
# Prints the absolute path of Docker Buildx 0.29 from Debian sid. Compose 5 refuses the older Buildx of Debian 13.
#
# The package is pinned by version and hash, and unpacked into .peers/; nothing is installed. If the mirror has dropped the version, Debian's
# archive of snapshots is asked. The last resort, also for other architectures than amd64, is the version that sid has now.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"
peers=${ROLLCALL_PEERS:-$root/.peers}
folder=$peers/buildx-0.29
program=$folder/usr/libexec/docker/cli-plugins/docker-buildx
package=d/docker-buildx/docker-buildx_0.29.1+ds1-4
hash=6103bcc4eab8169ae679f806d3949ffc99a1545a61fddea6124da826f115f2bf

mkdir -p "$peers"
# Parallel tests ask for the program at the same time.
exec {lock}>"$peers/buildx.lock"
flock "$lock"
if [[ ! -d $folder ]]; then
  stage=$(mktemp -d "$folder.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  if [[ $(dpkg --print-architecture) == amd64 ]] && debian_unpack_pinned "$package" "$hash" "$stage"; then
    mv -T "$stage/root" "$folder"
  else
    debian_unpack docker-buildx sid "$folder" >&2
  fi
fi
"$program" version >/dev/null
printf '%s\n' "$program"
