# shellcheck shell=bash disable=SC2016,SC2154
# Sourced by scripts/join.sh, which defines `say` and `dns_bind`: the commands that let containers through this host's firewall.
# The problem dns-blocked (registry/src/diagnosis/problems/docker-host-problems.ts) has the same commands.

say_firewall_rule() {
  local ports=53 advice chains chain
  ! has_network || ports+=" ${env_values[NETWORK_DNS_PORT]:-8654} ${env_values[NETWORK_LISTENER_PORT]:-8656}"
  advice="to allow traffic from Docker's networks, including DNS queries to $dns_bind (TCP and UDP: ${ports// /, }), run this as root"
  if grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf; then
    say "$advice:"
    echo '  for each in docker0 br-+ rollcall+; do ufw allow in on $each; done'
  elif systemctl is-active --quiet firewalld 2>/dev/null; then
    say "$advice:"
    # Names no interface: Docker does not start if another zone has its bridge.
    echo "  for each in docker \$(firewall-cmd --get-default-zone); do for port in $ports; do firewall-cmd --permanent --zone=\$each" \
      "--add-rich-rule=\"rule family=ipv4 destination address=$dns_bind port port=\$port protocol=\"{tcp,udp}' accept'; done; done; firewall-cmd --reload"
  else
    say "$advice, and add the rules to your firewall configuration so that they survive a reboot:"
    # A packet must pass every input chain.
    chains=$(denying_chains)
    while read -r chain; do
      if [[ $chain == 'ip filter INPUT' ]]; then
        echo '  for each in docker0 br-+ rollcall+; do iptables -I INPUT -i $each -j ACCEPT; done'
      else
        echo "  for each in docker0 'br-*' 'rollcall*'; do nft insert rule $chain iifname \"\$each\" accept; done"
      fi
    done <<<"${chains:-ip filter INPUT}"
  fi
}

# Prints "FAMILY TABLE CHAIN" for each input chain of nftables that denies IPv4 traffic by default.
denying_chains() {
  local rules
  if ! rules=$(PATH=$PATH:/usr/sbin:/sbin nft list ruleset 2>/dev/null); then
    # Only root can read the rules. The sample configurations of distributions use this name.
    ! systemctl is-active --quiet nftables 2>/dev/null || echo 'inet filter input'
    return
  fi
  awk '
    $1 == "table" { table = $2 " " $3 }
    $1 == "chain" { chain = table " " $2; isInput = 0 }
    /type filter hook input/ && table ~ /^(ip|inet) / { isInput = 1 }
    isInput && /policy drop;|^[ \t]*(counter packets [0-9]+ bytes [0-9]+ )?(drop|reject)/ && !seen[chain]++ { print chain }' <<<"$rules"
}
