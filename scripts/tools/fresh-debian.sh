#!/usr/bin/env bash
# Runs a command in a clone of this repository on a fresh Debian of any release, as a new user would. Needs root.
#
#   scripts/tools/fresh-debian.sh [--user] [--with PACKAGE]... SUITE COMMAND...
#
#   scripts/tools/fresh-debian.sh trixie ./scripts/test.sh
#   scripts/tools/fresh-debian.sh --user --with nodejs --with npm bookworm ./scripts/demo.sh --once
#
#   --user    as an ordinary user, who can install nothing;   --with PACKAGE   is installed first
#
# The clone has what is committed. The machine has its own files, processes and mounts; kernel and network are those of this one. It ends with the
# command, whose exit code it passes on. CI is passed on, too.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$root/scripts/tools/debian.sh"
source "$root/scripts/host/progress.sh"

fail() {
  echo "scripts/tools/fresh-debian.sh: $*" >&2
  exit 2
}
# A machine with a clone has git.
user=root packages=(git)
while [[ ${1:-} == --* ]]; do
  case $1 in
    --user) user=reader ;;
    --with) packages+=("${2:?--with needs the name of a package}") && shift ;;
    *) fail "unknown option $1; expected --user or --with PACKAGE" ;;
  esac
  shift
done
(($# > 1)) || fail 'expected a release and a command, such as: trixie ./scripts/demo.sh --once'
((EUID == 0)) || fail 'another system needs root'
suite=$1
shift

# A system without any of our packages is kept for the next time.
base=$root/.cache/debian/$suite
if [[ ! -d $base ]]; then
  command -v debootstrap >/dev/null || debian_install debootstrap
  rm -rf "$base.new"
  mkdir -p "$base.new"
  patiently "unpacking Debian $suite" debootstrap "$suite" "$base.new" "$(debian_mirror)" >/dev/null
  mv "$base.new" "$base"
fi

machine=$(mktemp -d /var/tmp/rollcall-debian.XXXXXX)
trap 'rm -rf --one-file-system "$machine"' EXIT
chmod 755 "$machine"
cp -a --reflink=auto "$base/." "$machine"
cp -L /etc/resolv.conf /etc/hosts "$machine/etc/"
# npm there trusts what this machine trusts, for a network with an authority of its own.
cp -L /etc/ssl/certs/ca-certificates.crt "$machine/srv/certificates.crt"
# Not with hard links: with --user, the objects of this clone would get another owner.
git clone -q --no-hardlinks "$root" "$machine/srv/rollcall"

boot='
  set -euo pipefail
  machine=$1 user=$2 packages=$3
  shift 3
  mount --make-rprivate /
  mount --bind "$machine" "$machine"
  mount -t proc proc "$machine/proc"
  for each in sys dev; do mount --rbind "/$each" "$machine/$each"; done
  mount -t tmpfs run "$machine/run"
  mkdir -p "$machine/run/lock" "$machine/former"
  hostname fresh
  cd "$machine"
  pivot_root . former
  export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive
  umount -l /former
  rmdir /former
  apt-get -qq update
  apt-get -qq install -y --no-install-recommends $packages >/dev/null
  if [ "$user" != root ]; then useradd -m "$user"; chown -R "$user:" /srv/rollcall; fi
  certificates=/srv/certificates.crt
  # Not exec: process 1 adopts orphans, and bash waits for them.
  setpriv --reuid "$user" --regid "$user" --init-groups --reset-env env -C /srv/rollcall LANG=C.UTF-8 ${CI:+"CI=$CI"} \
    "npm_config_cafile=$certificates" "NODE_EXTRA_CA_CERTS=$certificates" "$@"
  exit $?
'
unshare --mount --pid --fork --uts --kill-child bash -c "$boot" boot "$machine" "$user" "${packages[*]}" "$@"
