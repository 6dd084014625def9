#!/usr/bin/env bash
# Makes this host a member of the cluster. Run it on every host; run again, it changes nothing.
#
#   scripts/join.sh [JOIN_IP] [--with app|client] [--public-ip ADDRESS] [--name NAME] [--servers N]
#   scripts/join.sh --secure [JOIN_IP TOKEN] [the same options]
#   scripts/join.sh [the same options] USER@HOST...
#   scripts/join.sh --hand-out
#
#   USER@HOST      further hosts, which become members or are upgraded over ssh; also ssh://[USER@]HOST[:PORT]. They need Docker alone.
#                  --secure, --insecure, --network, --no-network, --projects and --docker-dns count for all hosts, other options for this one
#   --network      also connects the containers of this host with those of all others, in a private network (docs/docker-hosts.md). It needs a
#                  protected cluster, or --insecure: each host that joins an open one reaches them all. --no-network takes this host out
#   --projects     names of Compose projects, in quotes, whose containers reach those of the same project on other hosts that name it. It
#                  replaces this host's list, and "" takes all back. It needs --network, and a protected cluster
#   --docker-dns   all containers of this host ask the registry for names: it writes "dns" into /etc/docker/daemon.json, and restarts Docker
#                  once. The private network needs it from Docker 28 on, and with a resolver on loopback. On a terminal it is offered then
#   --hand-out     prints a line that makes another host a member, or upgrades it. That host needs Docker alone: it gets files and images
#                  from this one, within an hour. The first host of a cluster prints the line by itself
#   --secure       the cluster is protected: hosts come in with a token, and requests need one (docs/security.md). On the first
#                  host it prints the line for the next ones. A cluster that runs open becomes protected while it works.
#   --insecure     a new cluster is open. Without this or --secure, the first host asks on a terminal; elsewhere it is open
#   --yes          on a terminal, do not ask before an upgrade, or before a cluster that runs is protected
#   TOKEN          from that line; "-" reads it from standard input and @FILE from a file, where other users do not see it
#   JOIN_IP        address or name of any host that is already a member; none on the first host
#   --with         also run the demo's application or its client here (may be repeated)
#                  --with traefik runs the one Traefik for the web sites of all hosts here, until --no-traefik (docs/docker-hosts.md)
#   --https        your mail address: Traefik gets certificates from Let's Encrypt, whose terms you accept with it. "" is plain HTTP again
#   --public-ip    the address of this host that others reach it at, when the choice made here is not yours
#   --name         this host's name in the cluster (default: its host name)
#   --servers      on the first host: how many servers found the cluster (default 1: it serves at once)
#
# It finds the host's public address, docker0's address and the Docker socket's group,
# writes them to compose/.env, builds images that are missing or older than the sources, starts the project in
# compose/ with `docker compose` or docker-compose, and waits until this host is a member. A setting in compose/.env
# stays unless an argument changes it. `registry` and `registrator` are commands of this host afterwards.
#
#   COMPOSE=docker-compose    environment: which of the two commands to use, when both are there
#   CONSUL_HTTP_TOKEN         environment: the management token of a protected cluster. The line of --hand-out then has a join token
#   ROLLCALL_BIN              environment: the folder of the two commands (default: /usr/local/bin, or ~/.local/bin without root)
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/common.sh"
source "$root/scripts/host/env-file.sh"
source "$root/scripts/host/progress.sh"
source "$root/scripts/host/project.sh"
source "$root/scripts/host/host-addresses.sh"
source "$root/scripts/host/host-commands.sh"
source "$root/scripts/host/dns-standby.sh"
source "$root/scripts/host/protection.sh"
source "$root/scripts/host/private-network.sh"
source "$root/scripts/host/docker-dns.sh"
source "$root/scripts/host/join-files.sh"
source "$root/scripts/host/join-ssh.sh"
source "$root/scripts/host/join-proof.sh"
source "$root/scripts/host/host-ports.sh"
source "$root/scripts/host/traefik.sh"
# Timeouts in seconds: for this host to become a member; for a refusal to count as final; for a leader to appear although too few
# servers seem to be present.
member_seconds=90 refused_seconds=15 leader_seconds=5

