/** Required fields and Consul's defaults of configuration entries. Having no effect, entries are not cross-checked. */
import { configKinds } from '../../../agent/acl/config-permissions.ts'
import { BadRequest, Refused, TooLarge } from '../../../errors.ts'
import { escaped } from '../../../formats/encode-json.ts'
import type { ConfigEntryDefinition } from '../../../model.ts'
import { type IntentionSource, intentionsKind } from '../../../store/intentions.ts'
import { bodyLimitDefault } from '../../body.ts'
import { expectWellFormed } from '../../json/service-fields.ts'
import type { EntryFields } from './config-entry-fields.ts'

/** The fixed name of each kind that has only one entry. */
const onlyNames: Readonly<Record<string, string>> = { 'proxy-defaults': 'global', mesh: 'mesh' }

const proxyParts = { TransparentProxy: {}, MeshGateway: {}, Expose: {} }
/** Consul's defaults, on which clients rely. */
const defaults: Readonly<Record<string, EntryFields>> = {
  'service-defaults': proxyParts,
  'proxy-defaults': { Config: null, ...proxyParts },
  mesh: { TransparentProxy: { MeshDestinationsOnly: false } },
}

/** @param fields the result of `entryFields` @throws BadRequest in Consul's words */
export function entryName({ Kind: kind, Name }: EntryFields): { kind: string; name: string } {
  if (typeof kind !== 'string') throw new BadRequest('Payload does not contain a kind/Kind key at the top level')
  if (!configKinds.has(kind)) throw new BadRequest(`invalid config entry kind: ${kind}`)
  return { kind, name: String(Name || (onlyNames[kind] ?? '')) }
}

/** @param fields the result of `entryFields` @throws as `entryName`; Refused in Consul's words */
export function entryDefinition(fields: EntryFields): ConfigEntryDefinition {
  const { kind, name } = entryName(fields)
  const { Kind, Name, CreateIndex, ModifyIndex, ...rest } = fields
  const only = onlyNames[kind] ?? name
  if (name !== only) throw new Refused(`invalid name (${JSON.stringify(name)}), only "${only}" is supported`)
  if (kind === 'exported-services' && name !== 'default') throw new Refused('exported-services Name must be "default"')
  if (name === '') throw new Refused('Name is required')
  for (const field of ['Namespace', 'Partition']) expectDefault(field, rest[field])
  for (const [field, value] of Object.entries(defaults[kind] ?? {})) rest[field] ??= value
  if (kind === intentionsKind) rest.Sources = rankedSources(name, (rest.Sources ?? []) as IntentionSource[])
  return { kind, name, json: JSON.stringify({ Kind, ...(kind !== 'mesh' && { Name: name }), ...rest }) }
}

/** Leaves room for the indexes that a response adds, so that a client can write back the entry that it has read. */
const entryBytesMax = bodyLimitDefault - 100

const bytesOf = ({ json }: ConfigEntryDefinition): number => Buffer.byteLength(escaped(json))

export const isOversized = (entry: ConfigEntryDefinition): boolean => bytesOf(entry) > entryBytesMax

/** A stored entry that exceeds the limit, as from a snapshot, may stay or shrink. @param known the stored entry @throws TooLarge, BadRequest */
export function expectStorable(entry: ConfigEntryDefinition, known: ConfigEntryDefinition | undefined): void {
  if (known === undefined) expectWellFormed(entry.name)
  if (!isOversized(entry) || (known !== undefined && bytesOf(entry) <= bytesOf(known))) return
  throw new TooLarge(
    `the ${entry.kind} entry ${JSON.stringify(entry.name)} would have ${bytesOf(entry)} bytes, and the limit is ${entryBytesMax}; remove or shorten a part of the entry`,
  )
}

/** Entries of two namespaces would replace each other. @throws Refused */
export function expectDefault(field: string, value: unknown): void {
  if (!value || value === 'default') return
  throw new Refused(
    `${field} must be "default", got ${JSON.stringify(value)}: namespaces and partitions are not supported`,
  )
}

/** The complaint about the name of a source or destination, if there is one. */
export function nameError(field: string, name: string | undefined): string | undefined {
  if (!name) return `${field} must be set`
  if (name !== '*' && name.includes('*')) return `${field}: wildcard character '*' cannot be used with partial values`
  return undefined
}

export const isAction = (action: unknown): boolean => action === 'allow' || action === 'deny'

/** The sources with their precedence, the highest first. */
function rankedSources(destination: string, sources: readonly IntentionSource[]): IntentionSource[] {
  const refuse = (error: string | false | undefined) => {
    if (error) throw new Refused(error)
  }
  refuse(nameError('Name', destination))
  refuse(sources.length === 0 && 'At least one source is required')
  const seen = new Set<string>()
  const ranked = sources.map((source, at) => {
    const { Name, Peer, Action, Permissions, Type } = source
    const location = `Sources[${at}]`
    refuse(nameError(`${location}.Name`, Name))
    for (const field of ['Namespace', 'Partition']) expectDefault(`${location}.${field}`, Reflect.get(source, field))
    if (Permissions?.length) refuse(Action && `${location}.Action must be omitted if Permissions are specified`)
    else refuse(!isAction(Action) && `${location}.Action must be set to 'allow' or 'deny'`)
    refuse(Type && Type !== 'consul' && `${location}.Type must be set to 'consul'`)
    const key = JSON.stringify([Name, Peer ?? ''])
    refuse(seen.has(key) && `${location} defines ${JSON.stringify(Name)} more than once`)
    seen.add(key)
    return { ...source, Precedence: (destination === '*' ? 6 : 9) - (Name === '*' ? 1 : 0), Type: 'consul' }
  })
  return ranked.sort((one, other) => other.Precedence - one.Precedence)
}
