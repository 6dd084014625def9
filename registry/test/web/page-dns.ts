/** DNS for pages that are read without an agent: with Consul's defaults and without recursors. */
import { dnsDefaults, dnsSettings } from '../../src/dns/dns-options.ts'
import { Inquiries } from '../../src/dns/explain/inquiries.ts'
import type { SingleNode } from '../api/single-node.ts'

export function pageDns({ api, options: { clock, log } }: SingleNode, pageApi = api): Inquiries {
  const settings = dnsSettings(dnsDefaults)
  const leader = () => pageApi.leader()
  return new Inquiries({ agent: pageApi, leader, settings, recursors: undefined, clock, log })
}
