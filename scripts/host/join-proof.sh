# Sourced by scripts/join.sh, which defines `say`, `name`, `dns_bind`, `family`, `found`, `firewalled` and `table`.
#
#   prove_names    has a container of this host look up the name of another host, and says what it found

prove_names() {
  local other
  other=$(awk -v name="$name" '$3 == "alive" && $1 != name && !found { print $1; found = 1 }' <<<"$table")
  [[ -n $other && -n $found && -z $firewalled ]] || return 0
  if ! probe registrator bridge resolve "$dns_bind" "$other.node.consul" "$family"; then
    say "a container on $name asked $dns_bind for $other.node.consul, and got no address; \"registry doctor\" looks for the reason"
  else
    say "names work: a container on $name asked for $other.node.consul, and got $answer"
  fi
}
