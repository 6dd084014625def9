#!/usr/bin/env bash
# Three Docker hosts on this one machine, each a real Docker engine with its own network, host name and processes.
#
#   scripts/hosts.sh up [--no-install]      host1 10.0.77.22, host2 10.0.77.16, host3 10.0.77.17, one switch
#   scripts/hosts.sh run HOST -- COMMAND    COMMAND on that host, with HOSTNAME and DOCKER_HOST set
#   scripts/hosts.sh cut HOST               pulls its network cable;      heal HOST  plugs it in again
#   scripts/hosts.sh kill HOST              cuts its power: all its processes end at once, without notice
#   scripts/hosts.sh start HOST             powers it on again; containers with a restart policy come back,
#                                           the others stay stopped, as on any machine
#   scripts/hosts.sh start HOST --late      the same, but its address comes later than its engine: with heal HOST
#   scripts/hosts.sh shut-down HOST         stops its engine, which stops its containers, and then cuts its power
#   scripts/hosts.sh restart HOST           its engine alone, as an update of Docker does it
#   scripts/hosts.sh down                   everything gone, disks included
#   scripts/hosts.sh install                only what hosts need of Debian's packages, where it is missing; `up` does so too
#   scripts/hosts.sh status                 one line per host:  host1 10.0.77.22 running|cut|off|absent DOCKER_HOST
#
# Every verb returns when its state is reached, and reaching it again is no error. Needs root.
#
#   ROLLCALL_HOSTS       name of this set of hosts (default: rollcall); two sets live side by side
#   ROLLCALL_HOSTS_DIR   where the disks of the hosts are kept (default: /var/tmp/rollcall-hosts)
#   ROLLCALL_HOSTS_DISKS   own with `up`: each host gets a file system of its own, which `fsfreeze` can stall (default: shared)
#   ROLLCALL_HOSTS_FAMILY  6 with `up`: hosts with IPv6 addresses alone, fd77::22, fd77::16 and fd77::17 (default: 4)
#   ROLLCALL_HOSTS_LAYOUT  internet with `up`: a VPS and four hosts behind NAT, as scripts/tools/routers.sh lists them (default: lan).
#                        `up` then starts host1 and host2, and `start` starts the others
#   ROLLCALL_ENGINE      with `up`: system (default); newest, which scripts/tools/peer-docker.sh brings; or newest-containerd, the same with
#                        the image store of containerd, as new installations of Docker 29 have it
#
# How it works. A host is a network namespace with a cable (veth) into a switch, plus one process tree in its own
# process, mount and name namespaces: an init whose death is the power failure, for the kernel then ends the engine,
# its shims and its containers in one blow, and the mounts go with the last of them.
#  - The switch is a bridge in a namespace of its own: in the machine's namespace its frames would pass the
#    machine's own firewall, which Docker sets to drop.
#  - /run is the host's own, so /var/run/docker.sock inside is that host's engine and never the machine's.
#  - /etc/docker and /usr/local/bin are its own, too. The latter has links to the machine's programs.
#  - nsenter rather than `ip netns exec`: the latter mounts /sys anew, and the engine then finds no cgroups.
#  - No engine is ever started in the machine's own network namespace.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
# The hosts' files must be readable for all their users, whatever this shell's umask is.
umask 022

set_name=${ROLLCALL_HOSTS:-rollcall}
folder=${ROLLCALL_HOSTS_DIR:-/var/tmp/rollcall-hosts}/$set_name
switch=$set_name-switch
hosts=(host1 host2 host3)
read -r family 2>/dev/null <"$folder/family" || family=${ROLLCALL_HOSTS_FAMILY:-4}
if [[ $family == 6 ]]; then
  declare -A addresses=([host1]=fd77::22 [host2]=fd77::16 [host3]=fd77::17)
  # An address is otherwise not usable for the second in which duplicates are looked for.
  gateway=fd77::1 prefix=64 address_flags=nodad
else
  declare -A addresses=([host1]=10.0.77.22 [host2]=10.0.77.16 [host3]=10.0.77.17)
  gateway=10.0.77.1 prefix=24 address_flags=''
