# Sourced by scripts/join.sh --secure, which defines `say`, `fail`, `start_containers` and the settings of this host. Secrets go from program to program over
# standard input: they are in no file of this host outside Docker's volumes, in no argument, and not in what `docker inspect` shows.
#
#   offer_protection      on a terminal, asks whether a new cluster is to be protected, and sets `secure`
#   preview_protection    says what --secure changes on a host that runs open; on a terminal it asks
#   prepare_protection    starts the registry of this host as a member of a protected cluster, and gives each program its token
#   make_host_token       makes `host_token`, with which other hosts join
#   save_deploy_token     leaves a token for `docker rollcall connect` in the agent's data directory

token_seconds=90 management=''

# Runs in the data directory, also while the registry is stopped.
in_data() { # none|host COMMAND...
  local network=--network=none
  [[ $1 == none ]] || network=$(host_network_options)
  shift
  docker run --rm -i $network --volumes-from "$registry_container" --entrypoint "$1" rollcall/registry "${@:2}"
}

data_state() {
  in_data none sh -c 'cd /data; if [ -e security/identity.json ]; then echo protected; elif grep -qs "\"cluster\": \"[^\"]" node.json; then echo open; else echo new; fi' </dev/null
}

offer_protection() {
  # An open cluster must not be the result of --yes.
  local yes=''
  is_asked || return 0
  say 'this host will create a new cluster. If the cluster is unsecured, anyone who can reach a host can read and change all of its data.'
  say 'If it is secured, new hosts and API requests need tokens, but DNS queries do not. To skip this prompt, pass --secure or --insecure'
  if agrees 'join: secure the cluster?'; then secure=yes; fi
}

preview_protection() {
  registry_container=$(container_of registry)
  [[ -n $registry_container && -z $join_token$tunnel ]] && ! is_secure || return 0
  case $(data_state) in
    open)
      say '--secure will make these changes, without downtime:'
      say '  all hosts get certificates and encrypt the traffic between their agents; new hosts need a join token'
      say '  the management token is created and shown only once'
      say "  Rollcall's other containers on this host are recreated with ACL tokens; your own containers keep running"
      say '  requests without a token are still allowed until you run "registry secure -require-tokens"'
      say '  you cannot undo this: a secured cluster cannot become unsecured again'
      agrees 'join: continue?' 30 || fail 'cancelled; the cluster remains unsecured'
      yes=yes
      ;;
    protected) say "the cluster is already secured. Rollcall's other containers on this host will be recreated with ACL tokens; your own containers keep running" ;;
  esac
}

prepare_protection() {
  local state
  registry_container=$(container_of registry)
  if [[ -z $registry_container ]]; then
    compose_up --no-start registry || fail 'could not create the agent container; see the error above'
    registry_container=$(container_of registry)
  fi
  state=$(data_state)
  case $state in
    new)
      [[ $secure != stays || -n $join_ip ]] ||
        fail "according to compose/.env this host belongs to a secured cluster, but its data is missing. To rejoin, create a token on a member with \"registry secure join-token\", then run scripts/join.sh --secure ADDRESS TOKEN with that member's address. To create a new cluster instead, run scripts/join.sh --secure"
      # The registry may be running, and waiting for a cluster that does not take it.
      docker stop "$registry_container" >/dev/null
      if [[ -n $join_ip ]]; then join_protected; else begin_protected; fi
      use_credentials
      ;;
    open)
      [[ -z $join_token ]] ||
        fail "this host already belongs to an unsecured cluster. To secure that cluster, run scripts/join.sh --secure without an address. To join another cluster, delete the agent's data volume first"
      ;;
    protected)
      # With a new token a host comes back after its certificate has expired.
      if [[ -n $join_token && $(docker inspect --format '{{.State.Running}}' "$registry_container") == false ]]; then
        join_protected
      elif [[ -n $join_token ]]; then
        say 'this host already belongs to a secured cluster, so the join token was not used'
      fi
      ;;
    *) fail "cannot read the agent's data directory: $state" ;;
  esac
  start_registry
  if [[ $state == open ]]; then protect_cluster; fi
  give_tokens
}

