# shellcheck shell=bash disable=SC2034,SC2154 # The files of the demo share their variables.
# Sourced by scripts/demo.sh: --power-cut and --power-on, for the demo that an earlier run left running. visitor.ts judges the result.

visitor=(node "$root/scripts/demo/visitor.ts")

switch_power() {
  local running=()
  if [[ $mode != docker ]] && loopback_pid host3_agent >/dev/null; then running+=(loopback); fi
  if [[ $mode != loopback && -d $disks ]] && on host3 true 2>/dev/null; then running+=(docker); fi
  ((${#running[@]} > 0)) || fail "--power-$power requires a running demo; run scripts/demo.sh first, as the same user"
  ((${#running[@]} == 1)) || fail 'two demos are running; add --docker or --loopback'
  # shellcheck source=/dev/null
  source "$root/scripts/node.sh" || fail 'no suitable version of Node is available; see the error above'
  "${running[0]}_power"
  [[ $power == on ]] || say "To power host1 on again, run scripts/demo.sh${mode:+ --$mode} --power-on"
}

already_off() { fail "host1 is already off; run scripts/demo.sh${mode:+ --$mode} --power-on first"; }
explain_visitor() { say 'A visitor on host3 finds the application in DNS, and sends 10 requests per second without retries.'; }

docker_power() {
  local visit=(nsenter "--net=/run/netns/${ROLLCALL_HOSTS:-rollcall}-host3" "${visitor[@]}")
  on host2 true 2>/dev/null || fail 'host2 is off; run scripts/hosts.sh start host2 first'
  publishes_application ||
    fail 'the application of this demo publishes no port for requests; run scripts/demo.sh --docker first, with Compose 2 or later'
  [[ -s $token_file ]] || fail "the demo's management token is missing from $token_file; run scripts/demo.sh --docker first"
  if [[ $power == on ]]; then
    say 'Starting host1 …'
    "$root/scripts/hosts.sh" start host1
    "${visit[@]}" 172.17.0.1
    return
  fi
  on host1 true 2>/dev/null || already_off
  docker_start
  protect_counter
  step 'Cut the power of host1, which has the data'
  explain_visitor
  say 'With each request, the visitor also requests /hits, which adds one to the count in Redis.'
  "${visit[@]}" --counter 172.17.0.1 "$root/scripts/hosts.sh" kill host1
  show_counter_status host2
}

loopback_power() {
  local folder dns_port agent application
  read -r _ folder <"$loopback_state"
  read -r loopback_prefix dns_port <"$folder/network"
  local visit=("${visitor[@]}" "$(loopback_address host3):$dns_port")
  if [[ $power == on ]]; then
    loopback_pid host1_agent >/dev/null || launch_agent host1
    loopback_pid host1_distributed >/dev/null || launch_application host1
    "${visit[@]}"
    return
  fi
  agent=$(loopback_pid host1_agent) || already_off
  application=$(loopback_pid host1_distributed) || already_off
  note "Without Docker, the power cut is simulated by killing host1's agent and application with SIGKILL."
  explain_visitor
  # The application's workers are in its process group.
  "${visit[@]}" bash -c 'kill -KILL -- "$@"' kill "-$agent" "-$application"
}
