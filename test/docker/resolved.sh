#!/usr/bin/env bash
# Runs Debian's systemd-resolved in this network namespace, told by scripts/host-dns.sh where ADDRESS answers DNS, then
# COMMAND. It sees its own /etc/systemd, its user and its /run; nothing of them stays.
#
#   test/docker/resolved.sh fetch                       brings the package (through apt; nothing is installed)
#   test/docker/resolved.sh run ADDRESS -- COMMAND      as root
#   test/docker/resolved.sh start SERVER                on a host of scripts/hosts.sh: becomes its resolver, as on Ubuntu, and asks SERVER
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$root/scripts/tools/debian.sh"
cache=${ROLLCALL_CACHE:-$root/.cache}/resolved
# Below lib on Debian 12, below usr/lib on Debian 13.
program=$(find "$cache" -path '*/lib/systemd/systemd-resolved' 2>/dev/null || true)

# Its user, and an empty /etc/systemd, from the folder `stage`.
prepare() {
  for each in passwd group; do cp "/etc/$each" "$stage/"; done
  echo 'systemd-resolve:x:990:990::/:/usr/sbin/nologin' >>"$stage/passwd"
  echo 'systemd-resolve:x:990:' >>"$stage/group"
  for each in passwd group; do mount --bind "$stage/$each" "/etc/$each"; done
  mkdir -p "$stage/etc/systemd"
  mount --bind "$stage/etc/systemd" /etc/systemd
}

case ${1:-} in
  fetch)
    # Tests that run side by side ask for it at the same time.
    mkdir -p "${cache%/*}"
    exec 9>"$cache.lock"
    flock 9
    [[ -d $cache ]] || debian_unpack systemd-resolved "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$cache" >&2
    ;;
  run)
    # Mounts are this process's own.
    exec unshare --mount "${BASH_SOURCE[0]}" inside "$2" "${@:4}"
    ;;
  start)
    unshare --mount "${BASH_SOURCE[0]}" resolver "$2" </dev/null >/run/resolved.log 2>&1 &
    until grep -qs 'Using system hostname' /run/resolved.log; do
      kill -0 $! || { cat /run/resolved.log >&2 && exit 1; }
      sleep 0.05
    done
    echo 'nameserver 127.0.0.53' >/etc/resolv.conf
    ;;
  resolver)
    stage=/run/resolved
    mkdir -p "$stage" /run/systemd
    prepare
    printf '[Resolve]\nDNS=%s\nFallbackDNS=\nLLMNR=no\nMulticastDNS=no\nDNSSEC=no\n' "$2" >/etc/systemd/resolved.conf
    mount --bind /dev/null /etc/resolv.conf
    exec "$program"
    ;;
  inside)
    stage=$(mktemp -d)
    trap 'rm -rf "$stage"' EXIT
    mount -t tmpfs resolved "$stage"
    prepare
    mkdir -p "$stage/run/systemd"
    # It reads trust anchors below /run, too.
    "$root/scripts/host-dns.sh" systemd-resolved --address "$2" --root "$stage" --apply
    mv "$stage/etc/dnssec-trust-anchors.d" "$stage/run"
    mount --bind "$stage/run" /run
    "$program" >"$stage/log" 2>&1 &
    resolver=$!
    until grep -qs 'Using system hostname' "$stage/log" || ! kill -0 "$resolver"; do sleep 0.05; done
    code=0
    "${@:3}" || code=$?
    kill "$resolver"
    wait "$resolver" || true
    ((code == 0)) || cat "$stage/log" >&2
    umount -l "$stage"
    exit "$code"
    ;;
  *)
    echo "test/docker/resolved.sh: expected fetch, run or start, received \"${1:-}\"" >&2
    exit 2
    ;;
esac
