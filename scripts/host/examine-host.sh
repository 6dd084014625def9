#!/usr/bin/env bash
# Prints lines of "fact KEY VALUE" for scripts/installer/remote/facts.ts, and changes nothing. The host needs no Node and no Docker.
fact() { "${@:2}" 2>/dev/null | sed "s/^/fact $1 /"; } # KEY COMMAND...
holds() { ! "${@:2}" &>/dev/null || echo "fact $1 yes"; }
nearest() { if [[ -e $1 ]]; then echo "$1"; else nearest "$(dirname "$1")"; fi; }
user=${SUDO_USER:-$(id -un)}
echo && fact user echo "$user"

if [[ $1 == privileges ]]; then
  fact connection echo "${SSH_CONNECTION:-}"
  ((EUID != 0)) || exec echo 'fact root yes'
  holds sudo command -v sudo
  # A missing Docker is no matter of permissions.
  if command -v docker >/dev/null; then holds docker docker version; else holds docker true; fi
  holds writable test ! -e /opt/rollcall -o -w /opt/rollcall
  exit
fi

{ hostname -s || hostname; } 2>/dev/null | fact hostname cat
fact groups id -nG "$user"
fact system sed -n 's/^ID\(_LIKE\)\{0,1\}=//p' /etc/os-release
fact addresses ip -4 -o address show up scope global
fact addresses ip -6 -o address show up scope global -temporary -deprecated -tentative -dadfailed
fact route ip -o route show default
fact listeners ss -Hlntup
holds tunnel ip link show dev rollcall
holds ufw grep ^ENABLED=yes /etc/ufw/ufw.conf
holds rejecting-rules grep -e '^-A INPUT -j REJECT' /etc/iptables/rules.v4
# After an interrupted installation, the package is only unpacked.
if [[ $(dpkg --audit 2>/dev/null) != *' docker.io '* ]] || docker version &>/dev/null; then holds docker command -v docker; fi
if output=$(docker version --format '{{.Server.Arch}}' 2>&1); then fact architecture tail -n 1 <<<"$output"; else fact docker-error echo "$output"; fi
if ${COMPOSE:-docker compose} version || docker-compose version; then output=yes; else output=''; fi &>/dev/null
fact compose echo "$output"
fact containers docker ps --format '{{.Names}} {{.Ports}}'

if ((EUID == 0)); then folder=${ROLLCALL_FOLDER:-/opt/rollcall}; else folder=${ROLLCALL_FOLDER:-$HOME/rollcall}; fi
folders=("$folder" /opt/rollcall "$HOME/rollcall" ${SUDO_USER:+"$(getent passwd "$SUDO_USER" | cut -d: -f6)/rollcall"})
for each in $(docker ps -aq --filter label=com.docker.compose.service=registry --filter label=com.docker.compose.oneoff=False 2>/dev/null); do
  # Another project may have a service of this name, such as a Docker registry.
  [[ $(docker inspect --format '{{.Config.Image}}' "$each") == *rollcall/registry* ]] || continue
  fact agent echo "$each"
  fact running docker ps -q --filter "id=$each"
  docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$each" | fact environment grep -e ^NODE_NAME= -e ^JOIN_IP=
  { docker cp "$each:/data/node.json" - | tar -xO; } 2>/dev/null | fact cluster sed -n 's/.*"cluster": "\([^"]*\)".*/\1/p'
  output=$(docker inspect --format '{{index .Config.Labels "com.docker.compose.project.working_dir"}}' "$each")
  folder=${output:-$folder/compose} && folder=${folder%/compose} && folders=("$folder")
  break
done
fact folder echo "$folder"
holds clone test -d "$folder/registry/src"
holds writable test -w "$(nearest "$folder")/."
fact settings base64 "$folder/compose/.env"
output=$(docker info --format '{{.DockerRootDir}}' 2>/dev/null)
# shellcheck disable=SC2016
df -Pk "$(nearest "$folder")" "$(nearest "${output:-/var/lib/docker}")" 2>/dev/null | fact free awk 'NR > 1 { print $4 }'
for each in "${folders[@]}"; do
  [[ -f $each/scripts/leave.sh ]] || continue
  fact installation echo "$each"
  fact installed-settings base64 "$each/compose/.env"
  break
done