fi
read -r engine 2>/dev/null <"$folder/engine" || engine=${ROLLCALL_ENGINE:-system}
read -r layout 2>/dev/null <"$folder/layout" || layout=${ROLLCALL_HOSTS_LAYOUT:-lan}
first_hosts=("${hosts[@]}")
declare -A routers=()
[[ $layout != internet ]] || source "$(dirname "${BASH_SOURCE[0]}")/tools/routers.sh"
interface=ens160
ready_seconds=60

say() { echo "hosts: $*" >&2; }
fail() {
  echo "scripts/hosts.sh: $*" >&2
  exit 1
}

usage() {
  sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
}

expect_host() {
  [[ -n ${1:-} && " ${hosts[*]} " == *" $1 "* ]] || fail "expected one of ${hosts[*]}, received \"${1:-}\""
}

namespace() { printf '%s-%s' "$set_name" "$1"; }
# The namespace of the bridge that has the host's cable.
switch_of() { namespace "${routers[$1]:-switch}"; }
has_namespace() { [[ -e /run/netns/$1 ]]; }
docker_host() { printf 'unix://%s/%s/run/docker.sock' "$folder" "$1"; }

# PID of a host's init, as seen from this machine; fails when the host is off. The PID may have been reused by another process, so
# the process must also be in the host's network namespace.
init_of() {
  local pid
  read -r pid 2>/dev/null <"$folder/$1/init" || return 1
  [[ -n $pid && /proc/$pid/ns/net -ef /run/netns/$(namespace "$1") ]] || return 1
  printf '%s\n' "$pid"
}

wait_until() { # SECONDS WHAT COMMAND...
  local deadline=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "$what did not happen in time"
    sleep 0.1
  done
}

# Installs missing packages, except with --no-install.
need() { # INSTALL(yes|no)
  source "$(dirname "${BASH_SOURCE[0]}")/tools/debian.sh"
  debian_need "$1" dockerd:docker.io 'docker:docker-cli|docker.io' containerd:containerd runc:runc iptables:iptables ip:iproute2 \
    nsenter:util-linux unshare:util-linux setpriv:util-linux ifconfig:net-tools dig:bind9-dnsutils awk:mawk ||
    fail 'hosts need the programs of the packages above'
  [[ $layout == lan ]] || debian_need "$1" nft:nftables conntrack:conntrack || fail 'routers need the programs of the packages above'
}

make_switch() {
  has_namespace "$switch" || ip netns add "$switch"
  ip -n "$switch" link set lo up
  ip -n "$switch" link show br0 >/dev/null 2>&1 || ip -n "$switch" link add br0 type bridge forward_delay 0
  ip -n "$switch" address replace "$gateway/$prefix" dev br0 $address_flags
  ip -n "$switch" link set br0 up
}

make_network() { # HOST
  local net
  net=$(namespace "$1")
  has_namespace "$net" || ip netns add "$net"
  ip -n "$net" link set lo up
  if ! ip -n "$net" link show "$interface" >/dev/null 2>&1; then
    # The MAC address stays the same after a power failure.
    ip link add "$interface" address "02:00$(md5sum <<<"$1" | head -c 8 | sed 's/../:&/g')" netns "$net" \
      type veth peer name "$1" netns "$(switch_of "$1")"
  fi
  ip -n "$(switch_of "$1")" link set "$1" master br0 up
  ip -n "$net" link set "$interface" up
  [[ -n $late ]] || give_address "$1"
  wait_until 5 "carrier on $1's $interface" link_is_up "$1"
}

late=''
give_address() { # HOST
  ip -n "$(namespace "$1")" address replace "${addresses[$1]}/$prefix" dev "$interface" $address_flags
  local router=$gateway
  [[ -z ${routers[$1]:-} ]] || router=${addresses[$1]%.*}.1
  ip -n "$(namespace "$1")" route replace default via "$router"
}

link_is_up() { ip -n "$(namespace "$1")" link show "$interface" | grep -q 'state UP'; }
link_is_down() { ! link_is_up "$1"; }

