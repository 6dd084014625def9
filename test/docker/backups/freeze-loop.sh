#!/usr/bin/env bash
# Runs on a host. Freezes the container as a backup does, about half of the time, until the file exists. Prints the number of freezes.
#
#   freeze-loop.sh CONTAINER FILE
set -euo pipefail
export DOCKER_HOST=unix:///run/docker.sock

cgroups=/proc/$(docker inspect --format '{{.State.Pid}}' "$1")/cgroup
path=$(sed -n 's/^[0-9]*:freezer://p' "$cgroups")
if [[ -n $path ]]; then
  file=/sys/fs/cgroup/freezer$path/freezer.state frozen=FROZEN thawed=THAWED
else
  file=/sys/fs/cgroup$(sed -n 's/^0:://p' "$cgroups")/cgroup.freeze frozen=1 thawed=0
fi
count=0
until [[ -e $2 ]]; do
  ((SECONDS < 900)) || exit 1
  echo "$frozen" >"$file"
  sleep "0.$((RANDOM % 4 + 1))"
  echo "$thawed" >"$file"
  sleep "0.$((RANDOM % 4 + 1))"
  count=$((count + 1))
done
echo "$count"
