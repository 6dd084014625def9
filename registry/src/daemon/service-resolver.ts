/** DNS for the HTTP API, with the token and the settings of the DNS port. */
import type { Agent } from '../agent/agent.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { agentDnsOptions } from '../config/agent-dns-options.ts'
import { agentSources } from '../dns/agent-sources.ts'
import { dnsSettings } from '../dns/dns-options.ts'
import { nameResolution } from '../dns/explain/name-resolution.ts'
import { RecursorClient } from '../dns/recursors/recursor-client.ts'
import type { ResponderOptions } from '../dns/responder.ts'
import type { HttpServices } from '../http/http-options.ts'
import type { NodeIo } from '../io/node.ts'

/** @param closers gets a function that ends queries to recursors */
export function serviceResolver(
  config: AgentConfig,
  agent: Agent,
  io: NodeIo,
  closers: (() => Promise<unknown>)[],
): NonNullable<HttpServices['resolveService']> {
  // The clients of an agent without DNS use the HTTP API, so nothing has to resolve.
  if (config.ports.dns < 0) return async () => ({ Reason: '', OnlyPassing: false })
  const client = new RecursorClient()
  closers.push(async () => client.close())
  let sources: ResponderOptions | undefined
  return (question) => {
    if (sources === undefined) {
      const settings = dnsSettings(agentDnsOptions(config))
      sources = agentSources(agent.dns, settings, client.recursors(settings, io), io)
    }
    return nameResolution(sources, question)
  }
}
