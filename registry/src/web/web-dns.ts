/** Questions to DNS, as pages ask them. `dns/explain/inquiries.ts` answers. */

export interface DnsInquiry {
  /** `web`, `web.service.consul` or an address. */
  name: string
  /** The record type; '' means A, or PTR for an address. */
  type: string
  transport: 'udp' | 'tcp'
}

/** The subject of a name, in lower case. `datacenter`: another one. */
export type DnsSubject =
  | { kind: 'service'; service: string; tag: string | undefined; datacenter?: string; onlySrv?: true }
  | { kind: 'node'; node: string; datacenter?: string }
  | { kind: 'query'; query: string; datacenter?: string }
  | { kind: 'address' | 'reverse' | 'emptyNonTerminal' | 'unknown' | 'outside' }

export interface DnsAnswer {
  /** The name as it was asked, with the trailing dot. */
  name: string
  type: string
  about: DnsSubject
  /** The response; undefined if only other servers can answer. */
  response: { rcode: string; isTruncated: boolean; records: string[]; lines: string[] } | undefined
  /** Other servers are needed, for the whole answer or for the addresses behind an alias. */
  needsOthers: boolean
  /** When other servers were asked for this answer; wall clock. */
  askedAt: number | undefined
  /** The instances of the service in the name, each with why it is in the answer or left out. */
  instances: DnsInstance[]
}

interface DnsInstance {
  node: string
  id: string
  /** `address:port` */
  where: string
  answered: boolean
  /** `question`: it asks for another tag or kind of address. `address`: it is none. `room`: the answer has enough without it. */
  leftOutBy?: 'check' | 'question' | 'address' | 'suspicion' | 'room'
  why: string
}

export interface WebDns {
  /** Asks no other server. A string says what is wrong with the question. */
  answer(inquiry: DnsInquiry): Promise<DnsAnswer | string>
  /** Asks recursors and other datacenters; `answer` then has what they said. */
  ask(inquiry: DnsInquiry): Promise<void>
}
