#!/usr/bin/env bash
# Replaces this host's registry, registrator and private network by those of these sources, while the cluster and the containers here go on.
# scripts/join.sh calls it when other images run than the newest ones: `git pull && ./scripts/join.sh` is all that is needed.
#
#   scripts/upgrade.sh [--yes] [--now] [--no-build | --back]
#
#   --yes         on a terminal, do not ask before the registry is replaced
#   --now         do not wait until the cluster can spare this server
#   --no-build    use the images that this engine has
#   --back        use the images that ran here before the last upgrade
#
# It builds the images, says what will change, waits for its turn (one server after the other, and only while the others are a majority
# without it), has a copy of the catalog answer the containers' DNS queries, replaces the registry, and waits until it is healthy and
# votes. If it does not become so, the former one is started again. Run again at any time, it goes on where it was.
#
#   COMPOSE=docker-compose    environment: which of the two commands to use, when both are there
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/common.sh"
source "$root/scripts/host/env-file.sh"
source "$root/scripts/host/progress.sh"
source "$root/scripts/host/project.sh"
source "$root/scripts/host/dns-standby.sh"
source "$root/scripts/host/docker-dns.sh"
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

expect_docker
expect_fitting_compose
use_only_env_file
[[ -e $env_file ]] || fail 'this host is no member yet: there is no compose/.env. scripts/join.sh makes it one'
env_read "$env_file" || fail 'cannot read compose/.env, see above'
name=${env_values[NODE_NAME]:-} dns_bind=${env_values[DNS_BIND]:-172.17.0.1} compose_file=${env_values[COMPOSE_FILE]:-}
cd "$root/compose"
services=(registry registrator)
! has_network || services+=(network)

# --- images

if [[ -n $back ]]; then
  for service in registry registrator; do
    docker image inspect "rollcall/$service:former" >/dev/null 2>&1 || fail "there is no image rollcall/$service:former: no upgrade was made on this host"
  done
fi
if [[ -n $build ]]; then
  build_images "${services[@]}"
  [[ -z $build_failed ]] || fail 'building did not succeed, see above. Nothing has changed on this host; run this again when the reason is gone'
fi
# Prints the name of the image that the service gets. A host that joined the private network later has no former image for that service.
wanted_image() { # SERVICE
  if [[ -n $back ]] && docker image inspect "rollcall/$1:former" >/dev/null 2>&1; then echo "rollcall/$1:former"; else echo "rollcall/$1"; fi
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
  docker image inspect --format "$labels" "$1" 2>/dev/null || echo unknown
}

registry=$(container_of registry)
[[ -n $registry ]] || fail 'this host has no registry; scripts/join.sh starts one'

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
      0:no-cluster) return 0 ;;
      0:too-few) say 'one or two servers cannot spare one: nothing can be written while this one is replaced' && return 0 ;;
      0:lock)
        ! lock_cluster || return 0
        obstacle='the cluster takes no lock'
        ;;
      "$status_no_answer":)
        # A registry that stays silent is lost to the cluster already. One failed request does not show that.
        silent_since=${silent_since:-$SECONDS}
        ((SECONDS - silent_since < 10)) || return 0
        obstacle='the registry of this host does not answer'
        ;;
      *) obstacle=$answer ;;
    esac
    waited=$((SECONDS - began))
    ((waited < turn_seconds)) ||
      fail "$obstacle, for $waited s. Nothing has changed on this host. Run this again later, or scripts/upgrade.sh --now, which does not wait"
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
  obstacle=${answer:-it does not answer}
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

# Keeps the running image of the service, for --back.
keep_former() { # SERVICE
  local running
  ! running=$(other_image "$1") || docker tag "$running" "rollcall/$1:former"
}

say_other_changes() {
  local service running
  for service in "${services[@]:1}"; do
    ! running=$(other_image "$service") || say "its $service has build $(build_of "$running") and gets $(build_of "$(wanted_image "$service")")"
  done
}

start_registry() { # EXPECTED
  if ! compose_up -d registry; then
    obstacle="\"${compose[*]} up -d registry\" fails"
    return 1
  fi
  patiently 'waiting for the registry' until_it "$1"
}

# The newest image stays the newest, so that the next run goes on with it.
start_former_registry() { # EXPECTED
  local started=yes
  docker logs --tail 20 "$registry" >&2 2>/dev/null || true
  say "the new registry does not work: $obstacle. Starting the former one again"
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
    say 'names are answered from the copy that an interrupted run has left'
  elif ! standby_begin "$registry" "$dns_bind" "$new_image" "$before"; then
    standby_end
    say "containers of this host may not find names for some seconds: $standby_failure"
  fi
  start_registry "$expected" && return
  start_former_registry "$expected" ||
    fail "the former registry does not work either: $obstacle. Its last lines: docker logs $registry"
  fail 'the new registry did not work, see above; this host has the former one again. Run this again when the reason is gone'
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
    say "a copy of the catalog answers names for at most $standby_minutes minutes; run this again to go on"
  fi
  unlock_cluster
  exit "$code"
}

if is_outdated registry "$new_image" || standby_exists; then
  before=$(docker inspect --format '{{.Image}}' "$registry")
  former_image=$before
  if [[ $before == "$new_image" ]]; then
    # An interrupted run has replaced the registry already, and has left the former image in a label of the standby.
    former_image=$(docker inspect --format '{{with index .Config.Labels "rollcall.former"}}{{.}}{{end}}' "$standby_name" 2>/dev/null) || true
    former_image=${former_image:-$before}
    say "this host's registry of build $(build_of "$new_image") is started anew"
  else
    say "this host's registry runs build $(build_of "$before") and gets $(build_of "$new_image")"
  fi
  output=$(docker run --rm --entrypoint /usr/local/bin/registry "$new_image" version 2>&1) ||
    fail "the new image does not run: $(tail -n 1 <<<"$output"). Nothing has changed on this host"
  say_other_changes
  say 'data and your own containers stay, and names are answered; the HTTP API of this host pauses for seconds'
  say_what_if "$name" 'services writes locks' "should the registry of $name stay away for more than seconds:" || true
  [[ -n $back ]] || agrees 'upgrade: go on?' 30 || fail 'the containers of this host stay as they are; run this again to replace them'
  trap end_run EXIT
  trap 'exit 130' INT TERM HUP
  [[ -n $now ]] || wait_for_turn
  tag_wanted_images
  keep_former registry
  forget_former_recursor
  replace_registry
else
  say_other_changes
  tag_wanted_images
fi
for service in "${services[@]:1}"; do keep_former "$service"; done
compose_up -d || fail 'the registry is new, and other containers could not be started, see above. Run this again when the reason is gone'
say "registry and registrator run build $(build_of "$new_image")"
