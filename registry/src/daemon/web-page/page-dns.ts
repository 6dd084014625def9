/** DNS for questions that people ask on the web page, with the settings of the port, whether that is open or not. */
import type { Agent } from '../../agent/agent.ts'
import type { AgentConfig } from '../../config/agent-config.ts'
import { agentDnsOptions } from '../../config/agent-dns-options.ts'
import { dnsSettings } from '../../dns/dns-options.ts'
import type { Inquiries } from '../../dns/explain/inquiries.ts'
import { RecursorClient } from '../../dns/recursors/recursor-client.ts'
import type { NodeIo } from '../../io/node.ts'
import type { WebDns } from '../../web/web-dns.ts'

/** @param closers gets a function that ends questions to recursors */
export function pageDns(config: AgentConfig, agent: Agent, io: NodeIo, closers: (() => Promise<unknown>)[]): WebDns {
  const client = new RecursorClient()
  closers.push(async () => client.close())
  // Loaded at the first question, as is the page itself.
  let opened: Promise<Inquiries> | undefined
  const open = async () => {
    const { Inquiries } = await import('../../dns/explain/inquiries.ts')
    const settings = dnsSettings(agentDnsOptions(config))
    const { clock, log } = io
    const recursors = client.recursors(settings, io)
    return new Inquiries({ agent: agent.dns, leader: () => agent.leader(), settings, recursors, clock, log })
  }
  const inquiries = () => {
    opened ??= open()
    return opened
  }
  return {
    answer: async (inquiry) => (await inquiries()).answer(inquiry),
    ask: async (inquiry) => (await inquiries()).ask(inquiry),
  }
}
