#!/usr/bin/env bash
# Permanently removes a host from the cluster, and uninstalls Rollcall from this host.
#
# Usage:
#   scripts/leave.sh [OPTIONS]               Remove this host. The cluster deletes the host's vote, services and
#                                            tokens. The script then removes Rollcall's containers and the `registry`
#                                            and `registrator` commands. Your own containers keep running.
#   scripts/leave.sh [OPTIONS] USER@HOST...  Do the same on other hosts over SSH, one host at a time. This host is
#                                            not changed. You can also write ssh://[USER@]HOST[:PORT].
#   scripts/leave.sh [--yes] HOST            Remove another host that is permanently down. HOST is its name in the
#                                            cluster.
#
# Options:
#   --yes                 Do not prompt for confirmation. Without a terminal, this option is required if data would
#                         be lost, if the cluster would lose its quorum, or if the host has deployed containers.
#   --purge               Also delete Rollcall's data, tokens and images on the host, and compose/.env.
#   --restore-docker-dns  Undo the change of `scripts/join.sh --docker-dns` to /etc/docker/daemon.json, and RESTART
#                         DOCKER. Requires root. On a terminal, the script offers this step. --yes does not imply it.
#
# Environment:
#   CONSUL_HTTP_TOKEN    Management token of a secured cluster. Required only to remove a host that is down.
#   ROLLCALL_BIN         Directory of the commands, if you set this variable for scripts/join.sh.
#
# The script shows the effect on the cluster before it starts, and lists what it has kept when it finishes. It
# removes only Rollcall's own containers, volumes and images. If it is interrupted, run it again to continue.
# To add the host to the cluster again, run scripts/join.sh.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/common.sh"
source "$root/scripts/host/env-file.sh"
source "$root/scripts/host/progress.sh"
source "$root/scripts/host/project.sh"
source "$root/scripts/host/host-commands.sh"
source "$root/scripts/host/docker-plugin.sh"
source "$root/scripts/host/dns-standby.sh"
source "$root/scripts/host/join-files.sh"
source "$root/scripts/host/private-network.sh"
source "$root/scripts/host/boot-routes.sh"
source "$root/scripts/host/shutdown-unit.sh"
source "$root/scripts/host/traefik.sh"
source "$root/scripts/host/docker-dns.sh"
source "$root/scripts/host/leave-docker-dns.sh"
source "$root/scripts/host/ssh-hosts.sh"
source "$root/scripts/host/leave-ssh.sh"
# Timeouts in seconds: for the registry to answer and to end, and for the leader to remove what a dead host had.
answer_seconds=60 end_seconds=90 removal_seconds=30

# --- arguments

yes='' purge='' restore_dns='' host=''
for argument in "$@"; do
  case $argument in
    -h | --help) show_help ;;
    --yes) yes=yes ;;
    --purge) purge=yes ;;
    --restore-docker-dns) restore_dns=yes ;;
    -*) fail "unknown option \"$argument\"; see scripts/leave.sh --help" ;;
    [!@]*@* | ssh://*) add_further_host "$argument" ;;
    *)
      [[ -z $host ]] || fail "expected one host name, received \"$host\" and \"$argument\""
      [[ $argument =~ ^[A-Za-z0-9._-]+$ ]] || fail "expected a host name, received \"$argument\"; run \"registry members\" to list the hosts"
      host=$argument
      ;;
  esac
