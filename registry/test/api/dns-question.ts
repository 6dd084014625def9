/** A DNS query as a resolver sends it. */

import { nameFrom } from '../../src/dns/name.ts'
import { encode } from '../../src/formats/dns/codec.ts'
import { type Edns, queryMessage, types } from '../../src/formats/dns/message.ts'

/** @param subnet the client's, as octets of the EDNS option; '' for a query without EDNS */
export function dnsQuestion(text: string, id: number, type: number = types.A, subnet = ''): Uint8Array {
  const name = nameFrom(text)
  if (name === undefined) throw new Error(`expected a name, received "${text}"`)
  const edns: Edns = { size: 1232, version: 0, dnssec: false, options: [{ code: 8, octets: subnet }] }
  const asking = { recursionDesired: true, checkingDisabled: false, edns: subnet === '' ? undefined : edns }
  return encode(queryMessage({ ...asking, question: { name, type, class: 1 } }, id))
}
