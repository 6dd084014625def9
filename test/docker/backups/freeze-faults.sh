#!/usr/bin/env bash
# Runs on a host. Waits until a backup has frozen the container, and then causes a fault. Prints the freezer's file, and exits with status 0
# when the container runs again.
#
#   freeze-faults.sh CONTAINER FAULT
#
#   process     kills the worker of the recovery process
#   container   kills the container rollcall-recovery, which Docker then does not restart
#   hang        stops the worker with SIGSTOP, so that only the guard can thaw
#   both        kills the worker and the guard, so that only the next start can thaw
set -euo pipefail
export DOCKER_HOST=unix:///run/docker.sock
pid_of() { docker inspect --format '{{.State.Pid}}' "$1"; }

cgroups=/proc/$(pid_of "$1")/cgroup
path=$(sed -n 's/^[0-9]*:freezer://p' "$cgroups")
file=/sys/fs/cgroup/freezer$path/freezer.state
[[ -n $path ]] || file=/sys/fs/cgroup$(sed -n 's/^0:://p' "$cgroups")/cgroup.freeze
is_thawed() { read -r state <"$file" && [[ $state == THAWED || $state == 0 ]]; }
recovery=$(docker top rollcall-recovery -o pid,args | awk '/recovery.mjs work/ { print $1 }')

echo "watching $file"
while is_thawed; do ((SECONDS < 900)) || exit 1; done
kill -STOP "$recovery"
if is_thawed; then
  kill -CONT "$recovery"
  echo 'the freeze ended before the fault' >&2
  exit 1
fi
case $2 in
  process) kill -KILL "$recovery" ;;
  container) docker kill rollcall-recovery ;;
  both) kill -KILL "$(pid_of rollcall-thaw)" "$recovery" ;;
esac
until is_thawed; do
  ((SECONDS < 900)) || exit 1
  sleep 0.1
done
[[ $2 != hang ]] || kill -CONT "$recovery"
docker exec "$1" true