done
if ((${#further_hosts[@]} > 0)); then
  [[ -z $host ]] || fail "expected either hosts to reach over SSH or one host that is down, received \"${further_hosts[1]}\" and \"$host\"; to reach $host over SSH, write ssh://$host"
  leave_over_ssh ${yes:+--yes} ${purge:+--purge} ${restore_dns:+--restore-docker-dns}
  exit
fi
[[ -z $restore_dns ]] || ((EUID == 0)) || fail "--restore-docker-dns requires root, because it changes $daemon_file and restarts Docker"

# --- what is here

expect_docker
PATH=$PATH:/usr/sbin:/sbin
use_only_env_file
env_read "$env_file" || fail 'cannot read compose/.env; see the error above'
# The project is the one that has our data, as in scripts/join.sh.
project=${env_values[COMPOSE_PROJECT_NAME]:-compose} compose_file=${env_values[COMPOSE_FILE]:-} dns_bind=${env_values[DNS_BIND]:-172.17.0.1}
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
images() { docker image ls --format '{{.Repository}}:{{.Tag}}' | grep -E '^rollcall/(registry|registrator|distributed_app|distributed_client|network|entry):' || true; }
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
    [[ $reply == [yY]* ]] || fail 'cancelled; nothing was changed'
  elif [[ -n $2 ]]; then
    fail "$2. Nothing was changed; add --yes to continue anyway"
  fi
}

# Says what the cluster can do without that host. Sets `risk` if the remaining servers could not go on, or if projects need the host.
weigh() { # HOST
  risk=''
  if cluster deployments "$1"; then
    say "warning: $answer"
    risk="$1 has containers that \"docker rollcall\" has deployed"
  fi
  if ! cluster relay-risk "$1" && [[ -n $answer ]]; then
    say "warning: $answer"
    risk=$answer
  fi
  cluster removal-risk "$1" && say "$answer" && return
  risk=${answer:-the cluster has no leader, so the vote of $1 cannot be removed, and the other servers would still count it towards the quorum}
  say "warning: $risk"
}

# --- another host

say_join_ip() {
  say "the other hosts do not need $1 to find each other. However, a host whose JOIN_IP in compose/.env is the address of $1 will log join"
  say 'errors, and cannot rejoin if it loses its data. On such a host, run "scripts/join.sh ADDRESS" with the address of a current member'
}

remove_other() {
  local risk='' kind details member server node
  [[ -z $purge ]] || fail "--purge applies only to the local host; run scripts/leave.sh --purge on $host"
  [[ -z $restore_dns ]] || fail "--restore-docker-dns does not apply to a host that is down; if $host is running, write ssh://$host"
  [[ -n $registry ]] && cluster answers || fail 'the agent on this host is not responding; run this script on another member of the cluster'
  operator_token=${CONSUL_HTTP_TOKEN:-}
  cluster may DELETE /v1/acl/token/00000000-0000-0000-0000-000000000001 || (($? != status_no)) ||
    fail "removing a host from a secured cluster requires the management token. Run: CONSUL_HTTP_TOKEN=… scripts/leave.sh $host"
  cluster find-host "$host" || fail 'cannot remove a host while the cluster has no leader; see docs/guides/backup-and-recovery.md'
  read -r kind details <<<"$answer"
  case $kind in
    alive) fail "$host is still running; run scripts/leave.sh on that host, or \"scripts/leave.sh ssh://$host\" here" ;;
    unknown) fail "the cluster has no host named \"$host\". Its hosts are: $details" ;;
  esac
  say "$host is down. Its vote, services and tokens will be removed from the cluster"
  say_what_if "$host" 'services locks' "without $host:" || true
  weigh "$host"
  confirm "Remove $host?" "$risk"
  [[ $details == - ]] || cluster remove-server "$details" || fail "cannot remove the vote of $host at the moment: $answer"
  if ! patiently "waiting for $host to be removed" until_it "$removal_seconds" cluster remove-member "$host"; then
    read -r kind member server node <<<"$answer"
    [[ $kind == tokens ]] ||
      fail "$host has not been removed completely (member status: $member, server ID: $server, in the catalog: $node). Run this script again"
    fail "$host was removed, but its ${answer#tokens } tokens were not, because the agent on this host is too old. Run scripts/upgrade.sh, then run this script again"
  fi
  say "$host was removed from the cluster"
  if is_in_tunnel; then
    say "a host that is removed from the tunnel needs a new join command to come back. To uninstall Rollcall, run scripts/leave.sh on $host"
  else
    say "if $host starts again, it will rejoin automatically. To prevent that, run scripts/leave.sh on $host, or delete Rollcall's volumes there"
  fi
  say_join_ip "$host"
}

# --- this host

# Fails when the host's token lacks the right; `operator_token` is then set to one that has it.
expect_permission() {
  for operator_token in '' "${CONSUL_HTTP_TOKEN:-}"; do
    if cluster may PUT /v1/agent/leave || (($? != status_no)); then return 0; fi
  done
  fail "the agent on this host is an older version, whose own token does not have permission to leave the cluster; use a token with agent:write, such as the management token: CONSUL_HTTP_TOKEN=… scripts/leave.sh"
}

has_left() { docker cp "$registry:/data/node.json" - 2>/dev/null | tar -xO 2>/dev/null | grep -q '"left": *true'; }
has_ended() { [[ $(state) != running && $(state) != restarting ]]; }
# Does not use `timeout`, which would keep Ctrl-C from this script.
ends_within() { read -rt "$1" _ < <(docker wait "$registry"); } # SECONDS

