export type Name = readonly string[]
export declare const headerLength = 12
export declare const ownQueryId = 21059
export declare const types: {
  readonly A: 1
  readonly NS: 2
  readonly CNAME: 5
  readonly SOA: 6
  readonly PTR: 12
  readonly TXT: 16
  readonly AAAA: 28
  readonly SRV: 33
  readonly OPT: 41
  readonly IXFR: 251
  readonly AXFR: 252
  readonly ANY: 255
}
export declare const classes: {
  readonly IN: 1
  readonly ANY: 255
}
export declare const opcodes: {
  readonly QUERY: 0
}
export declare const rcodes: {
  readonly NOERROR: 0
  readonly FORMERR: 1
  readonly SERVFAIL: 2
  readonly NXDOMAIN: 3
  readonly NOTIMP: 4
  readonly REFUSED: 5
  readonly BADVERS: 16
}
export interface Question {
  name: Name
  type: number
  class: number
}
export type RecordData =
  | {
      type: 'A'
      address: string
    }
  | {
      type: 'AAAA'
      address: string
    }
  | {
      type: 'CNAME' | 'NS' | 'PTR'
      target: Name
    }
  | {
      type: 'SRV'
      priority: number
      weight: number
      port: number
      target: Name
    }
  | {
      type: 'TXT'
      texts: readonly string[]
    }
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
  | {
      type: 'other'
      code: number
      octets: string
    }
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
  rcode: number
  questions: readonly Question[]
  answers: readonly ResourceRecord[]
  authority: readonly ResourceRecord[]
  additional: readonly ResourceRecord[]
  edns: Edns | undefined
}
export type Transport = 'udp' | 'tcp'
export declare function record(name: Name, ttl: number, data: RecordData): ResourceRecord
export interface RecursorQuery {
  question: Question
  recursionDesired: boolean
  checkingDisabled: boolean
  authenticData?: boolean
  edns: Omit<Edns, 'version'> | undefined
}
export declare function queryMessage(asking: RecursorQuery, id: number): Message
