#!/usr/bin/env bash
# Takes a host out of the cluster, for good.
#
#   scripts/leave.sh [--yes] [--purge]    this host: its vote, its services, its tokens, its containers, the commands `registry` and `registrator`
#   scripts/leave.sh [--yes] HOST         another one that is dead, by its name in the cluster: what the cluster still has of it
#
#   --yes      do not ask. Without a terminal this is needed where data would be lost, or nothing could be written afterwards
#   --purge    also remove this host's data, tokens, images and compose/.env
#
# It says beforehand what this means for the cluster, and afterwards what stays. Run again at any time, it goes on where it was. Only
# containers, volumes and images of this project are touched. scripts/join.sh makes the host a member again.
#
#   CONSUL_HTTP_TOKEN    environment: in a protected cluster, the management token. Only HOST needs it
#   ROLLCALL_BIN         environment: the folder of the commands, if scripts/join.sh was given one
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/common.sh"
source "$root/scripts/host/env-file.sh"
source "$root/scripts/host/progress.sh"
source "$root/scripts/host/project.sh"
source "$root/scripts/host/host-commands.sh"
source "$root/scripts/host/dns-standby.sh"
source "$root/scripts/host/join-files.sh"
source "$root/scripts/host/private-network.sh"
source "$root/scripts/host/traefik.sh"
# Timeouts in seconds: for the registry to answer and to end, and for the leader to remove what a dead host had.
answer_seconds=60 end_seconds=90 removal_seconds=30

# --- arguments

yes='' purge='' host=''
for argument in "$@"; do
  case $argument in
    -h | --help) show_help ;;
    --yes) yes=yes ;;
    --purge) purge=yes ;;
    -*) fail "unknown option \"$argument\"; see scripts/leave.sh --help" ;;
    *)
      [[ -z $host ]] || fail "expected the name of one host, received \"$host\" and \"$argument\""
      [[ $argument =~ ^[A-Za-z0-9._-]+$ ]] || fail "expected the name of a host, received \"$argument\"; \"registry members\" lists them"
      host=$argument
      ;;
  esac
done

# --- what is here

