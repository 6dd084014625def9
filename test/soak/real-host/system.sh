#!/usr/bin/env bash
# Prints the directory with the virtual machine's system: Debian 13 with the kernel, network manager and resolver of its cloud images, and
# with Docker, ufw and fail2ban. The packages are installed natively, which is much faster than under emulation. The directory is kept in .cache/.
# With the argument `bare`, the system has sudo, and Docker's packages are only in a repository on its disk.
set -euo pipefail
umask 022
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
# shellcheck source=/dev/null
source "$root/scripts/tools/debian.sh"

packages=linux-image-cloud-amd64,zstd,e2fsprogs,systemd-sysv,systemd-resolved,libpam-systemd,dbus,udev,apparmor,openssh-server
cache=$root/.cache/real-host hooks=()
if [[ ${1:-} == bare ]]; then
  packages+=,sudo,ufw,iproute2,procps,ca-certificates cache+=-bare
  debian_need yes apt-ftparchive:apt-utils
  # shellcheck disable=SC2016
  hooks=(--customize-hook='mkdir -p "$1/srv/apt/partial" && cd "$1/srv/apt" &&
    APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install -qy --download-only -o Dir::Cache::Archives="$PWD" docker.io docker-cli docker-compose &&
    apt-ftparchive packages . >Packages')
else
  packages+=,docker.io,docker-cli,docker-compose,ufw,fail2ban,nftables,iproute2,procps,curl
fi
system=$cache/$(sha256sum <<<"$packages" | cut -c1-12)

if [[ ! -d $system ]]; then
  debian_need yes mmdebstrap:mmdebstrap
  rm -rf --one-file-system "$cache"
  mkdir -p "$cache"
  patiently 'installing Debian 13' unshare --mount mmdebstrap --quiet --mode=root --variant=minbase --include="$packages" "${hooks[@]}" \
    --aptopt='APT::Sandbox::User "root"' --dpkgopt=force-unsafe-io trixie "$cache/new" "$(debian_mirror)" >&2
  mv "$cache/new" "$system"
fi
echo "$system"
