#!/bin/bash
# The first process of the virtual machine of tracking-kernels.sh. The argument is the number of rounds.
set -euo pipefail
if (($$ != 1)); then
  echo 'this script runs only in the virtual machine of scripts/soak.sh tracking-kernels' >&2
  exit 2
fi
export PATH=/usr/sbin:/usr/bin
mkdir -p /proc /sys /dev /run /var/tmp
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mount -t tracefs tracefs /sys/kernel/tracing
mount -t cgroup2 cgroup2 /sys/fs/cgroup
trap 'echo o >/proc/sysrq-trigger; sleep 60' EXIT
echo "Linux $(uname -r)"
for module in /modules/*; do insmod "$module"; done

# The standby needs extended attributes, which the root directory lacks.
truncate --size=2G /disk
mkfs.ext4 -q /disk
mount -o loop /disk /var/tmp

node /mirrors/self-test.mjs
# Without these events, such writes would end the tracking.
options=()
[[ -d /sys/kernel/tracing/events/iomap/iomap_dio_complete ]] || options+=(--no-direct-writes)
[[ -d /sys/kernel/tracing/events/ext4/ext4_journal_start_inode ]] || options+=(--no-attributes)
echo "options: ${options[*]}"
node /mirrors/tracking.mjs --verbose --rounds "$1" --seeds 1 --no-occasions "${options[@]}"
echo 'all histories passed'
