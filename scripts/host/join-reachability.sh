# shellcheck shell=bash disable=SC2034,SC2154
# Sourced by scripts/join.sh: finds out that the cluster cannot reach this host, or that the internet can.
#
#   is_public_address ADDRESS    as `isPublicAddress` in registry/src/lib/ip.ts
#   seems_behind_nat             this host has a private address, and joins a public address
#   refuse_behind_nat            before anything is changed: fails if the member to join sees this host at a public address
#   fail_unreached SECONDS       fails because a running cluster has not contacted this host. Undoes a new installation behind NAT
#   fit_mtu_to_vpn               before a host on a VPN joins the private network: sets NETWORK_MTU
#   warn_about_exposure STATE    STATE is `unsecured`, `open` (secured, but allows requests without a token) or `secured`

nat_remedies='To connect hosts through NAT, run scripts/join.sh --tunnel on the members, then add --tunnel to the join command on this host (docs/guides/nat.md). Alternatively, run the cluster over a VPN such as Tailscale (docs/guides/vpn.md)'

is_public_address() {
  local ipv4='0\.|10\.|127\.|169\.254\.|192\.168\.|172\.(1[6-9]|2[0-9]|3[01])\.|100\.(6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7])\.'
  local ipv6='::1?$|f[cd][0-9a-f]{2}:|fe[89ab][0-9a-f]:' address=${1,,}
  [[ $address == *[.:]* && ! ${address#::ffff:} =~ ^($ipv4|$ipv6) ]]
}

seems_behind_nat() { ((${#joined[@]} > 0)) && ! is_public_address "$public_ip" && is_public_address "${joined[0]}"; }

# Only a member that serves the installation files reports a client's address. A host may also be reachable at its private address
# through another route, so an address that the user has chosen is tested by the join itself.
refuse_behind_nat() {
  local files_url
  # For `undo_installation`.
  former_settings=$(cat "$env_file" 2>/dev/null && echo .) || true
  [[ -z $tunnel$is_address_chosen && ${#projects[@]} == 0 ]] && seems_behind_nat || return 0
  files_url=http://$(url_host "${joined[0]}"):$(files_port)
  probe registry host translated-address "$files_url" "http://$(url_host "${joined[0]}"):8500" || return 0
  local seen=${answer%% *} leader=${answer#* }
  # A leader with a private address may be in this host's network.
  is_public_address "$seen" && { [[ $leader == - ]] || is_public_address "$leader"; } || return 0
  fail "this host is behind NAT: its address is $public_ip, but ${joined[0]} sees it as $seen, so the cluster cannot connect to it. Nothing was started${join_token:+, and the join token was not used}. $nat_remedies. If the members do have a route to $public_ip, add --public-ip $public_ip"
}

fail_unreached() {
  local fact="the cluster at $join_ip is running, but has not connected to $name at $public_ip within $1 s" outcome has_left=''
  outcome='The agent keeps waiting; to remove it, run scripts/leave.sh'
  [[ -z $tunnel ]] ||
    fail "$fact. $outcome. Check the log of the network container on this host, and run \"registry network\" and \"registry status\" on a member"
  if seems_behind_nat; then
    if ((${#projects[@]} == 0)) && undo_installation; then
      outcome="The installation was undone${join_token:+, but it has consumed one use of the join token}"
      [[ -n $has_left ]] || outcome+=". The cluster still lists $name; to remove it, run \"registry force-leave -prune $name\" on a member"
    fi
    fail "$fact. This host is probably behind NAT, because $public_ip is a private address and ${joined[0]} is a public address. $outcome.
$nat_remedies"
  fi
  fail "$fact. $outcome. Check the following:
  - Firewalls allow the members to reach $public_ip on ports 8300 (TCP) and 8301 (TCP and UDP).
  - The members have a route to $public_ip. To choose another address of this host, use --public-ip ADDRESS.
  - \"registry status\" on a member shows a leader.
  - There is no NAT between the hosts. $nat_remedies"
}

# The agent has received nothing from the cluster, so its volumes hold only what this run has created. Sets `has_left`.
undo_installation() {
  # The agent exits after it has left, and would join again if Docker restarted it.
  docker update --restart=no "$registry" >/dev/null
  # A secured agent without the log cannot check the token of this request.
  if cluster leave || [[ -z $answer ]]; then timeout 30 docker wait "$registry" >/dev/null && has_left=yes; fi
  ! has_network || end_network yes
  "${compose[@]}" down --volumes >/dev/null 2>&1 || return 1
  # Compose keeps the volumes of disabled profiles.
  docker volume ls -q --filter "label=com.docker.compose.project=$project" | sed -n '/-credentials$/p' | xargs -r docker volume rm >/dev/null || true
  remove_commands
  remove_plugin
  if [[ -z $former_settings ]]; then rm -f "$env_file"; else printf %s "${former_settings%.}" >"$env_file" && sync -- "$env_file"; fi
}

# Prints the MTU of the interface of `public_ip` if that is a point-to-point interface with a private address, as with WireGuard,
# Tailscale and OpenVPN.
vpn_mtu() {
  local device
  device=$(printf '%s\n' "${candidates[@]}" | awk -v mine="$public_ip" '$1 == mine { print $2; exit }')
  [[ -n $device ]] && ! is_public_address "$public_ip" || return 0
  { ip -o link show dev "$device" 2>/dev/null || true; } | sed -n 's/.*POINTOPOINT.* mtu \([0-9]*\) .*/\1/p'
}

# A host that is in the private network already keeps its MTU, because a change affects its running containers.
fit_mtu_to_vpn() {
  local mtu wireguard_overhead=80
  has_network && ! has_docker_network && [[ -z $tunnel$(was NETWORK_MTU) ]] || return 0
  mtu=$(vpn_mtu)
  [[ -n $mtu ]] && ((mtu < 1500)) || return 0
  { env_read "$env_file" && env_write "$env_file" NETWORK_MTU $((mtu - wireguard_overhead)); } || fail 'cannot write compose/.env'
  say "wrote compose/.env: NETWORK_MTU=$((mtu - wireguard_overhead)), because $public_ip is on a VPN interface with an MTU of $mtu"
}

# Prints the first public address at which the HTTP API listens.
public_http_address() {
  local bind address addresses
  bind=$(was HTTP_BIND | tr -d '[]')
  addresses=$bind
  if [[ ${bind:-0.0.0.0} == 0.0.0.0 || $bind == :: ]]; then addresses="$public_ip ${candidates[*]%% *}"; fi
  for address in $addresses; do
    if is_public_address "$address"; then echo "$address" && return; fi
  done
}

warn_about_exposure() {
  local address ports='port 8500' firewall="Docker's published ports bypass ufw, so only your provider's firewall or the DOCKER-USER chain can block them"
  [[ -z $tunnel ]] || return 0
  ! uses_host_network || firewall="The agent uses the host's network, so a firewall on this host, such as ufw, can block its ports"
  address=$(public_http_address)
  if [[ $1 == unsecured ]] && is_public_address "$public_ip"; then
    ports="ports 8300 to 8302$([[ $address != "$public_ip" ]] || echo ' and 8500')" address=$public_ip
  fi
  [[ -n $address ]] || return 0
  if [[ $1 != secured ]]; then
    say "warning: the agent listens on the public address $address ($ports), so anyone on the internet can read and change the cluster's data. $firewall"
  elif [[ -n $(vpn_mtu) ]]; then
    say "warning: the cluster runs over a VPN, but the HTTP API also listens on the public address $address (ports 8500 and 8501). $firewall"
  else
    return 0
  fi
  is_public_address "$public_ip" ||
    say "to keep the HTTP API off $address, set HTTP_BIND=$(url_host "$public_ip") in compose/.env, then run this script again"
}
