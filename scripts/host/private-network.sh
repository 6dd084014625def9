# Sourced by scripts/join.sh and scripts/leave.sh: the private network of the containers of all hosts (docs/docker-hosts.md).
#
#   use_network              adds it to `compose_file`
#   name_projects NAMES      for --projects: sets `network_projects`, separated by commas
#   settle_projects          takes them from compose/.env, unless they were named. Fails where projects cannot span hosts
#   expect_network_ports     fails while another program has a port that it needs. `hosts_port` is then the one for the other hosts
#   await_network            returns when containers can be started in it; fails, with a message, when that takes too long
#   network_finds_names      succeeds when a container in it finds a name of the registry without --dns
#   say_network_guests       names the containers that cannot do without it
#   end_network [left]       takes away what `registrator network` made on this host. Fails, with the reason, while containers are in the network,
#                            and without a registry that takes the entry of this host back, unless the host has left the cluster

use_network() {
  local file=network.yml
  expect_network_ports
  has_network && return
  [[ ,$profiles, != *,socket-proxy,* ]] ||
    fail '--network: it makes a Docker network, and COMPOSE_PROFILES=socket-proxy in compose/.env lets our programs only read; remove that, and REGISTRATOR_ENGINE, DOCKER_SOCKET and PROXIED_SOCKET with it'
  ! uses_host_network || file=on-host-network.yml
  compose_file=${compose_file:-compose.yml}:$file
  say 'containers of all hosts reach each other in the Docker network "rollcall"; a firewall has to let UDP '"$hosts_port through between the hosts"
}

name_projects() {
  local names each
  read -rd '' -a names <<<"${1//,/ }" || true
  for each in "${names[@]}"; do
    [[ ${each,,} =~ ^[a-z0-9][a-z0-9_-]*$ ]] || fail "--projects: expected names as \"docker compose ls\" shows them, received \"$each\""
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
    fail '--projects: this cluster is open, so that any host could join it and pose as the database of a project. Add --secure, on each host: a cluster that runs becomes protected while it works (docs/security.md)'
  has_network || fail '--projects: they reach other hosts through the private network; add --network'
  [[ ,$network_projects, != *,"${project:-compose}",* ]] || fail "--projects: \"$project\" is the project of the registry itself; name others"
  say "containers of ${network_projects//,/, } reach those of their project on all hosts that name it"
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
      fail "NETWORK_DNS_PORT and NETWORK_PORT in compose/.env: expected ports, received \"$each\""
  done
  registry=$(docker inspect --format '{{.State.Running}} {{json .Config.Env}}' "$(container_of registry)" 2>/dev/null) || true
  if [[ $registry != "true "*"\"NETWORK_DNS_PORT=$names_port\""* ]] && is_taken "tcp|udp" "$names_port" "$dns_bind"; then
    who=$(holder "$names_port") || true
    fail "${who:-another program} has the port $dns_bind:$names_port, where containers of the private network ask for names; put NETWORK_DNS_PORT=ANOTHER into compose/.env, and run this again"
  fi
  if ! ip link show dev rollcall >/dev/null 2>&1 && is_taken udp "$hosts_port" any; then
    who=$(holder "$hosts_port") || true
    fail "${who:-another program} has the UDP port $hosts_port, where the other hosts reach the private network; put NETWORK_PORT=ANOTHER into compose/.env, and run this again. They learn of it by themselves, and a firewall has to let it through"
  fi
}

await_network() {
  local deadline=$((SECONDS + 30))
  until [[ -n $(ip link show up dev rollcall 2>/dev/null) ]] && docker network inspect rollcall >/dev/null 2>&1; do
    ((SECONDS < deadline)) || {
      docker logs --tail 5 "$(container_of network)" >&2 || true
      say 'the private network does not work yet; the last lines of the container that makes it are above. It goes on trying'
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
  say "containers of the private network ask the registry, and find no names: does a firewall keep them from $dns_bind?"
  say_firewall_rule
}

# Removes the keeper even if the container that made it is gone.
remove_keeper() { docker rm -fv rollcall-network-keeper >/dev/null 2>&1 || true; }

say_network_guests() {
  local guests
  [[ -n $(container_of network) ]] || return 0
  guests=$(docker ps -a --filter network=rollcall --format '{{.Names}}' | sed '/^rollcall-network-keeper$/d; /^rollcall-traefik$/d' | paste -sd' ' -)
  [[ -n $guests ]] || return 0
  say "the private network goes, and these containers are in it: $guests. Stopped, they could not start again, and would have to be made anew"
  say '"docker network disconnect rollcall NAME" takes one out, and keeps it'
}

end_network() {
  local container output options
  container=$(container_of network)
  [[ -n $container ]] || { remove_keeper && return; }
  # Takes the options of the running container, which would otherwise make everything again.
  read -ra options < <(docker inspect --format '{{join .Config.Cmd " "}}' "$container")
  docker stop "$container" >/dev/null
  docker network disconnect rollcall "$traefik_container" 2>/dev/null || true
  output=$(docker run --rm --network host --userns=host --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --read-only --tmpfs /run --volumes-from "$container" \
    rollcall/network remove "${options[@]}" 2>&1) || {
    output=${output##*registrator: }
    # The program removes the host's catalog entry last.
    if [[ -z ${1:-} || -n $(docker network ls -q --filter label=rollcall.network=yes) ]]; then
      docker start "$container" >/dev/null
      docker network connect rollcall "$traefik_container" 2>/dev/null || true
      fail "the private network of this host stays: $output"
    fi
    say "the registry could not be told that this host leaves the private network: $output"
  }
  docker rm -v "$container" >/dev/null
}
