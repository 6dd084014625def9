/** The part of ASN.1's DER encoding (ITU-T X.690) that certificates need. Reads only keys and certificates that Node has parsed. */
import { BadRequest } from '../errors.ts'

export const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  objectId: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const

export function encode(tag: number, ...contents: (Uint8Array | readonly number[] | string)[]): Buffer {
  const content = Buffer.concat(contents.map((each) => Buffer.from(each)))
  const length = digits(content.length, 256)
  const header = content.length < 0x80 ? [tag, ...length] : [tag, 0x80 | length.length, ...length]
  return Buffer.concat([Buffer.from(header), content])
}

export const sequence = (...elements: Buffer[]): Buffer => encode(tags.sequence, ...elements)

/** @param text such as `2.5.4.3` */
export function objectId(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number)
  const arcs = [first * 40 + second, ...rest].map((arc) =>
    digits(arc, 128).map((digit, at, { length }) => (at < length - 1 ? digit | 0x80 : digit)),
  )
  return encode(tags.objectId, ...arcs)
}

const digits = (value: number, base: number): number[] =>
  value < base ? [value] : [...digits(Math.floor(value / base), base), value % base]

export interface DerElement {
  tag: number
  content: Buffer
  /** The whole element, with its tag and length. */
  bytes: Buffer
}

/** The first element of the bytes. */
export function decode(bytes: Buffer): DerElement {
  const [tag = 0, first = 0] = bytes
  const start = first < 0x80 ? 2 : 2 + (first & 0x7f)
  const end = start + (first < 0x80 ? first : bytes.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0))
  if (first === 0x80 || end > bytes.length) throw new BadRequest('the certificate is damaged: expected DER encoding')
  return { tag, content: bytes.subarray(start, end), bytes: bytes.subarray(0, end) }
}

/** An absent optional element has no children. */
export function childrenOf(element: DerElement | undefined): DerElement[] {
  const children: DerElement[] = []
  for (let rest = element?.content; rest?.length;) {
    const child = decode(rest)
    children.push(child)
    rest = rest.subarray(child.bytes.length)
  }
  return children
}
