/** Logs, once for each field, the fields of an accepted registration that the catalog does not keep. */

import { newerApiFormat } from '../../../format-versions.ts'
import type { EndpointCall } from '../../endpoint.ts'

type Row = 'node' | 'service' | 'check'

const ofEnterprise = ['Namespace', 'Partition', 'PeerName']
const neverKept: Readonly<Record<Row, readonly string[]>> = {
  node: [...ofEnterprise, 'Locality'],
  service: [...ofEnterprise, 'Kind', 'Proxy', 'Connect', 'AI'],
  check: [...ofEnterprise, 'ExposedPort', 'Definition.SessionName'],
}
/** Fields that the catalog keeps from `newerApiFormat` on. Until then only the agent keeps them. */
const keptLater: Readonly<Record<Row, readonly string[]>> = {
  node: [],
  service: ['Ports', 'SocketPath', 'Locality'],
  check: ['Interval', 'Timeout'],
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
export function logDroppedFields(call: EndpointCall, body: unknown, row: Row, to: 'agent' | 'catalog'): void {
  const isEarly = to === 'catalog' && call.api.view.level < newerApiFormat
  for (const [kind, path] of givenFields(body, row)) {
    const isIt = (name: string) => name.toLowerCase() === path
    const never = neverKept[kind].find(isIt)
    const field = never ?? (isEarly ? keptLater[kind].find(isIt) : undefined)
    const subject = `the ${kind} field ${field}`
    if (field === undefined || call.once(said).has(subject)) continue
    call.once(said).add(subject)
    const reason = never
      ? 'Rollcall does not use it'
      : `it requires data format level ${newerApiFormat}. Register again once "registry operator levels" shows that level`
    call.services.log('warn', 'agent', `ignored ${subject} in a registration: ${reason}`)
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
