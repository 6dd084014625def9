# Sourced by scripts/join.sh and scripts/leave.sh: a Traefik for the containers of all hosts (docs/guides/traefik.md).
#
#   settle_traefik    from `traefik` (yes, no, or empty: as it is), `acme_email`, the environment and compose/.env. Fails where it cannot run
#   start_traefik     writes its settings into compose/.env, and starts, replaces or removes its containers
#   remove_traefik    removes the containers. Certificates stay in their volume
#
# It is no service of the Compose project: the private network, which it joins, is made by one of those. In a protected cluster it has
# this host's token for programs that only look for services, so that no management token is needed.

traefik_container=rollcall-traefik traefik=''
unset acme_email
source "$root/scripts/host/entry-point.sh"

# Traefik has one file provider. If the user's options take it, Rollcall cannot add its routes.
has_own_routes() { [[ $(was TRAEFIK_OPTIONS) != *[Pp]roviders.[Ff]ile* ]]; }

settle_traefik() {
  local port who ports=(80)
  [[ -n $traefik || $(was TRAEFIK) != yes ]] || traefik=yes
  if [[ $traefik != yes ]]; then
    [[ -z ${acme_email:-} ]] || fail '--https requires Traefik; add --with traefik'
    ! moves_address || fail '--floating-ip and --entry-hook require Traefik; add --with traefik'
    return 0
  fi
  settle_entry_point
  has_own_routes || ! moves_address ||
    fail "--floating-ip and --entry-hook need Traefik's file provider; remove --providers.file from TRAEFIK_OPTIONS in compose/.env"
  acme_email=${acme_email-$(was ACME_EMAIL)}
  acme_server=${ACME_SERVER:-$(was ACME_SERVER)} acme_ca_file=${ACME_CA_FILE:-$(was ACME_CA_FILE)}
  [[ -z $acme_email || $acme_email =~ ^[^@[:space:]]+@[^@[:space:]]+$ ]] ||
    fail "--https: expected an email address for your Let's Encrypt account, received \"$acme_email\""
  [[ -z $acme_ca_file || ($acme_ca_file == /* && -f $acme_ca_file) ]] ||
    fail "ACME_CA_FILE: expected the absolute path of a certificate file, received \"$acme_ca_file\""
  [[ $(was HTTP_BIND) != 127.* || -n $tunnel ]] ||
    fail "Traefik runs in a container, so it cannot reach the agent at HTTP_BIND=$(was HTTP_BIND); set HTTP_BIND=$dns_bind in compose/.env"
  [[ -z $acme_email ]] || ports+=(443)
  for port in "${ports[@]}"; do
    who=$(holder "$port") || true
    # Docker lists a container for a port that it has inside, too.
    if [[ $who != *"$traefik_container"* ]] && is_taken tcp "$port" any; then
      fail "${who:-another process} is using port $port, which Traefik needs; stop it, or run Traefik on another host"
    fi
  done
}

remove_traefik() {
  remove_entry_point
  docker rm -fv "$traefik_container" >/dev/null 2>&1 || true
}

# Sets `options` for Docker, `flags` for Traefik, and the address of the `agent`.
describe_traefik() {
  local acme=--certificatesresolvers.letsencrypt.acme challenges=web
  agent=$(was HTTP_BIND)
  [[ -n $agent && $agent != 0.0.0.0 ]] && ! is_in_tunnel || agent=$dns_bind
  options=(--restart unless-stopped -p 80:80 -e SERVICE_IGNORE=1 --security-opt no-new-privileges:true --log-driver json-file --log-opt max-size=10m)
  # Without the last flag each service of the cluster would get a route, databases included.
  flags=(--entrypoints.web.address=:80 --providers.consulcatalog.{"endpoint.address=$(url_host "$agent"):8500",watch=true,exposedbydefault=false})
  # Traefik must start without a quorum, drop a failed host soon, and accept connections until a floating address has left.
  flags+=(--providers.{consulcatalog.stale=true,providersthrottleduration=200ms} --serverstransport.forwardingtimeouts.dialtimeout=2s
    --entrypoints.web.transport.lifecycle.requestacceptgracetimeout=1s)
  ! has_own_routes || flags+=(--providers.file.{filename=/rollcall-routes.yml,watch=false} --entrypoints.web.http.middlewares=rollcall-retry@file)
  if is_secure; then
    options+=(-v "${project:-compose}_client-credentials:/credentials:ro" -e CONSUL_HTTP_TOKEN_FILE=/credentials/token)
  fi
  [[ -n $acme_email ]] || return 0
  options+=(-p 443:443 -v "${project:-compose}_traefik-acme:/acme")
  if has_own_routes; then
    # On its own entry point, which is not published, Traefik's router for challenges would outrank the relay.
    challenges=acme
    options+=(-e ENTRY_HTTPS=yes)
    flags+=(--entrypoints.{acme.address=127.0.0.1:8099,websecure.http.middlewares=rollcall-retry@file,web.http.redirections.entrypoint.priority=2000000000})
  fi
  flags+=(--entrypoints.web.http.redirections.entrypoint.to=websecure
    --entrypoints.websecure.{address=:443,asdefault=true,http.tls.certresolver=letsencrypt,transport.lifecycle.requestacceptgracetimeout=1s}
    "$acme".{"email=$acme_email",storage=/acme/acme.json,"httpchallenge.entrypoint=$challenges"} ${acme_server:+"$acme.caserver=$acme_server"})
  [[ -z $acme_ca_file ]] || options+=(--security-opt label=disable -v "$acme_ca_file:/acme-ca.pem:ro" -e LEGO_CA_CERTIFICATES=/acme-ca.pem)
}

start_traefik() {
  local options flags agent more image key output token
  if [[ $traefik == no ]]; then
    update_settings TRAEFIK '' FLOATING_IP '' ENTRY_HOOK ''
    remove_traefik
    say_kept_hook
    say 'Traefik has been removed from this host'
  fi
  [[ $traefik == yes ]] || return 0
  update_settings TRAEFIK yes ACME_EMAIL "$acme_email" ACME_SERVER "$acme_server" ACME_CA_FILE "$acme_ca_file" \
    FLOATING_IP "$floating_ip" ENTRY_HOOK "${entry_hook:+yes}"
  describe_traefik
  read -ra more <<<"$(was TRAEFIK_OPTIONS)"
  image=$(was TRAEFIK_IMAGE)
  image=${image:-traefik:v3}
  docker image inspect "$image" >/dev/null 2>&1 || output=$(patiently "pulling $image" docker pull -q "$image" 2>&1) ||
    fail "could not pull the image $image: $(tail -n 1 <<<"$output"). To use another image, set TRAEFIK_IMAGE in compose/.env"
  if has_own_routes; then start_proxy_companion "$(url_host "$agent"):8500"; else
    remove_entry_point
    say 'warning: TRAEFIK_OPTIONS uses the file provider, so Rollcall neither checks the sites nor relays challenges for other hosts'
  fi
  # Traefik reads its token once, and a restored cluster gives a new one.
  token=$(docker exec -u 10001 "$(container_of registry)" cat /data/security/tokens/distributed_client 2>/dev/null) || true
  if ! runs_with "$traefik_container" "$image" "${options[@]}" "${flags[@]}" "${more[@]}" "$(has_network && echo network)" "$token" \
    "$(<"$root/compose/traefik-routes.yml")"; then
    ! has_network || await_network || fail 'Traefik needs the private network, which is not ready; run this script again when it is ready'
    stop_floating_address
    docker rm -fv "$traefik_container" >/dev/null 2>&1 || true
    [[ -z $acme_email ]] || docker volume create --label "com.docker.compose.project=${project:-compose}" --label com.docker.compose.volume=traefik-acme \
      "${project:-compose}_traefik-acme" >/dev/null
    output=$({
      docker create --name "$traefik_container" --label "rollcall.settings=$key" "${options[@]}" "$image" "${flags[@]}" "${more[@]}" &&
        docker cp "$root/compose/traefik-routes.yml" "$traefik_container:/rollcall-routes.yml" &&
        { ! has_own_routes || docker network connect "$proxy_network" "$traefik_container"; } &&
        { ! has_network || docker network connect rollcall "$traefik_container"; } && docker start "$traefik_container"
    } 2>&1 >/dev/null) || fail "Traefik did not start: $output"
  fi
  await_traefik
  start_floating_address
  await_entry_hook
  [[ -n $entry_hook ]] || say_kept_hook
  if [[ -n $floating_ip ]]; then
    say "Traefik serves the websites of all hosts at $floating_ip, which moves to a healthy entry host; their domain names must lead to that address"
  elif [[ -n $entry_hook ]]; then
    say 'Traefik serves the websites of all hosts, and one healthy entry host runs the entry hook'
  elif [[ -n $acme_email ]]; then
    say "Traefik serves the websites of all hosts over HTTPS; their domain names must resolve to this host, and ports 80 and 443 must be reachable"
  else
    say "Traefik serves the websites of all hosts at http://$(url_host "$(outer_address)"); to enable HTTPS, add \"--https you@example.com\""
  fi
  [[ ,$(was REGISTRATOR_LABELS), == *,traefik,* ]] ||
    say 'Traefik labels of containers on this host are ignored; set REGISTRATOR_LABELS=traefik,prometheus in compose/.env, then run this script again'
}

# Traefik ends at once when it gets an option that it does not know.
await_traefik() {
  local deadline=$((SECONDS + 60))
  until docker run --rm --network "container:$traefik_container" --no-healthcheck --entrypoint bash rollcall/registrator -c ': </dev/tcp/127.0.0.1/80' 2>/dev/null; do
    if ((SECONDS >= deadline)) || [[ $(docker inspect --format '{{.State.Restarting}}' "$traefik_container") == true ]]; then
      docker logs --tail 3 "$traefik_container" >&2 || true
      fail 'Traefik is not listening on port 80; see its log above'
    fi
    sleep 0.3
  done
}
