/** Warnings about the host's firewall, each with the command for the firewall that the host has. Pure. */
import type { KernelState } from '../kernel-state.ts'

type Firewall = Pick<KernelState, 'rules' | 'nftChains'>

export function blockedListenerText(address: string, port: number, kernel: Firewall): string {
  return `a firewall blocks DNS queries from containers: the listener at ${address}:${port} does not respond, so containers cannot resolve the names of containers on other hosts. ${allowCommand(address, port, kernel)}`
}

export function unreadableTableTexts({ unreadableTables }: Pick<KernelState, 'unreadableTables'>): string[] {
  return unreadableTables.map(
    (table) =>
      `iptables cannot read the ${table} table: a rule in this table was added with nft. "iptables-save" skips the table, and Docker may fail to update it. Find the rule with "nft -a list table ip ${table}", move the rule to a separate nftables table, and delete the original with "nft delete rule ip ${table} CHAIN handle NUMBER"`,
  )
}

function allowCommand(address: string, port: number, { rules, nftChains }: Firewall): string {
  const hasChain = (name: string) => rules.filter.includes(`-N ${name}`)
  const forEach = (command: string) => `for each in udp tcp; do ${command}; done`
  if (rules.filter.some((rule) => rule.startsWith('-A ufw-before-input ')))
    return `As root, run: ufw allow to ${address} port ${port}`
  if (hasChain('INPUT_ZONES') || nftChains.some(({ table }) => table === 'firewalld')) {
    const rule = `rule family=ipv4 destination address=${address} port port=${port} protocol=$each accept`
    const open = forEach(`firewall-cmd --permanent --zone=$zone --add-rich-rule="${rule}"`)
    return `As root, run: for zone in docker $(firewall-cmd --get-default-zone); do ${open}; done; firewall-cmd --reload`
  }
  // A packet must pass every input chain. In the family `ip`, the chains named INPUT are those of iptables.
  const inputs = nftChains.filter(
    ({ family, name, hook, type }) =>
      hook === 'input' && type === 'filter' && (family === 'inet' || (family === 'ip' && name !== 'INPUT')),
  )
  const word = (text: string) => (/^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`)
  const commands = inputs.map(({ family, table, name }) =>
    forEach(`nft insert rule ${family} ${word(table)} ${word(name)} ip daddr ${address} $each dport ${port} accept`),
  )
  const usesIptables = inputs.length === 0 || rules.filter.some((rule) => rule.startsWith('-A INPUT '))
  if (usesIptables) commands.push(forEach(`iptables -I INPUT -d ${address} -p $each --dport ${port} -j ACCEPT`))
  return `Add these rules to your firewall configuration, and apply them now as root: ${commands.join('; ')}`
}
