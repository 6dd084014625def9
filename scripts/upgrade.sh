#!/usr/bin/env bash
# Upgrades the agent, the registrator and the private network on this host. The cluster and your containers keep
# running. scripts/join.sh runs this script when it finds newer images, so `git pull && ./scripts/join.sh` also
# upgrades a host.
#
# Usage:
#   scripts/upgrade.sh [--yes] [--now] [--no-build | --back]
#
# Options:
#   --yes         Do not prompt before replacing the agent.
#   --now         Do not wait until the cluster can tolerate the restart of this server.
#   --no-build    Use the existing images instead of building new images.
#   --back        Roll back to the images that this host ran before the last upgrade.
#
# Environment:
#   COMPOSE       Compose command to use if both are installed, for example COMPOSE=docker-compose.
#
# The script builds the images and shows what will change. It waits until no other server is being upgraded and the
# other servers have a quorum without this server. It then starts a standby DNS server with a copy of the catalog,
# replaces the agent, and waits until the new agent is healthy. If the new agent fails, the script starts the
# previous version again. If the script is interrupted, run it again to continue. A non-voting server does not wait
# for the other servers.
# In the tunnel, the agent depends on the network container. The script then replaces that container first, in the
# same way, and waits until the other hosts answer.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/common.sh"
source "$root/scripts/host/env-file.sh"
source "$root/scripts/host/progress.sh"
source "$root/scripts/host/project.sh"
source "$root/scripts/host/dns-standby.sh"
source "$root/scripts/host/docker-dns.sh"
source "$root/scripts/host/docker-plugin.sh"
source "$root/scripts/host/private-network.sh"
source "$root/scripts/host/upgrade-tunnel.sh"
# Timeouts in seconds: for the cluster to spare this server, and for the new registry to be healthy.
turn_seconds=600 healthy_seconds=180

yes='' now='' build=yes back=''
for argument in "$@"; do
  case $argument in
    -h | --help) show_help ;;
    --yes) yes=yes ;;
    --now) now=yes ;;
    --no-build) build='' ;;
    --back) back=yes build='' ;;
    *) fail "unknown argument \"$argument\"; see scripts/upgrade.sh --help" ;;
  esac
done

expect_requirements
expect_docker
use_only_env_file
[[ -e $env_file ]] || fail 'this host has not joined a cluster yet (compose/.env does not exist); run scripts/join.sh first'
env_read "$env_file" || fail 'cannot read compose/.env; see the error above'
name=${env_values[NODE_NAME]:-} dns_bind=${env_values[DNS_BIND]:-172.17.0.1} compose_file=${env_values[COMPOSE_FILE]:-}
cd "$root/compose"
services=(registry registrator)
! has_network || services+=(network)

# --- images

has_image() { docker image inspect "$1" >/dev/null 2>&1; }
way_back='To return to the previous release, check it out or unpack its archive, then run its scripts/join.sh'
if [[ -n $back ]]; then
  for service in registry registrator; do
    has_image "rollcall/$service:former" || fail "cannot roll back, because the image rollcall/$service:former does not exist. Either this host has not been upgraded, or the image was deleted. $way_back"
  done
fi
if [[ -n $build ]]; then
  build_images "${services[@]}"
  [[ -z $build_failed ]] || fail 'the build failed (see above), and nothing was changed on this host; fix the error, then run this script again'
fi
# Prints the name of the image that the service gets. A host that joined the private network later has no former image for that service.
wanted_image() { # SERVICE
  if [[ -n $back ]] && has_image "rollcall/$1:former"; then echo "rollcall/$1:former"; else echo "rollcall/$1"; fi
}
# Compose starts the images with the default tag. --back moves that tag only after the last check that can refuse.
tag_wanted_images() {
  local service
  [[ -z $back ]] || for service in "${services[@]}"; do docker tag "$(wanted_image "$service")" "rollcall/$service"; done
}
new_image=$(docker image inspect --format '{{.Id}}' "$(wanted_image registry)")

# Prints a version like "0.2.0 (1a2b3c4)", with the commit where the image knows it.
build_of() {
  local labels='{{index .Config.Labels "org.opencontainers.image.version"}}{{with index .Config.Labels "org.opencontainers.image.revision"}} ({{.}}){{end}}'
  if has_image "$1"; then docker image inspect --format "$labels" "$1"; else echo unknown; fi
}

