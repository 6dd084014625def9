# shellcheck shell=bash disable=SC2154
# Sourced by scripts/leave.sh: undoes the change of `scripts/join.sh --docker-dns` to Docker's daemon.json. The backup of that file is
# the evidence of the change; without a backup, the setting is the user's own. --yes alone never restarts Docker.
#
#   announce_docker_dns    before anything is changed
#   undo_docker_dns        after the agent is gone, and before its images are: undoes the change, or asks, or sets `dns_advice`

dns_advice=''

announce_docker_dns() {
  local lost
  if [[ -n $restore_dns && -e $daemon_backup ]] && daemon_file_has_agent; then
    say "the agent will be removed from \"dns\" in $daemon_file, and Docker will be restarted"
    warn_about_restart this
    lost=$(lost_containers)
    [[ -z $lost ]] || confirm 'Remove these containers?' "restarting Docker would remove $lost"
  elif [[ $(tr -d ' \t\r\n' 2>/dev/null <"$daemon_file") == *"\"dns\":[\"$dns_bind\"]"* ]]; then
    say "warning: the agent is the only DNS server in $daemon_file. Containers will not resolve any names until you remove that entry and restart Docker"
  fi
}

agrees_to_restart() {
  local reply
  [[ -z $yes && -t 0 ]] || return 1
  say "Docker still uses the agent as a DNS server. This script can undo that setting in $daemon_file, and keep your other settings"
  warn_about_restart 'answering yes'
  read -rp 'Change the file and restart Docker now? [y/N] ' reply && [[ ${reply,,} == y || ${reply,,} == yes ]]
}

restore_daemon_file() { # COMMAND...
  local failure
  say "removing the agent from \"dns\" in $daemon_file, and restarting Docker"
  change_daemon_file true "$@" || fail "$failure Fix the cause, then run this script again"
  rm -f "$daemon_backup"
  ! has_live_restore || say 'running containers were not restarted (live-restore); each container will stop using the agent for DNS after its next restart'
}

undo_docker_dns() {
  local content ready=$daemon_backup heading='Docker still uses the agent as a DNS server. To undo that, run this as root. It restarts all containers:'
  if ! daemon_file_has_agent; then
    [[ -z $restore_dns ]] || say "the agent is not a DNS server in $daemon_file, so Docker was not restarted"
    [[ ! -e $daemon_backup ]] || dns_advice="kept the backup of Docker's settings. To delete it: rm $daemon_backup"
    return 0
  fi
  dns_advice="Docker still uses the agent as the DNS server for containers. Remove $dns_bind from \"dns\" in $daemon_file, then restart Docker"
  if [[ ! -e $daemon_backup ]] || { ((EUID == 0)) && ! { daemon_settings remove && [[ -n $answer ]]; }; }; then
    [[ -z $restore_dns ]] || fail "cannot undo the setting, because this requires $daemon_backup, valid JSON and the image rollcall/registrator. $dns_advice"
    return 0
  fi
  content=(printf '%s\n' "${answer:-}")
  [[ ${answer:-} != backup ]] || content=(cat "$daemon_backup")
  if ((EUID == 0)) && { [[ -n $restore_dns ]] || agrees_to_restart; }; then
    restore_daemon_file "${content[@]}"
    dns_advice=''
  elif [[ -z $purge && -e $env_file ]]; then
    dns_advice=$heading$'\n'"  $(printf %q "$root/scripts/leave.sh") --restore-docker-dns"
  elif ((EUID == 0)); then
    # This script cannot edit JSON without its images, so the command copies a finished file.
    [[ $answer == backup ]] || { ready=$daemon_file.without-rollcall && copy_daemon_file "$ready" "${content[@]}"; } || return 0
    dns_advice=$heading$'\n'"  cp $ready $daemon_file && rm $daemon_file.*-rollcall && $(restart_command)"
  fi
}
