/** Prints commands for this host's firewall. The agent's problem `dns-blocked` has the same commands. */
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { print, say } from '../host/terminal.ts'
import { command } from '../lib/command.ts'
import { containerPorts } from '../lib/container-ports.ts'

const hasUfw = (): boolean => /^ENABLED=yes/m.test(textOf('/etc/ufw/ufw.conf'))
const isActive = (unit: string): boolean => command`systemctl is-active --quiet ${unit}`.succeeds()

export function sayFirewallRules({ dnsBind, hasNetwork, networkPorts, file }: Installation): void {
  const ports = ['53', ...(hasNetwork ? [networkPorts.dns, networkPorts.listener] : [])]
  const advice = `to allow traffic from Docker's networks, including DNS queries to ${dnsBind} (TCP and UDP: ${ports.join(', ')}), run this as root`
  // Without the network process, nothing opens the ports that containers publish.
  const forInterfaces = (allowAll: string, allowPorts: (protocol: string, list: string) => string): string => {
    const commands = Object.entries(containerPorts(file.values)).map(([protocol, list]) => allowPorts(protocol, list))
    return `  for each in docker0 br-+ rollcall+; do ${hasNetwork ? commands.join('; ') : allowAll}; done`
  }
  const ufw = forInterfaces(
    'ufw allow in on $each',
    (protocol, list) => `ufw allow in on $each proto ${protocol} to any port ${list}`,
  )
  const iptables = forInterfaces(
    'iptables -I INPUT -i $each -j ACCEPT',
    (protocol, list) => `iptables -I INPUT -i $each -p ${protocol} -m multiport --dports ${list} -j ACCEPT`,
  )
  if (hasUfw()) say(`${advice}:\n${ufw}`)
  // Names no interface, because Docker does not start if another zone has its bridge.
  else if (isActive('firewalld'))
    say(
      `${advice}:\n  for each in docker $(firewall-cmd --get-default-zone); do for port in ${ports.join(' ')}; do firewall-cmd --permanent --zone=$each --add-rich-rule="rule family=ipv4 destination address=${dnsBind} port port=$port protocol="{tcp,udp}' accept'; done; done; firewall-cmd --reload`,
    )
  else {
    say(`${advice}, and add the rules to your firewall configuration so that they survive a reboot:`)
    // A packet must pass every input chain.
    const [first = 'ip filter INPUT', ...others] = denyingChains()
    for (const chain of [first, ...others])
      print(
        chain === 'ip filter INPUT'
          ? iptables
          : `  for each in docker0 'br-*' 'rollcall*'; do nft insert rule ${chain} iifname "$each" accept; done`,
      )
  }
}

/** The network process has opened the ports that containers publish, and the firewall's own rules may name only the fixed ports. */
export function sayRulesWithoutNetwork(host: Installation): void {
  if (!hasUfw() && !denyingChains().includes('ip filter INPUT')) return
  say("warning: without the private network, the firewall may block containers from this host's published ports")
  sayFirewallRules(host)
}

/** "FAMILY TABLE CHAIN" for each input chain of nftables that denies IPv4 traffic by default. */
function denyingChains(): string[] {
  const { ok, text } = command`nft list ruleset`.run()
  // Only root can read the rules. The sample configurations of distributions use this name.
  if (!ok) return isActive('nftables') ? ['inet filter input'] : []
  const denies = (chain: string): boolean =>
    chain.includes('type filter hook input') &&
    /policy drop;|^\s*(counter packets \d+ bytes \d+ )?(drop|reject)/m.test(chain)
  return text.split(/^\s*table /m).flatMap((table) => {
    const [name] = /^(ip|inet) \S+/.exec(table) ?? []
    return name
      ? table
          .split(/^\s*chain /m)
          .filter(denies)
          .map((chain) => `${name} ${chain.split(' ')[0]}`)
      : []
  })
}

export function sayVrrpRule(isUfwConfigured: boolean): void {
  if (hasUfw() && !isUfwConfigured) {
    say(
      'the entry hosts must exchange VRRP. Run this as root with the address of each other entry host: ufw allow proto vrrp from ADDRESS',
    )
    say(
      'ufw before 0.36.2 rejects that command. In that case, add "-A ufw-before-input -p 112 -s ADDRESS -j ACCEPT" to /etc/ufw/before.rules, above COMMIT, and run: ufw reload',
    )
  } else if (isActive('firewalld'))
    say(
      'the entry hosts must exchange VRRP. Run this as root: firewall-cmd --permanent --add-protocol=vrrp && firewall-cmd --reload',
    )
}