registry=$(container_of registry)
[[ -n $registry ]] || fail 'this host has no agent container; run scripts/join.sh to create it'

# --- the turn of this host: one server after the other, and only while the others are a majority without it

session=''
# The script knows the session before the session has the lock, so that an interruption at any time releases the lock.
lock_cluster() {
  cluster create-session "$name" && session=$answer && cluster lock "$name" "$session" && return 0
  unlock_cluster
  return 1
}
unlock_cluster() {
  [[ -z $session ]] || cluster destroy-session "$session" || true
  session=''
}

wait_for_turn() {
  local began=$SECONDS obstacle waited next_word=0 silent_since='' status
  while true; do
    cluster await-turn "$name" && status=0 || status=$?
    ((status == status_no_answer)) || silent_since=''
    case $status:$answer in
      0:no-cluster | 0:no-vote) return 0 ;;
      0:too-few-voters) say 'the cluster has fewer than three voters, so writes will fail on all hosts while this agent is being replaced. The non-voting servers keep answering DNS queries' && return 0 ;;
      0:too-few) say 'a cluster with fewer than three servers cannot tolerate a failure, so writes will fail while this agent is being replaced' && return 0 ;;
      0:lock)
        ! lock_cluster || return 0
        obstacle='cannot acquire the upgrade lock'
        ;;
      "$status_no_answer":)
        # A registry that stays silent is lost to the cluster already. One failed request does not show that.
        silent_since=${silent_since:-$SECONDS}
        ((SECONDS - silent_since < 10)) || return 0
        obstacle='the agent on this host is not responding'
        ;;
      *) obstacle=$answer ;;
    esac
    waited=$((SECONDS - began))
    ((waited < turn_seconds)) ||
      fail "stopped waiting after $waited s: $obstacle. Nothing was changed on this host. Try again later, or run scripts/upgrade.sh --now to upgrade without waiting"
    # Most obstacles are gone within seconds.
    if ((waited >= next_word + 3)); then
      say "waiting: $obstacle"
      next_word=$((waited + 30))
    fi
    sleep 1
  done
}

# --- the registry

# Whether the agent does what is expected of it within some seconds: `answers` clients and DNS, or also `votes`. Sets `obstacle`.
does() { # EXPECTED [SECONDS]
  registry=$(container_of registry)
  cluster await-healthy "$name" "$1" "${2:-0}" && return 0
  obstacle=${answer:-it is not responding}
  return 1
}

until_it() { # EXPECTED
  local began=$SECONDS
  # The command ends early if the container does, which Docker then starts again.
  until does "$1" 10; do
    if ((SECONDS - began >= healthy_seconds)) || (($(docker inspect --format '{{.RestartCount}}' "$registry" 2>/dev/null || echo 0) >= 3)); then
      return 1
    fi
    sleep 0.3
  done
}

# Prints the image of the service's container, unless that is the one which would be started.
other_image() { # SERVICE
  local running
  running=$(docker inspect --format '{{.Image}}' "$(container_of "$1")" 2>/dev/null) || return 1
  [[ $running != "$(docker image inspect --format '{{.Id}}' "$(wanted_image "$1")")" ]] && echo "$running"
}

# Keeps the running image of the service, for --back. If that image is gone, --back must not skip a version.
keep_former() { # SERVICE
  local running
  running=$(other_image "$1") || return 0
  if has_image "$running"; then docker tag "$running" "rollcall/$1:former"; else docker rmi "rollcall/$1:former" >/dev/null 2>&1 || true; fi
}

# scripts/images.sh prevents this loss, but "docker compose build" does not.
say_lost_images() {
  local service running lost=''
  for service in "${services[@]}"; do
    ! running=$(other_image "$service") || has_image "$running" || lost+=", rollcall/$service"
  done
  [[ -z $lost ]] || say "warning: this script will not be able to roll back, because Docker no longer has the running version of ${lost#, }. With the containerd image store, a build deletes the image that it replaces. $way_back"
}

say_other_changes() {
  local service running
  for service in "${services[@]:1}"; do
    ! running=$(other_image "$service") || say "the $service container will change from build $(build_of "$running") to $(build_of "$(wanted_image "$service")")"
  done
  say_lost_images
}

