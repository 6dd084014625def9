# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# Sourced by scripts/join.sh, after tunnel-settings.sh: connects this host to the tunnel before its agent starts there.
#
#   enter_tunnel    gets the host's address and peers, writes them to compose/.env, and waits until a peer answers. For a member,
#                   it only writes the settings, and scripts/upgrade.sh then replaces the containers
#   await_row       waits until the table of peers has this host's endpoint. Other hosts cannot join before that
#
# Compose needs PUBLIC_IP to create the containers whose volumes hold the keys. Until a new host has an address in the tunnel,
# compose/.env therefore has an ordinary address of the host, and no NETWORK_TUNNEL.

# Time for a peer to answer a new host, in seconds.
first_answer_seconds=15
admitted_peers=/data/security/network-peers.json
# Holds a hash of the join token and the WireGuard key with which this host was admitted.
admission_mark=/data/security/admission

enter_tunnel() {
  local registry
  registry=$(container_of registry) registry_container=$registry
  [[ $tunnel != stays ]] || update_settings NETWORK_ENDPOINT "${endpoint:+$endpoint:$hosts_port}"
  if [[ $tunnel == moves ]]; then
    move_into_tunnel
  elif [[ $tunnel == stays ]] && is_running registry && is_running network && { [[ -z $join_token ]] || cluster has-leader; }; then
    [[ -z $contact ]] || say "this host is already connected to the cluster, so it does not contact ${contact%:*}"
  else
    connect_tunnel
  fi
  join_token=''
  if [[ -n $endpoint ]]; then
    say "other hosts reach $name at $endpoint, UDP port $hosts_port. Allow that port in your provider's firewall and on this host (ufw allow $hosts_port/udp)"
  else
    say "$name is behind NAT: it connects to the other hosts, and needs no open port. If other hosts can reach its UDP port $hosts_port, pass that address to --public-ip"
  fi
}

move_into_tunnel() {
  local address
  address=$(prepare_tunnel <<<"{\"Host\": \"$name\"}") || fail "$address"
  # The other members may move later, and then answer only in the tunnel.
  [[ -z $join_ip ]] || ! cluster tunnel-addresses "$name" || join_ip+=" $answer"
  docker rm -fv "$handing_out" >/dev/null 2>&1 || true
  write_tunnel_settings "$address"
}

connect_tunnel() {
  local state address has_key subnet=''
  # scripts/leave.sh deletes the key.
  has_key=$(network_volume data)
  [[ -n $has_key$join_token || -z $join_ip ]] || fail_without_join_token
  if [[ $tunnel == enters ]]; then
    [[ -n $(was NETWORK_MTU) ]] || update_settings NETWORK_MTU 1340
    compose_up --no-start registry network
  else
    compose_up --no-start --no-recreate registry network
  fi || fail 'could not create the containers; see the error above'
  registry_container=$(container_of registry)
  state=$(data_state)
  [[ $state != open && ($tunnel == stays || -n $join_token || -z $(cluster_of "$registry_container")) ]] ||
    fail 'this host already belongs to a cluster. To move the host into the tunnel, run scripts/join.sh --secure --network, and then scripts/join.sh --tunnel. To join another cluster, run scripts/leave.sh --purge first'
  if [[ -n $join_token ]]; then
    # A cluster that was restored from a snapshot does not know the subnet in which this host's containers run.
    [[ $tunnel != stays || $state != new || -z $has_key ]] || subnet=${public_ip%.*}.0/24
    request_admission "$subnet"
  elif [[ -n $join_ip ]]; then
    [[ $state != new ]] || fail_without_join_token
    [[ $tunnel == stays ]] || use_admission
  elif [[ $tunnel == enters || -z $has_key ]]; then
    address=$(prepare_tunnel <<<"{\"Host\": \"$name\"}") || fail "$address"
    write_tunnel_settings "$address"
  fi
  is_running network || start_containers network
  # A member starts without its peers, so that the hosts of a cluster can start in any order.
  [[ -z $join_token && (-z $join_ip || -n $(cluster_of "$registry_container")) ]] || await_first_answer
}

fail_without_join_token() {
  fail 'joining the tunnel requires a join token. Run scripts/join.sh --hand-out on a reachable member, then run the join command that it prints on this host'
}

