#!/usr/bin/env bash
# Prints the directory with the virtual machine's system: Debian 13 with the kernel, network manager and resolver of its cloud images, and
# with Docker, ufw and fail2ban. The packages are installed natively, which is much faster than under emulation. The directory is kept in .cache/.
set -euo pipefail
umask 022
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"

packages=linux-image-cloud-amd64,zstd,e2fsprogs,systemd-sysv,systemd-resolved,libpam-systemd,dbus,udev,apparmor,openssh-server
packages+=,docker.io,docker-cli,docker-compose,ufw,fail2ban,nftables,iproute2,procps,curl
cache=$root/.cache/real-host
system=$cache/$(sha256sum <<<"$packages" | cut -c1-12)

if [[ ! -d $system ]]; then
  debian_need yes mmdebstrap:mmdebstrap
  rm -rf --one-file-system "$cache"
  mkdir -p "$cache"
  patiently 'installing Debian 13' unshare --mount mmdebstrap --quiet --mode=root --variant=minbase --include="$packages" \
    --aptopt='APT::Sandbox::User "root"' --dpkgopt=force-unsafe-io trixie "$cache/new" "$(debian_mirror)" >&2
  mv "$cache/new" "$system"
fi
echo "$system"
