# Sourced by scripts/join.sh, scripts/upgrade.sh and scripts/leave.sh: the private network of the containers of all hosts
# (docs/guides/private-network.md).
#
#   use_network              adds it to `compose_file`
#   name_projects NAMES      for --projects: sets `network_projects`, separated by commas
#   settle_projects          takes them from compose/.env, unless they were named. Fails where projects cannot span hosts
#   expect_network_ports     fails while another program has a port that it needs. `hosts_port` is then the one for the other hosts
#   await_network            returns when containers can be started in it; fails, with a message, when that takes too long
#   network_finds_names      succeeds when a container in it finds a name of the registry without --dns
#   guard_network            before its container is stopped or replaced: blocks its addresses outside the tunnel. Never fails
#   say_network_guests       names the containers that cannot do without it
#   end_network [left]       takes away what `registrator network` made on this host. Fails, with the reason, while containers are in the network,
#                            and without a registry that takes the entry of this host back, unless the host has left the cluster

use_network() {
  local file=network.yml
  expect_network_ports
  has_network && return
  [[ ,$profiles, != *,socket-proxy,* ]] ||
    fail '--network must create a Docker network, but the socket-proxy profile gives Rollcall read-only access to Docker; remove socket-proxy from COMPOSE_PROFILES in compose/.env, and also remove REGISTRATOR_ENGINE, DOCKER_SOCKET and PROXIED_SOCKET'
  ! uses_host_network || file=on-host-network.yml
  compose_file=${compose_file:-compose.yml}:$file
  say "containers on all hosts can reach each other in the Docker network \"rollcall\"; your firewall must allow UDP port $hosts_port between the hosts"
}

name_projects() {
  local names each
  read -rd '' -a names <<<"${1//,/ }" || true
  for each in "${names[@]}"; do
    [[ ${each,,} =~ ^[a-z0-9][a-z0-9_-]*$ ]] || fail "--projects: expected project names as listed by \"docker compose ls\", received \"$each\""
  done
  network_projects=$(IFS=, && echo "${names[*],,}") projects_named=yes
}

settle_projects() {
  if [[ -z ${projects_named:-} ]]; then
    network_projects=''
    ! has_network || name_projects "$(was NETWORK_PROJECTS)"
    return 0
  fi
  [[ -n $network_projects ]] || return 0
  [[ -n $secure ]] || is_secure ||
    fail "--projects: this cluster is unsecured, so any host could join it and impersonate a project's database. Add --secure on each host, which secures an existing cluster without downtime (docs/guides/security.md)"
  has_network || fail '--projects requires the private network; add --network'
  [[ ,$network_projects, != *,"${project:-compose}",* ]] || fail "--projects: \"$project\" is Rollcall's own Compose project; remove it from the list"
  say "containers within each of these projects can reach each other on all hosts that list the project: ${network_projects//,/, }"
}

# Succeeds if a program listens at the port, at this address or at all of them.
is_taken() { # tcp|udp PORT ADDRESS
  ss -Hlntu "sport = :$2" 2>/dev/null | awk -v protocols="^($1)$" -v address="$3" '
    { sub(/:[0-9]+$/, "", $5) }
    $1 ~ protocols && ($5 == address || address == "any" || $5 ~ /^(0\.0\.0\.0|\*|\[::\])$/) { taken = 1 }
    END { exit !taken }'
}

# Runs before anything is changed: a registry that cannot be started again would leave this host without names.
expect_network_ports() {
  local names_port registry who each
  names_port=$(was NETWORK_DNS_PORT) hosts_port=$(was NETWORK_PORT)
  names_port=${names_port:-8654} hosts_port=${hosts_port:-51820}
  for each in "$names_port" "$hosts_port"; do
    [[ $each =~ ^[1-9][0-9]{0,4}$ && $each -le 65535 ]] ||
      fail "NETWORK_DNS_PORT and NETWORK_PORT in compose/.env: expected port numbers, received \"$each\""
  done
  registry=$(docker inspect --format '{{.State.Running}} {{json .Config.Env}}' "$(container_of registry)" 2>/dev/null) || true
  if [[ $registry != "true "*"\"NETWORK_DNS_PORT=$names_port\""* ]] && is_taken "tcp|udp" "$names_port" "$dns_bind"; then
    who=$(holder "$names_port") || true
    fail "${who:-another process} is using $dns_bind:$names_port, which the private network needs for DNS; set NETWORK_DNS_PORT to a free port in compose/.env, then run this script again"
  fi
  if ! ip link show dev rollcall >/dev/null 2>&1 && is_taken udp "$hosts_port" any; then
    who=$(holder "$hosts_port") || true
    fail "${who:-another process} is using UDP port $hosts_port, which the private network needs for WireGuard; set NETWORK_PORT to a free port in compose/.env, allow that port in your firewall, then run this script again. The other hosts learn the new port automatically"
  fi
}