# Runs as process 1 of the host. Bash takes in orphans, which an engine as process 1 would leave as zombies.
boot_script='
  read -r outer _ </proc/self/stat         # /proc is still the machine'"'"'s: our number as seen from outside
  host=$1 folder=$2
  # systemd-tmpfiles, which removes old files, leaves locked folders alone.
  exec {kept}<"$folder/.."
  flock --shared "$kept"
  mount -t proc proc /proc
  # As systemd does. All hosts see the same trace instances.
  mountpoint -q /sys/kernel/tracing || mount -t tracefs tracefs /sys/kernel/tracing
  hostname "$host"
  mount --bind "$folder/run" /run
  mkdir -p /run/lock /etc/docker
  mount --bind "$folder/etc-docker" /etc/docker
  mkdir -p "$folder/bin" /run/machine-bin
  mount --bind /usr/local/bin /run/machine-bin
  for each in /usr/local/bin/*; do
    name=${each##*/}
    [[ -e $each && $name != registry && $name != registrator ]] || continue
    ln -sfn "$(readlink "$each" || echo "/run/machine-bin/$name")" "$folder/bin/$name"
  done
  mount --bind "$folder/bin" /usr/local/bin
  # Directories that each host has for itself: the files of projects, backups, a place for data, and CLI plugins.
  for each in /var/lib/rollcall-projects /var/lib/rollcall-backups /var/local /usr/local/lib/docker; do
    mkdir -p "$each" "$folder/disk$each"
    mount --bind "$folder/disk$each" "$each"
  done
  # Ranges of users for userns-remap.
  for each in subuid subgid; do
    echo daemon:200000:65536 >"$folder/$each"
    [ ! -e "/etc/$each" ] || mount --bind "$folder/$each" "/etc/$each"
  done
  resolv=$(readlink -m /etc/resolv.conf)
  mkdir -p "$(dirname "$resolv")"; [ -e "$resolv" ] || : >"$resolv"
  mount --bind "$folder/resolv.conf" "$resolv"
  export PATH=$folder/../programs:$PATH:/usr/sbin:/sbin HOSTNAME=$host
  unset DOCKER_HOST NOTIFY_SOCKET
  engine_again() {
    dockerd --data-root "$folder/data" --exec-root "$folder/exec" --pidfile "$folder/dockerd.pid" \
      --config-file "$folder/etc-docker/daemon.json" -H unix:///run/docker.sock $features \
      --cgroup-parent "/$cgroup" --exec-opt native.cgroupdriver=cgroupfs >>"$folder/dockerd.log" 2>&1 </dev/null &
    engine=$! again=""
  }
  cgroup=$3 features=$4
  trap "kill -TERM \$engine" TERM
  trap "again=yes; kill -TERM \$engine" HUP
  # Stands in for systemd units that run before Docker.
  [ ! -e "$folder/before-docker" ] || bash "$folder/before-docker"
  engine_again
  echo "$outer" >"$folder/init"
  while
    while kill -0 "$engine" 2>/dev/null; do wait "$engine"; done
    [ -n "$again" ]
  do engine_again; done
'

boot() { # HOST
  local host=$1 disk=$folder/$1 net
  net=$(namespace "$1")
  mkdir -p "$disk"/{data,etc-docker}
  # Clear everything that a power cycle clears: run-time state, /run, and the network's rules and devices.
  rm -rf "$disk/exec" "$disk/run" "$disk/dockerd.pid" "$disk/init"
  mkdir -p "$disk"/{exec,run}
  [[ -e $disk/etc-docker/daemon.json ]] || echo '{}' >"$disk/etc-docker/daemon.json"
  printf 'nameserver %s\n' "$gateway" >"$disk/resolv.conf"
  make_network "$host"
  (
    # Close the caller's file descriptors: they include our lock, and perhaps a pipe whose reader waits for its end.
    exec </dev/null >>"$disk/init.log" 2>&1
    for descriptor in /proc/"$BASHPID"/fd/*; do
      descriptor=${descriptor##*/}
      ((descriptor <= 2)) || exec {descriptor}>&-
    done
    # Use a separate session, so that the host gets no signals from the terminal.
    exec setsid nsenter --net="/run/netns/$net" unshare --mount --uts --pid --fork \
      bash -c "$boot_script" init "$host" "$disk" "$net" "$([[ $engine != *-containerd ]] || echo --feature=containerd-snapshotter=true)"
  ) &
  disown
  local deadline=$((SECONDS + ready_seconds))
  until docker -H "$(docker_host "$host")" version >/dev/null 2>&1; do
    if ((SECONDS >= deadline)) || { [[ -s $disk/init ]] && ! init_of "$host" >/dev/null; }; then
      tail -n 5 "$disk/init.log" "$disk/dockerd.log" >&2 2>/dev/null || true
      fail "the engine of $host did not start; see $disk/dockerd.log"
    fi
    sleep 0.1
  done
}