begin_protected() {
  local output
  output=$(in_data none registry secure init -data-dir=/data "-node=$name" </dev/null 2>&1) || fail "$output"
  management=${output##* } is_token_new=yes
  printf '\n%s\n\n' "$output"
}

join_protected() {
  local output
  [[ -n $join_token ]] ||
    fail "joining a secured cluster requires a join token; to create a token, run \"registry secure join-token\" on ${joined[0]} with the management token"
  output=$(join_token_text | in_data host registry secure join -data-dir=/data "-node=$name" "${joined[0]}" - 2>&1) || {
    ! closed_ports 0 "${joined[0]}/8501/tcp" || [[ -z $answer ]] || output+=$'\n'"If that cluster runs in the tunnel, add --tunnel to this command"
    fail "$output"
  }
  say "${joined[0]} accepted the join token for $name"
}

join_token_text() {
  case $join_token in
    -)
      [[ ! -t 0 ]] || echo 'Enter the join token (to create a token, run "registry secure join-token -token-only" on a member with the management token):' >&2
      head -n 1
      ;;
    @*) cat -- "${join_token#@}" ;;
    *) printf '%s\n' "$join_token" ;;
  esac
}

start_registry() {
  start_containers registry
  registry_container=$(container_of registry)
}

# The cluster works meanwhile.
protect_cluster() {
  local output deadline=$((SECONDS + token_seconds))
  say 'securing the cluster, which remains available'
  until output=$(secure_and_save_token); do
    ((SECONDS < deadline)) || fail_without_token "$output"
    sleep 0.5
  done
  printf '%s\n' "$output"
  show_saved_token "$output"
}

give_tokens() {
  local service deadline=$((SECONDS + token_seconds))
  # The command ends early if the container does, which Docker then starts again.
  until docker exec -u 10001 "$registry_container" timeout 10 \
    sh -c 'until [ -e /data/security/tokens/distributed_client ]; do sleep 0.3; done' 2>/dev/null; do
    ((SECONDS < deadline)) || {
      docker logs --tail 20 "$registry_container" >&2 || true
      fail "this host did not receive its ACL tokens within $token_seconds s; see the agent's log above"
    }
    sleep 0.3
  done
  for service in registrator distributed_app distributed_client agent; do
    [[ $service != agent ]] || has_network || continue
    store_token "$service" docker exec -u 10001 "$registry_container"
  done
  use_credentials
}

# Copies a token from the agent's data directory to the volume of its program. COMMAND runs a program that can read the directory.
store_token() { # SERVICE COMMAND...
  # As the Compose files have it: programs with Docker's socket have the users of the host.
  local project_name volume=${1#distributed_}-credentials owner=10001 users=--userns=host
  project_name=$(docker inspect --format '{{index .Config.Labels "com.docker.compose.project"}}' "$registry_container")
  [[ $1 != distributed_* ]] || users=''
  # Only the host itself may say where it is in the private network.
  [[ $1 != agent ]] || volume=network-credentials owner=0
  docker volume create --label "com.docker.compose.project=$project_name" --label "com.docker.compose.volume=$volume" \
    "${project_name}_$volume" >/dev/null || fail "could not create the volume $volume"
  "${@:2}" cat "/data/security/tokens/$1" </dev/null |
    docker run --rm -i --network none $users --user 0 -v "${project_name}_$volume:/credentials" --entrypoint sh rollcall/registry -c \
      'umask 077 && cat >/credentials/new && [ -s /credentials/new ] && chown -R "$1:$1" /credentials && sync /credentials/new &&
       mv /credentials/new /credentials/token && sync /credentials' sh "$owner" ||
    fail "could not store the ACL token for $1"
}

# Runs once the tokens are there: a program does not start without its own.
use_credentials() {
  ! is_secure || return 0
  compose_file=${compose_file:-compose.yml}:secure.yml
  { env_read "$env_file" && env_write "$env_file" COMPOSE_FILE "$compose_file"; } || fail 'cannot write compose/.env'
  say "wrote compose/.env: COMPOSE_FILE=$compose_file"
}

# Makes a join token for two hosts, valid for a day. Without the management token `host_token` is "-", with which join.sh asks for one.
make_host_token() {
  host_token=-
  [[ -n $management ]] || return 0
  # Compose may have replaced the registry's container.
  registry_container=$(container_of registry)
  host_token=$(CONSUL_HTTP_TOKEN=$management docker exec -u 10001 -e CONSUL_HTTP_TOKEN "$registry_container" \
    registry secure join-token -token-only -uses=2 -ttl=24h) || host_token=-
}

# Only a run that has the management token can create the token, so other hosts do not gain any permission.
save_deploy_token() {
  local operator_token=${management:-${CONSUL_HTTP_TOKEN:-}}
  is_secure && [[ -n $operator_token ]] || return 0
  { [[ -n $found ]] && cluster save-deploy-token "$name"; } || [[ -z $management ]] ||
    say 'no token for "docker rollcall" was created; set CONSUL_HTTP_TOKEN to the management token when you run "docker rollcall connect"'
}
