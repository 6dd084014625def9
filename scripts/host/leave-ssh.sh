# shellcheck shell=bash disable=SC2154
# Sourced by scripts/leave.sh: removes other hosts over SSH. Each host runs its own scripts/leave.sh, which weighs the risks and asks.
# The management token is not sent to a host that is being removed.
#
#   leave_over_ssh OPTION...    checks all hosts, and then removes one host at a time

check_leaving_hosts() { # OPTION...
  local number output obstacle obstacles=''
  prepare_connections
  for number in "${!further_hosts[@]}"; do
    if log_in "$number" "${restore_dns:+--restore-docker-dns}"; then
      if output=$(examine_host "$number" installation "$@" <"$root/scripts/host/env-file.sh"); then
        store_facts "$number" "$output"
        continue
      fi
      obstacle=${output##*$'\n'}
    fi
    obstacles+=$'\n'"  ${further_hosts[number]}: $obstacle"
  done
  [[ -z $obstacles ]] || fail "no host was changed, because some hosts are not ready:$obstacles"
}

# While a removed host still has a vote, the next removal could cost the quorum, and --yes would not stop it.
await_removals() { # NUMBER NAME...
  (($# > 1)) && [[ -n ${facts[$1 runs]} ]] || return 0
  patiently 'waiting for the cluster to confirm the removal' run_program cluster.ts without_errors \
    on_host "$1" docker exec -i -u 10001 "${facts[$1 runs]}" sh "${run_node[@]}" await-no-votes "$removal_seconds" "${@:2}" ||
    fail "${further_hosts[$1]} and the hosts after it were not changed, because the cluster has not confirmed the removal of ${*:2}. Check \"registry operator raft list-peers\" on a member, and remove a remaining vote with \"scripts/leave.sh NAME\""
}

leave_host() { # NUMBER OPTION...
  local line command=(bash "${facts[$1 folder]}/scripts/leave.sh" "${@:2}")
  if [[ -z $yes && -t 0 ]]; then
    say "running scripts/leave.sh on ${further_hosts[$1]}"
    on_terminal "$1" "${command[@]}"
  else
    on_host "$1" "${command[@]}" </dev/null 2>&1 | while IFS= read -r line; do say "${further_hosts[$1]}: ${line#leave: }"; done
  fi
}

leave_over_ssh() {
  local number removed=()
  trap disconnect EXIT
  check_leaving_hosts "$@"
  for number in "${!further_hosts[@]}"; do
    await_removals "$number" "${removed[@]}"
    leave_host "$number" "$@" ||
      fail "the removal did not finish on ${further_hosts[number]} (see above), and the hosts after it were not changed. Run this script again to continue"
    removed+=("${facts[$number name]}")
  done
}