expect_docker
use_only_env_file
env_read "$env_file" || fail 'cannot read compose/.env, see above'
# The project is the one that has our data, as in scripts/join.sh.
project=${env_values[COMPOSE_PROJECT_NAME]:-compose} compose_file=${env_values[COMPOSE_FILE]:-}
mapfile -t projects < <(projects_with_data)
if ((${#projects[@]} > 0)) && [[ " ${projects[*]} " != *" $project "* ]]; then project=${projects[0]}; fi

programs='network|registrator|distributed_app|distributed_client|socket-proxy|starter'
# Lists only containers of our images: another project may have the same name, and a service called "registry".
containers() { # SERVICE|SERVICE...
  local ids
  mapfile -t ids < <(docker ps -aq --filter "label=com.docker.compose.project=$project")
  ((${#ids[@]} == 0)) || docker inspect --format '{{.Id}} {{index .Config.Labels "com.docker.compose.service"}} {{.Config.Image}}' "${ids[@]}" |
    sed -nE "s/ ($1) rollcall\/.*//p"
}
volumes() {
  docker volume ls --filter "label=com.docker.compose.project=$project" --format '{{.Name}} {{.Label "com.docker.compose.volume"}}' |
    sed -nE 's/ (registry-data|network-data|host-dns|traefik-acme|(registrator|app|client|network)-credentials)$//p'
}
images() { docker image ls --format '{{.Repository}}:{{.Tag}}' | grep -E '^rollcall/(registry|registrator|distributed_app|distributed_client|network):' || true; }
# Former builds, and the stages that the classic builder leaves: that of compose/Dockerfile which makes the programs has no label.
untagged_images() {
  docker images -q --no-trunc --filter dangling=true | xargs -r docker image inspect --format '{{.Id}} {{json .Config}}' |
    sed -nE 's/ .*("org\.opencontainers\.image\.title":"rollcall\/|"WorkingDir":"\/rollcall").*//p'
}

registry=$(containers registry | head -n 1)
name=${env_values[NODE_NAME]:-}
if [[ -n $registry ]]; then
  name=$(docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$registry" | sed -n 's/^NODE_NAME=//p')
fi
state() { docker inspect --format '{{.State.Status}}' "$registry" 2>/dev/null; }

until_it() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.3
  done
}

# --- questions

# Asks on a terminal. Without one, `risk` needs --yes.
confirm() { # QUESTION RISK
  local reply
  [[ -z $yes ]] || return 0
  if [[ -t 0 ]]; then
    read -rp "$1 [y/N] " reply || true
    [[ $reply == [yY]* ]] || fail 'nothing was changed'
  elif [[ -n $2 ]]; then
    fail "$2. Nothing was changed; with --yes it is done all the same"
  fi
}

# Says what the cluster can do without the vote of that host. Sets `risk` if the remaining servers could not go on.
weigh() { # HOST
  risk=''
  cluster removal-risk "$1" && say "$answer" && return
  risk=${answer:-the cluster has no leader, which could take back the vote of $1: the others go on counting it}
  say "warning: $risk"
}

# --- another host

say_join_ip() {
  say "the other hosts find each other without $1. Where JOIN_IP in compose/.env has its address, they log that they cannot join it, and one"
  say 'that loses its disk does not come in: "scripts/join.sh ADDRESS" there, with the address of a member, changes it'
}

remove_other() {
  local risk='' kind details member server node
  [[ -z $purge ]] || fail "--purge is for the host where it runs: run scripts/leave.sh --purge on $host"
  [[ -n $registry ]] && cluster answers || fail 'the registry of this host does not answer; run this on another member of the cluster'
  operator_token=${CONSUL_HTTP_TOKEN:-}
  cluster may DELETE /v1/acl/token/00000000-0000-0000-0000-000000000001 || (($? != status_no)) ||
    fail "this cluster is protected: it takes the management token. CONSUL_HTTP_TOKEN=… scripts/leave.sh $host"
  cluster find-host "$host" || fail 'the cluster has no leader, who could remove a host; see docs/upgrade-and-recover.md'
  read -r kind details <<<"$answer"
  case $kind in
    alive) fail "$host is alive: run scripts/leave.sh there" ;;
    unknown) fail "the cluster has no host called \"$host\". It has $details" ;;
  esac
  say "$host does not run: what the cluster still has of it is removed, which is its vote, services and tokens"
  say_what_if "$host" 'services locks' "without $host:" || true
  weigh "$host"
  confirm "Remove $host?" "$risk"
  [[ $details == - ]] || cluster remove-server "$details" || fail "the vote of $host cannot be removed now: $answer"
  if ! patiently "waiting until nothing of $host is left" until_it "$removal_seconds" cluster remove-member "$host"; then
    read -r kind member server node <<<"$answer"
    [[ $kind == tokens ]] ||
      fail "the cluster still has something of $host (as a member: $member, as a server: $server, in the catalog: $node). Run this again"
    fail "$host is removed, but its ${answer#tokens } tokens stay: the registry here is of an older release. Run scripts/upgrade.sh, and then this again"
  fi
  say "$host is removed"
  say "should it be started again, it comes back by itself: run scripts/leave.sh there first, or remove its volumes"
  say_join_ip "$host"
}

# --- this host

# Fails when the host's token lacks the right; `operator_token` is then set to one that has it.
expect_permission() {
  for operator_token in '' "${CONSUL_HTTP_TOKEN:-}"; do
    if cluster may PUT /v1/agent/leave || (($? != status_no)); then return 0; fi
  done
  fail "the token of this host may not have its registry leave, since that is of an older release; a token with agent:write may, such as the management token: CONSUL_HTTP_TOKEN=… scripts/leave.sh"
}

has_left() { docker cp "$registry:/data/node.json" - 2>/dev/null | tar -xO 2>/dev/null | grep -q '"left": *true'; }
has_ended() { [[ $(state) != running && $(state) != restarting ]]; }
# Does not use `timeout`, which would keep Ctrl-C from this script.
ends_within() { read -rt "$1" _ < <(docker wait "$registry"); } # SECONDS

stop_programs() {
  local ids
  mapfile -t ids < <(containers "$programs")
  ((${#ids[@]} == 0)) || docker stop "${ids[@]}" >/dev/null
}

# The host gives up its vote first, then its membership.
leave_cluster() {
  local since
  since=$(date +%s)
  # Docker would otherwise start the registry again.
  docker update --restart=no "$registry" >/dev/null
  if ! cluster leave && [[ -n $answer ]]; then
    docker update --restart=unless-stopped "$registry" >/dev/null
    fail "the registry does not leave: it answers with status $answer; see docker logs $registry"
  fi
  patiently 'waiting for the registry to leave' ends_within "$end_seconds" ||
    fail "the registry is still running after $end_seconds s; see docker logs $registry. Run this again to go on"
  # Images up to 0.5.0 log no code.
  docker logs --since "$since" "$registry" 2>&1 | grep -E '\[leave-incomplete\]|the leader did not confirm |the tokens of this host stay' |
    sed -E 's/^.*\[WARN\] +[a-z.]+: //; s/^/leave: /' || true
}

remove_containers() {
  local ids
  mapfile -t ids < <(containers "$programs|registry")
  ((${#ids[@]} == 0)) || docker rm -fv "${ids[@]}" >/dev/null
  if standby_exists; then standby_end; fi
  remove_traefik
  docker rm -fv "$handing_out" >/dev/null 2>&1 || true
  # Fails while another project's container is in the network.
  docker network ls -q --filter "label=com.docker.compose.project=$project" --filter label=com.docker.compose.network=default |
    xargs -r docker network rm >/dev/null 2>&1 || true
}

purge_all() {
  volumes | xargs -r docker volume rm >/dev/null || fail 'a volume is still in use, see above; run this again when its container is gone'
  # Docker keeps images that containers use, and `say_what_stays` names them.
  images | xargs -r docker image rm 2>&1 >/dev/null | sed '/conflict: /d' >&2 || true
  untagged_images | xargs -r docker image rm >/dev/null 2>&1 || true
  rm -f "$env_file"
}

# The files that scripts/host-dns.sh has written.
resolver_files() {
  local file
  for file in /etc/systemd/resolved.conf.d/consul.conf /etc/dnsmasq.d/consul.conf /etc/unbound/unbound.conf.d/consul.conf /etc/bind/consul.conf; do
    [[ ! -e $file ]] || echo "$file"
  done
}

say_removed() { # KIND
  local list
  list=$(paste -sd' ' -)
  [[ -z $list ]] || say "  $1: $list"
}

say_what_goes() {
  say 'this is removed from this host:'
  containers "$programs|registry" | xargs -r docker inspect --format '{{.Name}}' | sed 's|^/||' | say_removed containers
  docker ps -a --filter "name=^/?$traefik_container\$" --format '{{.Names}}' | say_removed 'Traefik, which serves the web sites of all hosts'
  installed_commands | say_removed commands
  [[ -n $purge ]] || return 0
  volumes | say_removed 'volumes, with all data'
  images | say_removed images
  [[ ! -e $env_file ]] || say '  settings: compose/.env'
}

say_what_stays() {
  local data images users
  data=$(volumes | paste -sd' ' -) images=$(images | paste -sd' ' -)
  [[ -z $data ]] || say "its data and credentials stay: docker volume rm $data"
  if [[ -n $images && -n $purge ]]; then
    users=$(docker ps -a $(printf ' --filter ancestor=%s' $images) --format '{{.Names}}' | paste -sd' ' -)
    say "images stay that other containers use${users:+ ($users)}; without these: docker image rm $images"
  elif [[ -n $images ]]; then
    say "images stay: docker image rm $images"
  fi
  [[ -z $purge || ! -d $root/registry/src || -z $(docker images -q node:24-bookworm-slim) ]] ||
    say 'the base of the images stays, which others may use: docker image rm node:24-bookworm-slim'
  [[ ! -e $env_file ]] || say 'its settings stay, in compose/.env'
  [[ -d $root/registry/src ]] || say "scripts and Compose files stay: rm -r$(printf ' %q' "$root"/{scripts,compose})"
  [[ -n $purge || (-z $data$images && ! -e $env_file) ]] || say 'scripts/leave.sh --purge removes data, images and settings'
  ! grep -qsF "\"${env_values[DNS_BIND]:-172.17.0.1}\"" /etc/docker/daemon.json ||
    say "Docker still has containers ask the registry for names: remove ${env_values[DNS_BIND]:-172.17.0.1} from \"dns\" in /etc/docker/daemon.json, and restart Docker"
  resolver_files | while read -r file; do
    say "this host's resolver still asks the registry for names: remove $file, and what scripts/host-dns.sh wrote beside it, and restart the resolver"
  done
}

# Prints how to join again, at the address of a member that stays.
say_way_back() { # ADDRESS
  local words="$1"
  [[ -z $purge ]] || ! is_secure || words="--secure $1 TOKEN"
  say "\"scripts/join.sh $words\" makes this host a member again"
}

leave_here() {
  local member='' risk='' left=''
  if [[ -z $registry && -z $(containers "$programs") ]]; then
    if [[ -z $(volumes) && ! -e $env_file ]]; then
      say 'this host is no member of a cluster: it has no container, no data and no settings of one'
      remove_commands
      [[ -z $purge ]] || purge_all
      return
    fi
    say 'this host has no containers of the project any more'
    remove_keeper
    [[ -z $purge ]] || say_what_goes
    [[ -z $purge ]] || confirm 'Remove its data, images and settings?' 'its data would be lost'
    remove_traefik
  else
    [[ -z $registry ]] || ! has_ended || ! has_left || left=yes
    if [[ -n $registry && -z $left ]]; then
      if has_ended; then docker start "$registry" >/dev/null 2>&1 || true; fi
      if patiently 'waiting for the registry to answer' until_it "$answer_seconds" cluster answers; then
        expect_permission
        say "$name leaves the cluster: its vote, its services and its tokens go, and then its containers"
        ! cluster other-member "$name" || member=$answer
        say 'your own containers go on running, but are not found any more'
        say_what_if "$name" 'services locks' "without $name:" || ! cluster services || say "services with an instance here: $answer"
        weigh "$name"
      else
        risk="the registry of $name does not answer, so the others keep its vote and tokens until \"scripts/leave.sh $name\" is run there"
        say "warning: $risk"
        left=yes
      fi
    fi
    say_what_goes
    say_network_guests
    [[ $(tr -d ' \t\r\n' 2>/dev/null </etc/docker/daemon.json) != *"\"dns\":[\"${env_values[DNS_BIND]:-172.17.0.1}\"]"* ]] ||
      say 'warning: the registry is the only name server in /etc/docker/daemon.json: containers will find no names until Docker is restarted without it'
    confirm 'Go on?' "$risk"
    end_network "$left"
    # The first host joins nobody: started again, it would begin a cluster of its own.
    if [[ -n $member && -e $env_file && -z ${env_values[JOIN_IP]:-} ]]; then env_write "$env_file" JOIN_IP "$member" || true; fi
    stop_programs
    [[ -n $left || -z $registry ]] || leave_cluster
    remove_containers
    say "${name:-this host} is no member any more, and its containers are removed"
  fi
  remove_commands
  [[ -z $purge ]] || purge_all
  say_what_stays
  if [[ -n $member ]]; then
    say_join_ip "$name"
    say_way_back "$member"
  fi
}

if [[ -n $host && $host != "$name" ]]; then remove_other; else leave_here; fi
