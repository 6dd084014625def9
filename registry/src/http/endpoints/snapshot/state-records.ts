/**
 * Reads and writes `state.bin` of Consul 1.8: a header, then records, each a type byte and a map in MessagePack. So we
 * can restore Consul's backups, and Consul ours. Data that only Consul has (certificates, peerings) is skipped; the
 * indexes in an archive are not used.
 */

import { pack } from 'msgpackr/pack'
import type { StatePart } from '../../../agent/agent-api.ts'
import { isNamingScheme } from '../../../api/container-meta.ts'
import { Refused } from '../../../errors.ts'
import { parseDuration } from '../../../formats/duration.ts'
import { MessagePackDecoder } from '../../../formats/message-pack-decoder.ts'
import type {
  AutopilotConfiguration,
  Check,
  KvPair,
  Millis,
  Node,
  NodeCoordinate,
  RaftIndexes,
  Session,
} from '../../../model.ts'
import type { AutopilotRow } from '../../../store/autopilot.ts'
import { emptyValue } from '../../../store/kv/value-encoding.ts'
import type { ReplacementPair, ReplacementRow } from '../../../store/replacement.ts'
import { caseFolded } from '../../../store/table.ts'
import type { StateExport } from '../../../store/view.ts'
import { JsonFields } from '../../json/decode-json.ts'
import { consulCheck, nodeService } from '../../json/response-shapes.ts'
import { meshRefusal } from '../../json/service-fields.ts'
import { registerCommand } from '../catalog/catalog.ts'
import { consulNodeCoordinate } from '../catalog/coordinates.ts'
import { configurationShape } from '../operator.ts'
import { consulQuery, queryDefinition } from '../prepared-queries.ts'
import { consulSession } from '../sessions.ts'
import { aclKinds, aclRecords, aclRow } from './acl-records.ts'
import { ConfigRecordReader, configRecordKinds, configRecords } from './config-records.ts'
import { loginKinds, loginRecords, loginRow } from './login-records.ts'

/** `digest` of `AclApi`. */
type Digest = (text: string) => string

const kinds = { register: 0, pair: 2, session: 3, coordinates: 6, query: 7, autopilot: 9 } as const

/**
 * Records that another cluster does not need: tombstones, parts of large commands, federation states,
 * internal data; and the certificates that every Consul creates, used or not.
 */
const ignoredKinds = new Set([5, 13, 14, 15, 29, 30, 31])
/** Records that are skipped with a warning. */
const unsupportedKinds: Readonly<Record<number, string>> = {
  4: 'legacy ACLs',
}

/** Approximate size of a piece. */
const pieceBytes = 64 * 1024

/**
 * The state in Consul's order: a record comes after those that it refers to.
 * @param digest the function `AclApi.digest`
 */
export function* statePieces(everything: StateExport, digest: Digest): Generator<Uint8Array> {
  const { index, naming, hasDefaultChecks } = everything
  // Consul refuses a record that it does not know, and skips a field.
  let records: Uint8Array[] = [
    pack({
      LastIndex: packableInteger(index),
      ...(naming !== 'image' && { RollcallNaming: naming }),
      ...(hasDefaultChecks && { RollcallDefaultChecks: true }),
    }),
  ]
  let bytes = 0
  for (const [kind, record] of recordsOf(everything, digest)) {
    const packed = pack(record)
    records.push(Buffer.of(kind), packed)
    bytes += packed.length
    if (bytes < pieceBytes) continue
    yield Buffer.concat(records)
    records = []
    bytes = 0
  }
  if (records.length > 0) yield Buffer.concat(records)
}

function* recordsOf(everything: StateExport, digest: Digest): Generator<[kind: number, record: unknown]> {
  const nodes = new Map<string, Node>()
  const register = (node: Node, what: object) => [kinds.register, { ...nodeRecord(node), ...what }] as [number, unknown]
  for (const node of everything.nodes()) {
    nodes.set(caseFolded(node.name), node)
    yield register(node, {})
  }
  const nodeOf = ({ node }: { node: string }) => nodes.get(caseFolded(node)) as Node
  for (const service of everything.services())
    yield register(nodeOf(service), { Service: { ...nodeService(service), ...stamps(service) } })
  for (const check of everything.checks()) yield register(nodeOf(check), { Check: checkRecord(check) })
  for (const coordinate of everything.coordinates()) yield [kinds.coordinates, [consulNodeCoordinate(coordinate)]]
  for (const session of everything.sessions()) yield [kinds.session, sessionRecord(session)]
  if (everything.acl !== undefined) yield* aclRecords(everything.acl, digest, stamps)
  if (everything.acl !== undefined) yield* loginRecords(everything.acl, stamps, nanoseconds)
  for (const pair of everything.pairs()) yield [kinds.pair, pairRecord(pair)]
  for (const query of everything.queries()) yield [kinds.query, { ...consulQuery(query), ...stamps(query) }]
  yield* configRecords([...everything.configEntries()], digest, stamps)
  if (everything.autopilot !== undefined) yield [kinds.autopilot, autopilotRecord(everything.autopilot)]
}

