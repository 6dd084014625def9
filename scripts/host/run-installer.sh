# shellcheck shell=bash source-path=SCRIPTDIR
# Sourced by scripts/join.sh, upgrade.sh and leave.sh: runs scripts/installer. A host without a suitable Node gets a copy from an image.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd) script=${0##*/} arguments=("$@")
for each; do
  [[ $each != -h && $each != --help ]] || exec sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "$0"
done
source "$root/scripts/host/local-engine.sh"

fail() {
  echo "scripts/$script: $*" >&2
  exit 1
}

# Returns unless the command is Node 26 or later, and can run TypeScript.
run_with() { # COMMAND...
  "$@" "$root/scripts/installer/check-node.ts" </dev/null &>/dev/null || return 0
  exec "$@" --no-warnings "$root/scripts/installer/main.ts" "${script%.sh}" "$root" ${arguments[@]+"${arguments[@]}"}
}

# A host without libatomic, or with another C library, such as Alpine, uses the libraries of the image.
run_with_copy() { run_with "$1/node" && run_with "$1"/ld-* --library-path "$1" "$1/node"; } # DIRECTORY

copy=$root/scripts/.node
for each in node "$root"/.node/*/bin/node; do run_with "$each"; done
run_with_copy "$copy"
[[ -w $root/scripts ]] || { copy=${XDG_CACHE_HOME:-$HOME/.cache}/rollcall/node && run_with_copy "$copy"; }

command -v docker >/dev/null || fail 'the docker command is not installed; on Debian, run: apt-get install -y docker.io (add docker-cli on Debian 13 or later)'
output=$(docker version 2>&1 >/dev/null) || fail "cannot use the Docker daemon at ${DOCKER_HOST:-/var/run/docker.sock}: ${output##*$'\n'}"
base=${NODE_IMAGE:-node:26-bookworm-slim}
run_with_images() {
  for each in rollcall/registrator rollcall/registry "$base"; do
    if image=$(docker image inspect --format '{{.Id}}' "$each" 2>/dev/null) && bash "$root/scripts/host/copy-node.sh" "$image" "$copy"; then run_with_copy "$copy"; fi
  done
}
run_with_images
output=$(sh "$root/scripts/host/requirements.sh" 2>&1) || fail "$output"
echo "${script%.sh}: getting an image with Node, which runs this script"
if [[ -e $root/images.tar.gz ]]; then
  former_images=$(docker image ls --no-trunc --format '{{.Repository}} {{.ID}}' 'rollcall/*:latest')
  docker load -q -i "$root/images.tar.gz" >/dev/null || fail "Docker could not load $root/images.tar.gz (see above); unpack the release archive again"
  image=$(docker image inspect --format '{{.Id}}' rollcall/registrator)
  bash "$root/scripts/host/copy-node.sh" "$image" "$copy" || true
  # The installer may still refuse the upgrade, so the former images get their names back.
  while read -r name id; do [[ -z $name ]] || docker tag "$id" "$name" || true; done <<<"$former_images"
  run_with_copy "$copy"
else
  docker pull -q "$base" >/dev/null ||
    fail "could not pull the image $base (see above). If this host has no internet access, install from a release archive (docs/guides/install.md)"
fi
run_with_images
fail "could not run the Node of an image in $copy; check the free disk space and the architecture of the image, or install Node 26 or later"