# Running containers that the engine restarts after a reboot.
restartable() { # HOST
  local d=(timeout 5 docker -H "$(docker_host "$1")") ids
  ids=$("${d[@]}" ps -q) || return 0
  [[ -z $ids ]] || "${d[@]}" inspect --format '{{.Id}} {{.HostConfig.RestartPolicy.Name}}' $ids 2>/dev/null |
    awk '$2 == "always" || $2 == "unless-stopped" || $2 == "on-failure" { print $1 }'
}

# Whether all containers with a restart policy that ran before the power failure run again, or were at least tried.
came_back() { # HOST
  local d=(docker -H "$(docker_host "$1")") id state
  while read -r id; do
    state=$("${d[@]}" inspect --format '{{.State.Status}} {{.RestartCount}}' "$id" 2>/dev/null) || continue
    case $state in
      "running "* | "restarting "* | "exited "[1-9]*) ;;
      *) return 1 ;;
    esac
  done <"$folder/$1/restartable"
}

# Prints the processor time of all processes of a host, and of their ended children. scripts/test.sh adds up the hosts.
processor_seconds() { # INIT
  { cat /proc/"$1"/root/proc/[0-9]*/stat 2>/dev/null || true; } | awk '{ sub(/.*\) /, ""); ticks += $12 + $13 + $14 + $15 } END { print ticks / 100 }'
}

power_off() { # HOST
  local pid net
  net=$(namespace "$1")
  if pid=$(init_of "$1"); then
    restartable "$1" >"$folder/$1/restartable" || true
    [[ -z ${ROLLCALL_TEST_FILES:-} ]] || echo "host $set_name $(processor_seconds "$pid")" >>"$ROLLCALL_TEST_FILES"
    # Cut the cable first: a machine without power sends nothing, not even connection resets.
    ip -n "$(switch_of "$1")" link set "$1" down 2>/dev/null || true
    kill -KILL "$pid"
    # With cgroup v1, a container that a backup has frozen ends only after a thaw.
    tee /sys/fs/cgroup/freezer/"$net"/*/freezer.state <<<THAWED &>/dev/null || true
    wait_until 60 "the end of $1's processes" no_process_left "$1" "$pid"
  fi
  rm -f "$folder/$1/init"
  if has_namespace "$net"; then
    # The namespace may live on for minutes while connections of killed programs time out; the next one gets its own cable.
    ip netns delete "$net"
    ip -n "$(switch_of "$1")" link delete "$1" 2>/dev/null || true
  fi
  remove_cgroups "$net"
  remove_trace_instance "$1"
}

# The recovery process names its instance after its directory (compose/recovery/src/tracking/kernel-tracker.ts).
remove_trace_instance() { # HOST
  local name
  name=$(stat -c rollcall-%d-%i "$folder/$1/disk/var/lib/rollcall-projects/.recovery" 2>/dev/null) || return 0
  unshare --mount bash -c 'mount -t tracefs tracefs /sys/kernel/tracing; rmdir "/sys/kernel/tracing/instances/$1"' rmdir "$name" 2>/dev/null || true
}

no_process_left() { [[ ! -e /proc/$2 ]]; }

remove_cgroups() { # NAME
  find /sys/fs/cgroup/{,*/}"$1" -depth -type d -exec rmdir {} + 2>/dev/null || true
}

