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
#   end_network [NO_AGENT]   removes what `registrator network` made on this host, even if its container is gone. Fails, with the reason,
#                            while containers are in the network, or if the agent does not remove this host's entry. With a non-empty
#                            NO_AGENT, the latter only sets `withdrawal_error`

withdrawal_error='' run_options=()

use_network() {
  local file=network.yml
  expect_network_ports
  has_network && return
  [[ ,$profiles, != *,socket-proxy,* ]] ||
    fail '--network must create a Docker network, but the socket-proxy profile gives Rollcall read-only access to Docker; remove socket-proxy from COMPOSE_PROFILES in compose/.env, and also remove REGISTRATOR_ENGINE, DOCKER_SOCKET and PROXIED_SOCKET'
  ! uses_host_network || file=on-host-network.yml
  compose_file=${compose_file:-compose.yml}:$file
  say "containers on all hosts can reach each other in the Docker network \"rollcall\"$([[ -n $tunnel ]] || echo "; your firewall must allow UDP port $hosts_port between the hosts")"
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
  # Docker 28 and earlier may not have this field.
  [[ $(docker info --format '{{.FirewallBackend.Driver}}' 2>/dev/null) != nftables* ]] ||
    fail '--projects: Docker on this host uses its nftables backend, which blocks traffic from other hosts to the containers of a project. Set "firewall-backend": "iptables" in /etc/docker/daemon.json, run "systemctl restart docker", which restarts all containers, then run this script again'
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
  local names_port listener_port registry who each
  names_port=$(was NETWORK_DNS_PORT) hosts_port=$(was NETWORK_PORT)
  names_port=${names_port:-8654} hosts_port=${hosts_port:-51820}
  for each in "$names_port" "$hosts_port"; do
    [[ $each =~ ^[1-9][0-9]{0,4}$ && $each -le 65535 ]] ||
      fail "NETWORK_DNS_PORT and NETWORK_PORT in compose/.env: expected port numbers, received \"$each\""
  done
  listener_port=$(was NETWORK_LISTENER_PORT)
  listener_port=${listener_port:-8656}
  [[ $listener_port =~ ^[1-9][0-9]{0,4}$ && $listener_port -le 65535 && $listener_port != "$names_port" ]] ||
    fail "NETWORK_LISTENER_PORT in compose/.env: expected a port number other than NETWORK_DNS_PORT ($names_port), received \"$listener_port\""
  registry=$(docker inspect --format '{{.State.Running}} {{json .Config.Env}}' "$(container_of registry)" 2>/dev/null) || true
  if [[ $registry != "true "*"\"NETWORK_DNS_PORT=$names_port\""* ]] && is_taken "tcp|udp" "$names_port" "$dns_bind"; then
    who=$(holder "$names_port") || true
    fail "${who:-another process} is using $dns_bind:$names_port, which the private network needs for DNS; set NETWORK_DNS_PORT to a free port in compose/.env, then run this script again"
  fi
  # A running network container may hold the port itself. It reports a port that it cannot bind.
  if ! is_running network && is_taken "tcp|udp" "$listener_port" "$dns_bind"; then
    who=$(holder "$listener_port") || true
    fail "${who:-another process} is using $dns_bind:$listener_port, which the private network needs for its DNS listener; set NETWORK_LISTENER_PORT to a free port in compose/.env, then run this script again"
  fi
  if ! has_tunnel && is_taken udp "$hosts_port" any; then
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

has_tunnel() { ip link show dev rollcall >/dev/null 2>&1; }
has_docker_network() { [[ -n $(docker network ls -q --filter label=rollcall.network=yes) ]]; }

network_volume() { # data|credentials
  docker volume ls -q --filter "label=com.docker.compose.project=${project:-${env_values[COMPOSE_PROJECT_NAME]:-compose}}" \
    --filter "label=com.docker.compose.volume=network-$1"
}

# Runs a command of the image rollcall/network with the volumes and options of the service's container, or else as in compose/network.yml.
# `run_options` has further options for `docker run`.
run_network() { # ACTION [CONTAINER [OPTION...]]
  local access=() options each volume
  if [[ -n ${2:-} ]]; then
    access=(--volumes-from "$2")
    read -ra options < <(docker inspect --format '{{join .Config.Cmd " "}}' "$2")
    while read -r each; do
      [[ $each != NETWORK_* ]] || access+=(-e "$each")
    done < <(docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$2")
  else
    access=(-v "${env_values[DOCKER_SOCKET]:-/var/run/docker.sock}:/var/run/docker.sock")
    options=(-token-file=/credentials/token "consul://127.0.0.1:$(uses_host_network && echo 8500 || echo 8400)")
    for each in data credentials; do
      volume=$(network_volume "$each")
      [[ -z $volume ]] || access+=(-v "$volume:/$each")
    done
  fi
  docker run --rm --network host --userns=host --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --read-only --tmpfs /run "${access[@]}" \
    --security-opt label=disable -v /run:/host/run -e XTABLES_LOCKFILE=/host/run/xtables.lock "${run_options[@]}" rollcall/network "$1" "${@:3}" "${options[@]}" 2>&1
}

# Releases up to 0.5.0 block nothing, so packets would follow the default route, unencrypted, once their tunnel is gone.
guard_network() {
  local container output
  container=$(container_of network)
  if [[ -n $container ]]; then
    [[ $(docker inspect --format '{{.Image}}' "$container") != "$(docker image inspect --format '{{.Id}}' rollcall/network 2>/dev/null)" ]] || return 0
  else
    has_tunnel || return 0
  fi
  ! output=$(run_network guard "$container") || return 0
  # A rollback may return to an image without this command.
  [[ $(docker run --rm --network none rollcall/network -help 2>/dev/null) != *guard* ]] ||
    say "warning: could not block the addresses of the private network, so traffic of containers might leave this host unencrypted while the tunnel is down: ${output##*registrator: }"
}

# Removes the keeper even if the container that made it is gone.
remove_keeper() { docker rm -fv rollcall-network-keeper >/dev/null 2>&1 || true; }

# Joins the names on standard input, without Rollcall's own containers.
network_guests() { sed '/^rollcall-network-keeper$/d; /^rollcall-traefik$/d; /^rollcall-recovery$/d; /^rollcall-standby-/d' | paste -sd' ' -; }

say_network_guests() {
  local guests
  [[ -n $(container_of network) ]] || has_docker_network || return 0
  guests=$(docker ps -a --filter network=rollcall --format '{{.Names}}' | network_guests)
  [[ -n $guests ]] || return 0
  say "the private network will be removed, but these containers are attached to it: $guests. They would not be able to start again, and you would have to recreate them"
  say 'to keep a container, detach it first with "docker network disconnect rollcall NAME"'
}

# Prints a command for each part of the network that still exists. Only root sees the rules.
network_cleanup_commands() {
  ! has_docker_network || echo '  docker network rm rollcall'
  ! has_tunnel || echo '  ip link delete dev rollcall'
  [[ $(iptables-save 2>/dev/null) != *:ROLLCALL[\ -]* ]] || echo '  iptables-save | grep -v ROLLCALL | iptables-restore'
  ! nft list table netdev rollcall >/dev/null 2>&1 || echo '  nft delete table netdev rollcall'
  ! nft list table bridge rollcall >/dev/null 2>&1 || echo '  nft delete table bridge rollcall'
}

say_kept_routes() {
  local ranges
  ranges=$(ip route show type unreachable metric 4210 2>/dev/null | awk '{ print $2 }' | paste -sd' ' -) || true
  [[ -n $ranges ]] || return 0
  say "kept the routes that block $ranges until the next reboot, because running containers might still send data to these addresses, which would leave this host unencrypted"
  say 'to delete the routes now, run this as root: ip route flush type unreachable metric 4210'
}

has_recovery() { [[ -n $(docker ps -aq --filter 'name=^/?rollcall-recovery$' --filter label=rollcall.settings) ]]; }

run_recovery() { # COMMAND [ARGUMENT]
  docker run --rm --network none --userns host --security-opt label=disable -v /:/host --entrypoint node rollcall/network \
    /usr/local/lib/rollcall/recovery.mjs "$1" "${env_values[DOCKER_SOCKET]:-/var/run/docker.sock}" "${@:2}"
}

# Gives the container that makes and receives backups the current image. An older image cannot run that container, which then stays as it is.
update_recovery() {
  local output
  [[ -n $(docker image inspect --format '{{index .Config.Labels "rollcall.recovery"}}' rollcall/network) ]] || return 0
  output=$(run_recovery update 2>&1) ||
    say "warning: could not start the container rollcall-recovery: $output. Run \"docker rollcall backup now\" for a project with backups"
}

# Sets `had_recovery`. A stop thaws the containers of a running backup.
remove_recovery() {
  has_recovery || return 0
  had_recovery=yes
  docker stop rollcall-recovery >/dev/null && docker rm rollcall-recovery >/dev/null
  # An older image lacks this command, and keeps no copies. Docker would pull a missing image.
  { docker image inspect rollcall/network && run_recovery clean "$HOSTNAME"; } &>/dev/null || true
  docker ps -aq --filter 'name=^/?rollcall-standby-' --filter label=rollcall.settings | xargs -r docker rm -fv >/dev/null
  say 'this host no longer takes part in backups or failover. Run "docker rollcall compose up -d" for each project that has either, which chooses other hosts'
}

remove_network() { # CONTAINER NO_AGENT
  local output had_recovery=''
  guard_network
  # The running container would create everything again.
  [[ -z $1 ]] || docker stop "$1" >/dev/null
  docker network disconnect rollcall "$traefik_container" 2>/dev/null || true
  remove_recovery
  output=$(run_network remove "$1") || {
    output=${output:-the program printed no reason}
    withdrawal_error=${output##*registrator: }
    # The program removes the host's catalog entry last.
    if [[ -z $2 ]] || has_docker_network || has_tunnel; then
      [[ -z $1 ]] || docker start "$1" >/dev/null
      docker network connect rollcall "$traefik_container" 2>/dev/null || true
      [[ -z $had_recovery ]] || update_recovery
      fail "could not remove the private network from this host: $withdrawal_error"
    fi
  }
  [[ -z $1 ]] || docker rm -v "$1" >/dev/null
}

end_network() {
  local container commands
  container=$(container_of network)
  if [[ -n $container$(network_volume data) ]] || has_network || has_tunnel || has_docker_network; then
    if docker image inspect rollcall/network >/dev/null 2>&1 || [[ -n $container ]]; then
      remove_network "$container" "${1:-}"
    else
      commands=$(network_cleanup_commands)
      [[ -z $commands ]] || say "cannot remove the private network, because the image rollcall/network is missing. To remove it, run this as root:"$'\n'"$commands"
    fi
    # The volume holds the private key of the tunnel.
    network_volume data | xargs -r docker volume rm >/dev/null || true
  fi
  remove_keeper
  remove_boot_routes
  remove_shutdown_unit
  say_kept_routes
}

say_withdrawal_error() { say "could not tell the agent that this host has left the private network: $withdrawal_error"; }

# Removes this host's entry from an agent that was down during `end_network`.
retry_withdrawal() {
  local output
  [[ -n $withdrawal_error ]] || return 0
  ! output=$(run_network remove) || return 0
  withdrawal_error=${output##*registrator: }
  say_withdrawal_error
}
