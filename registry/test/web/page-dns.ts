/** DNS for pages that are read without an agent: with Consul's defaults and without recursors. */
import { dnsDefaults, dnsSettings } from '../../src/dns/dns-options.ts'
import { Inquiries } from '../../src/dns/explain/inquiries.ts'
import type { SingleNode } from '../api/single-node.ts'

export function pageDns({ surface, options: { clock, log } }: SingleNode, surfaceOfPage = surface): Inquiries {
  const settings = dnsSettings(dnsDefaults)
  const leader = () => surfaceOfPage.leader()
  return new Inquiries({ agent: surfaceOfPage, leader, settings, recursors: undefined, clock, log })
}
