/** The command that asks an agent the same question from its host. */
import type { DnsFacts } from '../../../agent/dns-facts.ts'
import { shellWord } from '../../../lib/shell-word.ts'

export function digCommand(name: string, type: string, transport: 'udp' | 'tcp', facts: DnsFacts): string {
  const port = facts.port === 53 || facts.port < 0 ? [] : ['-p', String(facts.port)]
  const args = ['dig', `@${dnsHost(facts)}`, ...port, name, ...(type === 'A' ? [] : [type])]
  return [...args, ...(transport === 'tcp' ? ['+tcp'] : [])].map(shellWord).join(' ')
}

/** The address that this host's containers ask; docker0's for an agent that listens everywhere. */
export function dnsHost({ hosts }: DnsFacts): string {
  const host = hosts.find((each) => /^[\d.]+$|:/.test(each) && each !== '0.0.0.0' && each !== '::')
  return host ?? '172.17.0.1'
}
