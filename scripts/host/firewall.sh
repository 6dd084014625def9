#!/usr/bin/env bash
# Changes a host's firewall for "docker rollcall init" and "docker rollcall host". Runs as root.
# The first argument is "ufw", or "iptables" for saved rules that end by rejecting everything, as in Oracle's images.
#
#   open [PORTS...]            opens the ports, such as 80,443/tcp, to everyone
#   containers all|PORTS...    opens the ports to Docker's networks and to the private network
#   allow|delete PORT PEER...  adds or deletes the rules for other hosts. PORT is the port of WireGuard
#   vrrp PEER...               lets other entry hosts send VRRP packets
set -euo pipefail
export LC_ALL=C
firewall=$1 action=$2
shift 2

# Saving all present rules would also save Docker's rules, so this function edits the file.
change_saved_rule() { # allow|delete MATCH...
  local file=/etc/iptables/rules.v4 chain=INPUT successor='-A INPUT -j REJECT' rule
  [[ $firewall == iptables ]] || file=/etc/ufw/before.rules chain=ufw-before-input successor='-A ufw-before-input '
  rule=("$chain" "${@:2}" -j ACCEPT)
  if [[ $1 == delete ]]; then
    sed -i "/^-A ${rule[*]}\$/d" "$file"
    iptables -D "${rule[@]}" 2>/dev/null || true
  else
    grep -qxFe "-A ${rule[*]}" "$file" || sed -i "0,/^$successor/s//-A ${rule[*]}\n&/" "$file"
    iptables -C "${rule[@]}" 2>/dev/null || iptables -I "${rule[@]}"
  fi
}

change_ports() { # allow|delete PORTS/PROTOCOL [PEER]
  if [[ $firewall == ufw ]]; then
    # shellcheck disable=SC2086
    ufw ${1#allow} allow proto "${2#*/}" from "${3:-any}" to any port "${2%/*}" comment Rollcall
  elif [[ ${3:-} != *:* ]]; then
    change_saved_rule "$1" ${3:+-s "$3"} -p "${2#*/}" -m multiport --dports "${2%/*}"
  fi
}

allow_interface() { # INTERFACE all|PORTS/PROTOCOL
  local ports=${2%/*} protocol=${2#*/}
  case $firewall,$2 in
    ufw,all) ufw allow in on "$1" comment Rollcall ;;
    ufw,*) ufw allow in on "$1" proto "$protocol" to any port "$ports" comment Rollcall ;;
    *,all) change_saved_rule allow -i "$1" ;;
    *) change_saved_rule allow -i "$1" -p "$protocol" -m multiport --dports "$ports" ;;
  esac
}

case $action in
  open) for each in "$@"; do change_ports allow "$each"; done ;;
  containers)
    for interface in docker0 br-+ rollcall+; do
      for each in "$@"; do allow_interface $interface "$each"; done
    done
    ;;
  allow | delete)
    for peer in "${@:2}"; do
      for each in 8300:8302,8500,8501/tcp "8301,8302,$1/udp"; do change_ports "$action" "$each" "$peer"; done
      [[ $action == allow ]] || change_saved_rule delete -p 112 -s "$peer"
    done
    ;;
  # Before 0.36.2, the ufw command does not know this protocol.
  vrrp) for peer in "$@"; do change_saved_rule allow -p 112 -s "$peer"; done ;;
esac
