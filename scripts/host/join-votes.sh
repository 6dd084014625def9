# shellcheck shell=bash disable=SC2154
# Sourced by scripts/join.sh: waits until this host and the hosts that it has set up over SSH are voters. A new server is a member at
# once, but the cluster tolerates an additional failure only after the leader has promoted the server.
#
#   await_votes    sets `voter_count`, or else `missing_votes` to a line for each host. Without a leader, it does not wait
#   say_votes

vote_seconds=60

await_votes() {
  local number hosts=("$name")
  voter_count='' missing_votes=''
  for number in "${!further_hosts[@]}"; do hosts+=("${facts[$number name]}"); done
  if [[ -z $found ]]; then
    missing_votes=$(printf '%s has no vote yet, because the cluster has not started\n' "${hosts[@]}")
  elif patiently 'waiting for the leader to give the new servers a vote' cluster await-votes "$vote_seconds" "${hosts[@]}"; then
    voter_count=$answer
  else
    missing_votes=${answer:-cannot tell whether $name has a vote, because its agent is not responding}
  fi
}

say_votes() {
  local line
  if [[ -n $missing_votes ]]; then
    while IFS= read -r line; do say "warning: $line"; done <<<"$missing_votes"
    say 'the leader grants the vote automatically. Before you stop any server, check that the Voter column of this command shows "true":'
    echo "  $(registry_with_agent_token 'operator raft list-peers')"
  elif ((voter_count < 3)); then
    say "$name is a voter. Voters in the cluster: $voter_count; it needs 3 to tolerate a failure"
  else
    say "$name is a voter. Voters in the cluster: $voter_count"
  fi
}
