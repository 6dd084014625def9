# Sourced by scripts/join.sh, which defines `root`, `say`, `fail`, `was`, `public_ip` and `compose_file`: hands out the files and images that another host
# needs to join, and prints the line to paste there.
#
#   hand_out             has a container hand out the files and images of now, for an hour
#   is_handing_out       succeeds while it does
#   hands_out_unasked    succeeds unless compose/.env has JOIN_FILES_PORT=none, or the host is behind NAT
#   say_next_host        how another host joins
#
# compose/image/join-files.mjs serves them, in a container with nothing else. They are in a volume that goes with the container.

handing_out=rollcall-join-files
# The files of this repository that a host needs.
host_files=("${BASH_SOURCE[0]%/*}"/*.{sh,ts})
host_files=(compose/{compose,host-network,ipv6,secure,network,on-host-network,tunnel,traefik-routes}.yml compose/.env.example scripts/{join,upgrade,leave,host-dns}.sh
  "${host_files[@]/#*\//scripts/host/}")

files_setting() { echo "${JOIN_FILES_PORT:-$(was JOIN_FILES_PORT)}"; }
hands_out_unasked() { [[ $(files_setting) != none ]] && ! is_behind_nat; }
files_port() {
  local port
  port=$(files_setting)
  [[ -n $port && $port != none ]] || port=8510
  echo "$port"
}
files_url() { echo "http://$(url_host "$(outer_address)"):$(files_port)"; }

is_behind_nat() { is_in_tunnel && [[ -z $(endpoint_address) ]]; }
# The address at which machines outside the cluster reach this host. Behind NAT, only the host's name is known.
outer_address() { if is_behind_nat; then was NODE_NAME; elif is_in_tunnel; then endpoint_address; else echo "$public_ip"; fi; }
# The argument with which another host joins. In the tunnel, the port of the files also admits hosts.
member_address() { if is_in_tunnel && [[ $(files_port) != 8510 ]]; then echo "$(outer_address):$(files_port)"; else outer_address; fi; }

# Prints each image with its key (`image_key` in join-host.sh). Its id would depend on the engine's image store.
host_images() {
  local name content
  for name in registry registrator distributed_app distributed_client network entry; do
    content=$(docker image inspect --format '{{.RootFS.Layers}} {{json .Config.Labels}}' "rollcall/$name" 2>/dev/null) || continue
    echo "rollcall/$name $(sha256sum <<<"$content" | cut -c1-64)"
  done
}

# Without a tag, Docker would also save the images that this host keeps for a rollback.
pack_images() { awk '{ print $1 ":latest" }' <<<"$1" | xargs docker save | gzip -1; } # OUTPUT-OF-host_images

# The id of the cluster that this container of the registry belongs to; empty without one.
cluster_of() { docker cp "$1:/data/node.json" - 2>/dev/null | tar -xO 2>/dev/null | sed -n 's/.*"cluster": "\([^"]*\)".*/\1/p' || true; }

# Prints the data for scripts/host/join-host.sh, as lines of "#: KEY VALUE".
manifest() { # URL IMAGES QUESTION [FILES]
  printf '#: %s\n' "url $1" "member $(member_address)" "architecture $(docker version --format '{{.Server.Arch}}')" "question $3"
  ! is_in_tunnel || echo '#: tunnel yes'
  sed 's/^/#: image /' <<<"$2"
  sed 's/^/#: file /' <<<"${4:-$(cd "$root" && sha256sum "${host_files[@]}")}"
}

# Prints a hash that changes when other files or images than now would be handed out, or elsewhere.
files_key() { (cd "$root" && sha256sum "${host_files[@]}" && host_images && files_url) | sha256sum | cut -c1-64; }

is_handing_out() {
  local state
  state=$(docker inspect --format '{{.State.Running}} {{index .Config.Labels "rollcall.files"}}' "$handing_out" 2>/dev/null) &&
    [[ $state == "true $(files_key)" ]]
}

# Removes the container before failing: files that are packed already may fill the disk.
not_handed_out() { # REASON
  docker rm -fv "$handing_out" >/dev/null 2>&1 || true
  fail "$1"
}

hand_out() {
  local images stage sum output port holder options agent=''
  ! is_behind_nat ||
    fail 'this host is behind NAT, so a new host cannot connect to it. Run scripts/join.sh --hand-out on a host that "registry network" lists with a public endpoint'
  port=$(files_port)
  [[ $port =~ ^[1-9][0-9]{0,4}$ && $port -le 65535 ]] || fail "JOIN_FILES_PORT: expected a port, received \"$port\""
  if is_handing_out; then
    docker kill --signal HUP "$handing_out" >/dev/null
    return
  fi
  docker rm -fv "$handing_out" >/dev/null 2>&1 || true
  images=$(host_images)
  options=(-p "$(url_host "$public_ip"):$port:$port")
  if is_in_tunnel; then
    # With 1:1 NAT, the endpoint is not an address of this host. In the agent's network, no firewall of the host is in the way.
    options=(-p "0.0.0.0:$port:$port" --network "${project:-${env_values[COMPOSE_PROJECT_NAME]:-compose}}_default") agent=registry:8501
  fi
  output=$(docker create --rm --name "$handing_out" --label "rollcall.files=$(files_key)" -v /files "${options[@]}" \
    --read-only --cap-drop ALL --security-opt no-new-privileges:true --memory 128m --no-healthcheck --log-driver json-file --log-opt max-size=1m \
    --entrypoint node rollcall/registry /usr/local/lib/rollcall/join-files.mjs /files "$port" 60 $agent 2>&1) || fail "$output"
  sum=$(pack_images "$images" | docker run --rm -i --network none --user 0 --volumes-from "$handing_out" \
    --entrypoint sh rollcall/registry -c 'cat >/files/images.tar.gz && sha256sum /files/images.tar.gz') ||
    not_handed_out 'could not pack the images (see above); Docker temporarily needs twice their size in free disk space'
  stage=$(mktemp -d)
  (
    cd "$root"
    cp --parents "${host_files[@]}" "$stage"
    { sha256sum "${host_files[@]}" && echo "${sum%% *}  images.tar.gz"; } >"$stage/SHA256SUMS"
    manifest "$(files_url)" "$images" '' "$(cat "$stage/SHA256SUMS")" | cat scripts/host/{local-engine,requirements,join-host}.sh - >"$stage/join"
  )
  chmod -R a+rX "$stage"
  output=$(docker cp "$stage/." "$handing_out:/files" 2>&1 && docker start "$handing_out" 2>&1) || sum=''
  rm -rf "$stage"
  [[ -z $sum ]] || return 0
  if [[ $output == *'already '* ]]; then
    holder=$(holder "$port") || true
    output="${holder:-another process} is using port $port; set JOIN_FILES_PORT to a free port in compose/.env, then run scripts/join.sh --hand-out"
  fi
  not_handed_out "could not serve the installation files to new hosts: $output"
}

# The words of the other host's join.sh end both lines.
say_next_host() {
  local words='' network='' note='add --with app or --with client to run the demo there'
  ! has_network || network=' --network'
  if is_in_tunnel; then
    network=' --tunnel'
    is_handing_out || {
      say "to add another host, run scripts/join.sh --hand-out on $(is_behind_nat && echo 'a host with a public endpoint' || echo 'this host')"
      return
    }
  fi
  if is_secure; then
    make_host_token
    words="--secure $host_token$network"
    note='the join token is valid for 2 hosts and expires in 24 hours'
    [[ $host_token != - ]] || note='prompts for a join token; to create a token, run "registry secure join-token -token-only" with the management token'
  fi
  [[ -n $words || -z $network ]] || network+=' --insecure'
  words=${words:-$network}
  if is_handing_out; then
    say 'to add another host, run this join command on it within an hour (the host needs only Docker):'
    print_join_line $words
    say 'or run this in a copy of the repository on that host:'
  else
    say 'to add another host, run this in a copy of the repository on that host (if it has no copy, get a join command with "scripts/join.sh --hand-out"):'
  fi
  if [[ $words == --secure* ]]; then words="--secure $(member_address)${words#--secure}"; else words="$public_ip$words"; fi
  echo "  scripts/join.sh $words            ($note)"
  ! is_in_tunnel ||
    say "new hosts need TCP port $(files_port) of this host while they join. The port closes after an hour; to close it earlier, run: docker rm -fv $handing_out"
  # Projects are not in the line, which also upgrades hosts that have named others.
  [[ -z ${network_projects:-} ]] || say "add --projects $network_projects on each host that will run part of these projects"
}

# The line works in each shell. Its program gets the file `join`, compares its hash, and runs it.
print_join_line() {
  local sum program url
  sum=$(docker exec "$handing_out" sha256sum /files/join | cut -c1-64) || fail "the container $handing_out has exited; see docker logs $handing_out"
  program='f=$(mktemp); if command -v curl >/dev/null; then curl -fsSm9 $0; else wget -t1 -T9 -qO- $0; fi >$f; '
  program+='if echo "$1  $f" | sha256sum -c >/dev/null 2>&1; then shift; exec sh $f "$@"; fi; '
  program+="echo \"Download failed. Check that this host can reach port $(files_port) on $(outer_address). Join commands expire after an hour; run scripts/join.sh --hand-out there to get a new command\"; exit 1"
  url=$(files_url)/join
  # Zsh takes the brackets of an IPv6 address for a pattern of file names.
  [[ $url != *\[* ]] || url="'$url'"
  echo "  sh -c '$program' $url $sum${*:+ $*}"
}