await_network() {
  local deadline=$((SECONDS + 30))
  until [[ -n $(ip link show up dev rollcall 2>/dev/null) ]] && docker network inspect rollcall >/dev/null 2>&1; do
    ((SECONDS < deadline)) || {
      docker logs --tail 5 "$(container_of network)" >&2 || true
      say 'the private network is not ready yet; see the log of the network container above. That container will keep trying'
      return 1
    }
    sleep 0.3
  done
}

# Retries for some seconds: the rules come a moment after the network, and the name a moment after an election.
network_finds_names() {
  docker run --rm --network rollcall --dns-opt timeout:2 --entrypoint bash rollcall/network -c \
    'until getent hosts consul.service.consul.; do ((SECONDS < 8)) || exit 1; sleep 0.5; done' >/dev/null 2>&1
}

say_names_blocked() {
  say "containers in the private network use the agent for DNS, but cannot resolve names; a firewall might be blocking $dns_bind"
  say_firewall_rule
}

# Runs a command of the image rollcall/network with the volumes and options of the service's container.
run_network() { # guard|remove CONTAINER
  local access=(--volumes-from "$2") options setting
  read -ra options < <(docker inspect --format '{{join .Config.Cmd " "}}' "$2")
  while read -r setting; do
    [[ $setting != NETWORK_* ]] || access+=(-e "$setting")
  done < <(docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$2")
  docker run --rm --network host --userns=host --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --read-only --tmpfs /run "${access[@]}" \
    rollcall/network "$1" "${options[@]}" 2>&1
}

# Releases up to 0.5.0 block nothing, so packets would follow the default route, unencrypted, once their tunnel is gone.
guard_network() {
  local container output
  container=$(container_of network)
  [[ -n $container && $(docker inspect --format '{{.Image}}' "$container") != "$(docker image inspect --format '{{.Id}}' rollcall/network 2>/dev/null)" ]] || return 0
  ! output=$(run_network guard "$container") || return 0
  # A rollback may return to an image without this command.
  [[ $(docker run --rm --network none rollcall/network -help 2>/dev/null) != *guard* ]] ||
    say "warning: could not block the addresses of the private network, so traffic of containers might leave this host unencrypted while the tunnel is down: ${output##*registrator: }"
}

# Removes the keeper even if the container that made it is gone.
remove_keeper() { docker rm -fv rollcall-network-keeper >/dev/null 2>&1 || true; }

say_network_guests() {
  local guests
  [[ -n $(container_of network) ]] || return 0
  guests=$(docker ps -a --filter network=rollcall --format '{{.Names}}' | sed '/^rollcall-network-keeper$/d; /^rollcall-traefik$/d' | paste -sd' ' -)
  [[ -n $guests ]] || return 0
  say "the private network will be removed, but these containers are attached to it: $guests. They would not be able to start again, and you would have to recreate them"
  say 'to keep a container, detach it first with "docker network disconnect rollcall NAME"'
}

end_network() {
  local container output
  container=$(container_of network)
  [[ -n $container ]] || { remove_keeper && return; }
  guard_network
  # The running container would create everything again.
  docker stop "$container" >/dev/null
  docker network disconnect rollcall "$traefik_container" 2>/dev/null || true
  output=$(run_network remove "$container") || {
    output=${output##*registrator: }
    # The program removes the host's catalog entry last.
    if [[ -z ${1:-} || -n $(docker network ls -q --filter label=rollcall.network=yes) ]]; then
      docker start "$container" >/dev/null
      docker network connect rollcall "$traefik_container" 2>/dev/null || true
      fail "could not remove the private network from this host: $output"
    fi
    say "could not tell the agent that this host has left the private network: $output"
  }
  docker rm -v "$container" >/dev/null
}
