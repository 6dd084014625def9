/**
 * Configuration entries in `state.bin`. Consul refuses an archive with a kind of entry that it does not know, and skips a field.
 * So each entry is whole in a field of ours, in the record of a table's index, and a copy for Consul follows as far as 1.8 knows
 * it: seven kinds, and intentions in its own records, which later versions convert.
 */
import { pack } from 'msgpackr/pack'
import { BadRequest, Refused } from '../../../errors.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import { MessagePackDecoder } from '../../../formats/message-pack-decoder.ts'
import { isRecord } from '../../../lib/values.ts'
import type { ConfigEntry, ConfigEntryDefinition, RaftIndexes } from '../../../model.ts'
import { type IntentionSource, intentionsIn, intentionsKind } from '../../../store/intentions.ts'
import { JsonFields } from '../../json/decode-json.ts'
import { timeShape } from '../acl/acl-shapes.ts'
import { type EntryFields, entryFields, fieldType, mapValues, nanosecondsOf } from '../mesh/config-entry-fields.ts'
import { entryDefinition } from '../mesh/config-entry-rules.ts'
import { goTime, millisOf } from './acl-records.ts'

export const configRecordKinds = { intention: 12, tableIndex: 16, entry: 22 } as const

const copiedKinds = /^(?:service-(?:defaults|resolver|router|splitter)|proxy-defaults|(?:ingress|terminating)-gateway)$/

export function* configRecords(
  entries: readonly ConfigEntry[],
  digest: (text: string) => string,
  stamps: (row: RaftIndexes) => { ModifyIndex: unknown },
): Generator<[kind: number, record: unknown]> {
  for (const entry of entries.toSorted((one, other) => one.modifyIndex - other.modifyIndex)) {
    const record = { Key: 'config-entries', Value: stamps(entry).ModifyIndex, RollcallEntry: entry.json }
    yield [configRecordKinds.tableIndex, record]
  }
  for (const entry of entries.filter(({ kind }) => copiedKinds.test(kind))) {
    const fields = { ...consulFields(JSON.parse(entry.json), ''), ...stamps(entry) }
    // The record is bytes with two values, and `proxy-defaults` is bytes once more.
    const Entry = entry.kind === 'proxy-defaults' ? Buffer.from(pack(fields)) : fields
    yield [configRecordKinds.entry, Buffer.concat([pack(entry.kind), pack({ Entry })])]
  }
  for (const { entry, source } of intentionsIn(entries)) {
    if (source.Peer) continue
    const time = (text = '') => goTime(Math.max(0, parseRfc3339(text) ?? 0))
    const madeId = digest(`${source.Name}\0${entry.name}`).replace(
      /^(.{8})(.{4})(.{4})(.{4})(.{12}).*/,
      '$1-$2-$3-$4-$5',
    )
    const record = {
      ID: /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(source.LegacyID ?? '') ? source.LegacyID : madeId,
      SourceNS: 'default',
      SourceName: source.Name,
      DestinationNS: 'default',
      DestinationName: entry.name,
      // These records have no `Permissions`, and `allow` would allow more.
      SourceType: 'consul',
      Action: source.Action || 'deny',
      Precedence: source.Precedence,
      Description: source.Description ?? '',
      Meta: source.LegacyMeta ?? {},
      CreatedAt: time(source.LegacyCreateTime),
      UpdatedAt: time(source.LegacyUpdateTime),
    }
    yield [configRecordKinds.intention, { ...record, ...stamps(entry) }]
  }
}

/** The fields for Consul. Fields without a known type are kept only if they are texts. */
function consulFields(fields: EntryFields, parent: string): EntryFields {
  return mapValues(fields, (value, name) => {
    const path = `${parent}.${name}`
    const inner = (each: unknown) => consulFields(each as EntryFields, path)
    if (value === null) return undefined
    switch (fieldType(path)) {
      case undefined:
        return typeof value === 'string' ? value : undefined
      case 'object':
        return inner(value)
      case 'objects':
        return (value as unknown[]).map(inner)
      case 'namedObjects':
        return mapValues(value as EntryFields, inner)
      case 'anything':
        return withoutNulls(value)
      case 'duration':
        return BigInt(nanosecondsOf(value) ?? 0)
      default:
        return value
    }
  })
}

