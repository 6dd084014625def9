/** The DNS options of this agent, from its configuration. */
import { type DnsOptions, dnsDefaults } from '../../dns/dns-options.ts'
import type { Millis } from '../../model.ts'
import type { AgentConfig } from './agent-config.ts'

export function agentDnsOptions(config: AgentConfig): DnsOptions {
  const { dns } = config
  const seconds = (millis: Millis) => Math.floor(millis / 1000)
  return {
    ...dnsDefaults,
    domain: config.domain,
    alternateDomain: config.alternateDomain,
    datacenter: config.datacenter,
    onlyPassing: dns.onlyPassing,
    nodeTtl: seconds(dns.nodeTtl),
    serviceTtl: Object.fromEntries(Object.entries(dns.serviceTtl).map(([name, ttl]) => [name, seconds(ttl)])),
    udpAnswerLimit: dns.udpAnswerLimit,
    aRecordLimit: dns.aRecordLimit,
    enableTruncate: dns.enableTruncate,
    disableCompression: dns.disableCompression,
    nodeMetaTxt: dns.nodeMetaTxt,
    translateWanAddresses: config.translateWanAddresses,
    soa: dns.soa,
    maxStale: dns.allowStale ? dns.maxStale : -1,
    recursors: config.recursors,
    resolvFiles: dns.resolvFiles,
    recursorStrategy: dns.recursorStrategy,
    recursorTimeout: dns.recursorTimeout,
    queriesPerClient: dns.queriesPerClient,
  }
}
