#!/usr/bin/env bash
# Writes DIRECTORY/disk.img and DIRECTORY/kernel for the virtual host3. Run it with `unshare --mount --net`.
#
#   disk.sh DIRECTORY DOCKER_DATA SSH_DIRECTORY [bare]
#
# DOCKER_DATA is the data directory of a stopped engine, whose images the machine gets. SSH_DIRECTORY comes from test/docker/ssh-servers.ts.
set -euo pipefail
umask 022
directory=$1 docker_data=$2 keys=$3
system=$("$(dirname "${BASH_SOURCE[0]}")/system.sh" "${4:-}")

mkdir -p "$directory"/{root,changes,work}
mount -t overlay overlay -o "lowerdir=$system,upperdir=$directory/changes,workdir=$directory/work" "$directory/root"
cd "$directory/root"
mount -t proc proc proc
cp boot/vmlinuz-* ../kernel

echo host3 >etc/hostname
printf '%s\n' '127.0.0.1 localhost' '127.0.1.1 host3' >etc/hosts
printf '%s\n' '[Match]' 'Name=en*' '[Network]' Address=10.0.77.17/24 Gateway=10.0.77.1 DNS=10.0.77.1 >etc/systemd/network/lan.network
ln -sf ../run/systemd/resolve/stub-resolv.conf etc/resolv.conf
chroot . systemctl --quiet enable systemd-networkd

ufw() { chroot . ufw "$@" >/dev/null; }
ufw allow 22/tcp
if [[ ${4:-} == bare ]]; then
  echo 'deb [trusted=yes] file:/srv/apt ./' >etc/apt/sources.list
  chroot . useradd --create-home --shell /bin/bash admin
  install -D -m 644 "$keys/user.pub" home/admin/.ssh/authorized_keys
  echo 'admin ALL=(ALL) NOPASSWD:ALL' >etc/sudoers.d/admin
else
  # The rules of docs/reference/ports.md.
  for host in 10.0.77.22 10.0.77.16; do
    ufw allow proto tcp from "$host" to any port 8300:8302,8501,8510
    ufw allow proto udp from "$host" to any port 8301,8302,51820
    ufw allow proto vrrp from "$host"
  done
  for each in docker0 br-+ rollcall+; do
    ufw allow in on "$each" proto tcp to any port 53,8500,8501,8653,8654,8655,8656
    ufw allow in on "$each" proto udp to any port 53,8653,8654,8655,8656,33434
  done
  # A ban lasts through the later suites, and never hits the test's own connections.
  printf '%s\n' '[DEFAULT]' 'bantime = -1' 'ignoreip = 10.0.77.0/24' >etc/fail2ban/jail.local
fi
sed -i 's/^ENABLED=no/ENABLED=yes/' etc/ufw/ufw.conf

# Emulation is slow. Skip daily jobs, consoles, the work of a first boot, and the AppArmor profiles of desktop programs.
rm -r etc/systemd/system/timers.target.wants
chroot . systemctl --quiet mask getty.target modprobe@.service e2scrub_reap.service user@0.service
tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
find etc/apparmor.d -maxdepth 1 -type f -delete
# Docker would compile a seccomp filter for each process. The simulated hosts have that filter.
install -D -m 644 /dev/stdin etc/docker/daemon.json <<<'{ "seccomp-profile": "unconfined" }'
printf '%s\n' DefaultTimeoutStartSec=15min DefaultEnvironment=GOGC=400 >>etc/systemd/system.conf
echo GOGC=400 >>etc/environment
# QEMU forgets its page tables and jump targets whenever the machine switches to another process.
printf '%s\n' 'w /sys/kernel/debug/sched/base_slice_ns - - - - 20000000' 'w /sys/kernel/debug/sched/features - - - - NO_WAKEUP_PREEMPTION' \
  >etc/tmpfiles.d/long-time-slices.conf
echo 'debugfs /sys/kernel/debug debugfs defaults' >>etc/fstab
touch etc/.updated var/.updated

rm etc/ssh/ssh_host_*
install -m 600 "$keys/host" etc/ssh/ssh_host_ed25519_key
install -D -m 600 "$keys/user" root/.ssh/id_ed25519
cp "$keys/user.pub" root/.ssh/authorized_keys
cp "$keys/known" root/.ssh/known_hosts

for each in image overlay2; do
  mkdir -p "var/lib/docker/$each"
  mount --bind "$docker_data/$each" "var/lib/docker/$each"
done
umount proc
mke2fs -q -t ext4 -d . ../disk.img 8G
