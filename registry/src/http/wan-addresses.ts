/** Replaces the addresses in answers from other datacenters with their WAN addresses (`translate_wan_addrs`). */
import type { ForwardedResponse } from '../agent/agent-api.ts'
import { wanAddresses } from '../agent/datacenters/wan-addresses.ts'
import { encode, indented } from '../formats/encode-json.ts'

type Row = Record<string, unknown>
/** Tagged addresses: strings for a node, address and port for a service. */
type Tagged = Record<string, string | { Address: string; Port: number }> | null

/** @param datacenter the local one: the result of a prepared query may come from it */
export function withWanAddresses(answer: ForwardedResponse, datacenter: string): ForwardedResponse {
  if (answer.status !== 200) return answer
  const text = Buffer.from(answer.body).toString()
  const value = JSON.parse(text)
  if (value?.Datacenter === datacenter) return answer
  const json = encode(toWanAddresses(value))
  return { ...answer, body: Buffer.from(text.endsWith('\n') ? `${indented(json)}\n` : json) }
}

/** Translates a row of any of these answers, or a value that contains rows. */
export function toWanAddresses<Json>(value: Json): Json
export function toWanAddresses(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toWanAddresses)
  if (typeof value !== 'object' || value === null) return value
  const row: Row = { ...value }
  for (const inner of ['Node', 'Service', 'Nodes'])
    if (typeof row[inner] === 'object') row[inner] = toWanAddresses(row[inner])
  // Services are a list, or a map by id.
  if (Array.isArray(row.Services)) row.Services = toWanAddresses(row.Services)
  else if (row.Services)
    row.Services = Object.fromEntries(Object.entries(row.Services).map(([id, each]) => [id, toWanAddresses(each)]))
  for (const prefix of ['', 'Service']) {
    const tagged = row[`${prefix}TaggedAddresses`] as Tagged | undefined
    const own = row[`${prefix}Address`]
    if (typeof own !== 'string') continue
    const at = (tag: string) => {
      const found = tagged?.[tag]
      return typeof found === 'object' ? found.Address : found
    }
    row[`${prefix}Address`] = wanAddresses(own, at).any
    const wan = tagged?.wan
    if (typeof wan === 'object' && wan.Port !== 0) row[`${prefix}Port`] = wan.Port
  }
  return row
}
