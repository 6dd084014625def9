# Sourced by scripts/demo.sh: the demo as plain processes. Every "host" is an address of its own on loopback, with
# the standard ports on it, so nothing but the addresses differs from three machines.

loopback_prefix=${ROLLCALL_DEMO_PREFIX:-127.0.77}
declare -A loopback_suffixes=([host1]=22 [host2]=16 [host3]=17)
loopback_address() { echo "$loopback_prefix.${loopback_suffixes[$1]}"; }
loopback_state=${ROLLCALL_CACHE:-$root/.cache}/demo-loopback

# Identify a process by PID and start time: the PID alone may have been reused.
started_at() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | awk '{ print $20 }'; }
still_runs() { [[ -n $2 && $(started_at "$1") == "$2" ]]; }

launch() { # NAME COMMAND...
  local name=$1 pid
  shift
  say "${name%%_*}\$ $*"
  setsid "$@" >>"$folder/$name.log" 2>&1 </dev/null {told}>&- &
  pid=$!
  disown
  printf '%s %s %s\n' "$name" "$pid" "$(started_at "$pid")" >>"$loopback_state"
}

launch_agent() { # HOST
  local address cluster=-retry-join=$loopback_prefix.22
  address=$(loopback_address "$1")
  [[ $1 != host1 ]] || cluster=-bootstrap-expect=3
  launch "$1_agent" registry/bin/registry agent -server "-node=$1" "-bind=$address" "-client=$address" \
    "-advertise=$address" "-data-dir=$folder/$1" "-dns-port=$dns_port" "$cluster"
}

launch_application() { # HOST
  local address
  address=$(loopback_address "$1")
  launch "$1_distributed" node distributed_app/src/main.ts --registry "http://$address:8500" --dns "$address:$dns_port" --bind "$address"
}

# Fails if the program is not running.
loopback_pid() { # NAME
  local name pid start
  [[ -e $loopback_state ]] || return 1
  while read -r name pid start; do
    [[ $name == "$1" ]] && still_runs "$pid" "$start" && echo "$pid" && return
  done <"$loopback_state"
  return 1
}

loopback_down() {
  local name pid start found=no folder deadline
  [[ -e $loopback_state ]] || return 0
  read -r _ folder <"$loopback_state"
  # Programs first, so that they deregister; then the agents.
  for round in programs agents; do
    while read -r name pid start; do
      [[ $name != folder ]] && still_runs "$pid" "$start" || continue
      case $round:$name in programs:host*_agent) continue ;; esac
      found=yes
      kill -TERM "$pid" 2>/dev/null || true
    done <"$loopback_state"
    deadline=$((SECONDS + 5))
    while read -r name pid start; do
      case $round:$name in programs:host*_agent | *:folder) continue ;; esac
      while still_runs "$pid" "$start"; do
        if ((SECONDS >= deadline)); then kill -KILL "$pid" 2>/dev/null || true; fi
        sleep 0.05
      done
    done <"$loopback_state"
  done
  case $folder in */rollcall-demo.*) rm -rf "$folder" ;; esac
  rm -f "$loopback_state"
  if [[ $found == yes ]]; then say 'Stopped the loopback demo and removed its data.'; fi
}

loopback_stop() {
  local code=$?
  trap - EXIT INT TERM
  # Stop everything on exit, unless the demo succeeded and should keep running.
  if [[ $code != 0 || $once == yes ]]; then loopback_down; fi
  exit "$code"
}

# Prints the logs of agents that exited during their start.
expect_running() {
  local name pid start
  while read -r name pid start; do
    [[ $name == folder ]] && continue
    if ! still_runs "$pid" "$start"; then
      sed "s/^/  | /" "$folder/$name.log" >&$told
      fail "$name exited; see its log above"
    fi
  done <"$loopback_state"
}

# Prints an agent's response of one line. Polling with Node would take more processor time than the agents need to start.
get() { # ADDRESS PATH
  timeout 2 bash -c 'exec <>"/dev/tcp/$1/8500" && printf "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n" "$2" "$1" >&0 && tail -n 1' get "$@"
}
three_members() {
  expect_running
  [[ $(get "$loopback_prefix.22" /v1/agent/members | grep -o '"Status":1,' | wc -l) == 3 ]]
}
has_leader() { leader=$(get "$loopback_prefix.17" /v1/status/leader) && [[ $leader == *:8300* ]]; }
loopback_report() {
  expect_running
  report_is_complete "$folder/host3_client.log" "$loopback_prefix.22" "$loopback_prefix.16"
}

demo_loopback() {
  local host address dns_port=8600 dns leader
  [[ $loopback_prefix =~ ^127(\.[0-9]{1,3}){2}$ ]] ||
    fail "ROLLCALL_DEMO_PREFIX: expected the first three numbers of a loopback address, such as 127.0.78, received \"$loopback_prefix\""
  loopback_down
  mkdir -p "$(dirname "$loopback_state")"
  folder=$(mktemp -d "${TMPDIR:-/tmp}/rollcall-demo.XXXXXX")
  echo "folder $folder" >"$loopback_state"
  # Every process started below inherits the lock. systemd-tmpfiles, which removes old files, leaves locked folders alone.
  exec {kept}<"$folder"
  flock --shared "$kept"
  trap loopback_stop EXIT
  trap 'exit 130' INT TERM

  step 'Three agents'
  # Use port 53 if this user may bind it and it is free.
  if node -e 'const s = require("node:dgram").createSocket("udp4"); s.on("error", () => process.exit(1)); s.bind(53, process.argv[1], () => process.exit(0))' "$loopback_prefix.22"; then
    dns_port=53
    dns='dig'
  else
    dns="dig -p $dns_port"
    say "Using port $dns_port for DNS, because port 53 requires root or is already in use."
  fi
  echo "$loopback_prefix $dns_port" >"$folder/network"
  for host in host1 host2 host3; do launch_agent "$host"; done
  until_so 60 'the three agents to join' three_members
  until_so 60 'the election of a leader' has_leader
  note "leader: $leader"

  step 'The application on host1 and host2, the client on host3'
  for host in host1 host2; do launch_application "$host"; done
  address=$(loopback_address host3)
  launch host3_client node distributed_client/src/main.ts --registry "http://$address:8500" --dns "$address:$dns_port"
  until_so 60 'a report of four instances' loopback_report

  step 'What the client on host3 reports'
  report_of "$folder/host3_client.log" | sort -u
  explain_report

  last_step "$loopback_prefix.17:8500"
  cat <<WORDS
  scripts/demo.sh --power-cut               # kills host1's processes, and shows the application recovering
  tail -f $folder/host3_client.log
  $dns @$loopback_prefix.17 distributed_app.service.consul SRV
  curl http://$loopback_prefix.16:8500/v1/catalog/service/distributed_app
  curl http://$loopback_prefix.22:2001/
  curl -X PUT -d 'Hello from the key-value store!' http://$loopback_prefix.17:8500/v1/kv/distributed_app/config/greeting
  registry/bin/registry members -http-addr=$loopback_prefix.16:8500
  logs and data: $folder
  scripts/demo.sh --down                    # stops and removes the demo
WORDS
}
