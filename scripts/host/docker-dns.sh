# Sourced by scripts/join.sh and scripts/upgrade.sh, which define `say`, `fail` and `dns_bind`: the name servers of this host and of its containers.
#
#   forget_former_recursor    before the registry is replaced: takes the name server that an earlier release has chosen out of use
#   is_firewalled             succeeds when the registry answers this host, and none of its containers
#   docker_asks_registry      succeeds when the engine gives new containers the registry as their first name server
#   agrees_to_docker_dns      says why that is needed; on a terminal it asks, and succeeds after a yes
#   use_docker_dns            writes it into daemon.json, restarts the engine, and starts the containers that ran. Where that fails, the former file is put back
#
# docs/development/decisions/0031 has the reasons.

daemon_file=/etc/docker/daemon.json

# Prints the host's name servers that containers reach: not on loopback, and not the registry.
host_nameservers() {
  cat /etc/resolv.conf /run/systemd/resolve/resolv.conf 2>/dev/null | tr -d '\r' |
    awk -v mine="$dns_bind" '$1 == "nameserver" && $2 !~ /^(127\.|::1$|fe80:)/ && $2 != mine && !seen[$2]++ { print $2 }' || true
}

answers_dns() { # ADDRESS [NAME NETWORK]
  probe registrator "${3:-host}" dns-answers "$1" "${2:-.}" NS 1500 2 || (($? != status_no))
}

# Releases up to 0.5.0 wrote the host's first server of that day, or a public one. Their hosts have no volume host-dns, so this happens once.
# Their images use FORMER_RECURSOR, should an upgrade go back.
forget_former_recursor() {
  local recursor=${env_values[RECURSOR]:-} volumes first
  [[ -n $recursor ]] || return 0
  volumes=$(docker volume ls -q --filter "label=com.docker.compose.project=${project:-${env_values[COMPOSE_PROJECT_NAME]:-compose}}")
  [[ $volumes == *registry-data* && $volumes != *host-dns* ]] || return 0
  first=$(host_nameservers | awk -v any="${recursor//[^:]/}" '(any != "" || !/:/) && !found { print; found = 1 }')
  if [[ $recursor == "$first" || $recursor == 2001:4860:4860::8888 ]] || ! answers_dns "$recursor"; then
    { env_read "$root/compose/.env" && env_write "$root/compose/.env" RECURSOR '' FORMER_RECURSOR "$recursor"; } || fail 'cannot write compose/.env'
    say "the agent now forwards other queries to this host's current DNS servers. To keep using only $recursor, set RECURSOR=$recursor in compose/.env"
  else
    say "keeping RECURSOR=$recursor in compose/.env, which is now the only upstream DNS server. Remove the setting to use this host's DNS servers instead"
  fi
}

# A container asks twice: the registry may have been busy the first time.
is_firewalled() {
  local query=("$dns_bind" consul.service.consul)
  ! answers_dns "${query[@]}" bridge && answers_dns "${query[@]}" host && ! answers_dns "${query[@]}" bridge
}

docker_asks_registry() {
  [[ $(docker run --rm --no-healthcheck --entrypoint grep rollcall/registrator -m1 ^nameserver /etc/resolv.conf 2>/dev/null) == "nameserver $dns_bind" ]]
}

# Containers of others that a restart of the engine removes for good.
lost_containers() {
  docker ps -q | xargs -r docker inspect --format '{{if .HostConfig.AutoRemove}}{{.Name}}{{end}}' | sed -n '/^\/rollcall-/d; s|^/||p' | paste -sd' ' -
}

agrees_to_docker_dns() {
  local reply lost
  say "containers in the private network cannot resolve names yet. To fix this, the agent ($dns_bind) must be set as the DNS server in $daemon_file, and Docker must be restarted. Projects that you deploy with \"docker rollcall\" do not need this"
  lost=$(lost_containers)
  say "warning: this restarts all containers on this host${lost:+, and removes the containers that were started with --rm: $lost}"
  if [[ -t 0 && -t 1 ]] && ((EUID == 0)); then
    read -rp 'join: change the file and restart Docker now? [y/N] ' reply || reply=''
    [[ ${reply,,} != y && ${reply,,} != yes ]] || return 0
  fi
  say "to do this later, run \"scripts/join.sh --docker-dns\" as root. Until then, start containers with --dns $dns_bind"
  return 1
}

# Sets `settings` to the new text of daemon.json. The file may contain proxy passwords, so it is not an argument.
daemon_settings() {
  DAEMON_JSON=$(cat "$daemon_file" 2>/dev/null || true) run_program daemon-json.ts docker run --rm -i -e DAEMON_JSON --network none --no-healthcheck \
    --entrypoint sh rollcall/registrator "${run_node[@]}" "$dns_bind" "${env_values[RECURSOR]:-}" $(host_nameservers) || {
    [[ -z $answer ]] || echo "$daemon_file: $answer" >&2
    return 1
  }
  [[ $answer != '0 '* ]] || say 'warning: this host has no DNS server that containers can reach, so they cannot resolve any names while the agent is down' >&2
  settings=${answer#* }
}

restart_engine() {
  local deadline
  if command -v systemctl >/dev/null; then
    # After a start that failed, systemd may refuse the next.
    systemctl reset-failed docker 2>/dev/null || true
    systemctl restart docker
  else
    service docker restart
  fi || return 1
  deadline=$((SECONDS + 120))
  until docker version >/dev/null 2>&1; do
    ((SECONDS < deadline)) || return 1
    sleep 0.3
  done
}

# Docker itself starts only those that have a restart policy.
start_again() { # ID...
  local id
  for id; do
    [[ $(docker inspect --format '{{.State.Running}}' "$id" 2>/dev/null) == false ]] || continue
    docker start "$id" >/dev/null || say "could not restart the container $id; see the error above" || true
  done
}

use_docker_dns() {
  local settings running failure='' before=$daemon_file.before-rollcall
  daemon_settings || fail "$daemon_file was not changed; see the error above"
  # The oldest first: others may depend on it.
  running=$(docker ps -q | tac)
  # A lost terminal must not leave the containers stopped.
  trap '' INT TERM HUP PIPE
  mkdir -p "${daemon_file%/*}"
  if [[ -e $daemon_file ]]; then cp -p "$daemon_file" "$before"; else echo '{}' >"$before"; fi
  printf '%s\n' "$settings" >"$daemon_file"
  say "set \"dns\" in $daemon_file, and saved the previous file as $before. Restarting Docker" || true
  if ! patiently 'restarting Docker' restart_engine; then
    failure='Docker did not start with the new setting.'
  elif ! docker_asks_registry; then
    failure='Docker ignored the new setting.'
  fi
  if [[ -n $failure ]]; then
    cat "$before" >"$daemon_file"
    docker version >/dev/null 2>&1 || patiently 'restarting Docker' restart_engine || failure+=' Docker is still not running; see "journalctl -u docker".'
  fi
  start_again $running
  trap - INT TERM HUP PIPE
  [[ -z $failure ]] ||
    fail "restored the previous $daemon_file. $failure Docker might be installed as a snap, or be started with --dns or --config-file. Set $dns_bind as its first DNS server manually"
  if [[ $(docker info --format '{{.LiveRestoreEnabled}}') == true ]]; then
    container_of network | xargs -r docker restart >/dev/null
    say 'running containers were not restarted (live-restore); each container will use the agent for DNS after its next restart'
  fi
}
