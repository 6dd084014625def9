# shellcheck shell=bash
# Sourced by scripts/test.sh: runs jobs in the background, with one slot for each core. More jobs do not end sooner, and make agents wait
# so long for a CPU that they hold elections.
#
# Each job has its own process group, so that the runner can stop any processes that the job leaves.

slot_count=${ROLLCALL_TEST_SLOTS:-$(nproc)}
free_slots=$slot_count
declare -A slots_of_job=()

# Waits for that many free slots, and starts the command.
enqueue() { # SLOTS COMMAND...
  wait_for_slots "$1"
  set -m
  "${@:2}" </dev/null &
  set +m
  slots_of_job[$!]=$1
  free_slots=$((free_slots - $1))
}

# From now on, a slot is half a core. Running jobs keep their share.
split_slots() {
  local job
  slot_count=$((2 * slot_count)) free_slots=$((2 * free_slots))
  for job in "${!slots_of_job[@]}"; do slots_of_job[$job]=$((2 * ${slots_of_job[$job]})); done
}

wait_for_slots() { # COUNT
  local job
  while :; do
    # `wait -n` misses a job that has already ended.
    for job in "${!slots_of_job[@]}"; do kill -0 "$job" 2>/dev/null || end_job "$job"; done
    ((free_slots < $1)) || return 0
    wait -n
  done
}

end_job() { # PROCESS_GROUP
  kill -- "-$1" 2>/dev/null
  free_slots=$((free_slots + ${slots_of_job[$1]}))
  unset "slots_of_job[$1]"
}

end_all_jobs() {
  local job
  for job in "${!slots_of_job[@]}"; do end_job "$job"; done
}
