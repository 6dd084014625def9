#!/usr/bin/env bash
# Adds this host to a cluster, or creates a cluster on the first host. You can run it again at any time.
#
# Usage:
#   scripts/join.sh [OPTIONS] [JOIN_IP]                 create a cluster, or join the cluster of JOIN_IP
#   scripts/join.sh --secure [OPTIONS] [JOIN_IP TOKEN]  do the same for a secured cluster
#   scripts/join.sh --tunnel [OPTIONS] [JOIN_IP TOKEN]  do the same for a cluster with hosts behind NAT
#   scripts/join.sh [OPTIONS] USER@HOST...              set up this host, then the other hosts over SSH
#   scripts/join.sh --hand-out                          print a join command to run on another host
#
# Arguments:
#   JOIN_IP              Address or name of any host that is already a member. Omit it on the first host.
#   TOKEN                Join token. To hide it from other users, pass "-" to read it from standard input, or
#                        @FILE to read it from a file.
#   USER@HOST            Another host to add or upgrade over SSH, also written ssh://[USER@]HOST[:PORT]. The host
#                        needs only Docker with Compose. --secure, --insecure, --network, --no-network, --projects
#                        and --docker-dns apply to all hosts. With --floating-ip or --entry-hook, the options for
#                        Traefik also apply to the first two of these hosts. All other options apply only to this host.
#
# Security (docs/guides/security.md):
#   --secure             Secure the cluster: hosts need a join token, and requests need an ACL token. On the first
#                        host, also print the join command for the next hosts. An existing unsecured cluster is
#                        secured without downtime.
#   --insecure           Create an unsecured cluster. If you pass neither option, the first host prompts you.
#                        Without a terminal, it creates an unsecured cluster.
#
# Networking (docs/guides/private-network.md):
#   --network            Connect this host to the private network, in which containers on all hosts can reach each
#                        other. Requires a secured cluster or --insecure, because any host that joins an unsecured
#                        cluster can reach all of these containers.
#   --no-network         Remove this host from the private network.
#   --projects "NAME..." Run these Compose projects across hosts. Projects with the same name are merged on all
#                        hosts that list them. Replaces this host's list; pass "" to clear it. Requires --network
#                        and a secured cluster (docs/guides/compose.md).
#   --docker-dns         Make the agent the DNS server of all containers on this host. This sets "dns" in
#                        /etc/docker/daemon.json and RESTARTS DOCKER once. The private network requires it with
#                        Docker 28 or later, or if the host's resolver is on loopback. In those cases, the script
#                        offers it on a terminal.
#   --public-ip ADDRESS  Address at which other hosts reach this host (default: detected automatically). In the
#                        tunnel, this can be the address of a router that forwards UDP port 51820 to this host.
#   --tunnel             Run the cluster inside the private network, so that hosts behind NAT can join and only UDP
#                        port 51820 is open (docs/guides/nat.md). Implies --secure and --network. A new host behind
#                        NAT does not vote unless you pass --vote. On a member, moves the host into the tunnel.
#
# Traefik (docs/guides/traefik.md):
#   --with traefik       Run Traefik on this host, as the reverse proxy for the websites on all hosts.
#   --no-traefik         Remove Traefik from this host.
#   --https EMAIL        Get certificates for Traefik from Let's Encrypt. By passing your email address, you accept
#                        the terms of Let's Encrypt. Pass "" to return to plain HTTP.
#   --floating-ip ADDRESS
#                        Share this unused IPv4 address of your network with the other hosts that have the same
#                        option. keepalived moves the address to a host whose Traefik works. Pass "" to stop.
#   --entry-hook FILE    Instead, run this script on one host whose Traefik works, to point a cloud address or a
#                        DNS record to that host (docs/reference/entry-point.md). Pass "" to stop.
#
# Voting (docs/guides/hosts.md):
#   --no-vote            Make this host a non-voting server. It stores all data and answers DNS queries, but writes
#                        do not depend on it. Use this for a host with an unreliable connection, and from the
#                        sixth host on. The first host of a new cluster must vote.
#   --vote               Make this host a voter again. With USER@HOST, both options apply to those hosts, and to
#                        this host only if you also pass JOIN_IP.
#
# Other options:
#   --name NAME          Name of this host in the cluster (default: the hostname).
#   --servers N          On the first host, the number of servers to wait for before the cluster starts (default: 1).
#                        A cluster that is created with --secure always starts with one server.
#   --with app|client    Also run the demo application or the demo client on this host. Can be repeated.
#   --hand-out           Print a join command that adds or upgrades another host. That host needs only Docker with
#                        Compose, because it downloads the files and images from this host. The command expires
#                        after an hour. The first host of a cluster prints it automatically.
#   --yes                Do not prompt before upgrading this host or securing an existing cluster.
#
# Environment:
#   COMPOSE              Compose command to use if both are installed, for example COMPOSE=docker-compose.
#   CONSUL_HTTP_TOKEN    Management token of a secured cluster. If it is set, --hand-out includes a join token.
#   ROLLCALL_BIN         Directory for the `registry` and `registrator` commands (default: /usr/local/bin, or
#                        ~/.local/bin if you are not root). If it is set, the Docker plugin is installed in its
#                        subdirectory cli-plugins.
#
# The script detects the host's public address, the address of docker0 and the group of the Docker socket, and
# saves them in compose/.env. It keeps existing settings unless an argument changes them. It then builds any
# missing or outdated images, starts the Compose project in compose/, installs the `registry`, `registrator` and
# `docker rollcall` commands, and waits until this host has joined and votes as configured. If that takes over a
# minute, or the cluster has not started yet, the script says so and still exits with status 0. If a running
# cluster cannot connect to this host, for example because of NAT or a firewall, the script exits with status 1.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/common.sh"
source "$root/scripts/host/env-file.sh"
source "$root/scripts/host/progress.sh"
source "$root/scripts/host/project.sh"
source "$root/scripts/host/host-addresses.sh"
source "$root/scripts/host/host-commands.sh"
source "$root/scripts/host/docker-plugin.sh"
source "$root/scripts/host/dns-standby.sh"
source "$root/scripts/host/protection.sh"
source "$root/scripts/host/management-token.sh"
source "$root/scripts/host/private-network.sh"
source "$root/scripts/host/boot-routes.sh"
source "$root/scripts/host/shutdown-unit.sh"
source "$root/scripts/host/docker-dns.sh"
source "$root/scripts/host/firewall-advice.sh"
source "$root/scripts/host/join-files.sh"
source "$root/scripts/host/ssh-hosts.sh"
source "$root/scripts/host/join-ssh.sh"
source "$root/scripts/host/join-proof.sh"
source "$root/scripts/host/join-votes.sh"
source "$root/scripts/host/join-reachability.sh"
source "$root/scripts/host/host-ports.sh"
source "$root/scripts/host/traefik.sh"
source "$root/scripts/host/tunnel-settings.sh"
source "$root/scripts/host/tunnel.sh"
# Timeouts in seconds: for this host to become a member; for a refusal to count as final; for a leader to appear although too few
# servers seem to be present; for a running cluster to contact a host that seems to be behind NAT.
member_seconds=90 refused_seconds=15 leader_seconds=5 nat_seconds=20

