# Sourced by scripts/join.sh, scripts/upgrade.sh and scripts/leave.sh, which define `say`, `fail` and `dns_bind`: the name servers of this host and of its containers.
#
#   forget_former_recursor    before the registry is replaced: takes the name server that an earlier release has chosen out of use
#   is_firewalled             succeeds when the registry answers this host, and none of its containers
#   docker_asks_registry      succeeds when the engine gives new containers the registry as their first name server
#   agrees_to_docker_dns      says why that is needed; on a terminal it asks, and succeeds after a yes
#   use_docker_dns            writes it into daemon.json, restarts the engine, and starts the containers that ran. Where that fails, the former file is put back
#
# docs/development/decisions/0031 has the reasons.

source "$root/scripts/host/daemon-file.sh"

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

agrees_to_docker_dns() {
  local reply
  say "containers in the private network cannot resolve names yet. To fix this, the agent ($dns_bind) must be set as the DNS server in $daemon_file, and Docker must be restarted. Projects that you deploy with \"docker rollcall\" do not need this"
  if [[ -t 0 && -t 1 ]] && ((EUID == 0)); then
    warn_about_restart 'answering yes'
    read -rp 'join: change the file and restart Docker now? [y/N] ' reply || reply=''
    [[ ${reply,,} != y && ${reply,,} != yes ]] || return 0
  fi
  say "Docker was not changed. To make the change later, run \"scripts/join.sh --docker-dns\" as root, which $(restart_effects). Until then, start containers with --dns $dns_bind"
  return 1
}

# The backup is the file without the agent. A run that was interrupted before the restart has made it already.
back_up_daemon_file() {
  if [[ -e $daemon_backup ]] && daemon_file_has_agent; then return 0; fi
  mkdir -p "${daemon_file%/*}" && copy_daemon_file "$daemon_backup" daemon_text
}

use_docker_dns() {
  local settings failure
  daemon_settings add "${env_values[RECURSOR]:-}" || fail "$daemon_file was not changed; see the error above"
  [[ $answer != '0 '* ]] || say 'warning: this host has no DNS server that containers can reach, so they cannot resolve any names while the agent is down' >&2
  settings=${answer#* }
  back_up_daemon_file || fail "$daemon_file was not changed, because it could not be saved as $daemon_backup; see the error above"
  say "setting \"dns\" in $daemon_file, and restarting Docker. The previous file is saved as $daemon_backup"
  change_daemon_file docker_asks_registry printf '%s\n' "$settings" ||
    fail "$failure Docker might be installed as a snap, or be started with --dns or --config-file. Set $dns_bind as its first DNS server manually"
  if has_live_restore; then
    container_of network | xargs -r docker restart >/dev/null
    say 'running containers were not restarted (live-restore); each container will use the agent for DNS after its next restart'
  fi
}
