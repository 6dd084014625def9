/** Questions to DNS, as pages ask them. `dns/inquiries.ts` answers. */

export interface DnsInquiry {
  /** `web`, `web.service.consul` or an address. */
  name: string
  /** '': A, or PTR for an address. */
  type: string
  transport: 'udp' | 'tcp'
}

/** What a name is about; in lower case. `datacenter`: another one. */
export type DnsSubject =
  | { kind: 'service'; service: string; tag: string | undefined; datacenter?: string; onlySrv?: true }
  | { kind: 'node'; node: string; datacenter?: string }
  | { kind: 'query'; query: string; datacenter?: string }
  | { kind: 'address' | 'reverse' | 'emptyNonTerminal' | 'unknown' | 'outside' }

export interface DnsAnswer {
  /** As it was asked, with the dot at its end. */
  name: string
  type: string
  about: DnsSubject
  /** Undefined: only other servers can answer. */
  response: { rcode: string; isTruncated: boolean; records: string[]; lines: string[] } | undefined
  /** Others know more: the whole answer, or the addresses behind an alias. */
  needsOthers: boolean
  /** When others were asked for this answer; wall clock. */
  askedAt: number | undefined
  /** Of the service that the name is about: why each is in the answer or left out. */
  instances: DnsInstance[]
}

interface DnsInstance {
  node: string
  id: string
  /** `address:port` */
  where: string
  answered: boolean
  /** `question`: it asks for another tag or kind of address. `address`: it is none. `room`: the answer has enough without it. */
  leftOutBy?: 'check' | 'question' | 'address' | 'room'
  why: string
}

export interface WebDns {
  /** Asks no other server. A string says what is wrong with the question. */
  answer(inquiry: DnsInquiry): Promise<DnsAnswer | string>
  /** Asks recursors and other datacenters; `answer` then has what they said. */
  ask(inquiry: DnsInquiry): Promise<void>
}
