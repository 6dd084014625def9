#!/usr/bin/env bash
# Builds Rollcall's images on the Docker daemon at DOCKER_HOST (default: the local daemon).
#
# Usage:
#   scripts/images.sh [--stand-in] [--redis] [NAME...]
#   scripts/images.sh --older [NAME...]
#
#   NAME         registry, registrator, distributed_app, distributed_client, network or entry (default: the first four).
#   --older      Do not build. List the images that were built from sources other than the current sources.
#   --redis      Also build rollcall/redis from Debian's package.
#   --stand-in   Build the base image locally (scripts/base-image.sh) instead of pulling it. The demo and the tests
#                use this option, because their Docker daemons cannot reach an image registry.
#
# Environment:
#   NODE_IMAGE, RUNTIME_IMAGE, NPM_REGISTRY    Build arguments; see compose/Dockerfile.
#
# If npm is installed, the script first bundles the code with the Node from scripts/node.sh. Docker then needs the
# network only to pull node:26-bookworm-slim, if that image is missing. Without npm, or if that Node does not run,
# the Docker build downloads the npm packages and bundles the code.
set -euo pipefail
any_system=yes source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
source scripts/host/progress.sh
source scripts/host/local-engine.sh
image=${NODE_IMAGE:-node:26-bookworm-slim}
all=(registry registrator distributed_app distributed_client)
names=()
redis=no
stand_in=no
older=no

fail() {
  echo "scripts/images.sh: $*" >&2
  exit 1
}

for argument in "$@"; do
  case $argument in
    --redis) redis=yes ;;
    --stand-in) stand_in=yes ;;
    --older) older=yes ;;
    -h | --help)
      sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    registry | registrator | distributed_app | distributed_client | network | entry) names+=("$argument") ;;
    *) fail "expected --stand-in, --redis or any of ${all[*]} network entry, received \"$argument\"" ;;
  esac
done
((${#names[@]} > 0)) || names=("${all[@]}")

command -v docker >/dev/null || fail 'the docker command is not installed; on Debian, run: apt-get install -y docker.io (add docker-cli on Debian 13 or later)'
docker version >/dev/null 2>&1 || fail "cannot connect to the Docker daemon at ${DOCKER_HOST:-/var/run/docker.sock}; check that it is running and that you have permission to use it"

# Hash of all sources of the images. Every image carries it as a file, and as a label if this script made it.
sources=$(scripts/source-hash.sh)
sources_of() { # NAME
  local label
  label=$(docker image inspect --format '{{index .Config.Labels "rollcall.sources"}}' "rollcall/$1" 2>/dev/null) || return 1
  [[ -n $label ]] || label=$(docker run --rm --network none --entrypoint cat "rollcall/$1" /usr/local/lib/rollcall/sources 2>/dev/null) || true
  echo "$label"
}
if [[ $older == yes ]]; then
  for name in "${names[@]}"; do
    made_from=$(sources_of "$name") || continue
    [[ $made_from == "$sources" ]] || echo "$name"
  done
  exit 0
fi

# The address may have a password.
npm_wait() { echo "npm packages from $(sed 's|//.*@|//|' <<<"${1:-the default npm registry}")"; }
other_way='If this host has no internet access, install from a release archive (docs/guides/install.md)'

context=$(mktemp)
trap 'rm -f "$context"' EXIT
has_current_packages() { [[ -d node_modules/esbuild && ! package-lock.json -nt node_modules/.package-lock.json ]]; }
if { command -v npm >/dev/null || has_current_packages; } && scripts/node.sh >/dev/null 2>&1; then
  if ! has_current_packages; then
    echo 'images: installing the development dependencies (npm ci)'
    awaited="waiting for $(npm_wait "$(scripts/node.sh npm config get registry 2>/dev/null)"). $other_way" \
      logged 'installing the dependencies' scripts/node.sh npm ci --loglevel=http || { show_log; fail 'npm ci failed, so esbuild is not available to bundle the code'; }
  fi
  # Bundle all programs even for one image: the classic builder executes all stages before the requested one.
  # Parallel builds share dist/, so they take turns where the system has flock.
  exec 8<compose/Dockerfile
  ! command -v flock >/dev/null || flock 8
  rm -f dist/sources
  logged 'bundling the code' scripts/node.sh node scripts/bundle.ts || { show_log; fail 'could not bundle the code'; }
  echo "$sources" >dist/sources
  tar -c --exclude dist/package --exclude dist/release dist compose/Dockerfile compose/image >"$context"
  exec 8<&-
  folder=- awaited="Docker might be waiting for the image $image or for Debian packages. $other_way"
else
  echo 'images: this host lacks npm or cannot run Node 26, so the Docker build will bundle the code'
  folder=. awaited="Docker might be waiting for the image $image or for $(npm_wait "${NPM_REGISTRY:-}"). $other_way"
fi
if [[ $stand_in == yes ]]; then scripts/base-image.sh >/dev/null; fi

# Prefer the classic builder, which needs no plugin. Newer versions of Docker have only BuildKit.
builder=${DOCKER_BUILDKIT:-0}
labels=(--label "rollcall.sources=$sources")
if revision=$(git rev-parse --short HEAD 2>/dev/null); then labels+=(--label "org.opencontainers.image.revision=$revision"); fi
# An upgrade leaves the base image with Debian's updates (scripts/installer/remote/image-updates.ts).
updated_origin=$(docker image inspect --format '{{index .Config.Labels "rollcall.origin"}}' rollcall/base 2>/dev/null) || true
with_updates() { # IMAGE
  if [[ -n $updated_origin && $updated_origin == "$(docker image inspect --format '{{.Id}}' "$1" 2>/dev/null)" ]]; then echo rollcall/base; else echo "$1"; fi
}
arguments=(--build-arg "NODE_IMAGE=$(with_updates "$image")" --build-arg "RUNTIME_IMAGE=$(with_updates "${RUNTIME_IMAGE:-}")"
  --build-arg "NPM_REGISTRY=${NPM_REGISTRY:-}"
  --build-arg "VERSION=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' package.json)")
docker_build() { DOCKER_BUILDKIT=$builder docker build "${arguments[@]}" "${labels[@]}" "$@"; }
build() { # NAME ARGUMENTS...
  if logged "building rollcall/$1" docker_build -t "rollcall/$1" "${@:2}" <"$context"; then
    echo "images: rollcall/$1"
  elif [[ $builder == 0 ]] && docker buildx version >/dev/null 2>&1; then
    rm -f "$log"
    builder=1
    build "$@"
  else
    show_log
    fail "could not build rollcall/$1"
  fi
}

for name in "${names[@]}"; do
  # With the containerd image store, BuildKit deletes an image that loses its last tag, even if a container uses it. A rollback needs that image.
  [[ -z $(docker ps -aq --filter "ancestor=rollcall/$name") ]] || docker tag "rollcall/$name" "rollcall/$name:before-build"
  build "$name" -f compose/Dockerfile --target "$name" "$folder"
done
if [[ $redis == yes ]]; then
  files=$(scripts/base-image.sh --files)
  tar -c -C compose/redis Dockerfile -C "$files" redis.tar.gz >"$context"
  build redis -
fi
