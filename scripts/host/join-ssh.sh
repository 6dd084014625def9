# Sourced by scripts/join.sh, whose settings it reads: makes further hosts members over ssh, or upgrades them. They get what the line to
# paste would get (scripts/host/join-host.sh), through the connection.
#
#   check_further_hosts           connects, once to each, and fails with all that stands in the way. Changes nothing
#   test_further_ports            brings the images to new hosts, and fails with all ports that are closed between the hosts
#   set_up_further_hosts          runs scripts/join.sh on each, one after the other
#   end_if_over_ssh               ends that scripts/join.sh with its proof: the votes and the next steps are told once, where the user types

# `facts` has the keys that join-host.sh and further-host.sh print.
further_options=() listening=''

run_join_host() { on_host "$1" env "join_manifest=$(manifest '' "${2:-}" "${3:-}")" bash -c "$(<"$root/scripts/host/join-host.sh")"; } # NUMBER [IMAGES QUESTION]
check_requirements() { # NUMBER
  on_host "$1" env "ROLLCALL_SKIP_REQUIREMENTS=${ROLLCALL_SKIP_REQUIREMENTS:-}" "NODE_IMAGE=${NODE_IMAGE:-}" \
    sh -c "$(<"$root/scripts/host/requirements.sh")" sh "${@:2}" </dev/null 2>&1
}

end_port_test() {
  local number
  for number in $listening; do end_listening "$number"; done
  listening=''
}

