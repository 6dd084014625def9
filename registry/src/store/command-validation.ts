/** Validates the parts of a command, which may come from any sender. All functions throw BadRequest. */
import { BadRequest } from '../errors.ts'

export type Fields = Record<string, unknown>

export function validateNode(fields: Fields): void {
  for (const field of ['id', 'name', 'address', 'datacenter']) expectText(fields[field], `node.${field}`)
  expectTexts(fields.taggedAddresses, 'node.taggedAddresses')
  expectTexts(fields.meta, 'node.meta')
}

export function validateService(fields: Fields): void {
  for (const field of ['id', 'name', 'address']) expectText(fields[field], `service.${field}`)
  for (const tag of expectList(fields.tags, 'service.tags')) expectText(tag, 'tag')
  expectInteger(fields.port, 'service.port')
  if (fields.taggedAddresses !== null) {
    for (const each of Object.values(expectRecord(fields.taggedAddresses, 'service.taggedAddresses'))) {
      const address = expectRecord(each, 'service.taggedAddresses')
      expectText(address.address, 'service.taggedAddresses.address')
      expectInteger(address.port, 'service.taggedAddresses.port')
    }
  }
  expectTexts(fields.meta, 'service.meta')
  const weights = expectRecord(fields.weights, 'service.weights')
  expectInteger(weights.passing, 'service.weights.passing')
  expectInteger(weights.warning, 'service.weights.warning')
  expectBoolean(fields.enableTagOverride, 'service.enableTagOverride')
  const { socketPath = '', ports = [], locality } = fields
  expectText(socketPath, 'service.socketPath')
  for (const each of expectList(ports, 'service.ports')) {
    const { name, port, isDefault } = expectRecord(each, 'service.ports')
    expectText(name, 'service.ports.name')
    expectInteger(port, 'service.ports.port')
    expectBoolean(isDefault, 'service.ports.isDefault')
  }
  if (locality === undefined) return
  for (const field of ['region', 'zone']) expectText(expectRecord(locality, 'service.locality')[field], field)
}

export function validateCheck(fields: Fields): void {
  for (const field of ['id', 'name', 'status', 'notes', 'output', 'serviceId', 'type']) {
    expectText(fields[field], `check.${field}`)
  }
  for (const field of ['interval', 'timeout']) expectText(fields[field] ?? '', `check.${field}`)
  expectJson(expectRecord(fields.definition, 'check.definition'), 'check.definition', 0)
}

export function validateSession(fields: Fields): void {
  expectUuid(fields.id)
  for (const field of ['name', 'node', 'ttl']) expectText(fields[field], `session.${field}`)
  if (!Number.isInteger(fields.lockDelay))
    throw malformedField('session.lockDelay', 'whole nanoseconds', fields.lockDelay)
  if (!Number.isFinite(fields.lasts) || (fields.lasts as number) < 0) {
    throw malformedField('session.lasts', 'a duration', fields.lasts)
  }
  if (fields.behavior !== 'release' && fields.behavior !== 'delete') {
    throw malformedField('session.behavior', 'release or delete', fields.behavior)
  }
  for (const field of ['nodeChecks', 'serviceChecks', 'checks']) {
    if (fields[field] === null) continue
    for (const each of expectList(fields[field], `session.${field}`)) expectText(each, `session.${field}`)
  }
}

export function validateAutopilot(fields: Fields): void {
  for (const field of ['cleanupDeadServers', 'disableUpgradeMigration'])
    expectBoolean(fields[field], `autopilot.${field}`)
  for (const field of ['redundancyZoneTag', 'upgradeVersionTag']) expectText(fields[field], `autopilot.${field}`)
  for (const field of ['lastContactThreshold', 'serverStabilizationTime']) {
    if (!Number.isFinite(fields[field])) throw malformedField(`autopilot.${field}`, 'a duration', fields[field])
  }
  for (const field of ['maxTrailingLogs', 'minQuorum']) {
    if (!Number.isInteger(fields[field]) || (fields[field] as number) < 0) {
      throw malformedField(`autopilot.${field}`, 'a whole number from 0', fields[field])
    }
  }
}

export function validateNodeCoordinate(fields: Fields): void {
  expectText(fields.node, 'node')
  expectText(fields.segment, 'segment')
  validateCoordinate(expectRecord(fields.coordinate, 'coordinate'))
}

