/** The DNS options of this agent, from its configuration. */
import { type DnsOptions, dnsDefaults } from '../dns/dns-options.ts'
import type { Millis } from '../model.ts'
import type { AgentConfig } from './agent-config.ts'
import { tableSettings } from './table-settings.ts'

export function agentDnsOptions(config: AgentConfig): DnsOptions {
  const { allowStale, ...dns } = config.dns
  const seconds = (millis: Millis) => Math.floor(millis / 1000)
  return {
    ...dnsDefaults,
    ...dns,
    ...tableSettings(config),
    domain: config.domain,
    alternateDomain: config.alternateDomain,
    datacenter: config.datacenter,
    nodeTtl: seconds(dns.nodeTtl),
    serviceTtl: Object.fromEntries(Object.entries(dns.serviceTtl).map(([name, ttl]) => [name, seconds(ttl)])),
    maxStale: allowStale ? dns.maxStale : -1,
    recursors: config.recursors,
  }
}
