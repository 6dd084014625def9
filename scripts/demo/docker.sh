# Sourced by scripts/demo.sh: three real Docker engines with our images. `docker_story`, of docker-join.sh or docker-book.sh, types the
# commands on them.

disks=${ROLLCALL_HOSTS_DIR:-/var/tmp/rollcall-hosts}/${ROLLCALL_HOSTS:-rollcall}

on() { "$root/scripts/hosts.sh" run "$1" -- "${@:2}"; }

# type_on HOST <<WORDS: shows the words as typed on that host, and runs them there in one shell.
type_on() {
  local host=$1 words
  words=$(cat)
  sed "1s/^/$host\$ /;2,\$s/^/$host> /" <<<"$words"
  on "$host" bash -c "$words"
}

# quietly WORDS COMMAND...: shows the command's output only if it fails. WORDS say what takes so long.
quietly() {
  local is_logged=yes
  into_file() { "$@" >"$folder/output" 2>&1 </dev/null; }
  patiently "$1" into_file "${@:2}" && return
  sed 's/^/  | /' "$folder/output" >&2
  return 1
}

docker_down() {
  ((EUID == 0)) || return 0
  [[ -d $disks ]] || return 0
  "$root/scripts/hosts.sh" down
}

followers=()
docker_start() {
  folder=$(mktemp -d "${TMPDIR:-/tmp}/rollcall-demo.XXXXXX")
  trap docker_stop EXIT
  trap 'exit 130' INT TERM
}

docker_stop() {
  local code=$?
  trap - EXIT INT TERM
  # Each PID is the process that entered the host; its commands there end with it.
  if ((${#followers[@]} > 0)); then kill "${followers[@]}" 2>/dev/null || true; fi
  rm -rf "$folder"
  if [[ $once == yes ]]; then
    docker_down || true
  elif [[ $code != 0 ]]; then
    say 'The hosts are still running, so that you can inspect them with scripts/hosts.sh status. To remove them, run scripts/demo.sh --down' >&2
  fi
  exit "$code"
}

# Images are built in the first engine; the other two get copies.
docker_images() {
  local host pids=() pid image wanted=() images names=(registry registrator distributed_app distributed_client)
  # For --power-cut. This image takes seconds together with the other images, and about a minute alone.
  [[ $story == book ]] || names+=(network)
  images=("${names[@]/#/rollcall/}" rollcall/redis)
  if ! on host1 docker image inspect "${images[@]}" >/dev/null 2>&1 || [[ -n $(on host1 scripts/images.sh --older "${names[@]}") ]]; then
    note 'Building the images, which takes a minute or two.'
    DOCKER_HOST=$(docker_host host1) quietly 'building the images' "$root/scripts/images.sh" --stand-in --redis "${names[@]}" ||
      fail 'could not build the images; see the error above'
  fi
  for host in host2 host3; do
    wanted=()
    for image in "${images[@]}"; do
      [[ $(image_id "$host" "$image") == "$(image_id host1 "$image")" ]] || wanted+=("$image")
    done
    ((${#wanted[@]} > 0)) || continue
    (docker -H "$(docker_host host1)" save "${wanted[@]}" | docker -H "$(docker_host "$host")" load -q >/dev/null) &
    pids+=($!)
  done
  copied() { for pid in "${pids[@]}"; do wait "$pid" || return 1; done; }
  patiently 'copying the images to host2 and host3' copied || fail 'could not copy the images from host1'
}
docker_host() { "$root/scripts/hosts.sh" status | awk -v host="$1" '$1 == host { print $4 }'; }
image_id() { docker -H "$(docker_host "$1")" image inspect --format '{{.Id}}' "$2" 2>/dev/null || echo absent; }

# follow HOST CONTAINER FILE: copies the container's log to the file continuously, until this script ends.
follow() {
  "$root/scripts/hosts.sh" run "$1" -- docker logs -f "$2" >"$3" 2>&1 {told}>&- &
  followers+=($!)
  disown
}

# dns_has HOST NAME ADDRESS...: exactly these, in any order.
dns_has() {
  [[ $(on "$1" dig +short +time=2 +tries=1 @172.17.0.1 "$2" A | sort) == "$(printf '%s\n' "${@:3}" | sort)" ]]
}

# docker_page [TOKEN]: the last step, with the web page of host3. The process that carries it to this machine's loopback ends with the hosts; that
# of an earlier demo is replaced.
docker_page() {
  local switch=${ROLLCALL_HOSTS:-rollcall}-switch address
  ip netns pids "$switch" | xargs -r kill
  address=$(node "$root/scripts/demo/page-port.ts" "$switch" 10.0.77.17:8500 {told}>&-) ||
    fail 'could not open a port for the web UI; see the error above'
  last_step "$address" "$@"
}

# Fails if a container is left. Until they are removed, the processes for the private network and for failover create containers.
remove_containers() { # HOST
  on "$1" bash -c 'docker ps -aq | xargs -r docker rm -fv'
  [[ -z $(on "$1" docker ps -aq) ]]
}

# Hosts of an earlier demo keep only their images. They boot anew, as connection tracking would send gossip to the former containers.
fresh_hosts() {
  local host
  "$root/scripts/hosts.sh" up --no-install || return
  for host in host1 host2 host3; do
    [[ -n $(on "$host" docker ps -aq)$(on "$host" docker volume ls -q) ]] || continue
    until_so 60 "the removal of $host's containers" remove_containers "$host"
    on "$host" bash -ec 'docker volume ls -q | xargs -r docker volume rm; docker network prune -f' &&
      "$root/scripts/hosts.sh" kill "$host" &&
      rm -rf "${disks:?}/$host"/disk/var/lib/rollcall-{projects,backups} &&
      "$root/scripts/hosts.sh" start "$host" || return
  done
}

demo_docker() {
  local unmet
  ((EUID == 0)) || fail '--docker and --book require root, because they create network namespaces and start three Docker daemons. If you are not root, use --loopback'
  docker_start

  title 'Three Docker hosts on this machine: host1 10.0.77.22, host2 10.0.77.16, host3 10.0.77.17'
  [[ $install == no ]] || "$root/scripts/hosts.sh" install || fail 'required packages are missing; see the error above'
  quietly 'starting the hosts' fresh_hosts || fail 'the three hosts did not start; see the error above'
  unmet=$(on host1 sh "$root/scripts/host/requirements.sh" --without-compose 2>&1) || fail "$unmet"
  docker_images
  docker_story
}
