#!/usr/bin/env bash
# Makes stand-in base images where no image registry can be reached, for the demo's and the tests' own engines.
#
#   scripts/base-image.sh            into the engine that DOCKER_HOST names:
#                                      node:26-bookworm-slim   what compose/Dockerfile is built from
#   scripts/base-image.sh --files    only the files, and prints their folder
#
# The files come from this machine's Debian packages (through apt; nothing is installed), from the Node that scripts/node.sh
# brings, so that images and tests run the very same Node, and from npm's own package. They are kept in .cache/, which git ignores. It refuses to tag a stand-in in an engine whose DOCKER_HOST is not set: on your own engine the real
# node:26-bookworm-slim belongs there, and docker pulls it by itself.
set -euo pipefail
# The files must be readable for all users: the programs in the images do not run as root.
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
source "$root/scripts/tools/debian.sh"
cache=${ROLLCALL_CACHE:-$root/.cache}/base
image=${NODE_IMAGE:-node:26-bookworm-slim}

# Shells with the usual commands (setpriv is in util-linux, getent in libc-bin), the C++ runtime Node is linked with, names of services and users.
packages=(base-files base-passwd bash coreutils dash findutils grep sed mawk netbase libc-bin util-linux libstdc++6 libatomic1)
# The official image installs these when rollcall/network is built.
packages+=(conntrack iproute2 iptables nftables openssh-client perl-base wireguard-go wireguard-tools)
npm_version=11.19.1
# Additional packages of compose/redis.
redis_packages=(redis-server)

fail() {
  echo "scripts/base-image.sh: $*" >&2
  exit 1
}

# Cache key of all inputs: another version of Node or another list of packages rebuilds the files.
node_folder=$(ROLLCALL_NODE_IGNORE_SYSTEM=1 "$root/scripts/node.sh")
key=$(printf '%s\n' "$("$node_folder/node" --version)" "$npm_version" "${packages[@]}" "${redis_packages[@]}" "$(declare -f debian_rootfs)" "$(cat "${BASH_SOURCE[0]}" "$root/compose/image/install-nft" | sha256sum)" | sha256sum | cut -c1-12)
files=$cache/$key

has_files() { [[ -f $files/base.tar && -f $files/redis.tar.gz ]]; }

make_files() {
  ((EUID == 0)) || fail "run it as root: the files of a root file system belong to root"
  mkdir -p "$cache"
  # Parallel runs share the state of apt in the cache, and would unpack each other's packages.
  local lock restic_folder nft_folder
  exec {lock}>"$cache/lock"
  flock "$lock"
  if has_files; then
    exec {lock}>&-
    return
  fi
  stage=$(mktemp -d "$cache/stage.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  echo "building a Debian root file system with Node $("$node_folder/node" --version) (cached in ${cache#"$root/"})" >&2
  debian_rootfs "$stage/base" "$cache" "${packages[@]}" || fail "found no way to download Debian's packages"
  restic_folder=$("$root/scripts/tools/peer-restic.sh") || fail "found no way to download restic"
  cp "$restic_folder"/restic{,-rest-server} "$stage/base/usr/bin"
  nft_folder=$("$root/scripts/tools/peer-nft.sh") || fail "found no way to download nft"
  cp -a "$nft_folder/image/." "$stage/base/usr/local"
  ln -sf dash "$stage/base/usr/bin/sh"
  ln -sf mawk "$stage/base/usr/bin/awk"
  cp "$stage/base/usr/share/base-passwd/passwd.master" "$stage/base/etc/passwd"
  cp "$stage/base/usr/share/base-passwd/group.master" "$stage/base/etc/group"
  mkdir -p "$stage/base"/{tmp,root,run,proc,sys,dev,usr/local/bin}
  chmod 1777 "$stage/base/tmp"
  cp "$node_folder/node" "$stage/base/usr/local/bin/node"
  mkdir -p "$stage/base/usr/local/lib/node_modules"
  (cd "$stage" && "$root/scripts/node.sh" npm pack --silent "npm@$npm_version" >/dev/null) || fail "could not get npm@$npm_version through npm"
  tar -xzf "$stage/npm-$npm_version.tgz" -C "$stage/base/usr/local/lib/node_modules" --transform 's/^package/npm/' --no-same-owner
  for name in npm npx; do ln -s "../lib/node_modules/npm/bin/$name-cli.js" "$stage/base/usr/local/bin/$name"; done
  chroot "$stage/base" /usr/local/bin/node --version >/dev/null || fail "the Node in the new root file system does not run"

  # Redis: only packages that the base lacks. Its command is a link into another package, so take whole packages.
  debian_rootfs "$stage/redis-full" "$cache" "${redis_packages[@]}" || fail "found no way to download Debian's packages"
  mkdir -p "$stage/redis/usr/bin" "$stage/redis/usr/lib"
  cp -L "$stage/redis-full/usr/bin/redis-server" "$stage/redis-full/usr/bin/redis-cli" "$stage/redis/usr/bin/"
  chroot_libraries "$stage/redis-full" /usr/bin/redis-server | while read -r library; do
    [[ -e $stage/base$library ]] || install -D "$stage/redis-full$library" "$stage/redis$library"
  done

  tar -C "$stage/base" --numeric-owner -cf "$stage/base.tar" .
  tar -C "$stage/redis" --numeric-owner --owner=0 --group=0 -czf "$stage/redis.tar.gz" .
  rm -rf "$stage/base" "$stage/redis" "$stage/redis-full"
  mv -T "$stage" "$files" 2>/dev/null || true
  # Remove files of earlier package lists and other versions of Node. Not at once: another checkout may share this folder.
  find "$cache" -mindepth 1 -maxdepth 1 -type d ! -name apt ! -name 'stage.*' ! -name "$key" -mtime +0 -exec rm -rf {} +
  trap - EXIT
  rm -rf "$stage"
  exec {lock}>&-
}

# The libraries a program of another root file system loads, as paths inside it.  Always below /usr: a folder /lib
# in the archive would take the place of the link /lib.
chroot_libraries() {
  local loader
  loader=$(cd "$1" && find usr/lib -name 'ld-linux*.so.*' | head -n 1)
  chroot "$1" "/$loader" --list "$2" | awk '$2 == "=>" && $3 ~ /^\// { path = $3; if (path !~ /^\/usr\//) path = "/usr" path; print path }'
}

has_files || patiently 'making it' make_files
if [[ ${1:-} == --files ]]; then
  printf '%s\n' "$files"
  exit 0
fi
[[ $# == 0 ]] || fail "unknown argument \"$1\"; expected nothing or --files"
[[ -n ${DOCKER_HOST:-} ]] || fail "set DOCKER_HOST to the engine that is to have the stand-in; your own engine pulls the real $image"
if [[ $(docker image inspect --format '{{index .Config.Labels "rollcall.base"}}' "$image" 2>/dev/null || true) != "$key" ]]; then
  docker import --change "LABEL rollcall.base=$key" --change 'CMD ["node"]' "$files/base.tar" "$image" >/dev/null
fi
printf '%s\n' "$image"