/** msgpackr encodes numbers above 32 bits as floats, which Consul does not accept for integers. */
const packableInteger = (value: number | string) => (Number(value) > 0xffff_ffff ? BigInt(value) : Number(value))
const nanoseconds = (duration: Millis) => packableInteger(Math.round(duration * 1e6))
const stamps = ({ createIndex, modifyIndex }: RaftIndexes) => ({
  CreateIndex: packableInteger(createIndex),
  ModifyIndex: packableInteger(modifyIndex),
})

function nodeRecord(node: Node) {
  return {
    ID: node.id,
    Node: node.name,
    Address: node.address,
    Datacenter: node.datacenter,
    TaggedAddresses: node.taggedAddresses,
    NodeMeta: node.meta,
    ...stamps(node),
  }
}

const durations = ['Interval', 'Timeout', 'DeregisterCriticalServiceAfter']

function checkRecord(check: Check) {
  const definition = Object.entries(check.definition).map(([name, value]) =>
    durations.includes(name)
      ? [name, nanoseconds(parseDuration(String(value)))]
      : [name, typeof value === 'number' ? packableInteger(value) : value],
  )
  return { ...consulCheck(check), Definition: Object.fromEntries(definition), ...stamps(check) }
}

function sessionRecord(session: Session) {
  return { ...consulSession(session), LockDelay: packableInteger(session.lockDelay), ...stamps(session) }
}

function pairRecord({ key, value, flags, session = '', lockIndex, ...row }: KvPair) {
  return {
    Key: key,
    Value: value.length === 0 ? null : value,
    Flags: packableInteger(flags),
    Session: session,
    LockIndex: packableInteger(lockIndex),
    ...stamps(row),
  }
}

function autopilotRecord(row: AutopilotRow) {
  return {
    ...configurationShape(row),
    LastContactThreshold: nanoseconds(row.lastContactThreshold),
    ServerStabilizationTime: nanoseconds(row.serverStabilizationTime),
    MaxTrailingLogs: packableInteger(row.maxTrailingLogs),
    MinQuorum: packableInteger(row.minQuorum),
    ...stamps(row),
  }
}

/** A part ends at about this many characters, or this many rows. */
const partCharacters = 256 * 1024
const partRows = 2000

/** Decodes a state piece by piece into parts that can be restored. */
export class StateReader {
  readonly #datacenter: string
  readonly #digest: Digest
  readonly #records = new MessagePackDecoder()
  readonly #configRecords = new ConfigRecordReader()
  #begun = false
  /** Type of the next record. */
  #kind: number | undefined
  #part: StatePart = { rows: [], pairs: [] }
  #characters = 0
  /** Number of skipped records by what they hold. */
  readonly skipped = new Map<string, number>()

  /**
   * @param datacenter that all nodes belong to from now on
   * @param digest the function `AclApi.digest`
   */
  constructor(datacenter: string, digest: Digest) {
    this.#datacenter = datacenter
    this.#digest = digest
  }

  /** @returns the parts that are complete. @throws Refused for bytes that are no state of Consul */
  *add(piece: Uint8Array): Generator<StatePart> {
    this.#records.add(piece)
    for (let value = this.#next(); value !== undefined; value = this.#next()) {
      if (!this.#begun) {
        const { LastIndex, RollcallNaming: scheme, RollcallDefaultChecks } = (value ?? {}) as Record<string, unknown>
        if (typeof LastIndex !== 'number') {
          throw new Refused('failed to restore snapshot: expected the state to begin with its LastIndex')
        }
        if (isNamingScheme(scheme)) this.#part.rows.push({ type: 'naming.set', scheme })
        if (RollcallDefaultChecks === true) this.#part.rows.push({ type: 'defaultChecks.set', isOn: true })
        this.#begun = true
      } else if (this.#kind === undefined) {
        if (typeof value !== 'number') throw new Refused('failed to restore snapshot: expected a record kind')
        this.#kind = value
      } else {
        this.#convert(this.#kind, value)
        this.#kind = undefined
        const { rows, pairs } = this.#part
        if (rows.length + pairs.length >= partRows || this.#characters >= partCharacters) yield this.#takePart()
      }
    }
  }

  /** The last part. @throws Refused when the state is incomplete */
  finish(): StatePart {
    if (!this.#begun || this.#kind !== undefined || !this.#records.isEmpty) {
      throw new Refused('failed to restore snapshot: the state ends in the middle of a record')
    }
    for (const entry of this.#configRecords.finish()) this.#addEntry(entry)
    return this.#takePart()
  }

  #next(): unknown {
    try {
      return this.#records.next(this.#kind === configRecordKinds.entry)
    } catch (cause) {
      throw new Refused(`failed to restore snapshot: ${(cause as Error).message}`, { cause })
    }
  }

  #takePart(): StatePart {
    const part = this.#part
    this.#part = { rows: [], pairs: [] }
    this.#characters = 0
    return part
  }