/** Consul crashes on a null in `Config`. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((each) => each !== null).map(withoutNulls)
  return isRecord(value) ? mapValues(value, withoutNulls) : (value ?? undefined)
}

/** An entry, or a description of what was left out. */
type Restored = ConfigEntryDefinition | string

/** Turns the records of `configRecordKinds` into entries. */
export class ConfigRecordReader {
  /** The archive is ours: the copies for Consul are skipped. */
  #isOwn = false
  /** Intentions of Consul 1.8, by destination. */
  readonly #sources = new Map<string, IntentionSource[]>()

  /** @throws for a record that makes no sense */
  read(kind: number, record: unknown): Restored | undefined {
    if (kind === configRecordKinds.tableIndex) {
      const own = new JsonFields(record, 'IndexEntry').text('RollcallEntry')
      this.#isOwn ||= own !== ''
      return own === '' ? undefined : definitionOf(JSON.parse(own))
    }
    if (this.#isOwn) return undefined
    if (kind === configRecordKinds.entry) return definitionOf(consulEntry(record as Uint8Array))
    const fields = new JsonFields(record, 'Intention')
    const destination = fields.text('DestinationName')
    // Consul 1.8 stores any namespace, and without its Enterprise edition such an intention never counts.
    if (![fields.text('SourceNS'), fields.text('DestinationNS')].every((name) => name === 'default')) {
      return 'intentions in other namespaces'
    }
    const sources = this.#sources.get(destination) ?? []
    this.#sources.set(destination, sources)
    sources.push({
      Name: fields.text('SourceName'),
      Action: fields.text('Action'),
      Description: fields.text('Description'),
      LegacyID: fields.text('ID'),
      LegacyMeta: fields.textMap('Meta') ?? {},
      LegacyCreateTime: timeShape(millisOf(fields, 'CreatedAt')),
      LegacyUpdateTime: timeShape(millisOf(fields, 'UpdatedAt')),
    })
    return undefined
  }

  /** The entries that were gathered from several records. */
  finish(): Restored[] {
    return [...this.#sources].map(([Name, Sources]) =>
      definitionOf(withoutZeros({ Kind: intentionsKind, Name, Sources }, '')),
    )
  }
}

/** An entry without effect is no reason to refuse a backup. */
function definitionOf(fields: EntryFields): Restored {
  try {
    return entryDefinition(entryFields(fields))
  } catch (error) {
    if (!(error instanceof BadRequest || error instanceof Refused)) throw error
    return `configuration entries (${error.message})`
  }
}

const isTime = (name: string) => /^Legacy\w+Time$/.test(name)

function consulEntry(record: Uint8Array): EntryFields {
  const values = new MessagePackDecoder((name, depth) => (depth === 0 ? name === 'Entry' : depth === 3 && isTime(name)))
  values.add(record)
  const Kind = values.next()
  const { Entry } = values.next() as EntryFields
  if (Entry instanceof Uint8Array) values.add(Entry)
  const { Hash, Status, ...fields } = (Entry instanceof Uint8Array ? values.next() : Entry) as EntryFields
  return { ...withoutZeros(fields, ''), Kind }
}

/** Fields in which a 0 was set on purpose. */
const givenZeros = /\.(?:Weight|Enforcing\w+|Limits\.\w+)$/

/** A record has every field of its kind, also those that nobody has set. */
function withoutZeros(fields: EntryFields, parent: string): EntryFields {
  return mapValues(fields, (value, name) => {
    const path = `${parent}.${name}`
    const type = fieldType(path)
    const inner = (each: unknown) => (isRecord(each) ? withoutZeros(each, path) : each)
    if (!value) return value === 0 && givenZeros.test(path) ? 0 : undefined
    // Consul stores such numbers with 32 bits.
    if (type === 'number') return Number(Number(value).toPrecision(7))
    if (value instanceof Uint8Array) return timeShape(millisOf(new JsonFields(fields, 'Entry'), name))
    if (Array.isArray(value)) return value.map(inner)
    if (!isRecord(value)) return value
    const isUsers = type === 'namedTexts' || type === 'anything'
    const kept = isUsers ? value : type === 'namedObjects' ? mapValues(value, inner) : withoutZeros(value, path)
    return Object.keys(kept).length > 0 ? kept : undefined
  })
}