# Never exit silently: report any command that fails unexpectedly.
failed=''
set -E
trap 'failed="line $LINENO, $BASH_COMMAND"' ERR
trap 'code=$?; ((code == 0 || code > 128)) || [[ -n $has_failed ]] || echo "scripts/join.sh: exited with status $code at $failed" >&2; end_port_test; disconnect' EXIT

main() {
  parse_arguments "$@"
  expect_programs
  read_settings
  if [[ -n $hand_out ]]; then hand_out_again; return; fi
  describe_host
  choose_project
  choose_registry_network
  choose_features
  settle_vote
  # Build before anything that runs is stopped, and before compose/.env asks for the images.
  build_needed_images
  test_further_ports
  refuse_behind_nat
  say_closed_member_ports
  [[ -z $secure ]] || preview_protection
  write_settings
  fit_mtu_to_vpn
  cd "$root/compose"
  [[ -z $tunnel ]] || enter_tunnel
  upgrade_if_outdated
  start_project
  remove_disabled_programs
  await_membership
  [[ -z $tunnel ]] || await_row
  retry_withdrawal
  set_up_names
  registry=$(container_name registry)
  save_deploy_token
  [[ $traefik != yes ]] || check_floating_address
  # The first host takes the address, and a faulty hook reaches no other host.
  [[ -z ${shares_entry_point:-} ]] || start_traefik
  set_up_further_hosts
  [[ -n ${shares_entry_point:-} ]] || start_traefik
  end_if_over_ssh
  await_votes
  say_membership
  say_votes
  say_next_steps
  ! is_secure || say_token_use
}

