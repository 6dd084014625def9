#!/bin/sh
# Makes this host a member of the cluster with files and images that another host hands out, or upgrades it to them. Runs on hosts
# that have only Docker and bash.
#
# `scripts/join.sh --hand-out` prints the line that downloads it, checks it and runs it. scripts/installer/join/hand-out.ts prepends
# local-engine.sh and requirements.sh, and appends comments that say what is handed out: url, member, tunnel, architecture, images with their keys, and files with the
# SHA-256 of each.
#
#   THE LINE [--with app|client] [other options of scripts/join.sh]
#
#   ROLLCALL_FOLDER    environment: where the files belong (default: /opt/rollcall, or ~/rollcall without root)
#
# Everything is downloaded and checked before anything is loaded, replaced or started. Run again, it gets only what has changed.
set -eu
umask 022

say() { echo "join: $*"; }
fail() {
  echo "join: $*" >&2
  exit 1
}

field() { sed -n "s/^#: $1 //p" "$0"; }
url=$(field url) member=$(field member) architecture=$(field architecture) images=$(field image) files=$(field file)

# --- requirements

command -v bash >/dev/null || fail 'bash is not installed; on Alpine, run: apk add bash'
command -v docker >/dev/null || fail 'the docker command is not installed; on Debian, run: apt-get install -y docker.io docker-compose (add docker-cli on Debian 13 or later). On Alpine, run: apk add docker docker-cli-compose'
engine=$(docker version --format '{{.Server.Arch}}' 2>&1) ||
  fail "cannot use Docker: $(echo "$engine" | tail -n 1). Check that Docker is running, and that you are root or a member of the docker group"
[ "$engine" = "$architecture" ] ||
  fail "the images are built for $architecture, but Docker on this host runs on $engine. Build the images from a clone of the repository on this host"
${COMPOSE:-docker compose} version >/dev/null 2>&1 || docker-compose version >/dev/null 2>&1 ||
  fail 'Docker Compose is not installed; on Debian, run: apt-get install -y docker-compose (or docker-compose-plugin if you use the Docker apt repository). On Alpine, run: apk add docker-cli-compose'

# --- the folder: that of the registry which this host has

registry='' folder=''
for each in $(docker ps -aq --filter label=com.docker.compose.service=registry --filter label=com.docker.compose.oneoff=False); do
  # Another project may have a service of this name, such as a Docker registry.
  case $(docker inspect --format '{{.Config.Image}}' "$each") in
    *rollcall/registry*)
      registry=$each
      break
      ;;
  esac
done
if [ -n "$registry" ]; then
  folder=$(docker inspect --format '{{index .Config.Labels "com.docker.compose.project.working_dir"}}' "$registry")
  folder=${folder%/compose}
fi
if [ -z "$folder" ]; then
  if [ "$(id -u)" = 0 ]; then folder=/opt/rollcall; else folder=$HOME/rollcall; fi
  folder=${ROLLCALL_FOLDER:-$folder}
elif [ "${ROLLCALL_FOLDER:-$folder}" != "$folder" ]; then
  fail "this host was set up in $folder, not in ROLLCALL_FOLDER=$ROLLCALL_FOLDER; unset ROLLCALL_FOLDER"
fi
[ ! -d "$folder/registry/src" ] ||
  fail "this host was installed from the sources in $folder; to upgrade it, run: cd $folder && git pull && scripts/join.sh"
nearest=$folder
while [ ! -e "$nearest" ]; do nearest=$(dirname "$nearest"); done
[ -d "$nearest" ] && [ -w "$nearest" ] ||
  fail "cannot write to $folder; run this command as root, or set ROLLCALL_FOLDER to another directory"

image_key() { docker image inspect --format '{{.RootFS.Layers}} {{json .Config.Labels}}' "$1" 2>/dev/null | sha256sum | cut -c1-64; }
has_images() {
  while read -r image key; do
    [ "$(image_key "$image")" = "$key" ] || return 1
  done <<IMAGES
$images
IMAGES
}

cluster_id() { [ -z "$registry" ] || docker cp "$registry:/data/node.json" - 2>/dev/null | tar -xO 2>/dev/null | sed -n 's/.*"cluster": "\([^"]*\)".*/\1/p'; }

# --- download what differs, and check it

new=$folder/.new
rm -rf "$new"
mkdir -p "$new"
trap 'rm -rf "$new"' EXIT
trap 'exit 130' INT TERM HUP

again="scripts/join.sh --hand-out on $member to get a new join command"
get() { # NAME
  mkdir -p "$new/$(dirname "$1")"
  if command -v curl >/dev/null; then
    curl -fsS --connect-timeout 9 -o "$new/$1" "$url/$1"
  else
    wget -T 9 -q -O "$new/$1" "$url/$1"
  fi || fail "could not download $1 from $url.$(little_space) The files are available for only an hour; run $again"
}
little_space() {
  df -Pk "$folder" | awk 'NR == 2 && $4 < 512000 { printf " Only %d MB are free in %s.", $4 / 1024, $6 }'
}
hash_of() { sha256sum "$1" 2>/dev/null | cut -c1-64; }

while read -r hash name; do
  if [ "$name" = images.tar.gz ]; then
    ! has_images || continue
    say "downloading the images from $member"
  elif [ "$(hash_of "$folder/$name")" = "$hash" ]; then
    continue
  fi
  get "$name"
  [ "$(hash_of "$new/$name")" = "$hash" ] ||
    fail "the checksum of $name is wrong, so nothing was started. Either the file was changed in transit, or $member now serves other files; run $again"
done <<FILES
$files
FILES

# --- put it to use

if [ -e "$new/images.tar.gz" ]; then
  say 'loading the images'
  output=$(docker load -q -i "$new/images.tar.gz" 2>&1) || fail "Docker could not load the images: $output"
  rm "$new/images.tar.gz"
fi
installer=$new/scripts/host/install-files.sh
[ -e "$installer" ] || installer=$folder/scripts/host/install-files.sh
bash "$installer" "$folder"

secure='' token=''
if [ "${1:-}" = --secure ]; then
  secure=$1
  shift
  case ${1:-} in
    '' | --*) ;;
    *)
      token=$1
      shift
      ;;
  esac
fi
# A member of the tunnel needs the address and the token if it has lost its peers.
if [ -n "$(field tunnel)" ]; then
  exec "$folder/scripts/join.sh" --tunnel "$member" $token "$@"
fi
# A member keeps the address that it has joined, and needs no token.
if [ -n "$(cluster_id)" ]; then
  exec "$folder/scripts/join.sh" $secure "$@"
fi
exec "$folder/scripts/join.sh" $secure "$member" $token "$@"
