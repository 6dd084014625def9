#!/usr/bin/env bash
# Brings our images to new hosts of scripts/hosts.sh, with ROLLCALL_HOSTS as there:
#
#   test/docker/images.sh HOST...
#
# Building the images takes longer than most tests, and loading them into an engine some seconds of processor time. So the first test does both for
# all of them, and leaves in .cache what the engine then has on its disk. Tests that begin meanwhile wait for it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

disk() { scripts/hosts.sh status | sed -n "s|^$1 .* unix://\(.*\)/run/docker.sock$|\1|p"; }
on() { DOCKER_HOST=unix://$(disk "$1")/run/docker.sock "${@:2}"; }

key=$({
  scripts/source-hash.sh
  cat "${BASH_SOURCE[0]}" scripts/{images,base-image}.sh compose/redis/Dockerfile
} | sha256sum | cut -c1-12)
folder=.cache/test-images/$key

# Builds on separate hosts with the classic image store. With containerd's store, the classic builder compresses every layer.
make_archive() (
  images=(registry registrator distributed_app distributed_client network)
  engine=${ROLLCALL_ENGINE:-system}
  export ROLLCALL_HOSTS=build-$$ ROLLCALL_ENGINE=${engine%-containerd} ROLLCALL_HOSTS_LAYOUT=lan ROLLCALL_HOSTS_FAMILY=4
  trap 'scripts/hosts.sh down' EXIT
  scripts/hosts.sh up
  rm -rf dist .cache/test-images
  mkdir -p "$folder"
  # With a strict umask, to test that the images' files are readable for the images' user in any case.
  (umask 077 && on host1 scripts/images.sh --stand-in --redis "${images[@]}")
  on host1 docker save node:26-bookworm-slim rollcall/redis "${images[@]/#/rollcall/}" >"$folder/new.tar"
  mv "$folder/new.tar" "$folder/images.tar"
)

# All versions of the engine read the same files.
make_layers() { # HOST DRIVER
  local data
  data=$(disk "$1")/data
  scripts/hosts.sh kill "$1"
  rm -rf "$data" "$folder/new"
  scripts/hosts.sh start "$1"
  on "$1" docker load -q -i "$folder/images.tar"
  scripts/hosts.sh kill "$1"
  mkdir "$folder/new"
  # Images alone: each engine has an identity of its own.
  if [[ $2 == overlay2 ]]; then mv "$data"/{image,overlay2} "$folder/new"; else mv "$data/containerd" "$folder/new"; fi
  mv "$folder/new" "$folder/$2"
}

mkdir -p .cache
exec 9>.cache/test-images.lock
flock 9
[[ -e $folder/images.tar ]] || make_archive
for host; do
  data=$(disk "$host")/data
  read -r driver engine_root < <(on "$host" docker info --format '{{.Driver}} {{.DockerRootDir}}')
  # With userns-remap, the files have other owners and another directory.
  if [[ $driver != overlay* || $engine_root != */data ]]; then
    on "$host" docker load -q -i "$folder/images.tar"
    continue
  fi
  [[ -d $folder/$driver ]] || make_layers "$host" "$driver"
  scripts/hosts.sh kill "$host"
  rm -rf "$data"
  mkdir "$data"
  # An engine never changes the files of an image, so the hosts can share them, if they are in the same file system.
  cp -al "$folder/$driver/." "$data" 2>/dev/null || cp -a "$folder/$driver/." "$data"
  # containerd does change its databases.
  (cd "$folder/$driver" && find . -maxdepth 4 -name '*.db' -exec cp --remove-destination {} "$data/{}" \;)
done
exec 9>&-
scripts/hosts.sh up
# Not every layout starts all of its hosts.
for host; do scripts/hosts.sh start "$host"; done