# Sets `sudo_on` and `facts`, or else `obstacle`.
check_further_host() { # NUMBER
  local output
  log_in "$1" "${docker_dns:+--docker-dns}" || return 0
  output=$(check_requirements "$1") && output=$(run_join_host "$1" '' facts </dev/null 2>&1) && store_facts "$1" "$output" &&
    { ! gets_network "$1" || output=$(check_requirements "$1" --network); } &&
    output=$(examine_host "$1" facts "${facts[$1 folder]}" "$public_ip" <"$root/scripts/host/env-file.sh") && store_facts "$1" "$output" && return
  obstacle=${output##*$'\n'} obstacle=${obstacle#join: }
  obstacle=${obstacle:-checking the host failed without an error message}
}

# Sets `obstacle` if that host does not go with those before it.
compare_further_host() { # NUMBER
  local other its_name=${facts[$1 name]}
  for ((other = 0; other < $1; other++)); do
    if [[ ${facts[$1 address]} == "${facts[$other address]:-}" ]]; then
      obstacle="the host has the same address as ${further_hosts[other]:-this host} (${facts[$1 address]}); list each host only once, and do not list this host"
    elif [[ ${its_name,,} == "$(tr A-Z a-z <<<"${facts[$other name]:-}")" ]]; then
      obstacle="the host has the same name as ${further_hosts[other]:-this host} ($its_name); rename it with: hostnamectl set-hostname NAME"
    fi
  done
  [[ $its_name =~ ^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$ ]] ||
    obstacle="\"$its_name\" is not a valid node name (use only letters, digits and dashes); rename the host with: hostnamectl set-hostname NAME"
  if [[ -n ${facts[$1 cluster]} && -z ${facts[0 cluster]} && -n $join_ip ]]; then
    obstacle='the host already belongs to a cluster, which might not be the cluster that this host is about to join. Run this script without that host first'
  elif [[ -n ${facts[$1 cluster]} && ${facts[$1 cluster]} != "${facts[0 cluster]}" ]]; then
    obstacle='the host belongs to another cluster. To add this host to that cluster, run scripts/join.sh there with this host as an argument. To remove that host from its cluster, run scripts/leave.sh --purge there'
  fi
}

check_further_hosts() {
  local number obstacle obstacles='' has_new='' registry
  ((${#further_hosts[@]} > 0)) || return 0
  prepare_connections
  registry=$(container_of registry)
  facts=(['0 name']=$name ['0 address']=$public_ip ['0 cluster']='' ['0 runs']='' ['0 network_port']=${env_values[NETWORK_PORT]:-51820}
    ['0 network']=$(! ip link show dev rollcall >/dev/null 2>&1 || echo yes))
  if [[ -n $registry ]]; then
    facts[0 runs]=$(docker ps -q --filter "id=$registry")
    facts[0 cluster]=$(cluster_of "$registry")
  fi
  for number in "${!further_hosts[@]}"; do
    check_further_host "$number"
    [[ -n $obstacle ]] || compare_further_host "$number"
    [[ -n $obstacle || -z $tunnel || -n ${facts[$number cluster]} ]] ||
      obstacle='a new host cannot join the tunnel over SSH. Run scripts/join.sh --hand-out on a reachable member, and run the join command that it prints on that host'
    [[ -z $obstacle ]] || obstacles+=$'\n'"  ${further_hosts[number]}: $obstacle"
    [[ -n ${facts[$number cluster]:-} ]] || has_new=yes
  done
  [[ -z $obstacles ]] || fail "no host was changed, because some hosts are not ready:$obstacles"
  # A cluster that becomes protected in this run makes its management token.
  if [[ -n $has_new ]] && { [[ -n $join_token ]] || { is_secure && [[ -n ${facts[0 cluster]} ]]; }; }; then expect_management; fi
  # The options are fixed here: a later yes to the question about Docker's DNS counts for this host alone.
  further_options=(${docker_dns:+--docker-dns} ${insecure:+--insecure})
  case $further_vote in
    yes) further_options+=(--vote) ;;
    no) further_options+=(--no-vote) ;;
  esac
  [[ -z ${projects_named:-} ]] || further_options+=(--projects "$network_projects")
  say "connected over SSH to $(for number in "${!further_hosts[@]}"; do echo "${facts[$number name]} (${facts[$number address]})"; done | paste -sd, - | sed 's/,/, /g')"
}

expect_management() {
  local operator_token
  management=${CONSUL_HTTP_TOKEN:-}
  if [[ -z $management && -t 0 ]]; then
    read -rsp 'join: enter the management token, to add hosts to this secured cluster: ' management || true
    echo >&2
  fi
  [[ -n $management ]] || fail_without_token 'no host was changed, because adding hosts to a secured cluster requires the management token; set CONSUL_HTTP_TOKEN to that token'
  operator_token=$management
  cluster may PUT /v1/rollcall/security/join-token strict || (($? != status_no)) ||
    fail 'no host was changed, because this token does not have permission to add hosts; use the management token'
}

send_images() { # NUMBER
  local images
  images=$(host_images)
  ! run_join_host "$1" "$images" has_images </dev/null || return 0
  say "${facts[$1 name]}: copying the images"
  pack_images "$images" | patiently 'copying the images' on_host "$1" docker load -q >/dev/null ||
    fail "could not copy the images to ${further_hosts[$1]}; see the error above"
}

# A port that a program of ours has already is tested only over TCP, and only from new hosts: it would not answer our UDP.
test_further_ports() {
  local from to port published own output targets closed='' is_tested='' hosts=(0 "${!further_hosts[@]}") free=() used=()
  ((${#further_hosts[@]} > 0)) || return 0
  for to in "${hosts[@]}"; do
    published=(8300/tcp 8301/tcp) own=()
    # A registry that runs open does not listen there yet.
    ((to > 0)) || [[ -z $secure ]] || { [[ -n ${facts[0 runs]} ]] && ! is_secure; } || published+=(8501/tcp)
    if [[ -n ${facts[$to runs]} ]]; then used[to]=${published[*]} published=(); else published+=(8301/udp); fi
    if [[ -z ${facts[$to network]} ]] && gets_network "$to"; then own=("${facts[$to network_port]}/udp"); fi
    if [[ $family == 6 ]]; then own+=("${published[@]}") published=(); fi
    free[to]="${published[*]} ${own[*]}"
    ((to == 0)) || [[ -n ${facts[$to runs]} ]] || send_images "$to"
    ((${#published[@]} + ${#own[@]} > 0)) || continue
    listening+=" $to"
    output=$({
      { ((${#published[@]} == 0)) || listen_at "$to" "${facts[$to address]}" published "${published[@]}"; } &&
        { ((${#own[@]} == 0)) || listen_at "$to" "${facts[$to address]}" host "${own[@]}"; }
    } 2>&1) || fail "nothing was started, because ${facts[$to name]} cannot listen on $(echo ${free[to]}). Run \"ss -lntup\" as root on that host to see which processes use these ports. $output"
  done
  for from in "${hosts[@]}"; do
    targets=()
    for to in "${hosts[@]}"; do
      ((to != from)) || continue
      for port in ${free[to]} $([[ -n ${facts[$from runs]} ]] || echo "${used[to]:-}"); do targets+=("${facts[$to address]}/$port"); done
    done
    ((${#targets[@]} > 0)) || continue
    is_tested=yes
    closed_ports "$from" "${targets[@]}" || fail "could not test the ports from ${facts[$from name]}; see the error above"
    for to in "${hosts[@]}"; do
      port=$(awk -F/ -v address="${facts[$to address]}" '$1 == address { printf "%s%s/%s", separator, $2, $3; separator = ", " }' <<<"$answer")
      [[ -z $port ]] || closed+=$'\n'"  from ${facts[$from name]} (${facts[$from address]}) to ${facts[$to name]} (${facts[$to address]}): $port"
    done
  done
  end_port_test
  [[ -z $closed ]] || fail "nothing was started, because these ports are blocked between the hosts:$closed
Allow these ports in your provider's firewall and in the firewall of each host (ufw allow from ADDRESS to any port PORT), then run this script again.
A host behind NAT needs --tunnel (docs/guides/nat.md) or a VPN (docs/guides/vpn.md)"
  [[ -z $is_tested ]] || say 'the ports between the hosts are open'
}

# New hosts are like this one; members stay in or out unless an option says otherwise.
gets_network() { [[ $network == --network ]] || { [[ -z ${facts[$1 cluster]} ]] && has_network; }; } # NUMBER

# Passes on another host's output, without the settings that this host has printed.
relay() { # NAME
  local line
  while IFS= read -r line; do
    [[ $line =~ ^join:\ (the\ DNS\ address\ for|containers\ .*\ can\ reach\ each\ other|wrote\ compose/) ]] || say "$1: ${line#join: }"
  done
}

set_up_further_hosts() {
  local number words variables token its_name
  ((${#further_hosts[@]} > 0)) || return 0
  for number in "${!further_hosts[@]}"; do
    its_name=${facts[$number name]} words=(${secure:+--secure}) variables=(JOIN_OVER_SSH=yes) token=''
    if [[ -z ${facts[$number cluster]} ]]; then
      words+=("$public_ip" ${secure:+-})
      [[ -z $secure ]] || token=$(CONSUL_HTTP_TOKEN=${management:-${CONSUL_HTTP_TOKEN:-}} docker exec -u 10001 -e CONSUL_HTTP_TOKEN \
        "$(container_of registry)" registry secure join-token -token-only) ||
        fail_without_token "could not create a join token for $its_name (see above); set CONSUL_HTTP_TOKEN to the management token, then run this script again"
    fi
    if gets_network "$number"; then
      words+=(--network)
      [[ -n $secure ]] || words+=(--insecure)
    elif [[ $network == --no-network ]]; then
      words+=(--no-network)
    fi
    send_images "$number"
    {
      tar -cC "$root" "${host_files[@]}" | run_join_host "$number" && entry_options_for "$number" && printf '%s\n' "$token" |
        on_host "$number" env "${variables[@]}" bash "${facts[$number folder]}/scripts/join.sh" "${words[@]}" "${further_options[@]}"
    } 2>&1 | relay "$its_name" ||
      fail "setting up $its_name failed (see above), and the hosts after it were skipped. Run this script again to continue from $its_name"
  done
  await_membership
}

end_if_over_ssh() {
  [[ -n ${JOIN_OVER_SSH:-} ]] || return 0
  prove_names
  if [[ -n $firewalled ]]; then
    say "a firewall blocks the containers on this host from reaching $dns_bind:53, so they cannot resolve names"
    say_firewall_rule
  fi
  exit 0
}
