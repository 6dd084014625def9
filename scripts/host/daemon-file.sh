# shellcheck shell=bash disable=SC2034,SC2154
# Sourced by scripts/host/docker-dns.sh: changes Docker's daemon.json, and restarts Docker.
#
#   daemon_settings add|remove RECURSOR    runs daemon-json.ts, which sets `answer`. Prints the reason for a refusal
#   copy_daemon_file FILE COMMAND...       writes a variant of daemon.json, which gets the same mode
#   warn_about_restart SUBJECT             says what SUBJECT, which restarts Docker, does to the containers
#   change_daemon_file CHECK COMMAND...    writes the command's output, restarts Docker, and starts the containers that were running.
#                                          If Docker does not start or CHECK fails, restores the file, sets `failure` and fails

daemon_file=/etc/docker/daemon.json
daemon_backup=$daemon_file.before-rollcall

daemon_text() { if [[ -e $daemon_file ]]; then cat "$daemon_file"; else echo '{}'; fi; }
daemon_file_has_agent() { [[ $(tr -d ' \t\r\n' 2>/dev/null <"$daemon_file") =~ \"dns\":\[[^]]*\""$dns_bind"\" ]]; }
has_live_restore() { [[ $(docker info --format '{{.LiveRestoreEnabled}}') == true ]]; }

# The files may contain proxy passwords, so their texts are not arguments.
daemon_settings() {
  local text backup='' servers
  text=$(daemon_text) || return
  [[ $1 == add ]] || backup=$(cat "$daemon_backup") || return
  mapfile -t servers < <(host_nameservers)
  DAEMON_JSON=$text DAEMON_JSON_BACKUP=$backup run_program daemon-json.ts docker run --rm -i --pull=never -e DAEMON_JSON -e DAEMON_JSON_BACKUP \
    --network none --no-healthcheck --entrypoint sh rollcall/registrator "${run_node[@]}" "$1" "$dns_bind" "${2:-}" "${servers[@]}" && return
  [[ -z $answer ]] || echo "$daemon_file: $answer" >&2
  return 1
}

# An older copy may be readable by more users than daemon.json is now, so the copy is always a new file.
copy_daemon_file() {
  rm -f "$1.new" && write_file "$1.new" "$(stat -L -c %a "$daemon_file" 2>/dev/null || echo 644)" "${@:2}" && mv -f "$1.new" "$1"
}

# Containers of others that a restart of the engine removes for good.
lost_containers() {
  docker ps -q | xargs -r docker inspect --format '{{if .HostConfig.AutoRemove}}{{.Name}}{{end}}' | sed -n '/^\/rollcall-/d; s|^/||p' | paste -sd' ' -
}

warn_about_restart() { say "warning: $1 $(restart_effects)"; }

restart_effects() {
  local lost
  lost=$(lost_containers)
  echo "restarts all containers on this host${lost:+, and removes the containers that were started with --rm: $lost}"
}

restart_command() { if command -v systemctl >/dev/null; then echo systemctl restart docker; else echo service docker restart; fi; }

restart_engine() {
  local deadline restart
  # After a start that failed, systemd may refuse the next.
  systemctl reset-failed docker 2>/dev/null || true
  read -ra restart < <(restart_command)
  "${restart[@]}" || return 1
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

change_daemon_file() {
  local previous running
  failure=''
  # The full stop preserves trailing newlines.
  previous=$(daemon_text && echo .) || fail "cannot read $daemon_file; see the error above"
  # The oldest first: others may depend on it.
  mapfile -t running < <(docker ps -q | tac)
  # A lost terminal must not leave the containers stopped.
  trap '' INT TERM HUP PIPE
  write_file "$daemon_file" 644 "${@:2}" || fail "could not write $daemon_file (see above), so Docker was not restarted"
  if ! patiently 'restarting Docker' restart_engine; then
    failure='Docker did not start with the new setting.'
  elif ! "$1"; then
    failure='Docker ignored the new setting.'
  fi
  if [[ -n $failure ]]; then
    if write_file "$daemon_file" 644 printf %s "${previous%.}"; then
      failure="restored the previous $daemon_file. $failure"
    else
      failure="could not restore $daemon_file (see above). $failure"
    fi
    docker version >/dev/null 2>&1 || patiently 'restarting Docker' restart_engine || failure+=' Docker is still not running; see "journalctl -u docker".'
  fi
  start_again "${running[@]}"
  trap - INT TERM HUP PIPE
  [[ -z $failure ]]
}