parse_arguments() {
  join_ip='' public_ip='' name='' servers='' with=() secure='' join_token='' hand_out='' network='' insecure='' docker_dns='' words=() yes='' vote=''
  while (($# > 0)); do
    case $1 in
      -h | --help) show_help ;;
      --with | --public-ip | --name | --servers)
        [[ -n ${2:-} ]] || fail "$1 requires a value"
        case $1 in
          --with)
            for profile in ${2//,/ }; do
              [[ $profile =~ ^(app|client|traefik)$ ]] || fail "--with: expected app, client or traefik, received \"$profile\""
              if [[ $profile == traefik ]]; then traefik=yes; else with+=("$profile"); fi
            done
            ;;
          --public-ip) public_ip=$2 ;;
          --name) name=$2 ;;
          --servers) servers=$2 ;;
        esac
        shift
        ;;
      --https)
        (($# > 1)) && [[ $2 != -* ]] || fail '--https requires your email address; pass "" to return to plain HTTP'
        acme_email=$2
        shift
        ;;
      --floating-ip | --entry-hook)
        (($# > 1)) && [[ $2 != -* ]] || fail "$1 requires a value; pass \"\" to stop using the option"
        if [[ $1 == --floating-ip ]]; then floating_ip=$2; else entry_hook=$2; fi
        shift
        ;;
      --no-traefik) traefik=no ;;
      --secure) secure=yes ;;
      --tunnel) tunnel=enters ;;
      --network | --no-network) network=$1 ;;
      --projects)
        (($# > 1)) && [[ $2 != -* ]] || fail '--projects requires project names, such as "blog forum"; pass "" to clear the list'
        name_projects "$2"
        shift
        ;;
      --vote | --no-vote) name_vote "$1" ;;
      --insecure) insecure=yes ;;
      --yes) yes=yes ;;
      --docker-dns)
        ((EUID == 0)) || fail "--docker-dns requires root, because it changes $daemon_file and restarts Docker"
        docker_dns=yes
        ;;
      --hand-out)
        (($# == 1 && ${#words[@]} + ${#further_hosts[@]} == 0)) || fail '--hand-out cannot be combined with other arguments'
        hand_out=yes
        ;;
      -?*) fail "unknown option \"$1\"; see scripts/join.sh --help" ;;
      [!@]*@* | ssh://*) add_further_host "$1" ;;
      *) words+=("$1") ;;
    esac
    shift
  done
  [[ -z $tunnel ]] || imply_tunnel_options
  join_ip=${words[0]:-} further_vote=$vote
  [[ -n $join_ip ]] || ((${#further_hosts[@]} == 0)) || vote=''
  if [[ -n $secure ]]; then
    join_token=${words[1]:-}
    ((${#words[@]} <= 2)) || fail "expected an address and a join token, received ${#words[@]} arguments"
  else
    ((${#words[@]} <= 1)) || fail "expected one address to join, received \"${words[0]}\" and \"${words[1]}\"; pass the address of any one member, and this host will discover the others"
  fi
  [[ -z $servers || $servers =~ ^[1-9][0-9]*$ ]] || fail "--servers: expected a number of at least 1, received \"$servers\""
}

expect_programs() {
  command -v ip >/dev/null || PATH=$PATH:/usr/sbin:/sbin
  command -v ip >/dev/null || fail 'the ip command is not installed; on Debian, run: apt-get install -y iproute2'
  expect_requirements "$network"
  expect_docker
}

says() { [[ -n ${env_values[$1]+set} ]]; }
was() { printf %s "${env_values[$1]:-}"; }

read_settings() {
  use_only_env_file
  env_read "$env_file" || fail 'cannot read compose/.env; see the error above'
  env_doubts "$root/compose" | while read -r doubt; do say "compose/.env: $doubt"; done
  compose_file=$(was COMPOSE_FILE)
}

hand_out_again() {
  public_ip=$(was PUBLIC_IP | tr -d '[]') management=${CONSUL_HTTP_TOKEN:-}
  cd "$root/compose"
  [[ -n $public_ip && -n $(container_of registry) ]] || fail 'this host has not joined a cluster yet; run scripts/join.sh without --hand-out first'
  hand_out
  say_next_host
}

# Sets `name`, the addresses, `socket`, `gid`, `profiles` and `servers`.
describe_host() {
  name=${name:-$(was NODE_NAME)}
  name=${name:-$(hostname -s 2>/dev/null || hostname)}
  [[ $name =~ ^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$ ]] ||
    fail "\"$name\" is not a valid node name; use --name to choose a name that contains only letters, digits and dashes"

  is_address_chosen=${public_ip:-$(was PUBLIC_IP)}
  if [[ -n $tunnel ]] || is_in_tunnel; then choose_tunnel_addresses; else choose_addresses; fi

  # /dev/null means that the registrator uses a proxy, and only the proxy has the socket (see .env.example).
  socket=$(was DOCKER_SOCKET)
  if [[ $socket == /dev/null ]]; then socket=$(was PROXIED_SOCKET); fi
  if [[ -z $socket && ${DOCKER_HOST:-} == unix://* ]]; then socket=${DOCKER_HOST#unix://}; fi
  socket=${socket:-/var/run/docker.sock}
  [[ -S $socket ]] || fail "the registrator needs the Docker socket, but there is no socket at $socket; set DOCKER_SOCKET=PATH in compose/.env"
  gid=$(was DOCKER_GID)
  gid=${gid:-$(stat -L -c %g "$socket")}

  # --with changes only the profiles of the demo's programs; others stay.
  profiles=$(env_profiles "$(was COMPOSE_PROFILES)")
  if ((${#with[@]} > 0)); then
    profiles=$(tr , '\n' <<<"$profiles" | awk '$0 != "" && $0 != "app" && $0 != "client"'; printf '%s\n' "${with[@]}")
    profiles=$(sort -u <<<"$profiles" | paste -sd, -)
  fi

  servers=${servers:-$(was SERVERS)}
  [[ -z $servers || $servers =~ ^[1-9][0-9]{0,3}$ ]] || fail "SERVERS in compose/.env: expected a number of at least 1, received \"$servers\""
}

# Containers and data belong to a Compose project, which by default has the folder's name, and other projects may have the same. A
# host that already has our data keeps the project name of the data.
choose_project() {
  project=$(was COMPOSE_PROJECT_NAME)
  mapfile -t projects < <(projects_with_data)
  if ((${#projects[@]} == 0)); then
    project=${project:-rollcall}
  elif [[ " ${projects[*]} " != *" ${project:-compose} "* ]]; then
    say "keeping the Compose project name \"${projects[0]}\", because this host's agent and data belong to that project"
    project=${projects[0]}
  fi
}

is_userland_proxy_off() {
  local each
  if grep -qsE '"userland-proxy"[[:space:]]*:[[:space:]]*false' /etc/docker/daemon.json; then return 0; fi
  for each in $(grep -lsx dockerd /proc/[0-9]*/comm); do
    if tr '\0' '\n' <"${each%comm}cmdline" | grep -qx -e '--userland-proxy=false'; then return 0; fi
  done 2>/dev/null
  return 1
}
# Without Docker's userland proxy, a registry in a container network cannot reach ports published from another network, before Docker 29.
no_userland_proxy() { is_userland_proxy_off && (($(engine_release) + 0 < 29)); }

choose_registry_network() {
  if [[ $family == 6 ]]; then use_ipv6; fi
  if [[ -z $compose_file ]] && no_userland_proxy; then
    if [[ ! -e $env_file ]]; then
      compose_file=host-network.yml
      say "Docker's userland proxy is disabled, so the agent will use the host network (compose/host-network.yml)"
    else
      say "warning: Docker's userland proxy is disabled, so health checks of containers on this host will fail, and containers in user-defined networks cannot resolve names. To fix this, set COMPOSE_FILE=host-network.yml in compose/.env, and allow ports 8300 to 8302 and 8500 in your firewall"
    fi
  fi
  ! uses_host_network || ! remaps_users ||
    fail "the agent must use the host network here (compose/host-network.yml), which is not possible with userns-remap. Either remove userns-remap from /etc/docker/daemon.json, or give the host an IPv4 address and enable Docker's userland proxy"
}

# Decides about protection, Traefik, further hosts, the private network and projects.
choose_features() {
  if [[ -z $secure$insecure$join_ip ]] && ! is_secure && ((${#projects[@]} == 0)); then
    offer_tunnel
    [[ -n $tunnel ]] || offer_protection
  fi
  [[ -z $tunnel ]] || check_tunnel
  [[ $network != --no-network || -z ${network_projects:-} ]] || fail '--projects cannot be combined with --no-network, because multi-host Compose projects use the private network'
  settle_traefik
  check_further_hosts
  if [[ $network == --network ]]; then
    [[ -n $secure$insecure ]] || is_secure ||
      fail '--network: this cluster is unsecured, so any host could join it and reach every container in the private network. Add --secure to secure the cluster, or --insecure to accept the risk'
    use_network
  elif [[ $network == --no-network ]]; then
    say_network_guests
    # Only a current image blocks the addresses that running containers remember.
    if has_network && has_images network; then build_images network; fi
    end_network "$(is_running registry || echo yes)"
    compose_file=$(sed -E 's/(^|:)(on-host-)?network\.yml//' <<<"$compose_file")
  elif has_network; then
    expect_network_ports
  fi
  settle_projects
  # A host of a protected cluster stays one. After it had left, its programs need the tokens that it gets now.
  [[ -n $secure ]] || ! is_secure || secure=stays
}

has_images() { docker image inspect "${@/#/rollcall/}" >/dev/null 2>&1; }
build_needed_images() {
  local needed=(registry registrator) demo=(registry registrator distributed_app distributed_client)
  [[ ,$profiles, == *,app,* ]] && needed+=(distributed_app)
  [[ ,$profiles, == *,client,* ]] && needed+=(distributed_client)
  # The other hosts of the demo may get their images from the first one. One whose images were loaded may lack the tools to build more.
  if [[ -z $join_ip ]] && ((${#needed[@]} > 2)) && { has_images "${demo[@]}" || ! has_images "${needed[@]}"; }; then needed=("${demo[@]}"); fi
  ! has_network || needed+=(network)
  ! moves_address || needed+=(entry)
  build_images "${needed[@]}"
  [[ -z $build_failed ]] || say 'the build failed (see above); continuing with the existing images'
}

# Writes compose/.env. Keeps the lines of other keys, and does not touch the file if nothing has changed.
write_settings() {
  local key new=()
  local -A now=(
    [NODE_NAME]=$name [PUBLIC_IP]=$(url_host "$public_ip") [JOIN_IP]=$join_ip [SERVERS]=$servers [DNS_BIND]=$dns_bind [RECURSOR]=$(was RECURSOR)
    [HTTP_BIND]=$(was HTTP_BIND) [DOCKER_GID]=$gid [COMPOSE_PROFILES]=$profiles [COMPOSE_PROJECT_NAME]=$project
    [DOCKER_SOCKET]=$(was DOCKER_SOCKET) [COMPOSE_FILE]=$compose_file [NETWORK_PROJECTS]=$network_projects [READ_REPLICA]=$read_replica
  )
  if ! says DOCKER_SOCKET && [[ $socket != /var/run/docker.sock && $socket != /run/docker.sock ]]; then now[DOCKER_SOCKET]=$socket; fi
  for key in "${keys[@]}"; do
    # Missing and empty mean the same. Only a new file gets an empty JOIN_IP, because users look for that line.
    if [[ $(was "$key") != "${now[$key]}" || -n ${env_unlike[$key]:-} || ($key == JOIN_IP && ! -e $env_file) ]]; then
      new+=("$key" "${now[$key]}")
    fi
  done
  # Hosts that run already keep the tags of their services (docs/development/decisions/0030).
  [[ -e $env_file ]] || new+=(REGISTRATOR_LABELS traefik,prometheus)
  if ((${#new[@]} > 0)); then
    env_write "$env_file" "${new[@]}" || fail "cannot write compose/.env"
    say "wrote compose/.env: $(for key in "${keys[@]}"; do [[ -z ${now[$key]} ]] || printf '%s=%s ' "$key" "${now[$key]}"; done)"
  else
    say 'compose/.env is unchanged'
  fi
}

start_containers() { # [SERVICE]
  local taken who resolver
  ! compose_up -d "$@" || return 0
  taken=$(grep -E 'address already in use|port is already allocated' "$log" | grep -oE '[0-9.]+:[0-9]+' | head -n 1) || true
  [[ -n $taken ]] || fail 'could not start the containers; see the error above'
  who=$(holder "${taken##*:}") || true
  [[ ${taken##*:} != 8501 ]] ||
    fail "${who:-another process} is using $taken, which the agent needs for HTTPS; set HTTPS_PORT to a free port in compose/.env, then run this script again"
  case $who in
    named* | dnsmasq*)
      resolver=${who%% *}
      resolver=${resolver/named/bind}
      fail "$who is using $taken, which the agent needs for DNS. Run \"scripts/host-dns.sh $resolver --apply\" to free that address and forward .consul queries to the agent, then run this script again"
      ;;
    '') fail "another process is using $taken; run \"ss -lntup\" as root to identify it" ;;
    *) fail "$who is using $taken; stop it or move it to another port, then run this script again" ;;
  esac
}

is_running() { [[ $(docker inspect --format '{{.State.Running}}' "$(container_of "$1")" 2>/dev/null) == true ]]; }
container_name() { docker inspect --format '{{.Name}}' "$(container_of "$1")" | sed 's|^/||'; }

upgrade_if_outdated() {
  former_registry=$(container_of registry)
  # A registry that does not run shall not be started before it is protected.
  if [[ -n $former_registry && (-z $secure || $(is_running registry && echo yes)) ]] &&
    { is_outdated registry || standby_exists || { is_in_tunnel && is_outdated network; }; }; then
    if ! "$root/scripts/upgrade.sh" --no-build ${yes:+--yes}; then
      has_failed=yes
      exit 1
    fi
  fi
}

start_project() {
  forget_former_recursor
  ! has_network || guard_network
  [[ -z $secure ]] || prepare_protection
  say "starting: ${compose[*]} up -d, in compose/"
  start_containers
  container=$(container_of registry)
  [[ -n $container ]] || fail "\"${compose[*]} up -d\" did not start the agent; run \"${compose[*]} ps\" in compose/ for details"
  # An interrupted scripts/leave.sh has told Docker not to start it again.
  [[ $(docker inspect --format '{{.HostConfig.RestartPolicy.Name}}' "$container") != no ]] ||
    docker update --restart=unless-stopped "$container" >/dev/null
  install_commands
  install_plugin
  ! has_network || install_boot_routes
  ! has_network || install_shutdown_unit
}

# Compose ignores the services of disabled profiles, so their containers would keep running.
remove_disabled_programs() {
  local profile unwanted
  for profile in app client; do
    if [[ ,$profiles, != *,$profile,* ]]; then
      mapfile -t unwanted < <(docker ps -aq --filter "label=com.docker.compose.project=${project:-compose}" \
        --filter "label=com.docker.compose.service=distributed_$profile")
      if ((${#unwanted[@]} > 0)); then
        say "removing distributed_$profile, which is no longer enabled on this host"
        docker stop "${unwanted[@]}" >/dev/null
        docker rm -v "${unwanted[@]}" >/dev/null
      fi
    fi
  done
}

# Runs `registry` with the agent's own token, if it has one.
ask_agent() {
  docker exec -u 10001 "$container" sh -c \
    'file=/data/security/tokens/agent; [ ! -e $file ] || export CONSUL_HTTP_TOKEN_FILE=$file; exec "$@"' _ registry "$@"
}
# The last reason that the agent got for being refused by the hosts to join.
refusal() { docker logs --tail 50 "$container" 2>&1 | sed -n 's/.*Join failed: .*\* \(Failed to join .*\), retrying in .*/\1/p' | tail -n 1; }

# Waits until the cluster has accepted this host, or until too few servers are there to elect a leader. Sets `table` to the list of
# members, `server_count`, and `found` if there is a leader.
await_membership() {
  local began=$SECONDS met='' next_word=10 waited reason state size registry=$container
  expected=${servers:-$([[ -n $join_ip ]] && echo 3 || echo 1)} found=''
  while true; do
    cluster await-member "$name" "$join_ip" "$expected" "$met" || true
    read -r state server_count size <<<"${answer:-silent 0}"
    case $state in
      member) found=yes && break ;;
      connected | unreached) met=${met:-$SECONDS} expected=${size:-$expected} ;;
    esac
    waited=$((SECONDS - began)) reason=''
    # The container restarts repeatedly: waiting does not help, and its log has the reason.
    if (($(docker inspect --format '{{.RestartCount}}' "$container") >= 3)); then
      docker logs --tail 20 "$container" >&2 || true
      fail "the agent on $name exits immediately after it starts; see its log above"
    fi
    if [[ -n $join_ip ]]; then reason=$(refusal); fi
    # Agents up to 0.5.0 send no code.
    if [[ $reason == *'[name-taken '* || $reason == *' is taken'* ]]; then
      ((waited < refused_seconds)) || fail "the cluster rejected this host: $reason. Choose another name with scripts/join.sh --name NAME"
    elif [[ $reason == *'encryption is not configured'* ]]; then
      ((waited < refused_seconds)) ||
        fail "the cluster at $join_ip is secured and requires a join token. Create a token on that host with \"registry secure join-token -token-only\", then run scripts/join.sh --secure $join_ip TOKEN here"
    elif [[ $state == unreached ]]; then
      if ((waited >= member_seconds)) || { seems_behind_nat && ((SECONDS - met >= nat_seconds)); }; then fail_unreached "$waited"; fi
    elif [[ $state == connected ]] && ((server_count < expected && SECONDS - met >= leader_seconds)); then
      break
    fi
    if ((waited >= member_seconds)); then
      docker logs --tail 20 "$container" >&2 || true
      if [[ -z $met && -n $join_ip ]]; then
        fail "$name has not joined the cluster after $waited s${reason:+: $reason}; see the agent's log above. The agent keeps trying to join $join_ip. Check that this host can reach $join_ip on ports 8300 (TCP) and 8301 (TCP and UDP), and that $join_ip can reach $public_ip on the same ports"
      elif [[ -z $met ]]; then
        fail "the agent on $name is not responding after $waited s; see its log above"
      fi
      fail "the agent on $name is running, but has not found a leader after $waited s; see its log above"
    fi
    if ((waited >= next_word)); then
      say "waiting for the cluster ($waited s)${reason:+: $reason}"
      next_word=$((waited + 10))
    fi
    sleep 0.3
  done
  table=$(ask_agent members 2>/dev/null) || table=''
}

# Behind a firewall, no setting of Docker would let containers resolve names.
lacks_names() { [[ -n $found && -z $firewalled ]] && has_network && await_network && ! network_finds_names; }

set_up_names() {
  # A missing userland proxy looks like a firewall, and was reported above.
  firewalled=''
  if is_firewalled && { uses_host_network || ! no_userland_proxy; }; then firewalled=yes; fi
  if [[ -z $docker_dns ]] && lacks_names; then
    if docker_asks_registry; then say_names_blocked; elif agrees_to_docker_dns; then docker_dns=yes; fi
  fi
  if [[ -n $docker_dns ]]; then
    if ! docker_asks_registry; then
      use_docker_dns
      await_membership
    fi
    if lacks_names; then say_names_blocked; else say 'all containers on this host now use the agent for DNS'; fi
  fi
}

say_membership() {
  if [[ -n $found ]]; then
    say "$name is a member of the cluster:"
  else
    say "$name is ready, but the cluster has no leader yet:"
  fi
  sed 's/^/  /' <<<"$table"
  if [[ -z $found ]]; then
    if [[ -z $join_ip ]]; then
      say "$server_count of $expected servers have joined; the cluster will start when all of them have joined"
    else
      say "servers so far: $server_count. A new cluster starts when it has as many servers as its first host expects (SERVERS in that host's compose/.env)"
    fi
    say 'until then, service names do not resolve and writes fail'
    [[ -n $tunnel ]] || ! seems_behind_nat ||
      say "warning: $public_ip is a private address and ${joined[0]} is a public address. If this host is behind NAT, the cluster will not be able to connect to it. $nat_remedies"
  fi
}

# Prints a `registry` command that works without the management token.
registry_with_agent_token() { echo "$(command_for registry) $1$(! is_secure || echo ' -token-file=/data/security/tokens/agent')"; }

say_next_steps() {
  local page_host
  page_host=$(was HTTP_BIND)
  if [[ -z $page_host || $page_host == 0.0.0.0 ]]; then page_host=$public_ip; fi
  # The first host hands out files when it is new or was upgraded. Should that fail, it is a member nevertheless.
  if is_handing_out || { [[ -z $join_ip${further_hosts[*]} && $container != "$former_registry" ]] && hands_out_unasked; }; then
    hand_out &
    wait $! || say 'other hosts cannot download the installation files from this host; see the error above'
  fi
  ((${#further_hosts[@]} > 0)) || say_next_host
  say "commands to try on this host$([[ -n $found ]] || echo ', after the cluster has started'):"
  echo "  dig @$dns_bind consul.service.consul"
  echo "  $(registry_with_agent_token members)"
  is_secure || echo "  http://$(url_host "$page_host"):8500/ui/            (web UI: services, problems and recent events)"
  echo "  $(command_for registrator) explain $registry            (shows why a container is or is not registered)"
  if [[ ,$profiles, == *,client,* ]]; then echo "  docker logs -f $(container_name distributed_client)"; fi
  ! is_in_tunnel || say_tunnel_access
  prove_names
  if ! is_secure; then
    say "warning: this cluster is unsecured, so anyone who can reach $public_ip can read and change all of its data. Run scripts/join.sh --secure to secure it without downtime"
    warn_about_exposure unsecured
  elif [[ $(ask_agent status -format=json 2>/dev/null || true) == *'"still-open"'* ]]; then
    say 'warning: requests without an ACL token are still allowed. To reject them, run "registry secure -require-tokens" with the management token'
    warn_about_exposure open
  else
    warn_about_exposure secured
  fi
  if [[ -n $firewalled ]]; then
    say "a firewall blocks the containers on this host from reaching $dns_bind:53, so they cannot resolve names through the agent, and health checks of published ports might fail"
    say_firewall_rule
    ! has_network || say 'then run this script again, which checks whether containers in the private network resolve names'
  fi
}

main "$@"
