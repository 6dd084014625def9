#!/usr/bin/env bash
# Runs the histories of a tracked mirror on the kernels of Debian 12 (6.1) and Debian 13 (6.12), with the lockdown that Secure Boot selects.
# Boots each kernel in QEMU, without a network and without KVM, and runs tracking-kernels/init.sh there. Requires root and an x86-64 machine.
#
#   test/soak/tracking-kernels.sh [ROUNDS [SUITE...]]      default: 25, and bookworm and trixie
#
# The kernels and the guest's programs are kept in .cache/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/node.sh
source scripts/tools/debian.sh

if [[ $EUID != 0 || $(uname -m) != x86_64 ]]; then
  echo "scripts/soak.sh tracking-kernels: expected root on x86_64, found $(id -un) on $(uname -m)" >&2
  exit 2
fi
rounds=${1:-25}
suites=("${@:2}")
((${#suites[@]} > 0)) || suites=(bookworm trixie)
cache=$PWD/.cache/tracking-kernels
debian_need yes qemu-system-x86_64:qemu-system-x86 cpio:cpio
folder=$(mktemp -d --tmpdir rollcall-kernel.XXXXXX)
trap 'rm -rf "$folder"' EXIT
mkdir -p "$cache"

archive() { (cd "$1" && find . | cpio --quiet -o -H newc); }

fetch_programs() {
  debian_rootfs "$folder/root" "$folder" bash dash coreutils mount util-linux kmod e2fsprogs perl-base python3 libstdc++6 libatomic1
  chroot "$folder/root" python3 -m compileall -q /usr/lib/python3* >/dev/null
  archive "$folder/root" >"$folder/programs"
  mv "$folder/programs" "$cache/programs"
}

fetch_kernel() {
  local suite=$1 stage=$folder/$1 package
  debian_state "$stage/apt" "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_mirror) $suite main"
  debian_apt "$stage/apt" update
  (cd "$stage" && debian_apt "$stage/apt" download linux-image-cloud-amd64)
  package=$(dpkg-deb --field "$stage"/*.deb Depends | grep -o 'linux-image-[^ ,]*')
  debian_unpack "$package" "$suite" "$stage/root"
  mkdir "$stage/kept"
  find "$stage/root" -type f -name 'vmlinuz*' -exec cp {} "$stage/kept/kernel" \;
  find "$stage/root" -type f -regextype egrep -regex '.*/(loop|crc32c_generic)\.ko.*' -exec cp {} "$stage/kept" \;
  mv "$stage/kept" "$cache/$suite"
}

# Under emulation, Node would take minutes to strip the types. The bundle lies where its modules expect the files of Python and Perl.
tests=$folder/tests
mkdir -p "$tests"/{mirrors,tracking,usr/bin}
node_modules/.bin/esbuild test/soak/{tracking,tracking-kernels/self-test}.ts --bundle --platform=node --format=esm --log-level=warning \
  --entry-names='[name]' --out-extension:.js=.mjs --outdir="$tests/mirrors"
cp compose/test/mirrors/*.py compose/core/src/perl/*.pl "$tests/mirrors"
cp compose/test/tracking/*.py "$tests/tracking"
install "$(node --print process.execPath)" "$tests/usr/bin/node"
install test/soak/tracking-kernels/init.sh "$tests/init"
[[ -f $cache/programs ]] || fetch_programs

status=0
for suite in "${suites[@]}"; do
  [[ -d $cache/$suite ]] || fetch_kernel "$suite"
  rm -rf "$tests/modules"
  install -D -t "$tests/modules" "$cache/$suite"/*.ko*
  { cat "$cache/programs" && archive "$tests"; } >"$folder/initramfs"
  echo "-- booting the kernel of $suite"
  timeout --foreground 3600 qemu-system-x86_64 -accel tcg -smp 1 -m 3072 -nodefaults -nic none -display none -serial stdio -no-reboot \
    -kernel "$cache/$suite/kernel" -initrd "$folder/initramfs" \
    -append "console=ttyS0 quiet panic=-1 mitigations=off lockdown=integrity -- $rounds" </dev/null | tee "$folder/output"
  grep -q '^all histories passed' "$folder/output" || status=1
done
exit $status
