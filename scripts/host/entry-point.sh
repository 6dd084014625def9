# shellcheck shell=bash disable=SC2034,SC2154
# Sourced by scripts/host/traefik.sh: the containers beside Traefik (registrator/src/entry/, docs/reference/entry-point.md).
#
#   settle_entry_point         from `floating_ip` and `entry_hook` (unset: as they are). Fails for invalid values
#   start_proxy_companion      starts or replaces the container that relays challenges, checks the sites and runs the hook
#   start_floating_address     starts, replaces or removes the container of keepalived
#   remove_entry_point         removes both containers, their network and their services
#   entry_options_for NUMBER   adds the options that make another host an entry host to `words`, and copies the files that they name

companion_container=rollcall-entry floating_container=rollcall-floating-ip proxy_network=rollcall-proxy
hook_file=$root/compose/entry-hook
# Let's Encrypt issues five identical certificates a week.
entry_hosts_max=3
replaces_hook=''
unset floating_ip entry_hook

moves_address() { [[ -n ${floating_ip:-}${entry_hook:-} ]]; }

settle_entry_point() {
  local octet='(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])' first_line=''
  [[ -z ${floating_ip:-} || -z ${entry_hook:-} ]] ||
    fail '--floating-ip cannot be combined with --entry-hook; use --floating-ip in your own network, and --entry-hook in a cloud'
  shares_entry_point=${floating_ip:-}${entry_hook:-}
  # One way of moving the address replaces the other.
  if ! moves_address; then
    floating_ip=${floating_ip-$(was FLOATING_IP)}
    [[ -n ${entry_hook+set} || $(was ENTRY_HOOK) != yes ]] || entry_hook=$hook_file
  fi
  floating_ip=${floating_ip:-} entry_hook=${entry_hook:-}
  [[ -z $floating_ip || $floating_ip =~ ^($octet\.){3}$octet$ ]] ||
    fail "--floating-ip: expected an IPv4 address without a prefix length, such as 192.168.1.50, received \"$floating_ip\""
  [[ -n $entry_hook ]] || return 0
  [[ -f $entry_hook && -r $entry_hook ]] || fail "--entry-hook: cannot read the file \"$entry_hook\"; expected the path of a script"
  entry_hook=$(realpath -- "$entry_hook")
  [[ $(was ENTRY_HOOK) != yes || $entry_hook -ef $hook_file ]] || replaces_hook=yes
  read -r first_line <"$entry_hook" || true
  [[ $first_line == '#!'* ]] ||
    fail "--entry-hook: $entry_hook must begin with a line such as #!/bin/sh. Save it as UTF-8 without a byte order mark"
  [[ $first_line != *$'\r' ]] || fail "--entry-hook: $entry_hook has Windows line endings; convert it with: sed -i 's/\\r\$//' $entry_hook"
}

# Sets `entry_run` to the options of `docker run` up to the command of entry.mjs.
describe_entry_program() { # IMAGE AGENT OPTION...
  entry_run=(--read-only --tmpfs /tmp --tmpfs /run --cap-drop ALL --security-opt no-new-privileges:true --security-opt label=disable
    --no-healthcheck --log-driver json-file --log-opt max-size=10m -e "CONSUL_HTTP_ADDR=$2" -e "ROLLCALL_HOST=${env_values[NODE_NAME]:-}" "${@:3}")
  # Root must read the token of another user.
  [[ $1 == registrator ]] || entry_run+=(--userns host --cap-add DAC_OVERRIDE)
  if is_secure; then
    entry_run+=(--userns host -v "${project:-compose}_registrator-credentials:/credentials:ro" -e CONSUL_HTTP_TOKEN_FILE=/credentials/token)
  fi
  entry_run+=(--entrypoint /usr/local/bin/init "rollcall/$1" 'INT TERM'
    node --disable-sigusr1 --max-semi-space-size=1 --optimize-for-size /usr/local/lib/rollcall/entry.mjs)
}

describe_floating_program() { describe_entry_program entry 127.0.0.1:8400 --network host --cap-add NET_ADMIN --cap-add NET_RAW; }

# Succeeds if the container runs with these settings. Sets `key` to their hash.
runs_with() { # CONTAINER IMAGE SETTING...
  key=$({ echo "${*:3}" && docker image inspect --format '{{.Id}}' "$2"; } | sha256sum | cut -c1-64)
  [[ $(docker inspect --format '{{.State.Status}} {{index .Config.Labels "rollcall.settings"}}' "$1" 2>/dev/null) == "running $key" ]]
}

start_entry_container() { # NAME ARGUMENT...
  local output
  output=$(docker run -d --name "$1" --restart unless-stopped --label "rollcall.settings=$key" "${entry_run[@]}" "${@:2}" 2>&1) ||
    fail "$1 did not start: $output"
}

# Lets the program finish its work.
remove_entry_container() { { docker stop "$1" && docker rm -v "$1"; } >/dev/null 2>&1 || true; } # NAME

withdraw_service() { # NAME
  local token=()
  ! is_secure || token=(-e CONSUL_HTTP_TOKEN_FILE=/data/security/tokens/registrator)
  docker exec -u 10001 "${token[@]}" "$(container_of registry)" registry services deregister "-id=$1" >/dev/null 2>&1 || true
}

