#!/usr/bin/env bash
# Checks the relay and the choice of paths with the kernel's WireGuard. The Docker tests use wireguard-go if the machine's kernel has none.
# Boots Debian's kernel in QEMU, without a network and without KVM, and runs kernel-relay/init.sh there. Requires root and an x86-64 machine.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/node.sh
source scripts/tools/debian.sh

if [[ $EUID != 0 || $(uname -m) != x86_64 ]]; then
  echo "scripts/soak.sh kernel-relay: expected root on x86_64, found $(id -un) on $(uname -m)" >&2
  exit 2
fi
debian_need yes qemu-system-x86_64:qemu-system-x86 cpio:cpio
folder=$(mktemp -d --tmpdir rollcall-kernel.XXXXXX)
trap 'rm -rf "$folder"' EXIT
root=$folder/root

echo "-- unpacking Debian's kernel and programs"
debian_rootfs "$root" "$folder" linux-image-amd64 kmod bash dash coreutils grep mount util-linux libstdc++6 libatomic1 \
  conntrack iproute2 iptables nftables wireguard-tools iputils-ping socat
mv "$root"/boot/vmlinuz-* "$folder/kernel"
modules=("$root"/usr/lib/modules/*)
find "${modules[0]}/kernel" -type f -regextype egrep \
  ! -regex '.*/kernel/(arch/x86/crypto|crypto|lib|net/(802|bridge|ipv4|ipv6|llc|netfilter)|drivers/net/(wireguard|veth))[/.].*' -delete
chroot "$root" /usr/sbin/depmod "${modules[0]##*/}"
install "$(command -v node)" "$root/usr/bin/node"
install test/soak/kernel-relay/init.sh "$root/init"
node_modules/.bin/esbuild test/soak/kernel-relay/host.ts --bundle --platform=node --format=esm --log-level=warning --outfile="$root/host.mjs"
(cd "$root" && find . | cpio --quiet -o -H newc) >"$folder/initramfs"

echo '-- booting'
# With -icount, the guest's clock counts instructions, so a busy machine causes no timeouts.
timeout --foreground 3600 qemu-system-x86_64 -accel tcg -icount shift=0,sleep=off -m 1536 -nodefaults -nic none -display none -serial stdio \
  -no-reboot -kernel "$folder/kernel" -initrd "$folder/initramfs" -append 'console=ttyS0 quiet panic=-1 mitigations=off' </dev/null |
  tee "$folder/output"
grep -q '^all checks passed' "$folder/output"
