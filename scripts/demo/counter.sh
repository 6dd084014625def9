# shellcheck shell=bash disable=SC2034,SC2154 # The files of the demo share their variables.
# Sourced by scripts/demo.sh: gives the application of the running demo a Redis with failover on host1, for --power-cut.
# Each step can be repeated, after an interruption or for the next power cut.

# Failover needs the private network, which the rest of the demo does without.
enable_private_network() {
  local host lacking=()
  for host in host1 host2 host3; do
    [[ -n $(container_on "$host" network) ]] || lacking+=("$host")
  done
  ((${#lacking[@]} > 0)) || return 0
  step 'Connect the hosts with a private network, which failover needs'
  note 'The demo stops each agent first. Otherwise join.sh would replace the agent without downtime, which takes much longer.'
  for host in "${lacking[@]}"; do
    type_on "$host" <<<'docker stop rollcall-registry-1' | sed '2,$d'
    join_on "$host" --network --yes
  done
}

# counter_status HOST [OPTION...]: status 3 only says that the output names a problem.
counter_status() { plugin_on "$1" status counter "${@:2}" || (($? == 3)); }

show_counter_status() { # HOST
  say "$1\$ docker rollcall status counter"
  counter_status "$1" || fail 'could not read the status; see the error above'
}

# The first backup also arms a standby, but a takeover from that backup would lack all later visits.
has_armed_mirror() {
  local status
  status=$(counter_status host2 --format json) && [[ $status == *'"Armed": true'* && $status == *'"MirrorAgeSeconds"'* ]]
}

await_standby() {
  local deadline=$((SECONDS + 180))
  until has_armed_mirror 2>/dev/null; do
    if ((SECONDS >= deadline)); then
      show_counter_status host2 >&2
      fail 'timed out waiting for the standby of Redis; see the status above'
    fi
    sleep 1
  done
}

counter_runs_on() { [[ -n $(on "$1" docker ps -q --filter label=com.docker.compose.project=counter --filter publish=6379) ]]; }

protect_counter() {
  find_compose
  enable_private_network

  step "Count the application's visits in a Redis with failover"
  if [[ -n $(on host2 docker ps -q --filter 'name=^redis\.0$') ]]; then
    note 'The application uses any Redis that it finds in DNS, so the Redis without failover has to stop.'
    type_on host2 <<<'docker stop redis.0' | sed '2,$d'
  fi
  say "host1\$ grep -A4 x-rollcall compose/demo/counter.yml"
  grep -A4 x-rollcall compose/demo/counter.yml
  deploy_file compose/demo/counter.yml Redis
  patiently 'waiting for the standby' await_standby
  if ! counter_runs_on host1; then
    note 'Redis has stayed on host2 since the last power cut. A handover brings it back without losing a visit.'
    say 'host1$ docker rollcall failover --yes --to host1 counter'
    quietly 'handing Redis over' plugin_on host1 failover --yes --to host1 counter ||
      fail 'could not hand Redis over to host1; see the error above'
    patiently 'waiting for the standby' await_standby
  fi
  show_counter_status host1
  note 'Redis gets the address of host2 in a takeover. The application follows, because it looks Redis up in DNS every second.'
}