stop_programs() { # SERVICE|SERVICE...
  local ids
  mapfile -t ids < <(containers "$1")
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
    fail "the agent rejected the request to leave with HTTP status $answer; see docker logs $registry"
  fi
  patiently 'waiting for the agent to leave the cluster' ends_within "$end_seconds" ||
    fail "the agent is still running after $end_seconds s; check docker logs $registry, then run this script again to continue"
  # Images up to 0.5.0 log no code.
  docker logs --since "$since" "$registry" 2>&1 | grep -E '\[leave-incomplete\]|the leader did not confirm |the tokens of this host stay' |
    sed -E 's/^.*\[WARN\] +[a-z.]+: //; s/^/leave: /' || true
}

# The tunnel is removed last, and it must not fail then: a host that has left cannot use it again.
expect_no_running_guests() {
  local guests
  guests=$(docker ps --filter network=rollcall --format '{{.Names}}' | network_guests)
  [[ -z $guests ]] ||
    fail "these containers are running in the private network: $guests. Stop them, or detach them with \"docker network disconnect rollcall NAME\", then run this script again. Nothing was changed"
}

remove_private_network() { # NO_AGENT
  end_network "$1"
  [[ -z $withdrawal_error ]] || say_withdrawal_error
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
  volumes | xargs -r docker volume rm >/dev/null || fail 'a volume is still in use (see above); remove the container that uses it, then run this script again'
  # Docker keeps images that containers use, and `say_what_stays` names them.
  images | xargs -r docker image rm 2>&1 >/dev/null | sed '/conflict: /d' >&2 || true
  untagged_images | xargs -r docker image rm >/dev/null 2>&1 || true
  rm -f "$env_file" "$hook_file" "$root/compose/acme-ca.pem"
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
  say 'the following parts of Rollcall will be removed from this host:'
  containers "$programs|registry" | xargs -r docker inspect --format '{{.Name}}' | sed 's|^/||' | say_removed containers
  docker ps -a --filter "name=^/?$traefik_container\$" --format '{{.Names}}' | say_removed 'Traefik, which serves the websites of all hosts'
  entry_containers | say_removed 'the containers of the entry point'
  { installed_commands && installed_plugins; } | say_removed commands
  [[ -n $purge ]] || return 0
  volumes | say_removed 'volumes, including all their data'
  images | say_removed images
  [[ ! -e $env_file ]] || say '  settings: compose/.env'
  [[ ! -e $hook_file ]] || say '  the copy of the entry hook: compose/entry-hook'
  [[ ! -e $root/compose/acme-ca.pem ]] || say "  the ACME server's CA certificate: compose/acme-ca.pem"
}

# The directory belongs to the user's containers. Only root may be able to read it.
say_kept_projects() {
  local directory=/var/lib/rollcall-projects
  [[ -n $(ls -A "$directory" 2>/dev/null) || (-d $directory && ! -r $directory) ]] || return 0
  say "kept the files, secrets and data of deployed projects. To delete them after you have removed their containers and saved their data, run this as root: rm -r $directory"
}

say_kept_backups() {
  local directory=/var/lib/rollcall-backups
  [[ -n $(ls -A "$directory" 2>/dev/null) || (-d $directory && ! -r $directory) ]] || return 0
  say "kept the backups that other hosts have sent here. To delete them, run this as root: rm -r $directory"
}

# Such a tag may be the only name of one of the user's images.
say_kept_revision_tags() {
  local tags
  tags=$(docker image ls --format '{{.Repository}}:{{.Tag}}' | sed -n '/:rollcall-revision-/p' | paste -sd' ' -)
  [[ -z $tags ]] || say "kept the tags that preserve the images of deployed revisions. To delete them: docker image rm $tags"
}

say_what_stays() {
  local data images users
  data=$(volumes | paste -sd' ' -) images=$(images | paste -sd' ' -)
  [[ -z $data ]] || say "kept Rollcall's data and credentials. To delete them: docker volume rm $data"
  if [[ -n $images && -n $purge ]]; then
    users=$(docker ps -a $(printf ' --filter ancestor=%s' $images) --format '{{.Names}}' | paste -sd' ' -)
    say "kept the images that other containers still use${users:+ ($users)}. To delete the images after you remove those containers: docker image rm $images"
  elif [[ -n $images ]]; then
    say "kept Rollcall's images. To delete them: docker image rm $images"
  fi
  [[ -z $purge || ! -d $root/registry/src || -z $(docker images -q node:24-bookworm-slim) ]] ||
    say 'kept the base image, because other images might use it. To delete it: docker image rm node:24-bookworm-slim'
  [[ -z $purge || ${env_values[TRAEFIK]:-} != yes ]] ||
    say "kept Traefik's image, because other containers might use it. To delete it: docker image rm ${env_values[TRAEFIK_IMAGE]:-traefik:v3}"
  say_kept_projects
  say_kept_backups
  say_kept_revision_tags
  say_kept_hook
  [[ ! -e $env_file ]] || say 'kept the settings in compose/.env'
  [[ -d $root/registry/src ]] || say "kept the scripts and Compose files. To delete them: rm -r$(printf ' %q' "$root"/{scripts,compose})"
  [[ -n $purge || (-z $data$images && ! -e $env_file) ]] || say 'to delete the data, images and settings in one step, run scripts/leave.sh --purge'
  [[ -z $dns_advice ]] || say "$dns_advice"
  resolver_files | while read -r file; do
    say "this host's resolver still forwards queries to the agent. Remove $file and any other changes that scripts/host-dns.sh made, then restart the resolver"
  done
}