# First on the PATH of the hosts.
make_programs() {
  local newest
  mkdir -p "$folder/programs"
  install -m 755 /dev/stdin "$folder/programs/systemctl" <<'END'
#!/bin/bash
[[ $* == 'restart docker' ]] || { echo "systemctl $*: hosts of scripts/hosts.sh know only restart docker" >&2; exit 1; }
engine() { cat "${0%/programs/*}/$HOSTNAME/dockerd.pid" 2>/dev/null; }
former=$(engine)
kill -HUP 1
until [[ -n $(engine) && $(engine) != "$former" ]] && docker version >/dev/null 2>&1; do sleep 0.2; done
END
  [[ $engine != system ]] || return 0
  newest=$("$(dirname "${BASH_SOURCE[0]}")/tools/peer-docker.sh") || fail 'there is no newer engine, see above'
  ln -sf "$newest"/* "$folder/programs"
}

make_disk() { # HOST
  ! mountpoint -q "$folder/$1" || return 0
  truncate -s 20G "$folder/$1.img"
  mkfs.ext4 -q -F "$folder/$1.img"
  mkdir -p "$folder/$1"
  # A test may have configured the host already.
  mv "$folder/$1" "$folder/$1.settings"
  mount --mkdir -o loop "$folder/$1.img" "$folder/$1"
  cp -a "$folder/$1.settings/." "$folder/$1"
}

up() {
  local install=yes host pids=() pid
  case ${1:-} in
    '') ;;
    --no-install) install=no ;;
    *) fail "unknown argument \"$1\"; expected up [--no-install]" ;;
  esac
  [[ $engine =~ ^(system|newest|newest-containerd)$ ]] ||
    fail "ROLLCALL_ENGINE: expected system, newest or newest-containerd, received \"$engine\""
  [[ $layout == lan || ($layout == internet && $family == 4) ]] ||
    fail "ROLLCALL_HOSTS_LAYOUT: expected lan, or internet with IPv4, received \"$layout\""
  mkdir -p "$folder"
  echo "$family" >"$folder/family"
  echo "$layout" >"$folder/layout"
  need "$install"
  make_programs
  echo "$engine" >"$folder/engine"
  make_switch
  [[ $layout == lan ]] || make_routers
  for host in "${first_hosts[@]}"; do
    if init_of "$host" >/dev/null; then
      heal "$host"
      continue
    fi
    [[ ${ROLLCALL_HOSTS_DISKS:-} != own ]] || make_disk "$host"
    (power_off "$host" && boot "$host") &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || fail 'not every host came up'; done
  for host in "${first_hosts[@]}"; do say "$host ${addresses[$host]} is running; DOCKER_HOST=$(docker_host "$host")"; done
}

# Also ends its processes. The demo has a process in the switch, which carries the web page to this machine's loopback.
remove_namespace() { # NAMESPACE
  has_namespace "$1" || return 0
  ip netns pids "$1" | xargs -r kill
  ip netns delete "$1"
}

down() {
  local host
  for host in "${hosts[@]}"; do
    # A process that waits for a stalled disk cannot be killed. Without a mount point, fsfreeze would act on this machine's disk.
    ! mountpoint -q "$folder/$host" || fsfreeze --unfreeze "$folder/$host" 2>/dev/null || true
    power_off "$host"
    ! mountpoint -q "$folder/$host" || umount --lazy "$folder/$host"
  done
  [[ $layout != internet ]] || remove_routers
  remove_namespace "$switch"
  rm -rf --one-file-system "$folder"
  rmdir "$(dirname "$folder")" 2>/dev/null || true
  say 'all hosts have been removed'
}

cut() {
  init_of "$1" >/dev/null || fail "$1 is not running"
  ip -n "$(switch_of "$1")" link set "$1" down
  wait_until 5 "loss of carrier on $1" link_is_down "$1"
}

heal() {
  init_of "$1" >/dev/null || fail "$1 is not running"
  ip -n "$(switch_of "$1")" link set "$1" up
  give_address "$1"
  wait_until 5 "carrier on $1" link_is_up "$1"
}

start() {
  if init_of "$1" >/dev/null; then return 0; fi
  has_namespace "$switch" || fail 'there is no switch; scripts/hosts.sh up first'
  case ${2:-} in
    '') ;;
    --late) late=yes ;;
    *) fail "unknown argument \"$2\"; expected start HOST [--late]" ;;
  esac
  power_off "$1"
  boot "$1"
  # Containers that need the address have not started yet.
  [[ -z $late && -e $folder/$1/restartable ]] || return 0
  wait_until "$ready_seconds" "restart of $1's containers" came_back "$1"
}

restart() { # HOST
  local pid before
  pid=$(init_of "$1") || fail "$1 is not running"
  before=$(stat -c %Y.%i "$folder/$1/run/docker.sock")
  kill -HUP "$pid"
  wait_until "$ready_seconds" "restart of $1's engine" has_new_engine "$1" "$before"
}

shut_down() { # HOST
  local pid
  pid=$(init_of "$1") || fail "$1 is not running"
  kill -TERM "$pid"
  wait_until "$ready_seconds" "the shutdown of $1" no_process_left "$1" "$pid"
  power_off "$1"
}

has_new_engine() { # HOST SOCKET
  [[ $(stat -c %Y.%i "$folder/$1/run/docker.sock" 2>/dev/null) != "$2" ]] && docker -H "$(docker_host "$1")" version >/dev/null 2>&1
}

run() {
  local host=$1 pid path='' each folders
  shift
  [[ ${1:-} == -- ]] && shift
  (($# > 0)) || fail 'expected a command after --'
  pid=$(init_of "$host") || fail "$host is not running"
  # Hosts have no `registry` of this repository.
  IFS=: read -ra folders <<<"$PATH"
  for each in "${folders[@]}"; do [[ $each == */node_modules/.bin ]] || path+=$each:; done
  # A command outlives neither its caller (pdeathsig) nor its host (it is in the host's process namespace).
  exec nsenter --target "$pid" --net --uts --mount --pid -- setpriv --pdeathsig TERM \
    env -C "$PWD" -u SSH_CONNECTION -u ROLLCALL_BIN "HOSTNAME=$host" DOCKER_HOST=unix:///run/docker.sock \
    "PATH=$folder/programs:$path/usr/local/bin:/usr/sbin:/sbin" "$@"
}