  #convert(kind: number, record: unknown): void {
    const { rows, pairs } = this.#part
    try {
      switch (kind) {
        case kinds.pair: {
          const pair = pairOf(record as Record<string, unknown>)
          pairs.push(pair)
          this.#characters += pair[0].length + pair[1].length
          return
        }
        case kinds.register: {
          const fields = new JsonFields(record, 'RegisterRequest')
          rows.push(registerCommand(fields, this.#datacenter))
          if (meshRefusal(fields.object('Service')))
            this.#skip('service mesh settings (the services are restored as ordinary services)')
          this.#characters += 1000
          return
        }
        case kinds.session:
          rows.push(sessionRow(new JsonFields(record, 'Session')))
          return
        case kinds.coordinates:
          rows.push(coordinatesRow(record))
          return
        case kinds.query:
          rows.push({ type: 'query.set', query: queryDefinition(record, 'skipped'), create: true })
          return
        case kinds.autopilot:
          rows.push({ type: 'autopilot.set', configuration: autopilotOf(new JsonFields(record, 'AutopilotConfig')) })
          return
        case loginKinds.method:
        case loginKinds.rule:
          rows.push(loginRow(kind, new JsonFields(record, 'ACL')))
          this.#characters += JSON.stringify(rows.at(-1)).length
          return
        case aclKinds.token:
        case aclKinds.policy:
        case aclKinds.role:
          rows.push(aclRow(kind, new JsonFields(record, 'ACL'), this.#digest))
          this.#characters += 1000
          return
        case configRecordKinds.intention:
        case configRecordKinds.tableIndex:
        case configRecordKinds.entry:
          this.#addEntry(this.#configRecords.read(kind, record))
          return
        default:
          if (!ignoredKinds.has(kind)) this.#skip(unsupportedKinds[kind] ?? `records of kind ${kind}`)
      }
    } catch (cause) {
      const reason = (cause as Error).message.replace(/^Request decode failed: (json: )?/, '')
      throw new Refused(`failed to restore snapshot: invalid record of kind ${kind}: ${reason}`, { cause })
    }
  }

  #addEntry(entry: ReturnType<ConfigRecordReader['read']>): void {
    if (typeof entry === 'string') this.#skip(entry)
    if (typeof entry !== 'object') return
    this.#part.rows.push({ type: 'config.set', entry })
    this.#characters += entry.json.length
  }

  #skip(what: string): void {
    this.skipped.set(what, (this.skipped.get(what) ?? 0) + 1)
  }
}

function pairOf({ Key, Value, Flags, LockIndex, Session }: Record<string, unknown>): ReplacementPair {
  if (typeof Key !== 'string') throw new Refused('the record has no Key')
  const value = Value instanceof Uint8Array ? Value : emptyValue
  return [Key, value, String(Flags ?? 0), Number(LockIndex ?? 0), typeof Session === 'string' ? Session : '']
}

function sessionRow(fields: JsonFields): ReplacementRow {
  const texts = (name: string) => (fields.has(name) ? fields.texts(name) : null)
  const ttl = fields.text('TTL')
  const behavior = fields.text('Behavior')
  return {
    type: 'session.create',
    session: {
      id: fields.text('ID'),
      name: fields.text('Name'),
      node: fields.text('Node'),
      lockDelay: fields.integer('LockDelay'),
      behavior: behavior === 'delete' ? 'delete' : 'release',
      ttl,
      lasts: ttl === '' ? 0 : parseDuration(ttl),
      nodeChecks: texts('NodeChecks'),
      serviceChecks: fields.has('ServiceChecks')
        ? fields.list('ServiceChecks').map((each) => new JsonFields(each, 'ServiceCheck').text('ID'))
        : null,
      checks: texts('Checks'),
    },
  }
}

function coordinatesRow(record: unknown): ReplacementRow {
  const updates = (record as unknown[]).map((each): NodeCoordinate => {
    const fields = new JsonFields(each, 'Coordinate')
    const coordinate = fields.object('Coord')
    return {
      node: fields.text('Node'),
      segment: fields.text('Segment'),
      coordinate: {
        vector: coordinate.floats('Vec'),
        error: coordinate.float('Error'),
        adjustment: coordinate.float('Adjustment'),
        height: coordinate.float('Height'),
      },
    }
  })
  return { type: 'coordinates.update', updates }
}

function autopilotOf(fields: JsonFields): AutopilotConfiguration {
  return {
    cleanupDeadServers: fields.boolean('CleanupDeadServers'),
    lastContactThreshold: fields.duration('LastContactThreshold'),
    maxTrailingLogs: fields.integer('MaxTrailingLogs'),
    minQuorum: fields.integer('MinQuorum'),
    serverStabilizationTime: fields.duration('ServerStabilizationTime'),
    redundancyZoneTag: fields.text('RedundancyZoneTag'),
    disableUpgradeMigration: fields.boolean('DisableUpgradeMigration'),
    upgradeVersionTag: fields.text('UpgradeVersionTag'),
  }
}