/** Expects eight dimensions and finite numbers only: every agent computes distances with it. */
function validateCoordinate(fields: Fields): void {
  const vector = expectList(fields.vector, 'coordinate.vector')
  if (vector.length !== 8) throw malformedField('coordinate.vector', 'a vector of 8 dimensions', vector)
  const numbers = [...vector, fields.error, fields.adjustment, fields.height]
  for (const each of numbers) if (!Number.isFinite(each)) throw malformedField('coordinate', 'finite numbers', each)
}

export function validatePreparedQuery(fields: Fields): void {
  expectUuid(fields.id)
  for (const field of ['name', 'session', 'token']) expectText(fields[field], `query.${field}`)
  if (fields.tokenHash !== undefined) expectText(fields.tokenHash, 'query.tokenHash')
  const template = expectRecord(fields.template, 'query.template')
  for (const field of ['type', 'regexp']) expectText(template[field], `query.template.${field}`)
  expectBoolean(template.removeEmptyTags, 'query.template.removeEmptyTags')
  validatePreparedQueryService(expectRecord(fields.service, 'query.service'))
  expectText(expectRecord(fields.dns, 'query.dns').ttl, 'query.dns.ttl')
}

export function validatePreparedQueryService(fields: Fields): void {
  for (const field of ['service', 'near']) expectText(fields[field], `query.service.${field}`)
  for (const field of ['onlyPassing', 'connect']) expectBoolean(fields[field], `query.service.${field}`)
  const failover = expectRecord(fields.failover, 'query.service.failover')
  expectInteger(failover.nearest, 'query.service.failover.nearest')
  const lists: [unknown, string][] = [
    [failover.datacenters, 'failover.datacenters'],
    [fields.ignoreCheckIds, 'ignoreCheckIds'],
    [fields.tags, 'tags'],
  ]
  for (const [value, field] of lists) {
    if (value === null) continue
    for (const each of expectList(value, `query.service.${field}`)) expectText(each, `query.service.${field}`)
  }
  expectTexts(fields.nodeMeta, 'query.service.nodeMeta')
  expectTexts(fields.serviceMeta, 'query.service.serviceMeta')
}

/** A UUID in lower case, the form in which sessions and prepared queries are stored. */
export function expectUuid(id: unknown): void {
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(expectText(id, 'id')))
    throw malformedField('id', 'a UUID', id)
}

export function expectRecord(value: unknown, what: string): Fields {
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) {
    throw malformedField(what, 'a record', value)
  }
  return value as Fields
}

export function expectList(value: unknown, what: string): unknown[] {
  if (!Array.isArray(value)) throw malformedField(what, 'a list', value)
  return value
}

export function expectText(value: unknown, what: string): string {
  if (typeof value !== 'string') throw malformedField(what, 'a string', value)
  return value
}

/** A record of texts, or null. */
function expectTexts(value: unknown, what: string): void {
  if (value !== null) for (const each of Object.values(expectRecord(value, what))) expectText(each, what)
}

function expectInteger(value: unknown, what: string): void {
  if (!Number.isSafeInteger(value)) throw malformedField(what, 'a whole number', value)
}

export function expectIndex(value: unknown, what: string): void {
  if (!Number.isSafeInteger(value) || (value as number) < 0) throw malformedField(what, 'an index', value)
}

export function expectShortText(value: unknown, what: string, lengthMax: number): string {
  const text = expectText(value, what)
  if (text.length > lengthMax) throw malformedField(what, `at most ${lengthMax} characters`, value)
  return text
}

export function expectFew<Item>(items: Item[], max: number, what: string): Item[] {
  if (items.length > max) throw malformedField(what, `at most ${max}`, items.length)
  return items
}

export function expectBoolean(value: unknown, what: string): void {
  if (typeof value !== 'boolean') throw malformedField(what, 'true or false', value)
}

/** Plain JSON values. The depth is limited because the bytes may come from any sender. */
function expectJson(value: unknown, what: string, depth: number): void {
  if (depth > 32) throw new BadRequest(`malformed command: ${what} is nested too deeply`)
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return
  const parts = Array.isArray(value) ? value : Object.values(expectRecord(value, what))
  for (const part of parts) expectJson(part, what, depth + 1)
}

export function malformedField(what: string, expected: string, received: unknown): BadRequest {
  return new BadRequest(`malformed command: expected ${what} to be ${expected}, received ${excerpt(received)}`)
}

export function excerpt(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.length > 80 ? `${value.slice(0, 80)}…` : value)
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'a list' : 'a record'
  return String(value)
}
