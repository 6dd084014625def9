/** Addresses of nodes and services in other datacenters, for agents with `translate_wan_addrs`. */

interface WanAddresses {
  ipv4: string
  ipv6: string
  /** The address for callers that accept both families. As in Consul, a family's tagged address precedes `wan`. */
  any: string
}

/** @param tagged returns the tagged address of that name */
export function wanAddresses(own: string, tagged: (tag: string) => string | undefined): WanAddresses {
  const wan = tagged('wan') ?? own
  const ipv4 = tagged('wan_ipv4') ?? tagged('lan_ipv4') ?? ''
  const ipv6 = tagged('wan_ipv6') ?? tagged('lan_ipv6') ?? ''
  return { ipv4: ipv4 || wan, ipv6: ipv6 || wan, any: ipv6 || ipv4 || wan }
}
