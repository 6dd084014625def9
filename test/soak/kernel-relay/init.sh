#!/bin/bash
# The first process of the virtual machine of kernel-relay.sh. Each machine is a network namespace: `vps`, `nas` and `mini` behind one router,
# and `pi` behind a router with random ports. Each host runs host.ts, and has the container HOST-app. The internet's MTU is 1400.
set -euo pipefail
if (($$ != 1)); then
  echo 'this script runs only in the virtual machine of scripts/soak.sh kernel-relay' >&2
  exit 2
fi
export PATH=/usr/sbin:/usr/bin
mkdir -p /proc /sys /dev /run /var/run
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
ln -s /proc/self/fd/0 /dev/stdin
trap 'echo o >/proc/sysrq-trigger; sleep 60' EXIT
echo "Linux $(uname -r)"

declare -A numbers=([vps]=1 [nas]=2 [pi]=7 [mini]=4) keys=()

on() { ip netns exec "$@"; }

make_machine() {
  ip netns add "$1"
  ip -n "$1" link set lo up
  on "$1" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
}

make_bridge() { # MACHINE NAME ADDRESS
  ip -n "$1" link add "$2" up type bridge forward_delay 0
  ip -n "$1" address add "$3/24" dev "$2"
}

plug_in() { # MACHINE ADDRESS GATEWAY-MACHINE BRIDGE MTU
  make_machine "$1"
  ip link add eth0 netns "$1" mtu "$5" type veth peer name "$1" netns "$3" mtu "$5"
  ip -n "$3" link set "$1" master "$4" up
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" route add default via "${2%.*}.1"
}

make_router() { # NAME ADDRESS [MASQUERADE-FLAG]
  plug_in "$1" "$2" internet br0 1400
  make_bridge "$1" br0 192.168.1.1
  on "$1" nft "table ip router {
    chain source { type nat hook postrouting priority srcnat; oifname eth0 masquerade ${3:-}; }
    chain input { type filter hook input priority filter; iifname eth0 ct state new drop; }
    chain fragments { type filter hook prerouting priority -450; ip frag-off & 0x3fff != 0 drop; }
  }"
}

make_host() { # NAME ADDRESS GATEWAY-MACHINE MTU [ENDPOINT]
  local subnet=10.210.${numbers[$1]}
  plug_in "$1" "$2" "$3" br0 "$4"
  make_bridge "$1" rollcall0 "$subnet.1"
  plug_in "$1-app" "$subnet.2" "$1" rollcall0 1340
  on "$1-app" socat -U tcp-listen:80,fork open:/run/data &
  # As with Docker.
  on "$1" iptables-nft -P FORWARD DROP
  keys[$1]=$(wg genkey | tee "/run/$1.key" | wg pubkey)
  echo "$1 $subnet.0/24 ${keys[$1]} $2 $(on "$1" cat /sys/class/net/eth0/address)${5:+ $5}" >>/run/hosts
}

check() { # TITLE COMMAND...
  if ! "${@:2}"; then
    echo "FAILED: $1"
    for host in "${!numbers[@]}"; do echo "$host ${keys[$host]}:" && on "$host" wg show rollcall endpoints; done
    exit 1
  fi
  echo "ok: $1"
}

eventually() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.5
  done
}

reaches() { on "$1-app" ping -q -c1 -W1 "${@:3}" "10.210.${numbers[$2]}.2" &>/dev/null; }
has_endpoint() { [[ $(on "$1" wg show rollcall endpoints 2>&1) == *"${keys[$2]}"$'\t'"$3"* ]]; }
is_relayed() { has_endpoint "$1" "$2" 10.210.1.1:52 && has_endpoint "$2" "$1" 10.210.1.1:52 && reaches "$1" "$2"; }
uses_lan() { has_endpoint nas mini 192.168.1.11: && has_endpoint mini nas 192.168.1.10: && reaches nas mini; }
downloads() { [[ $(on "$1-app" timeout 60 socat -u "tcp:10.210.${numbers[$2]}.2:80" - | md5sum) == "$(md5sum </run/data)" ]]; }
answers_probe() { [[ $(on "$1" socat -t2 - "udp:10.210.${numbers[$2]}.1:33434" 2>&1 <<<'?') == *refused* ]]; }
has_no_redirects() { on "$1" nstat -asz IcmpInRedirects | grep -q 'IcmpInRedirects  *0 '; }
keeps_lan() { for _ in {1..20}; do uses_lan && sleep 0.5 || return 1; done; }

head -c 2000000 /dev/urandom >/run/data
make_machine internet
make_bridge internet br0 203.0.113.1
make_router home-a 203.0.113.21
make_router home-b 203.0.113.22 fully-random
make_host vps 203.0.113.10 internet 1400 203.0.113.10:51820
make_host nas 192.168.1.10 home-a 1500
make_host mini 192.168.1.11 home-a 1500
make_host pi 192.168.1.11 home-b 1500
for host in "${!numbers[@]}"; do on "$host" node /host.mjs "$host" || kill 1 & done
trap 'exit 1' TERM

check 'two homes use the relay' eventually 120 is_relayed nas pi
check 'homes with the same addresses use the relay' eventually 60 is_relayed pi mini
check 'a home uses its LAN' eventually 60 uses_lan
check 'the probe is answered through the relay' answers_probe nas pi
for pair in 'nas pi' 'pi nas' 'vps pi' 'pi vps'; do
  read -r from to <<<"$pair"
  check "$from downloads 2 MB from $to, while the routers drop fragments" downloads "$from" "$to"
  for size in 1252 1312 4000; do check "$from sends $size bytes to $to" eventually 3 reaches "$from" "$to" -M dont -s "$size"; done
done

# WireGuard turns this setting off, but a reload of the host's settings may turn it on again.
on vps sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/send_redirects'
check 'the relay works with send_redirects' downloads nas pi
for host in nas pi; do check "$host receives no redirect" has_no_redirects "$host"; done

on nas-app ping -q -i 0.05 10.210.4.2 &>/dev/null &
on mini-app ping -q -i 0.05 10.210.2.2 &>/dev/null &
for mode in 0 1 2; do
  for host in "${!numbers[@]}"; do on "$host" sh -c 'tee /proc/sys/net/ipv4/conf/*/rp_filter' <<<"$mode" >/dev/null; done
  on mini nft 'table ip fault { chain lan { type filter hook prerouting priority raw; ip saddr 192.168.1.10 drop; }; }'
  check "rp_filter=$mode: the relay replaces a failed LAN path" eventually 15 is_relayed nas mini
  on mini nft delete table ip fault
  check "rp_filter=$mode: the home returns to its LAN under traffic" eventually 90 uses_lan
  check "rp_filter=$mode: the home stays on its LAN" keeps_lan
done

ip -n home-b address flush dev eth0
ip -n home-b address add 203.0.113.77/24 dev eth0
ip -n home-b route add default via 203.0.113.1
check 'the relay follows a new public address' eventually 10 is_relayed nas pi
echo 'all checks passed'
