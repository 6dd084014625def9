# shellcheck shell=bash disable=SC2016,SC2154
# Sourced by scripts/join.sh: makes sure that the user gets the management token, and says how to use it.
#
# `registry secure` prints the token once, and continues in its container if this script is killed. The token therefore also goes to a
# file in the agent's volume, which has the secrets of all tokens anyway. The file is deleted as soon as the token has been shown,
# unless nobody has answered the prompt.
#
#   secure_and_save_token      runs `registry secure`, and prints its output
#   show_saved_token OUTPUT    sets `management`, and prints the token if only a failed attempt has printed it
#   say_saved_token            says how to read and delete the file, if it exists
#   fail_without_token TEXT    does the same, and ends the script
#   say_token_use              prints the last lines of scripts/join.sh in a secured cluster

saved_token_file=/data/management-token is_token_new=''

in_agent() { docker exec -u 10001 "$(container_of registry)" "$@"; }
read_saved_token() { in_agent cat "$saved_token_file" 2>/dev/null || true; }

secure_and_save_token() {
  in_agent sh -c 'umask 077; output=$(registry secure 2>&1); status=$?
    printf "%s\n" "$output" | sed -n "s/^Management token.*: //p" >>"$0"; sync "$0" "${0%/*}"; printf "%s\n" "$output"; exit $status' "$saved_token_file" 2>&1
}

show_saved_token() {
  management=$(sed -n 's/^Management token.*: //p' <<<"$1")
  if [[ -z $management ]]; then
    management=$(read_saved_token)
    [[ -z $management ]] || echo "Management token (has all permissions; save it now, because it is not shown again): $management"
  fi
  is_token_new=${management:+yes}
  [[ -n $is_unattended && -n $management ]] || in_agent rm -f "$saved_token_file" || true
}

say_saved_token() {
  local agent
  [[ -n $(read_saved_token) ]] || return 0
  agent="docker exec -u 10001 $(container_name registry)"
  say 'warning: this host has a copy of the management token, because the run that secured the cluster was unattended or did not finish. Print the token, save it, and then delete the copy:'
  printf '  %s\n' "$agent cat $saved_token_file" "$agent rm $saved_token_file"
}

fail_without_token() {
  say_saved_token >&2
  fail "$1"
}

say_token_use() {
  local command
  command=$(command_for registry)
  say_saved_token
  if [[ -z $is_token_new ]]; then
    [[ -n $(read_saved_token) ]] || say 'the management token was printed when the cluster was secured'
  elif [[ -t 1 ]]; then
    # On a terminal, the first line with the token has scrolled away by now.
    say "save the management token now, because it is not shown again: $management"
  else
    say 'the management token is in the line above that starts with "Management token". Save it now'
  fi
  say 'to use the token in this shell, run this command and paste the token:'
  echo "  printf 'Token: ' && read -rs CONSUL_HTTP_TOKEN && echo && export CONSUL_HTTP_TOKEN && ${command/#docker exec/docker exec -e CONSUL_HTTP_TOKEN} status"
  say 'to open the web UI over ssh, run "docker rollcall connect USER@HOST" and then "docker rollcall ui" on your own machine'
}
