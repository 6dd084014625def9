# Sourced by scripts/upgrade.sh, which defines `former_image`: answers the DNS queries of this host's containers while its registry is replaced.
#
#   standby_begin REGISTRY DNS_BIND IMAGE...   fails with the reason in `standby_failure`; containers then still ask the registry
#   standby_end                                containers ask the registry again. Also removes what a killed run has left
#
# A container has two DNS servers, the registry at DNS_BIND and one of the host, which says of our names that they do not exist. So a
# query must never get lost. `registry dns-standby` of the new image copies the state of the cluster from the running registry and
# answers at another port of DNS_BIND, and a NAT rule in front of Docker's leads port 53 there. Both end by themselves, should this
# script be killed: the names are then found until that time, whatever became of the registry.
#
# Containers of the private network (docs/guides/private-network.md) find other addresses, and get them at a port of their own. Their bridge leads all
# queries to the registry, by a chain of `registrator network`. It empties that chain while the registry is away.

standby_name=rollcall-dns-standby standby_port=8653 standby_network_port=8655 standby_minutes=15 standby_failure=''
# Empty on a host without that network.
standby_bridge=''
# Timeout in seconds: for the chain of the private network to lead to the new registry.
standby_chain_seconds=20
# The standby's chain in the tables `nat` and `raw`, and the registrator's chains for the private network and for projects.
standby_chain=ROLLCALL-DNS network_chain=ROLLCALL-NAMES projects_chain=ROLLCALL-P-NAMES

# Runs standby-rules.sh as root, or in a container that has the network and the files of this host.
standby_rules() { # COMMAND CHAIN ARGUMENT...
  if ((EUID == 0)); then
    sh -s -- "$@"
  else
    docker run --rm -i --network host --userns=host --user 0:0 --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --cap-add SYS_CHROOT \
      --security-opt label=disable -v /:/host --entrypoint chroot rollcall/registry /host sh -s -- "$@"
  fi <"$root/scripts/host/standby-rules.sh" 2>&1
}

# Whether the chain of the private network is there, and in which state: led, empty or none.
network_names() {
  case $(standby_rules list "$network_chain") in
    *DNAT*) echo led ;;
    '-N '*) echo empty ;;
    *) echo none ;;
  esac
}

# A container gets an answer from that address, whatever the answer is.
standby_answers() { probe registry "${2:-bridge}" dns-answers "$1" consul.service.consul A 1000 3; } # ADDRESS:PORT [NETWORK]

# A standby that has ended counts, too: its rules may still be there.
standby_exists() { docker inspect "$standby_name" >/dev/null 2>&1; }
standby_running() { [[ $(docker inspect --format '{{.State.Running}}' "$standby_name" 2>/dev/null) == true ]]; }

# Starts the first of the images that can do it: release 0.1.0 cannot. Returns when the standby has the whole catalog.
standby_start() { # ADDRESS-OF-REGISTRY DNS_BIND IMAGE...
  local agent=$1 bind=$2 image output deadline=$((SECONDS + 120)) identity=() network
  network=$(host_network_options)
  # The servers of a protected cluster want to see the certificate of this host.
  if docker exec -u 10001 "$registry" test -e /data/security/identity.json 2>/dev/null; then
    identity=(-data-dir=/data -token-file=/data/security/tokens/agent)
  fi
  for image in "${@:3}"; do
    docker rm -fv "$standby_name" >/dev/null 2>&1 || true
    if ! output=$(docker run -d --name "$standby_name" --label "rollcall.former=$former_image" $network --volumes-from "$registry:ro" --read-only --tmpfs /tmp --cap-drop ALL \
      --security-opt no-new-privileges:true --no-healthcheck --log-driver json-file --entrypoint /usr/local/bin/registry "$image" \
      dns-standby "${identity[@]}" "-http-addr=$agent:8500" "-listen=$bind:$standby_port" ${standby_bridge:+"-listen-network=$bind:$standby_network_port"} \
      "-for=$((standby_minutes + 1))m" 2>&1); then
      standby_failure=$(tail -n 1 <<<"$output")
      continue
    fi
    while standby_running && ((SECONDS < deadline)); do
      # Images up to 0.5.0 print no code.
      if docker logs "$standby_name" 2>/dev/null | grep -qE '\[dns-ready\]|^answers DNS'; then return 0; fi
      sleep 0.3
    done
    standby_failure=$(docker logs "$standby_name" 2>&1 | head -n 1)
  done
  return 1
}

standby_begin() {
  local registry=$1 bind=$2 agent output
  standby_end
  # The host reaches a container at its own address, whichever ports are published. For no address, Docker 29 prints "invalid IP".
  agent=$(docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}' "$registry" | awk '$1 ~ /^[0-9.]+$/ { print $1 }')
  standby_bridge=''
  [[ $(network_names) != led ]] || standby_bridge=rollcall0
  standby_start "${agent:-127.0.0.1}" "$bind" "${@:3}" || return 1
  if ! standby_answers "$bind:$standby_port"; then
    standby_failure="containers get no response from $bind:$standby_port; check whether a firewall on this host blocks that port"
    return 1
  fi
  if [[ -n $standby_bridge ]] && ! standby_answers "$bind:$standby_network_port" rollcall; then
    standby_failure="containers in the private network get no response from $bind:$standby_network_port; check whether a firewall on this host blocks that port"
    return 1
  fi
  if ! output=$(standby_rules add "$standby_chain" "$projects_chain" $((standby_minutes * 60)) "$bind" "$standby_port" \
    "$standby_bridge" "$standby_network_port" "${env_values[NETWORK_DNS_PORT]:-8654}"); then
    standby_failure="iptables: $(tail -n 1 <<<"$output")"
    return 1
  fi
  # The rule counts the queries that it redirects.
  standby_answers "$bind:53" || true
  output=$(standby_rules count "$standby_chain")
  if ! awk '$3 == "DNAT" { packets += $1 } END { exit packets == 0 }' <<<"$output"; then
    standby_failure='DNS queries from containers bypass the NAT rule for the standby DNS server'
    return 1
  fi
}

standby_end() {
  local deadline=$((SECONDS + standby_chain_seconds))
  if standby_running; then
    while [[ $(network_names) == empty ]] && ((SECONDS < deadline)); do sleep 0.3; done
  fi
  standby_rules remove "$standby_chain" >/dev/null || true
  # It may have forwarded queries, whose answers are still to come.
  ! standby_running || sleep 2
  docker rm -fv "$standby_name" >/dev/null 2>&1 || true
}
