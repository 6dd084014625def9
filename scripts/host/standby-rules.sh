#!/bin/sh
# shellcheck disable=SC2086
# Lists, adds and removes the iptables rules of the DNS standby. scripts/installer/host/dns-standby.ts runs this file as root.
#
#   list|count|remove CHAIN
#   add CHAIN PROJECTS_CHAIN SECONDS DNS_BIND PORT BRIDGE BRIDGE_PORT NETWORK_DNS_PORT
#
# The rules expire after SECONDS. BRIDGE is empty without a private network.
PATH=$PATH:/usr/sbin:/sbin
command -v iptables >/dev/null || { echo 'iptables is not installed on this host' && exit 1; }
chain=$2 projects_chain=$3 seconds=$4 address=$5 port=$6 bridge=$7 bridge_port=$8 network_dns_port=$9

# Sets `unexpired` to a match that holds for `seconds`. RHEL has no xt_time, so an entry in a list of xt_recent is the alternative.
choose_expiry() {
  lease=rollcall-standby
  unexpired="-m time --datestop $(date -u -d "@$(($(date +%s) + seconds))" +%Y-%m-%dT%H:%M:%S)"
  # A rule without a target has no effect.
  ! iptables -w -t nat -A "$chain" $unexpired 2>/dev/null || return 0
  unexpired="-m recent --rcheck --seconds $seconds --name $lease --mask 0.0.0.0 --rsource"
  if ! iptables -w -t nat -A "$chain" $unexpired; then
    echo 'the standby DNS server requires the kernel module xt_time or xt_recent; install one of them before the next upgrade'
    exit 1
  fi
  echo +0.0.0.0 >"/proc/net/xt_recent/$lease"
}

redirect() { # FROM_PORT TO_PORT MATCH_OPTION MATCH_VALUE
  for protocol in udp tcp; do
    iptables -w -t nat -A "$chain" -p $protocol "$3" "$4" --dport "$1" $unexpired -j DNAT --to-destination "$address:$2"
  done
}
# Conntrack remembers where the first query of a socket went, and programs such as Java keep their sockets. A new zone has no such entries.
use_new_zone() { iptables -w -t raw -A "$chain" -p udp "$@" --dport 53 $unexpired -j CT --zone-orig 53; }
activate() { iptables -w -t "$1" -I PREROUTING -j "$chain" && iptables -w -t "$1" -I OUTPUT -j "$chain"; }

case $1 in
  list) iptables -w -t nat -S "$chain" ;;
  count) iptables -w -t nat -nvxL "$chain" ;;
  add)
    set -e
    iptables -w -t nat -N "$chain"
    choose_expiry
    # Containers of projects keep using their listener, which asks the standby for other names.
    if iptables -w -t nat -A "$chain" -j "$projects_chain" 2>/dev/null && [ -n "$bridge" ]; then
      redirect "$network_dns_port" "$bridge_port" -d "$address"
    fi
    # Queries from the private network are redirected whichever server they are for. The first matching rule counts.
    [ -z "$bridge" ] || redirect 53 "$bridge_port" -i "$bridge"
    redirect 53 "$port" -d "$address"
    activate nat
    # Some kernels have no zones.
    { iptables -w -t raw -N "$chain" && { [ -z "$bridge" ] || use_new_zone -i "$bridge"; } && use_new_zone -d "$address" && activate raw; } 2>/dev/null || true
    ;;
  remove)
    for table in raw nat; do
      iptables -w -t $table -S "$chain" >/dev/null 2>&1 || continue
      for parent in PREROUTING OUTPUT; do
        while iptables -w -t $table -D $parent -j "$chain" 2>/dev/null; do :; done
      done
      iptables -w -t $table -F "$chain"
      iptables -w -t $table -X "$chain"
    done
    ;;
esac
