# shellcheck shell=bash disable=SC2034,SC2154
# Sourced by scripts/join.sh: decides whether and how this host runs inside the tunnel (docs/guides/nat.md), and changes nothing.
#
#   imply_tunnel_options     for --tunnel: sets `secure` and `network`
#   choose_tunnel_addresses  replaces `choose_addresses`. Sets `tunnel` to one of the values below, `endpoint` to the address at which
#                            other hosts reach this host if that is known, and `contact` to the ADDRESS[:PORT] of the member to join
#   offer_tunnel             on a terminal, asks whether a new cluster at a public address is to use the tunnel
#   check_tunnel             fails where the tunnel cannot work, and asks before a move
#   say_tunnel_access        says how to reach the web UI
#
# `tunnel` is empty for a host outside the tunnel, `enters` for a new host, `moves` for a member that enters, and `stays` afterwards.

tunnel='' endpoint='' contact=''

imply_tunnel_options() {
  [[ -z $insecure ]] || fail '--tunnel cannot be combined with --insecure, because only a secured cluster can admit hosts to the tunnel'
  [[ $network != --no-network ]] || fail '--tunnel cannot be combined with --no-network, because the tunnel is part of the private network'
  secure=yes network=--network
}

is_tunnel_address() { [[ $1 == 10.21[01].* ]]; }

choose_tunnel_addresses() {
  local registry given=$public_ip
  registry=$(container_of registry)
  if is_in_tunnel; then
    tunnel=stays
  elif [[ -z $registry || -z $(cluster_of "$registry") ]]; then
    tunnel=enters
  elif [[ -z $join_token ]]; then
    tunnel=moves
  elif cluster has-leader; then
    # The join command also upgrades members, and must not move them.
    say 'this host is already a member, outside the tunnel. To move the host into the tunnel, run scripts/join.sh --tunnel without an address'
    tunnel='' join_ip=''
    choose_addresses
    return
  else
    tunnel=enters
  fi
  [[ ! "$given $join_ip $(was PUBLIC_IP)" =~ :[^\ ,]*: ]] || refuse_ipv6
  if [[ -n $given ]]; then
    if [[ $given == *:* ]] || ! is_address "$given" || is_tunnel_address "$given" || [[ $given == 127.* || $given == 0.* ]]; then
      fail "--public-ip: expected the IPv4 address at which other hosts reach this host from outside the tunnel, received \"$given\""
    fi
  fi
  public_ip='' endpoint=${given:-$(endpoint_address)}
  if [[ $tunnel == stays ]]; then keep_tunnel_addresses; else choose_outer_addresses; fi
  say "the DNS address for containers is $dns_bind"
}

refuse_ipv6() { fail 'the tunnel requires IPv4 between the hosts. Pass IPv4 addresses, or use --secure --network instead of --tunnel'; }

choose_outer_addresses() {
  [[ $tunnel == moves ]] || ! is_tunnel_address "$join_ip" ||
    fail "$join_ip is an address inside the tunnel, which this host cannot reach yet; pass the public address of the host on which you ran scripts/join.sh --hand-out"
  # These messages would call a LAN address public.
  choose_addresses >/dev/null
  [[ $family == 4 ]] || refuse_ipv6
  if [[ $tunnel == enters && -n $join_ip ]]; then contact=${join_ip%%[ ,]*}; else endpoint=${endpoint:-$public_ip}; fi
}

keep_tunnel_addresses() {
  family=4 public_ip=$(was PUBLIC_IP) joined=()
  [[ -z $endpoint ]] || is_address "$endpoint" ||
    fail "NETWORK_ENDPOINT in compose/.env: expected ADDRESS:PORT, or nothing for a host behind NAT, received \"$(was NETWORK_ENDPOINT)\""
  if [[ -n $join_ip ]]; then expect_members; fi
  is_tunnel_address "$join_ip" || contact=${join_ip%% *} join_ip=$(was JOIN_IP)
  choose_dns >/dev/null
  case $(was HTTP_BIND) in
    '' | 0.0.0.0 | "$dns_bind")
      fail "HTTP_BIND=$(was HTTP_BIND) in compose/.env conflicts with port 8500 at $dns_bind, which a host in the tunnel always publishes; set HTTP_BIND=$public_ip"
      ;;
  esac
}

offer_tunnel() {
  is_asked && [[ $family == 4 && $network != --no-network && ,$profiles, != *,socket-proxy,* ]] && ((${#further_hosts[@]} == 0)) || return 0
  is_public_address "$public_ip" && ! uses_host_network || return 0
  say "$public_ip is a public address. With --tunnel, the cluster is secured and runs inside WireGuard: it needs only one open UDP port,"
  say 'and hosts behind NAT can join. Only hosts and devices of the cluster can then reach the API and the web UI (docs/guides/nat.md)'
  agrees 'join: use the tunnel?' || return 0
  tunnel=enters endpoint=$public_ip
  imply_tunnel_options
  expect_requirements --network
}

check_tunnel() {
  [[ $network != --no-network ]] ||
    fail "--no-network: the agent on this host runs inside the tunnel, and would lose the cluster. To remove the host, run scripts/leave.sh"
  ! uses_host_network ||
    fail "--tunnel does not work with compose/host-network.yml, which this host needs for IPv6 or because Docker's userland proxy is disabled. Enable the userland proxy or upgrade to Docker 29, and remove host-network.yml from COMPOSE_FILE in compose/.env"
  [[ $tunnel == stays ]] || ((${#further_hosts[@]} == 0)) ||
    fail '--tunnel cannot be combined with USER@HOST. Run scripts/join.sh --tunnel on each host: on a new host, use the join command that the first host prints'
  [[ $name == "$(was NODE_NAME)" || $tunnel == enters || -z $(network_volume data) ]] ||
    fail "--name: the tunnel knows this host as $(was NODE_NAME). To rename the host, run scripts/leave.sh --purge, and add the host again with --name $name"
  [[ $tunnel != moves ]] || confirm_move
}

confirm_move() {
  local registry
  registry=$(container_of registry)
  is_secure || fail '--tunnel requires a secured cluster. First run scripts/join.sh --secure --network on each host. Nothing was changed'
  cluster tunnel-obstacle ||
    fail "cannot move $name into the tunnel: ${answer:-the agent is not responding, or the cluster has no leader}. Nothing was changed"
  say "warning: clients outside the cluster will lose access to $name through Rollcall. DNS will answer with the host's address in the tunnel"
  say "instead of $public_ip, also for published ports, and ports 8300 to 8302, 8500 and 8501 will close at $public_ip."
  say "The agent restarts, and your own containers keep running. To undo the move, you must remove the host and add it again"
  agrees "join: move $name into the tunnel?" || fail 'cancelled; nothing was changed'
  yes=yes
}

say_tunnel_access() {
  say "$public_ip is reachable only from the cluster's hosts. To open the web UI on another machine, run \"docker rollcall ui\" there, or add that machine with \"registry network add-device NAME\""
}