# Prints how to join again, at the address of a member that stays.
say_way_back() { # ADDRESS
  local words="$1"
  if is_in_tunnel; then
    say 'to add this host to the cluster again, run "scripts/join.sh --hand-out" on a reachable member, and run the join command that it prints here'
    return
  fi
  [[ -z $purge ]] || ! is_secure || words="--secure $1 TOKEN"
  say "to add this host to the cluster again, run \"scripts/join.sh $words\""
}

leave_here() {
  local member='' risk='' left=''
  if [[ -z $registry && -z $(containers "$programs") ]]; then
    if [[ -z $(volumes) && ! -e $env_file ]]; then
      say 'this host is not a member of a cluster: it has no Rollcall containers, data or settings'
      [[ -z $restore_dns ]] || announce_docker_dns
      end_network yes
      remove_commands
      remove_plugin
      [[ ! -e $daemon_backup && -z $restore_dns ]] || undo_docker_dns
      [[ -z $purge ]] || purge_all
      say_kept_projects
      [[ -z $dns_advice ]] || say "$dns_advice"
      return
    fi
    say "Rollcall's containers have already been removed from this host"
    [[ -z $purge ]] || say_what_goes
    say_network_guests
    announce_docker_dns
    [[ -n $purge || -z $(say_network_guests) ]] || confirm 'Continue?' ''
    [[ -z $purge ]] || confirm "Delete Rollcall's data, images and settings?" "Rollcall's data on this host would be lost"
    end_network yes
    remove_containers
  else
    ! is_in_tunnel || expect_no_running_guests
    [[ -z $registry ]] || ! has_ended || ! has_left || left=yes
    if [[ -n $registry && -z $left ]]; then
      ! is_in_tunnel || containers network | xargs -r docker start >/dev/null 2>&1 || true
      if has_ended; then docker start "$registry" >/dev/null 2>&1 || true; fi
      if patiently 'waiting for the agent to respond' until_it "$answer_seconds" cluster answers; then
        expect_permission
        say "$name will leave the cluster. Its vote, services and tokens will be removed, followed by Rollcall's containers"
        ! cluster other-member "$name" || member=$answer
        say 'your own containers will keep running, but will no longer be registered as services'
        say_what_if "$name" 'services locks' "without $name:" || ! cluster services || say "services that have an instance on this host: $answer"
        weigh "$name"
      else
        risk="the agent on $name is not responding, so the cluster will keep its vote and tokens until you run \"scripts/leave.sh $name\" on another host"
        say "warning: $risk"
        left=yes
      fi
    fi
    say_what_goes
    say_network_guests
    announce_docker_dns
    confirm 'Continue?' "$risk"
    # The other entry hosts take over while this host's Traefik still works.
    remove_entry_point
    is_in_tunnel || remove_private_network "$([[ -n $registry && -z $left ]] || echo yes)"
    # The first host joins nobody: started again, it would begin a cluster of its own.
    if [[ -n $member && -e $env_file && -z ${env_values[JOIN_IP]:-} ]]; then env_write "$env_file" JOIN_IP "$member" || true; fi
    # An agent in the tunnel needs the network container to leave. The leader then deletes the host's row in the table of peers.
    stop_programs "${programs#network|}"
    [[ -n $left || -z $registry ]] || leave_cluster
    ! is_in_tunnel || remove_private_network yes
    remove_containers
    say "${name:-this host} has left the cluster. Rollcall's containers were removed; your own containers were not"
  fi
  remove_commands
  remove_plugin
  undo_docker_dns
  [[ -z $purge ]] || purge_all
  say_what_stays
  if [[ -n $member ]]; then
    say_join_ip "$name"
    say_way_back "$member"
  fi
}

if [[ -n $host && $host != "$name" ]]; then remove_other; else leave_here; fi