start_proxy_companion() { # AGENT
  local image=registrator more=() entry_run key
  docker network inspect "$proxy_network" >/dev/null 2>&1 || docker network create --label rollcall.settings= "$proxy_network" >/dev/null
  if [[ -n $entry_hook ]]; then
    [[ $entry_hook -ef $hook_file ]] || write_file "$hook_file" 700 cat "$entry_hook" || fail 'cannot write compose/entry-hook'
    image=entry more=(-v "$hook_file:/entry-hook:ro" -e ENTRY_HOOK=/entry-hook -e "ROLLCALL_ADDRESS=$(outer_address)")
  fi
  describe_entry_program "$image" "$1" --network "$proxy_network" -e "ENTRY_HTTPS=${acme_email:+yes}" "${more[@]}"
  ! runs_with "$companion_container" "rollcall/$image" "${entry_run[@]}" "$([[ -z $entry_hook ]] || sha256sum <"$hook_file")" || return 0
  remove_entry_container "$companion_container"
  start_entry_container "$companion_container" proxy
}

# The copy may be the user's only one.
say_kept_hook() { [[ ! -e $hook_file ]] || say "kept the unused entry hook, which may contain a secret. To delete it: rm $(printf %q "$hook_file")"; }

await_entry_hook() {
  local output
  [[ -n $entry_hook ]] || return 0
  output=$(patiently 'waiting for the entry hook' docker exec "$companion_container" node /usr/local/lib/rollcall/entry.mjs await-hook 2>&1) ||
    fail "${output##*$'\n'}. Traefik was started anyway. See \"docker logs $companion_container\", correct the hook, then run this script again with --entry-hook"
  # Another host may have taken over with the old hook, so that the new hook has not run yet.
  [[ -z $replaces_hook ]] ||
    output=$(patiently 'trying the new entry hook' docker exec "$companion_container" node /usr/local/lib/rollcall/entry.mjs try-hook 2>&1) ||
    fail "$(tail -n 5 <<<"$output"). Correct the hook, then run this script again with --entry-hook"
}

check_floating_address() {
  local entry_run output
  [[ -n $floating_ip ]] || return 0
  describe_floating_program
  output=$(docker run --rm "${entry_run[@]}" check-address "$floating_ip" 2>&1) ||
    fail "--floating-ip: $output. Then run this script again"
}

# Another host takes the address without a failed request.
stop_floating_address() {
  local entry_run address
  address=$(docker inspect --format '{{index .Config.Labels "rollcall.floating-ip"}}' "$floating_container" 2>/dev/null) || return 0
  [[ -n $address ]] || return 0
  remove_entry_container "$floating_container"
  describe_floating_program
  docker run --rm "${entry_run[@]}" release-address "$address" >/dev/null 2>&1 || true
}

start_floating_address() {
  local entry_run key
  if [[ -z $floating_ip ]]; then
    stop_floating_address
    withdraw_service "$floating_container"
    return
  fi
  describe_floating_program
  ! runs_with "$floating_container" rollcall/entry "${entry_run[@]}" "$floating_ip" || return 0
  stop_floating_address
  entry_run=(--label "rollcall.floating-ip=$floating_ip" "${entry_run[@]}")
  start_entry_container "$floating_container" floating-ip "$floating_ip"
  if grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf; then
    say 'the entry hosts must exchange VRRP. Run this as root with the address of each other entry host: ufw allow proto vrrp from ADDRESS'
  elif systemctl is-active --quiet firewalld 2>/dev/null; then
    say 'the entry hosts must exchange VRRP. Run this as root: firewall-cmd --permanent --add-protocol=vrrp && firewall-cmd --reload'
  fi
}

entry_containers() { docker ps -a --filter "name=^/?($companion_container|$floating_container)\$" --format '{{.Names}}'; }

remove_entry_point() {
  docker network inspect "$proxy_network" >/dev/null 2>&1 || [[ -n $(entry_containers) ]] || return 0
  stop_floating_address
  remove_entry_container "$companion_container"
  withdraw_service "$floating_container"
  withdraw_service "$companion_container"
  docker network disconnect "$proxy_network" "$traefik_container" >/dev/null 2>&1 || true
  docker network rm "$proxy_network" >/dev/null 2>&1 || true
}

# Also adds to `variables`, which is the environment of that host's scripts/join.sh.
entry_options_for() { # NUMBER
  local folder=${facts[$1 folder]}/compose
  [[ -n ${shares_entry_point:-} ]] && (($1 < entry_hosts_max)) || return 0
  words+=(--with traefik --https "$acme_email")
  variables+=("ACME_SERVER=$acme_server")
  if [[ -n $acme_ca_file ]]; then
    on_host "$1" install -m 644 /dev/stdin "$folder/acme-ca.pem" <"$acme_ca_file" || return
    variables+=("ACME_CA_FILE=$folder/acme-ca.pem")
  fi
  [[ -z $floating_ip ]] || words+=(--floating-ip "$floating_ip")
  [[ -n $entry_hook ]] || return 0
  words+=(--entry-hook "$folder/entry-hook")
  on_host "$1" install -m 700 /dev/stdin "$folder/entry-hook" <"$entry_hook"
}
