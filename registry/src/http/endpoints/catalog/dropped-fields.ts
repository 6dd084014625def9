/** Logs, once for each field, the fields of an accepted registration that the catalog does not keep. */

import type { EndpointCall } from '../../endpoint.ts'

type Row = 'node' | 'service' | 'check'

const ofEnterprise = ['Namespace', 'Partition', 'PeerName']
const neverKept: Readonly<Record<Row, readonly string[]>> = {
  node: [...ofEnterprise, 'Locality'],
  service: [...ofEnterprise, 'Kind', 'Proxy', 'Connect', 'AI'],
  check: [...ofEnterprise, 'ExposedPort', 'Definition.SessionName'],
}

/** Members that hold rows, by their names in lower case. */
const rowsByName = new Map<string, Row>([
  ['node', 'node'],
  ['service', 'service'],
  ['check', 'check'],
  ['checks', 'check'],
])

const said = () => new Set<string>()

/** @param body as it was sent @param row the kind of its top level; operations of a transaction name their own */
export function logDroppedFields(call: EndpointCall, body: unknown, row: Row): void {
  for (const [kind, path] of givenFields(body, row)) {
    const field = neverKept[kind].find((name) => name.toLowerCase() === path)
    const subject = `the ${kind} field ${field}`
    if (field === undefined || call.once(said).has(subject)) continue
    call.once(said).add(subject)
    call.services.log('warn', 'agent', `ignored ${subject} in a registration: Rollcall does not use it`)
  }
}

/** Names, in lower case, of the fields that have a value. */
function* givenFields(value: unknown, row: Row, prefix = ''): Generator<[Row, string]> {
  if (typeof value !== 'object' || value === null) return
  for (const [key, member] of Object.entries(value)) {
    const name = key.toLowerCase().replaceAll('_', '')
    const inner = Array.isArray(value) ? row : rowsByName.get(name)
    if (inner !== undefined) yield* givenFields(member, inner)
    else if (name === 'definition') yield* givenFields(member, row, 'definition.')
    else if (hasValue(member)) yield [row, prefix + name]
  }
}

/** Clients send zero values at every depth, and `default` for the only namespace and partition. */
function hasValue(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Boolean(value) && value !== 'default'
  return Object.values(value).some(hasValue)
}
