/**
 * DNS messages (RFC 1035, 2782, 3596, 6891, 7871) as plain values. `codec.ts` encodes and decodes them.
 *
 * Labels and texts on the wire are octets, not characters. In `dns/`, "octets" in a string means one character (0 to 255) per
 * octet, so that names are cheap to compare and to concatenate, and no octet is lost.
 */

/** Labels from the left, each 1 to 63 octets, together with their length octets at most 254; [] is the root. */
export type Name = readonly string[]

/** A packet shorter than this has no complete header, and perhaps no id to reply to. */
export const headerLength = 12

/** The id of the queries of Rollcall's own commands, which `missing-names.ts` does not count. Any flag would change their answers. */
export const ownQueryId = 0x5243

/** Numbers of record types and of types that exist in questions only. */
export const types = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  OPT: 41,
  IXFR: 251,
  AXFR: 252,
  ANY: 255,
} as const

export const classes = { IN: 1, ANY: 255 } as const

export const opcodes = { QUERY: 0 } as const

/** Response codes: RFC 1035 §4.1.1 and, for BADVERS, RFC 6891 §9. */
export const rcodes = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
  BADVERS: 16,
} as const

export interface Question {
  name: Name
  type: number
  class: number
}

/** Addresses are texts as in the catalog; decoded IPv6 addresses have the form of RFC 5952. */
export type RecordData =
  | { type: 'A'; address: string }
  | { type: 'AAAA'; address: string }
  | { type: 'CNAME' | 'NS' | 'PTR'; target: Name }
  | { type: 'SRV'; priority: number; weight: number; port: number; target: Name }
  /** Character strings of at most 255 octets each. */
  | { type: 'TXT'; texts: readonly string[] }
  | {
      type: 'SOA'
      nameServer: Name
      mailbox: Name
      serial: number
      refresh: number
      retry: number
      expire: number
      minimum: number
    }
  /** Any other type, undecoded. */
  | { type: 'other'; code: number; octets: string }

/** A DNS record; `ttl` is in seconds. */
export interface ResourceRecord {
  name: Name
  class: number
  ttl: number
  data: RecordData
}

export interface EdnsOption {
  code: number
  octets: string
}

/** The OPT pseudo-record (RFC 6891). `size`: the largest UDP payload that the sender accepts, in octets. */
export interface Edns {
  size: number
  version: number
  dnssec: boolean
  options: readonly EdnsOption[]
}

export interface Message {
  id: number
  response: boolean
  opcode: number
  authoritative: boolean
  truncated: boolean
  recursionDesired: boolean
  recursionAvailable: boolean
  authenticData: boolean
  checkingDisabled: boolean
  /** The response code, twelve bits: the upper eight are in OPT and are lost without it. */
  rcode: number
  questions: readonly Question[]
  answers: readonly ResourceRecord[]
  authority: readonly ResourceRecord[]
  /** The additional records without OPT, which is in `edns`. */
  additional: readonly ResourceRecord[]
  edns: Edns | undefined
}

/** UDP: one message per packet; TCP: up to 65,535 octets after their length. */
export type Transport = 'udp' | 'tcp'

/** A record of the Internet class. */
export function record(name: Name, ttl: number, data: RecordData): ResourceRecord {
  return { name, class: classes.IN, ttl, data }
}

/** A question, with the parts of the client's message that a recursor needs. */
export interface RecursorQuery {
  question: Question
  recursionDesired: boolean
  checkingDisabled: boolean
  /** AD: the client understands the AD bit of the reply (RFC 6840 §5.7). */
  authenticData?: boolean
  /** The client's own EDNS, since it gets the reply unchanged. Undefined: no EDNS, 512 octets. */
  edns: Omit<Edns, 'version'> | undefined
}

/** A query as a resolver sends it, with EDNS version 0. */
export function queryMessage(asking: RecursorQuery, id: number): Message {
  const { question, recursionDesired, checkingDisabled, authenticData = false, edns } = asking
  return {
    id,
    response: false,
    opcode: opcodes.QUERY,
    authoritative: false,
    truncated: false,
    recursionDesired,
    recursionAvailable: false,
    authenticData,
    checkingDisabled,
    rcode: rcodes.NOERROR,
    questions: [question],
    answers: [],
    authority: [],
    additional: [],
    edns: edns && { ...edns, version: 0 },
  }
}
