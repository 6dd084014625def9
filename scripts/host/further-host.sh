#!/usr/bin/env bash
# Examines a host for scripts/join.sh and scripts/leave.sh, which run this file there. Changes nothing. The last line of the output explains a failure.
#
#   privileges ROOT_OPTION    prints "fit", or "sudo" if commands need sudo, or else the obstacle
#   facts FOLDER MEMBER       prints the host's settings as "fact KEY VALUE"
#   installation OPTION...    prints the installation's directory and agent in the same form, if its leave.sh has these options
#
# For `facts` and `installation`, standard input is scripts/host/env-file.sh.

fail() { echo "$*" && exit 1; }

privileges() {
  local root_option=$1
  is_enough() { [[ -z $root_option ]] && docker version >/dev/null 2>&1; }
  # /opt/rollcall belongs to root where an earlier run has used sudo.
  if ((EUID == 0)) || ! command -v docker >/dev/null || { is_enough && [[ ! -e /opt/rollcall || -w /opt/rollcall ]]; }; then echo fit
  elif sudo -n true 2>/dev/null; then echo sudo
  elif is_enough; then echo fit
  elif [[ -n $root_option ]]; then echo "$root_option requires root, but sudo is not installed or prompts $(id -un) for a password; log in as root"
  else echo "$(id -un) does not have permission to use Docker, and sudo is not installed or prompts for a password; log in as root, or run this on that host: sudo usermod -aG docker $(id -un)"
  fi
}

read_settings() { env_read "$1/compose/.env" || exit 1; } # FOLDER
node_name() { echo "${env_values[NODE_NAME]:-$(hostname -s 2>/dev/null || hostname)}"; }

facts() {
  local address
  read_settings "$1"
  command -v ip >/dev/null || fail 'the ip command is not installed; on Debian, run: apt-get install -y iproute2'
  address=${env_values[PUBLIC_IP]:-$(ip -o route get "$2" | sed -n 's/.* src \([0-9a-f.:]*\).*/\1/p')}
  [[ -n $address ]] || fail "the host has no route to $2; use --public-ip to choose another address of the host on which you run scripts/join.sh"
  printf 'fact %s\n' "address ${address//[][]/}" "name $(node_name)" \
    "network_port ${env_values[NETWORK_PORT]:-51820}" "network $(ip link show dev rollcall >/dev/null 2>&1 && echo yes)"
}

installation() {
  local each agent='' name='' folder='' folders=("${ROLLCALL_FOLDER:-/opt/rollcall}" "$HOME/rollcall")
  [[ -z ${SUDO_USER:-} ]] || folders+=("$(getent passwd "$SUDO_USER" | cut -d: -f6)/rollcall")
  each=$(docker version 2>&1 >/dev/null) || fail "cannot use Docker: ${each##*$'\n'}"
  for each in $(docker ps -aq --filter label=com.docker.compose.service=registry --filter label=com.docker.compose.oneoff=False); do
    # Another project may have a service of this name, such as a Docker registry.
    [[ $(docker inspect --format '{{.Config.Image}}' "$each") == *rollcall/registry* ]] || continue
    agent=$(docker ps -q --filter "id=$each")
    name=$(docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$each" | sed -n 's/^NODE_NAME=//p')
    folder=$(docker inspect --format '{{index .Config.Labels "com.docker.compose.project.working_dir"}}' "$each")
    folders=("${folder%/compose}")
    break
  done
  for folder in "${folders[@]}" ''; do [[ ! -f $folder/scripts/leave.sh ]] || break; done
  [[ -n $folder ]] || fail "could not find scripts/leave.sh in ${folders[*]}; if Rollcall is installed on that host, log in and run its scripts/leave.sh"
  for each; do
    grep -qe "$each" "$folder/scripts/leave.sh" || fail "the release on that host has no option $each; upgrade the host with scripts/join.sh, or omit the option"
  done
  read_settings "$folder"
  # A host may still have a vote after its containers are gone.
  printf 'fact %s\n' "folder $folder" "name ${name:-$(node_name)}" "runs $agent"
}

# shellcheck source-path=SCRIPTDIR source=env-file.sh
source <(cat)
"$@"
