#!/usr/bin/env bash
# Prints the folder with the programs of Docker 28.5, for hosts of scripts/hosts.sh: engine, containerd and the docker command. runc is the system's.
#
# The packages are pinned by version and hash, and unpacked into .peers/, which git ignores; nothing is installed. Debian's mirrors drop a
# version when the next one comes, and its archive of snapshots is asked then. ROLLCALL_PEERS names another folder to keep them in.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$root/scripts/tools/debian.sh"
peers=${ROLLCALL_PEERS:-$root/.peers}
folder=$peers/docker-28.5.2
declare -A packages=(
  [d/docker.io/docker.io_28.5.2+dfsg4-5]=69a59cc77a1fb8ee9ad6859abc2e6de5d76b70887405595c2b1307818fecf682
  [d/docker.io/docker-cli_28.5.2+dfsg4-5]=8ea2428acdda666f41263f5a0d3a85681a696491361574eb7bd721a1194939b9
  [c/containerd/containerd_2.1.9+ds1-5]=2dda86ce7033fd612fc50e136679d8174ccad680eb29cd4611e0d2a1b84cf591
)

fail() {
  echo "scripts/tools/peer-docker.sh: $*" >&2
  exit 1
}

unpack() {
  local package
  [[ $(dpkg --print-architecture) == amd64 ]] || fail 'Docker 28.5 is pinned for amd64 alone'
  stage=$(mktemp -d "$folder.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  echo "fetching Debian's packages of Docker 28.5" >&2
  for package in "${!packages[@]}"; do
    debian_unpack_pinned "$package" "${packages[$package]}" "$stage" ||
      fail "could not fetch ${package##*/}: $(grep -m1 '^E:' "$stage/log"). Where Debian has replaced it, pin the version that it has now in this script"
  done
  mkdir "$stage/bin"
  find "$stage/root/usr" -type f \( -name docker -o -name dockerd -o -name docker-proxy -o -name 'containerd*' \) -perm -u+x -exec mv -t "$stage/bin" {} +
  "$stage/bin/dockerd" --version >/dev/null || fail 'Docker 28.5 does not run on this system'
  mv -T "$stage/bin" "$folder"
}

mkdir -p "$peers"
# Tests that run side by side ask for it at the same time.
exec {lock}>"$peers/docker.lock"
flock "$lock"
[[ -d $folder ]] || unpack
printf '%s\n' "$folder"