start_registry() { # EXPECTED
  if ! compose_up -d registry; then
    obstacle="\"${compose[*]} up -d registry\" failed"
    return 1
  fi
  patiently 'waiting for the agent' until_it "$1"
}

# The newest image stays the newest, so that the next run goes on with it.
start_former_registry() { # EXPECTED
  local started=yes
  docker logs --tail 20 "$registry" >&2 2>/dev/null || true
  has_image "$former_image" || fail "the new agent does not work: $obstacle. This script cannot roll back, because Docker no longer has the previous image. $way_back"
  say "the new agent does not work: $obstacle. Rolling back to the previous version"
  docker tag "$former_image" rollcall/registry
  start_registry "$1" || started=''
  docker tag "$new_image" rollcall/registry
  [[ -n $started ]]
}

replace_registry() {
  local expected=votes obstacle=''
  # An upgrade gives no leader to a cluster that has none.
  cluster has-leader || expected=answers
  if ! does answers && standby_running; then
    say 'the standby DNS server from an interrupted upgrade is still answering DNS queries'
  elif ! standby_begin "$registry" "$dns_bind" "$new_image" "$before"; then
    standby_end
    say "DNS queries from containers on this host might fail for a few seconds: $standby_failure"
  fi
  start_registry "$expected" && return
  start_former_registry "$expected" ||
    fail "the previous version of the agent does not work either: $obstacle. See docker logs $registry"
  fail 'the new agent did not work (see above), so this host was rolled back to the previous version. Fix the error, then run this script again'
}

# The standby goes on answering DNS if no registry does.
end_run() {
  local code=$?
  trap - EXIT
  if ! standby_running || does answers; then
    # The new registry answers with this host's containers once the registrator has seen them.
    ! standby_running || cluster await-confirmed || true
    standby_end
  else
    say "a standby DNS server will answer DNS queries for up to $standby_minutes minutes; run this script again to finish the upgrade"
  fi
  unlock_cluster
  exit "$code"
}

# Waits for this host's turn, and replaces the network container if the agent depends on it.
begin_changes() {
  trap end_run EXIT
  trap 'exit 130' INT TERM HUP
  [[ -n $now ]] || wait_for_turn
  tag_wanted_images
  ! has_network || guard_network
  ! is_tunnel_outdated || replace_tunnel
}

start_stopped_tunnel
if is_outdated registry "$new_image" || standby_exists; then
  before=$(docker inspect --format '{{.Image}}' "$registry")
  former_image=$before
  if [[ $before == "$new_image" ]]; then
    # An interrupted run has replaced the registry already, and has left the former image in a label of the standby.
    former_image=$(docker inspect --format '{{with index .Config.Labels "rollcall.former"}}{{.}}{{end}}' "$standby_name" 2>/dev/null) || true
    former_image=${former_image:-$before}
    say "the agent on this host will be restarted with the same build, $(build_of "$new_image")"
  else
    say "the agent on this host will change from build $(build_of "$before") to $(build_of "$new_image")"
  fi
  output=$(docker run --rm --entrypoint /usr/local/bin/registry "$new_image" version 2>&1) ||
    fail "the new image does not run: $(tail -n 1 <<<"$output"). Nothing was changed on this host"
  say_other_changes
  say "your data and your own containers are not affected, and DNS keeps working. This host's HTTP API will be unavailable for a few seconds"
  say_what_if "$name" 'services writes locks' "if the agent on $name were down for more than a few seconds:" || true
  [[ -n $back ]] || agrees 'upgrade: continue?' 30 || fail 'cancelled; no containers were replaced. Run this script again when you are ready to upgrade'
  begin_changes
  keep_former registry
  forget_former_recursor
  replace_registry
elif is_tunnel_outdated; then
  say_other_changes
  begin_changes
else
  say_other_changes
  tag_wanted_images
  ! has_network || guard_network
fi
for service in "${services[@]:1}"; do keep_former "$service"; done
compose_up -d || fail "the agent is up to date, but Rollcall's other containers could not be started (see above). Fix the error, then run this script again"
! has_network || ! has_recovery || update_recovery
install_plugin
say "the agent and the registrator are running build $(build_of "$new_image")"