status() {
  local host state
  for host in "${hosts[@]}"; do
    if init_of "$host" >/dev/null; then
      if link_is_up "$host"; then state=running; else state=cut; fi
    elif [[ -d $folder/$host ]]; then
      state=off
    else
      state=absent
    fi
    echo "$host ${addresses[$host]} $state $(docker_host "$host")"
  done
}

verb=${1:-}
[[ -n $verb ]] || {
  usage >&2
  exit 2
}
shift
case $verb in
  -h | --help | help)
    usage
    exit 0
    ;;
  up | down | cut | heal | kill | shut-down | start | restart | run | install | status) ;;
  *) fail "unknown verb \"$verb\"; expected up, down, run, cut, heal, kill, shut-down, start, restart, install or status" ;;
esac
((EUID == 0)) || fail "$verb needs root: it makes network namespaces and starts engines"
[[ $set_name =~ ^[a-z][a-z0-9-]{0,30}$ ]] || fail "ROLLCALL_HOSTS: expected up to 31 of a-z, 0-9 and -, received \"$set_name\""

# A lock: one change of these hosts at a time.
if [[ $verb != run && $verb != install && $verb != status ]]; then
  mkdir -p "$(dirname "$folder")"
  exec {lock}>"$folder.lock"
  flock "$lock"
fi

case $verb in
  up) up "$@" ;;
  down) down && rm -f "$folder.lock" && rmdir "$(dirname "$folder")" 2>/dev/null || true ;;
  status) status ;;
  install) need yes ;;
  kill)
    expect_host "${1:-}"
    power_off "$1"
    ;;
  *)
    expect_host "${1:-}"
    "${verb/-/_}" "$@"
    ;;
esac
