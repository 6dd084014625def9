#!/usr/bin/env bash
# Examines a host for scripts/host/join-ssh.sh, which runs this file there. Changes nothing. The last line of the output explains a failure.
#
#   privileges DOCKER_DNS     prints "fit", or "sudo" if commands need sudo, or else the obstacle
#   facts FOLDER MEMBER       prints the host's settings as "fact KEY VALUE". Standard input is scripts/host/env-file.sh

fail() { echo "$*" && exit 1; }

privileges() {
  local docker_dns=$1
  is_enough() { [[ -z $docker_dns ]] && docker version >/dev/null 2>&1; }
  # /opt/rollcall belongs to root where an earlier run has used sudo.
  if ((EUID == 0)) || ! command -v docker >/dev/null || { is_enough && [[ ! -e /opt/rollcall || -w /opt/rollcall ]]; }; then echo fit
  elif sudo -n true 2>/dev/null; then echo sudo
  elif is_enough; then echo fit
  elif [[ -n $docker_dns ]]; then echo "--docker-dns requires root, but sudo is not installed or prompts $(id -un) for a password; log in as root"
  else echo "$(id -un) does not have permission to use Docker, and sudo is not installed or prompts for a password; log in as root, or run this on that host: sudo usermod -aG docker $(id -un)"
  fi
}

facts() {
  local address
  # shellcheck source-path=SCRIPTDIR source=env-file.sh
  source <(cat)
  env_read "$1/compose/.env" || exit 1
  command -v ip >/dev/null || fail 'the ip command is not installed; on Debian, run: apt-get install -y iproute2'
  address=${env_values[PUBLIC_IP]:-$(ip -o route get "$2" | sed -n 's/.* src \([0-9a-f.:]*\).*/\1/p')}
  [[ -n $address ]] || fail "the host has no route to $2; use --public-ip to choose another address of the host on which you run scripts/join.sh"
  printf 'fact %s\n' "address ${address//[][]/}" "name ${env_values[NODE_NAME]:-$(hostname -s 2>/dev/null || hostname)}" \
    "network_port ${env_values[NETWORK_PORT]:-51820}" "network $(ip link show dev rollcall >/dev/null 2>&1 && echo yes)"
}

"$@"
