# Sourced by scripts/join.sh, which defines `say`, `name`, `dns_bind`, `family`, `found`, `firewalled` and `table`.
#
#   prove_names    has a container of this host look up the name of another host, and says what it found

prove_names() {
  local other
  other=$(awk -v name="$name" '$3 == "alive" && $1 != name && !found { print $1; found = 1 }' <<<"$table")
  [[ -n $other && -n $found && -z $firewalled ]] || return 0
  if ! probe registrator bridge resolve "$dns_bind" "$other.node.consul" "$family"; then
    say "DNS test failed: a container on $name could not resolve $other.node.consul through $dns_bind; run \"registry doctor\" to find the cause"
  else
    say "DNS works: a container on $name resolved $other.node.consul to $answer"
  fi
}
