# Sourced by scripts/demo.sh: the commands of the README, on the hosts of docker.sh. Each host has a copy of the scripts on its own disk, so
# that no compose/.env is written in the clone.

# Options of env. Variables of the user's shell may point to a real cluster.
without_real_cluster=(-u CONSUL_HTTP_ADDR -u CONSUL_HTTP_TOKEN -u CONSUL_HTTP_TOKEN_FILE -u ROLLCALL_BACKUP_PASSWORD)

# The management token of the demo's cluster. --power-cut reads the file in a later run, also while host1 is off.
token_file=$disks/host1/rollcall/management-token

# with_token HOST COMMAND...
with_token() { on "$1" env "${without_real_cluster[@]}" "CONSUL_HTTP_TOKEN_FILE=$token_file" "${@:2}"; }

# scripts/join.sh needs Compose. Debian's Compose 2 fits every engine, and is only unpacked; other systems install their own.
find_compose() {
  if docker compose version >/dev/null 2>&1; then return; fi
  if quietly 'fetching Docker Compose' "$root/scripts/peer-compose.sh" 2 2>/dev/null; then
    DOCKER_CONFIG=$(tail -n 1 "$folder/output")
    export DOCKER_CONFIG=${DOCKER_CONFIG%/cli-plugins/*}
  else
    debian_need "$install" 'docker-compose:docker-compose-v2|docker-compose' || docker compose version >/dev/null 2>&1 ||
      fail 'scripts/join.sh requires Docker Compose; install it, or use --book, which does not need it'
  fi
}

copy_scripts() { # HOST
  rm -rf "${disks:?}/$1/rollcall"
  mkdir "$disks/$1/rollcall"
  tar -cC "$root" -T "$root/scripts/host/files.txt" | tar -xoC "$disks/$1/rollcall"
}

# join_on HOST ARGUMENT...: without a terminal, so that it asks nothing. All hosts have the images, so none hands them out.
join_on() {
  local words=(./scripts/join.sh "${@:2}")
  say "$1\$ ${words[*]/#server.*/JOIN_TOKEN}"
  quietly "setting up $1" on "$1" env "${without_real_cluster[@]}" -C "$disks/$1/rollcall" JOIN_FILES_PORT=none "${words[@]}" ||
    fail "scripts/join.sh failed on $1; see the error above"
}

agent_token=-token-file=/data/security/tokens/agent

join_cluster() { # HOST [ADDRESS JOIN_TOKEN]
  copy_scripts "$1"
  join_on "$@"
  on "$1" docker exec "$(container_on "$1" registry)" registry members -status=alive "$agent_token" | grep "^$1 " >/dev/null ||
    fail "$1 did not join; the output of scripts/join.sh was: $(<"$folder/output")"
  say "$1 has joined the cluster"
}

# printed PATTERN WHAT: the group of the extended pattern, at its first match in the output of the last `quietly`.
printed() {
  local pattern=$1
  [[ $(<"$folder/output") =~ $pattern ]] || fail "expected $2 in this output: $(<"$folder/output")"
  say "${BASH_REMATCH[1]}"
}

create_cluster() {
  local join_token
  join_cluster host1
  (umask 077 && printed 'Management token[^:]*: ([0-9a-f-]{36})' 'the management token' >"$token_file")
  join_token=$(printed '(server\.[^ .]{24}\.[0-9a-f]{64})' 'a join token')
  note 'The cluster is secured. join.sh has printed the management token, and a join token for two more hosts.'
  join_cluster host2 10.0.77.22 "$join_token"
  join_cluster host3 10.0.77.22 "$join_token"
}

container_on() { on "$1" docker ps --filter "label=com.docker.compose.service=$2" --format '{{.Names}}'; }

# plugin_on HOST ARGUMENT...: runs `docker rollcall`. The hosts have no ssh servers, so ROLLCALL_ENGINES names their sockets.
plugin_on() {
  local engines
  engines=$("$root/scripts/hosts.sh" status | awk '{ print $1 "=" $4 }' | paste -sd,)
  with_token "$1" "ROLLCALL_ENGINES=$engines" docker rollcall "${@:2}"
}

deploy_file() { # FILE WHAT
  local words=(compose -f "$1" up -d)
  say "host1\$ docker rollcall ${words[*]}"
  quietly "deploying $2" plugin_on host1 "${words[@]}" || fail "could not deploy $2; see the error above"
}

# The plugin cannot use Compose 1.
deploy_programs() {
  local token words=(acl token create -policy-name rollcall-distributed_app)
  if ! on host1 docker compose version >/dev/null 2>&1; then
    join_on host1 --with app
    join_on host2 --with app
    join_on host3 --with client
    return
  fi
  say "host1\$ registry ${words[*]}      # becomes DEMO_TOKEN"
  CONSUL_HTTP_TOKEN=$(<"$token_file") quietly 'creating a token' \
    on host1 docker exec -e CONSUL_HTTP_TOKEN "$(container_on host1 registry)" registry "${words[@]}" ||
    fail 'could not create a token for the application; see the error above'
  token=$(printed 'SecretID: +([0-9a-f-]{36})' 'a token')
  DEMO_TOKEN=$token deploy_file compose/demo/cluster.yml 'the application'
  sed -n '/^SERVICE /,$p' "$folder/output"
}

# Only compose/demo/cluster.yml publishes the application's ports.
publishes_application() { [[ -n $(on host2 docker ps -q --filter publish=2001) ]]; }

docker_story() {
  local client registry=registry
  find_compose

  step 'Create a cluster with one command on each host'
  create_cluster
  until_so 60 'three servers in DNS' dns_has host3 consul.service.consul 10.0.77.22 10.0.77.16 10.0.77.17

  step 'Start a container with a published port, and resolve its name from any host'
  type_on host2 <<<'docker run -d -p 10000:6379 --name redis.0 rollcall/redis' | sed '2,$d'
  until_so 60 'redis.service.consul on host3' dns_has host3 redis.service.consul 10.0.77.16
  type_on host3 <<<'dig +short @172.17.0.1 redis.service.consul'

  step 'Deploy an application to two hosts, and a client that discovers it to the third'
  deploy_programs
  client=$(container_on host3 distributed_client)
  follow host3 "$client" "$folder/client.log"
  until_so 60 'a report of four instances' report_is_complete "$folder/client.log" 10.0.77.22 10.0.77.16
  echo "host3\$ docker logs --tail 8 $client | sort -u"
  on host3 docker logs --tail 8 "$client" | sort -u
  explain_report

  on host3 test -f /usr/local/bin/registry || registry="docker exec $(container_on host3 registry) registry"
  docker_page "$(<"$token_file")"
  if publishes_application; then
    say "  scripts/demo.sh --power-cut                              # cuts host1's power, and shows the application and its data recovering"
  else
    say '  scripts/hosts.sh kill host1                              # simulates a power cut; undo with "start host1"'
  fi
  cat <<WORDS
  scripts/hosts.sh run host3 -- docker logs -f $client
  scripts/hosts.sh run host3 -- $registry status $agent_token
  scripts/hosts.sh run host2 -- docker stop redis.0        # removes redis.service.consul from DNS
  scripts/hosts.sh cut host2                               # disconnects its network; undo with "heal host2"
  scripts/demo.sh --book                                   # replaces this demo with the chapter of The Docker Book
  scripts/demo.sh --down                                   # stops and removes the demo
WORDS
}
