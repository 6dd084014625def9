/**
 * The time to live of every record in our answers, in seconds: how long clients and resolvers may cache it. Records that a recursor
 * found keep theirs, except where an alias of a service leads to them: these get the service's (`answer.ts`).
 */
import type { QueryResult } from '../agent/agent-api.ts'
import { parseDuration } from '../formats/duration.ts'
import type { DnsOptions } from './dns-options.ts'

type TtlOptions = Pick<DnsOptions, 'nodeTtl' | 'serviceTtl' | 'soa'>

/** The TTL of nodes' addresses and texts, name servers, and names made of an address: `dns_config.node_ttl`. */
export function nodeTtl({ nodeTtl }: TtlOptions): number {
  return nodeTtl
}

/** The TTL of instances, `dns_config.service_ttl`: the service's own, that of the longest prefix, or that of `*`. */
export function serviceTtl({ serviceTtl: ttl }: TtlOptions, service: string): number {
  if (typeof ttl === 'number') return ttl
  const name = service.toLowerCase()
  let found = 0
  let length = -1
  for (const [pattern, seconds] of Object.entries(ttl)) {
    const lower = pattern.toLowerCase()
    if (lower === name) return seconds
    if (lower.endsWith('*') && lower.length > length && name.startsWith(lower.slice(0, -1))) {
      found = seconds
      length = lower.length
    }
  }
  return found
}

/** The TTL of instances found by a prepared query: its own `DNS.TTL`, else that of the service. */
export function preparedQueryTtl(options: TtlOptions, { ttl, service }: Pick<QueryResult, 'ttl' | 'service'>): number {
  return ttl === '' ? serviceTtl(options, service) : Math.floor(parseDuration(ttl) / 1000)
}

/** The TTL of negative answers (RFC 2308 §5) and of the zone's own record: `dns_config.soa.min_ttl`. */
export function negativeTtl({ soa }: TtlOptions): number {
  return soa.minttl
}

/** The TTL of reverse (PTR) records. Not configurable, as in Consul. */
export const reverseTtl = 0
