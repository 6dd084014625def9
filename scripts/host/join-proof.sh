# Sourced by scripts/join.sh, which defines `say`, `name`, `dns_bind`, `family`, `found`, `firewalled` and `table`.
#
#   prove_names    has a container of this host look up the name of another host, and says what it found

prove_names() {
  local other address
  other=$(awk -v name="$name" '$3 == "alive" && $1 != name && !found { print $1; found = 1 }' <<<"$table")
  [[ -n $other && -n $found && -z $firewalled ]] || return 0
  # Retries for some seconds: the leader registers a host a moment after it has joined.
  address=$(docker run --rm --no-healthcheck --entrypoint node rollcall/registrator -e '
    const [server, name, family] = process.argv.slice(1)
    const resolver = new (require("dns").promises.Resolver)({ timeout: 1000, tries: 1 })
    resolver.setServers([server])
    const ask = (left) => resolver[`resolve${family}`](name).then(([address]) => console.log(address), () => left > 0 && setTimeout(ask, 500, left - 1))
    ask(20)' "$dns_bind" "$other.node.consul" "$family" 2>/dev/null) || true
  if [[ -z $address ]]; then
    say "a container on $name asked $dns_bind for $other.node.consul, and got no address; \"registry doctor\" looks for the reason"
  else
    say "names work: a container on $name asked for $other.node.consul, and got $address"
  fi
}