# Never exit silently: report any command that fails unexpectedly.
failed=''
set -E
trap 'failed="line $LINENO, $BASH_COMMAND"' ERR
trap 'code=$?; ((code == 0 || code > 128)) || [[ -n $has_failed ]] || echo "scripts/join.sh: ended with code $code at $failed" >&2; disconnect' EXIT

main() {
  parse_arguments "$@"
  expect_programs
  read_settings
  if [[ -n $hand_out ]]; then hand_out_again; return; fi
  describe_host
  choose_project
  choose_registry_network
  choose_features
  # Build before anything that runs is stopped, and before compose/.env asks for the images.
  build_needed_images
  test_further_ports
  say_closed_member_ports
  [[ -z $secure ]] || preview_protection
  write_settings
  cd "$root/compose"
  upgrade_if_outdated
  start_project
  remove_disabled_programs
  await_membership
  set_up_names
  registry=$(container_name registry)
  set_up_further_hosts
  start_traefik
  end_if_over_ssh
  say_membership
  say_next_steps
}

parse_arguments() {
  join_ip='' public_ip='' name='' servers='' with=() secure='' join_token='' hand_out='' network='' insecure='' docker_dns='' words=() yes=''
  while (($# > 0)); do
    case $1 in
      -h | --help) show_help ;;
      --with | --public-ip | --name | --servers)
        [[ -n ${2:-} ]] || fail "$1 needs a value"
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
        (($# > 1)) && [[ $2 != -* ]] || fail '--https needs your mail address; "" is plain HTTP again'
        acme_email=$2
        shift
        ;;
      --no-traefik) traefik=no ;;
      --secure) secure=yes ;;
      --network | --no-network) network=$1 ;;
      --projects)
        (($# > 1)) && [[ $2 != -* ]] || fail '--projects needs names, such as "blog forum"; "" takes all back'
        name_projects "$2"
        shift
        ;;
      --insecure) insecure=yes ;;
      --yes) yes=yes ;;
      --docker-dns)
        ((EUID == 0)) || fail "--docker-dns changes $daemon_file and restarts Docker, which needs root"
        docker_dns=yes
        ;;
      --hand-out)
        (($# == 1 && ${#words[@]} + ${#further_hosts[@]} == 0)) || fail '--hand-out: expected nothing else'
        hand_out=yes
        ;;
      -?*) fail "unknown option \"$1\"; see scripts/join.sh --help" ;;
      [!@]*@* | ssh://*) add_further_host "$1" ;;
      *) words+=("$1") ;;
    esac
    shift
  done
  join_ip=${words[0]:-}
  if [[ -n $secure ]]; then
    join_token=${words[1]:-}
    ((${#words[@]} <= 2)) || fail "expected an address and a join token, received ${#words[@]} words"
  else
    ((${#words[@]} <= 1)) || fail "expected one address to join, received \"${words[0]}\" and \"${words[1]}\"; the members tell it of the others"
  fi
  [[ -z $servers || $servers =~ ^[1-9][0-9]*$ ]] || fail "--servers: expected a number from 1, received \"$servers\""
}

expect_programs() {
  command -v ip >/dev/null || PATH=$PATH:/usr/sbin:/sbin
  command -v ip >/dev/null || fail 'found no ip command; on Debian: apt-get install -y iproute2'
  expect_docker
}

says() { [[ -n ${env_values[$1]+set} ]]; }
was() { printf %s "${env_values[$1]:-}"; }

read_settings() {
  use_only_env_file
  env_read "$env_file" || fail 'cannot read compose/.env, see above'
  env_doubts "$root/compose" | while read -r doubt; do say "compose/.env: $doubt"; done
  compose_file=$(was COMPOSE_FILE)
}

hand_out_again() {
  public_ip=$(was PUBLIC_IP | tr -d '[]') management=${CONSUL_HTTP_TOKEN:-}
  cd "$root/compose"
  [[ -n $public_ip && -n $(container_of registry) ]] || fail 'this host is no member yet; run scripts/join.sh without --hand-out first'
  hand_out
  say_next_host
}

# Sets `name`, the addresses, `socket`, `gid`, `profiles` and `servers`.
describe_host() {
  expect_fitting_compose
  name=${name:-$(was NODE_NAME)}
  name=${name:-$(hostname -s 2>/dev/null || hostname)}
  [[ $name =~ ^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$ ]] ||
    fail "the host name \"$name\" cannot be a node's name (letters, digits, dashes); choose one with --name"

  choose_addresses

  # /dev/null means that the registrator uses a proxy, and only the proxy has the socket (see .env.example).
  socket=$(was DOCKER_SOCKET)
  if [[ $socket == /dev/null ]]; then socket=$(was PROXIED_SOCKET); fi
  if [[ -z $socket && ${DOCKER_HOST:-} == unix://* ]]; then socket=${DOCKER_HOST#unix://}; fi
  socket=${socket:-/var/run/docker.sock}
  [[ -S $socket ]] || fail "found no Docker socket at $socket, which registrator listens at; put DOCKER_SOCKET=PATH into compose/.env"
  gid=$(was DOCKER_GID)
  gid=${gid:-$(stat -L -c %g "$socket")}

  # --with changes only the profiles of the demo's programs; others stay.
  profiles=$(env_profiles "$(was COMPOSE_PROFILES)")
  if ((${#with[@]} > 0)); then
    profiles=$(tr , '\n' <<<"$profiles" | awk '$0 != "" && $0 != "app" && $0 != "client"'; printf '%s\n' "${with[@]}")
    profiles=$(sort -u <<<"$profiles" | paste -sd, -)
  fi

  servers=${servers:-$(was SERVERS)}
  [[ -z $servers || $servers =~ ^[1-9][0-9]{0,3}$ ]] || fail "SERVERS in compose/.env: expected a number from 1, received \"$servers\""
}

# Containers and data belong to a Compose project, which by default has the folder's name, and other projects may have the same. A
# host that already has our data keeps the project name of the data.
choose_project() {
  project=$(was COMPOSE_PROJECT_NAME)
  mapfile -t projects < <(projects_with_data)
  if ((${#projects[@]} == 0)); then
    project=${project:-rollcall}
  elif [[ " ${projects[*]} " != *" ${project:-compose} "* ]]; then
    say "this host's registry and its data belong to the Compose project \"${projects[0]}\": that name stays"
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
      say 'Docker has no userland proxy here: the registry uses the network of this host (compose/host-network.yml)'
    else
      say 'Docker has no userland proxy here: checks of containers on this host cannot pass, nor can containers in networks of their own find names. COMPOSE_FILE=host-network.yml in compose/.env helps; a firewall then has to let in ports 8300 to 8302 and 8500'
    fi
  fi
  ! uses_host_network || ! remaps_users ||
    fail 'the registry needs the network of this host here (compose/host-network.yml), and cannot have it with userns-remap. Remove that from /etc/docker/daemon.json, or give the host IPv4 and Docker its userland proxy'
}

# Decides about protection, Traefik, further hosts, the private network and projects.
choose_features() {
  if [[ -z $secure$insecure$join_ip ]] && ! is_secure && ((${#projects[@]} == 0)); then offer_protection; fi
  [[ $network != --no-network || -z ${network_projects:-} ]] || fail '--projects: they reach other hosts through the private network, which --no-network leaves'
  settle_traefik
  check_further_hosts
  if [[ $network == --network ]]; then
    [[ -n $secure$insecure ]] || is_secure ||
      fail '--network: this cluster is open, so that every host can join it and reach all containers of the network. Protect it with --secure, or say --insecure'
    use_network
  elif [[ $network == --no-network ]] && has_network; then
    say_network_guests
    end_network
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
  build_images "${needed[@]}"
  [[ -z $build_failed ]] || say 'building did not succeed, see above; going on with the images that are here'
}

# Writes compose/.env. Keeps the lines of other keys, and does not touch the file if nothing has changed.
write_settings() {
  local key new=()
  local -A now=(
    [NODE_NAME]=$name [PUBLIC_IP]=$(url_host "$public_ip") [JOIN_IP]=$join_ip [SERVERS]=$servers [DNS_BIND]=$dns_bind [RECURSOR]=$(was RECURSOR)
    [HTTP_BIND]=$(was HTTP_BIND) [DOCKER_GID]=$gid [COMPOSE_PROFILES]=$profiles [COMPOSE_PROJECT_NAME]=$project
    [DOCKER_SOCKET]=$(was DOCKER_SOCKET) [COMPOSE_FILE]=$compose_file [NETWORK_PROJECTS]=$network_projects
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
    say 'compose/.env stays as it is'
  fi
}

start_containers() { # [SERVICE]
  local taken who resolver
  ! compose_up -d "$@" || return 0
  taken=$(grep -E 'address already in use|port is already allocated' "$log" | grep -oE '[0-9.]+:[0-9]+' | head -n 1) || true
  [[ -n $taken ]] || fail 'starting did not succeed, see above'
  who=$(holder "${taken##*:}") || true
  [[ ${taken##*:} != 8501 ]] ||
    fail "${who:-another program} has the port $taken, which HTTPS would use; put HTTPS_PORT=ANOTHER into compose/.env, and run this again"
  case $who in
    named* | dnsmasq*)
      resolver=${who%% *}
      resolver=${resolver/named/bind}
      fail "$who has the port $taken, where containers ask for names. \"scripts/host-dns.sh $resolver --apply\" has it leave that address to the registry, and ask there for names under .consul; then run this again"
      ;;
    '') fail "another program has the port $taken; \"ss -lntup\", as root, names it" ;;
    *) fail "$who has the port $taken; stop it, or have it listen elsewhere, and run this again" ;;
  esac
}

is_running() { [[ $(docker inspect --format '{{.State.Running}}' "$(container_of "$1")" 2>/dev/null) == true ]]; }
container_name() { docker inspect --format '{{.Name}}' "$(container_of "$1")" | sed 's|^/||'; }

upgrade_if_outdated() {
  former_registry=$(container_of registry)
  # A registry that does not run shall not be started before it is protected.
  if [[ -n $former_registry && (-z $secure || $(is_running registry && echo yes)) ]] &&
    { is_outdated registry || standby_exists; }; then
    if ! "$root/scripts/upgrade.sh" --no-build ${yes:+--yes}; then
      has_failed=yes
      exit 1
    fi
  fi
}

start_project() {
  forget_former_recursor
  [[ -z $secure ]] || prepare_protection
  say "starting: ${compose[*]} up -d, in compose/"
  start_containers
  container=$(container_of registry)
  [[ -n $container ]] || fail "\"${compose[*]} up -d\" started no registry; see \"${compose[*]} ps\" in compose/"
  # An interrupted scripts/leave.sh has told Docker not to start it again.
  [[ $(docker inspect --format '{{.HostConfig.RestartPolicy.Name}}' "$container") != no ]] ||
    docker update --restart=unless-stopped "$container" >/dev/null
  install_commands
}

# Compose ignores the services of disabled profiles, so their containers would keep running.
remove_disabled_programs() {
  local profile unwanted
  for profile in app client; do
    if [[ ,$profiles, != *,$profile,* ]]; then
      mapfile -t unwanted < <(docker ps -aq --filter "label=com.docker.compose.project=${project:-compose}" \
        --filter "label=com.docker.compose.service=distributed_$profile")
      if ((${#unwanted[@]} > 0)); then
        say "removing distributed_$profile, which is not asked for here any more"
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
  local began=$SECONDS met='' next_word=10 waited reason state registry=$container
  expected=${servers:-$([[ -n $join_ip ]] && echo 3 || echo 1)} found=''
  while true; do
    cluster await-member "$name" "$join_ip" "$expected" "$met" || true
    read -r state server_count <<<"${answer:-silent 0}"
    case $state in
      member) found=yes && break ;;
      connected) met=${met:-$SECONDS} ;;
    esac
    waited=$((SECONDS - began)) reason=''
    # The container restarts repeatedly: waiting does not help, and its log has the reason.
    if (($(docker inspect --format '{{.RestartCount}}' "$container") >= 3)); then
      docker logs --tail 20 "$container" >&2 || true
      fail "the registry of $name ends as soon as it is started; its last lines are above"
    fi
    if [[ -n $join_ip ]]; then reason=$(refusal); fi
    # Agents up to 0.5.0 send no code.
    if [[ $reason == *'[name-taken '* || $reason == *' is taken'* ]]; then
      ((waited < refused_seconds)) || fail "the cluster does not take this host in: $reason. Run scripts/join.sh --name ANOTHER"
    elif [[ $reason == *'encryption is not configured'* ]]; then
      ((waited < refused_seconds)) ||
        fail "the cluster at $join_ip is protected, and takes hosts with a token: \"registry secure join-token -token-only\" makes one there. Then run scripts/join.sh --secure $join_ip TOKEN"
    elif [[ -n $met ]] && ((server_count < expected && SECONDS - met >= leader_seconds)); then
      break
    fi
    if ((waited >= member_seconds)); then
      docker logs --tail 20 "$container" >&2 || true
      if [[ -z $met && -n $join_ip ]]; then
        fail "$name is not a member after $waited s${reason:+: $reason}; its last lines are above. It keeps trying $join_ip. Can this host reach $join_ip on 8301 (tcp and udp) and 8300, and that host $public_ip?"
      elif [[ -z $met ]]; then
        fail "$name does not answer after $waited s; its last lines are above"
      fi
      fail "$name runs, and knows no leader after $waited s; its last lines are above"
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
    if lacks_names; then say_names_blocked; else say 'all containers of this host ask the registry for names'; fi
  fi
}

say_membership() {
  if [[ -n $found ]]; then
    say "$name is a member:"
  else
    say "$name is ready, and there is no leader yet:"
  fi
  sed 's/^/  /' <<<"$table"
  if [[ -z $found ]]; then
    if [[ -z $join_ip ]]; then
      say "$server_count of $expected servers are here; the cluster begins with the last of them"
    else
      say "$server_count servers are here; a new cluster begins when there are as many as its first host waits for (SERVERS in its compose/.env)"
    fi
    say 'until then no name is found and nothing can be written'
  fi
}

say_next_steps() {
  page_host=$(was HTTP_BIND)
  if [[ -z $page_host || $page_host == 0.0.0.0 ]]; then page_host=$public_ip; fi
  # The first host hands out files when it is new or was upgraded. Should that fail, it is a member nevertheless.
  if is_handing_out || { [[ -z $join_ip${further_hosts[*]} && $container != "$former_registry" ]] && hands_out_unasked; }; then
    hand_out &
    wait $! || say 'other hosts cannot get files from this one, see above'
  fi
  ((${#further_hosts[@]} > 0)) || say_next_host
  say "on this one${found:+:}$([[ -n $found ]] || echo ', when it has begun:')"
  echo "  dig @$dns_bind consul.service.consul"
  if is_secure; then
    echo "  $(command_for registry) members -token-file=/data/security/tokens/agent"
  else
    echo "  $(command_for registry) members"
  fi
  echo "  http://$(url_host "$page_host"):8500/ui/            (in a browser: what runs where, what is wrong, what happened)"
  echo "  $(command_for registrator) explain $registry            (or any other container: why is it a service, or none?)"
  if [[ ,$profiles, == *,client,* ]]; then echo "  docker logs -f $(container_name distributed_client)"; fi
  prove_names
  if ! is_secure; then
    say "open: everybody who reaches $public_ip may read and change everything; scripts/join.sh --secure protects the cluster while it works"
  elif [[ $(ask_agent status -format=json 2>/dev/null || true) == *'"still-open"'* ]]; then
    say 'still open: requests without a token succeed; "registry secure -require-tokens", with the management token, closes the cluster'
  fi
  if [[ -n $firewalled ]]; then
    say "a firewall keeps the containers of this host from $dns_bind:53: they find no names there, and checks of published ports may fail"
    say_firewall_rule
  fi
}

main "$@"
