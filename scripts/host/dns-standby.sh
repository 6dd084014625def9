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
# Containers of the private network (docs/docker-hosts.md) find other addresses, and get them at a port of their own. Their bridge leads all
# queries to the registry, by a chain of `registrator network`. It empties that chain while the registry is away.

standby_name=rollcall-dns-standby standby_port=8653 standby_network_port=8655 standby_minutes=15 standby_failure=''
# Empty on a host without that network.
standby_bridge=''
# Timeout in seconds: for the chain of the private network to lead to the new registry.
standby_chain_seconds=20
# Name of the chains with our rules, in the tables `nat` and `raw`.
standby_chain=ROLLCALL-DNS

# Runs a shell script that calls iptables: as root, or in a container that has the network and the files of this host.
with_netfilter() { # SCRIPT
  local script="PATH=\$PATH:/usr/sbin:/sbin
    command -v iptables >/dev/null || { echo 'this host has no iptables'; exit 1; }
    $1"
  if ((EUID == 0)); then
    sh -c "$script" 2>&1
  else
    docker run --rm --network host --userns=host --user 0:0 --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --cap-add SYS_CHROOT \
      -v /:/host --entrypoint chroot rollcall/registry /host sh -c "$script" 2>&1
  fi
}

# New queries go to the standby. Conntrack remembers where the first query of a socket went, and programs like Java's keep theirs: so
# queries get a zone of their own for this time, in which nothing is remembered yet. A kernel without zones does without.
standby_rules() { # DNS_BIND
  local until each port packets protocol nat='' raw='' ways=("$standby_port -d $1")
  until=$(TZ=UTC printf '%(%Y-%m-%dT%H:%M:%S)T' $(($(date +%s) + standby_minutes * 60)))
  # Queries from the private network are redirected whatever server they are for. The first matching rule counts.
  [[ -z $standby_bridge ]] || ways=("$standby_network_port -i $standby_bridge" "${ways[@]}")
  for each in "${ways[@]}"; do
    port=${each%% *} packets="${each#* } --dport 53 -m time --datestop $until"
    for protocol in udp tcp; do
      nat+="iptables -w -t nat -A $standby_chain -p $protocol $packets -j DNAT --to-destination $1:$port; "
    done
    raw+="iptables -w -t raw -A $standby_chain -p udp $packets -j CT --zone-orig 53 && "
  done
  cat <<SCRIPT
    set -e
    iptables -w -t nat -N $standby_chain
    # Containers of projects go on asking their listener, which asks the standby for other names.
    if iptables -w -t nat -A $standby_chain -j ROLLCALL-P-NAMES 2>/dev/null && [ -n "$standby_bridge" ]; then
      for protocol in udp tcp; do
        iptables -w -t nat -A $standby_chain -d $1 -p \$protocol --dport ${env_values[NETWORK_DNS_PORT]:-8654} -m time --datestop $until \\
          -j DNAT --to-destination $1:$standby_network_port
      done
    fi
    $nat
    iptables -w -t nat -I PREROUTING -j $standby_chain
    iptables -w -t nat -I OUTPUT -j $standby_chain
    {
      iptables -w -t raw -N $standby_chain && $raw
      iptables -w -t raw -I PREROUTING -j $standby_chain &&
      iptables -w -t raw -I OUTPUT -j $standby_chain
    } 2>/dev/null || true
SCRIPT
}

standby_no_rules="
  for table in raw nat; do
    iptables -w -t \$table -S $standby_chain >/dev/null 2>&1 || continue
    for chain in PREROUTING OUTPUT; do
      while iptables -w -t \$table -D \$chain -j $standby_chain 2>/dev/null; do :; done
    done
    iptables -w -t \$table -F $standby_chain
    iptables -w -t \$table -X $standby_chain
  done"

# Whether the chain of the private network is there, and in which state: led, empty or none.
network_names() {
  case $(with_netfilter 'iptables -w -t nat -S ROLLCALL-NAMES') in
    *DNAT*) echo led ;;
    '-N '*) echo empty ;;
    *) echo none ;;
  esac
}

# A container gets an answer from that address, whatever the answer is.
standby_answers() { # ADDRESS:PORT [NETWORK]
  docker run --rm --network "${2:-bridge}" --entrypoint node rollcall/registry -e '
    const resolver = new (require("dns").promises.Resolver)({ timeout: 1000, tries: 3 })
    resolver.setServers([process.argv[1]])
    const none = ["ETIMEOUT", "ECONNREFUSED", "ECANCELLED"]
    resolver.resolve4("consul.service.consul").catch(({ code }) => process.exit(none.includes(code) ? 1 : 0))' "$1" >/dev/null 2>&1
}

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
      if docker logs "$standby_name" 2>/dev/null | grep -q '^answers DNS'; then return 0; fi
      sleep 0.3
    done
    standby_failure=$(docker logs "$standby_name" 2>&1 | head -n 1)
  done
  return 1
}

standby_begin() {
  local registry=$1 bind=$2 agent output
  standby_end
  # The host reaches a container at its own address, whichever ports are published.
  agent=$(docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}' "$registry" | awk '{ print $1 }')
  standby_bridge=''
  [[ $(network_names) != led ]] || standby_bridge=rollcall0
  standby_start "${agent:-127.0.0.1}" "$bind" "${@:3}" || return 1
  if ! standby_answers "$bind:$standby_port"; then
    standby_failure="containers get no answer from $bind:$standby_port; does a firewall on this host keep them from it?"
    return 1
  fi
  if [[ -n $standby_bridge ]] && ! standby_answers "$bind:$standby_network_port" rollcall; then
    standby_failure="containers of the private network get no answer from $bind:$standby_network_port; does a firewall on this host keep them from it?"
    return 1
  fi
  if ! output=$(with_netfilter "$(standby_rules "$bind")"); then
    standby_failure="iptables: $(tail -n 1 <<<"$output")"
    return 1
  fi
  # The rule counts the queries that it redirects.
  standby_answers "$bind:53" || true
  output=$(with_netfilter "iptables -w -t nat -nvxL $standby_chain")
  if ! awk '$3 == "DNAT" { packets += $1 } END { exit packets == 0 }' <<<"$output"; then
    standby_failure='a NAT rule is set, and the queries of containers do not pass it'
    return 1
  fi
}

standby_end() {
  local deadline=$((SECONDS + standby_chain_seconds))
  if standby_running; then
    while [[ $(network_names) == empty ]] && ((SECONDS < deadline)); do sleep 0.3; done
  fi
  with_netfilter "$standby_no_rules" >/dev/null || true
  # It may have forwarded queries, whose answers are still to come.
  ! standby_running || sleep 2
  docker rm -fv "$standby_name" >/dev/null 2>&1 || true
}
