/** Messages as text: records in the presentation format of RFC 1035 §5.1, section by section as `dig` prints them. */
import { type Message, type RecordData, type ResourceRecord, rcodes, types } from '../../formats/dns/message.ts'
import { textOf } from '../name.ts'

/** `A`, `SRV`; `TYPE99` for one without a name here (RFC 3597 §5). */
export function typeText(type: number): string {
  return Object.entries(types).find(([, number]) => number === type)?.[0] ?? `TYPE${type}`
}

/** Undefined: neither the name of a type nor `TYPE` with a number. */
export function typeFrom(text: string): number | undefined {
  const upper = text.toUpperCase()
  if (Object.hasOwn(types, upper)) return types[upper as keyof typeof types]
  const number = /^TYPE(\d{1,5})$/.exec(upper)?.[1]
  return number === undefined || Number(number) > 65535 ? undefined : Number(number)
}

export function rcodeText(rcode: number): string {
  return Object.entries(rcodes).find(([, number]) => number === rcode)?.[0] ?? `RCODE${rcode}`
}

export function recordText({ name, ttl, data }: ResourceRecord): string {
  const type = data.type === 'other' ? typeText(data.code) : data.type
  return `${textOf(name)} ${ttl} IN ${type} ${dataText(data)}`
}

function dataText(data: RecordData): string {
  switch (data.type) {
    case 'A':
    case 'AAAA':
      return data.address
    case 'CNAME':
    case 'NS':
    case 'PTR':
      return textOf(data.target)
    case 'SRV':
      return `${data.priority} ${data.weight} ${data.port} ${textOf(data.target)}`
    case 'TXT':
      return data.texts.map(quoted).join(' ')
    case 'SOA': {
      const { nameServer, mailbox, serial, refresh, retry, expire, minimum } = data
      return [textOf(nameServer), textOf(mailbox), serial, refresh, retry, expire, minimum].join(' ')
    }
    case 'other':
      return `\\# ${data.octets.length} ${Buffer.from(data.octets, 'latin1').toString('hex')}`
    default:
      return data satisfies never
  }
}

/** Escapes control characters, which a terminal would act upon. */
function quoted(octets: string): string {
  const decimal = (octet: string) => `\\${String(octet.charCodeAt(0)).padStart(3, '0')}`
  return `"${octets.replace(/["\\]/g, '\\$&').replace(/[^\x20-\x7e]/g, decimal)}"`
}

/** The rcode, the flags that matter, and the sections that are not empty. */
export function messageLines(message: Message): string[] {
  const flags = [
    message.authoritative ? 'authoritative' : '',
    message.truncated ? 'truncated' : '',
    message.recursionAvailable ? 'recursion available' : '',
  ].filter((flag) => flag !== '')
  const sections = [
    ['ANSWER', message.answers],
    ['AUTHORITY', message.authority],
    ['ADDITIONAL', message.additional],
  ] as const
  return [
    `;; ${rcodeText(message.rcode)}${flags.length > 0 ? `, ${flags.join(', ')}` : ''}`,
    ...sections.flatMap(([title, records]) =>
      records.length === 0 ? [] : ['', `;; ${title} SECTION:`, ...records.map(recordText)],
    ),
  ]
}