# Does not use the same token twice, because the first use may have spent it.
request_admission() { # SUBNET
  local token key mark output avoided was_running=''
  token=$(join_token_text) || fail "cannot read the join token from $join_token"
  output=$(run_network key "$(container_of network)") || fail "could not create the WireGuard key: $output"
  key=${output##*$'\n'}
  mark=$(sha256sum <<<"$token $key" | cut -c1-64)
  if [[ $(in_data none cat "$admission_mark" </dev/null 2>/dev/null) == "$mark" ]]; then
    # A member may have newer peers than those of its admission.
    [[ $tunnel == stays && -n $(cluster_of "$registry_container") ]] || use_admission
    return
  fi
  [[ -n $contact ]] || fail "$join_ip is an address inside the tunnel; pass the public address of the host on which you ran scripts/join.sh --hand-out"
  [[ $contact == *:* ]] || contact+=:8510
  detect_endpoint
  avoided=$(ip -4 -o route show type unicast root 10.210.0.0/15 | awk '!/ dev rollcall/ { print $1 ($1 ~ /\// ? "" : "/32") }' | paste -sd, -) || true
  ! is_running registry || was_running=$(docker stop "$registry_container")
  if ! output=$(in_data host registry secure join -data-dir=/data "-node=$name" "-tunnel-key=$key" "-tunnel-port=$hosts_port" \
    ${endpoint:+"-tunnel-endpoint=$endpoint:$hosts_port"} ${1:+"-tunnel-subnet=$1"} ${avoided:+"-tunnel-avoid=$avoided"} "$contact" - 2>&1 <<<"$token"); then
    [[ -z $was_running ]] || docker start "$registry_container" >/dev/null
    fail "$output"
  fi
  in_data none sh -c 'cat >"$0" && sync "$0" "${0%/*}"' "$admission_mark" <<<"$mark"
  say "${contact%:*} accepted the join token for $name"
  use_admission
}

# A host is reachable if the member sees it at one of the host's addresses.
detect_endpoint() {
  probe registry host seen-address "http://$contact/address" ||
    fail "cannot reach TCP port ${contact#*:} on ${contact%:*}${answer:+ ($answer)}. Run scripts/join.sh --hand-out on that host, which opens the port for an hour, and allow the port in the provider's firewall. That host must be in the tunnel"
  [[ $tunnel == enters && -z $endpoint ]] || return 0
  endpoint=$(own_address "$answer")
  [[ -n $endpoint ]] || say "${contact%:*} sees this host at $answer, which is not an address of this host"
}

use_admission() {
  local address
  run_program admission.ts in_data none sh "${run_node[@]}" "$admitted_peers" || fail_without_join_token
  join_ip=$answer
  # The network container reads the saved peers when it starts.
  docker stop "$(container_of network)" >/dev/null
  address=$(in_data none cat "$admitted_peers" </dev/null | prepare_tunnel) || fail "$address"
  if [[ $tunnel == enters && -z $endpoint$vote ]]; then read_replica=yes; fi
  # Without a token, the network container would restart later, and interrupt the agent's first connections.
  store_token agent in_data none
  write_tunnel_settings "$address"
}

# Passes standard input to `registrator network prepare`. Prints this host's address in the tunnel, or else the error.
prepare_tunnel() {
  local output run_options=(-i -e NETWORK_TUNNEL=yes -e "NETWORK_ENDPOINT=${endpoint:+$endpoint:$hosts_port}")
  if output=$(run_network prepare "$(container_of network)") && is_tunnel_address "${output##*$'\n'}"; then
    echo "${output##*$'\n'}"
  else
    echo "could not prepare the tunnel: ${output##*registrator: }"
    return 1
  fi
}

write_tunnel_settings() { # ADDRESS
  local http_bind=$1
  [[ $tunnel != stays || $(was HTTP_BIND) == "$public_ip" ]] || http_bind=$(was HTTP_BIND)
  public_ip=$1
  [[ $compose_file == *tunnel.yml* ]] || compose_file+=:tunnel.yml
  update_settings PUBLIC_IP "$1" HTTP_BIND "$http_bind" JOIN_IP "$join_ip" READ_REPLICA "$read_replica" COMPOSE_FILE "$compose_file" \
    NETWORK_TUNNEL yes NETWORK_ENDPOINT "${endpoint:+$endpoint:$hosts_port}"
  say "the address of $name in the tunnel is $1"
}

await_first_answer() {
  local output
  output=$(run_network await-peers "$(container_of network)" "-timeout=${first_answer_seconds}s") ||
    fail "the tunnel did not come up: ${output##*registrator: }
Allow that UDP port in the provider's firewall and on that host (for example, ufw allow 51820/udp), and check that this network allows outgoing UDP. Then run the same command again; it does not need a new join token"
}

await_row() {
  local registry=$container
  [[ -z $found ]] || cluster await-row "$name" "$(was NETWORK_ENDPOINT)" 60 ||
    fail "the network container has not added $name to the table of peers within 60 s; see docker logs $(container_name network)"
}
