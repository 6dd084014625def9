/**
 * The binary format of snapshots: frames, each a 4-byte length (big endian) and that many bytes of MessagePack. A header comes
 * first, then sections of rows in key order, then an end with the number of rows. Rows of keys are stored in their own binary
 * format. Names of sections and fields are part of the format: never rename them. Only the current version is written;
 * `migrations/snapshot-versions.ts` converts the others.
 */

import { pack } from 'msgpackr/pack'
import { unpack } from 'msgpackr/unpack'
import type { AclPolicy, AclRole, AclToken, AuthMethod, BindingRule } from '../acl/model.ts'
import { Corrupt, TooNew } from '../errors.ts'
import type { FormatVersion } from '../format-versions.ts'
import type { Check, ClusterEvent, ConfigEntry, Index, Node, PreparedQuery, Service, Session } from '../model.ts'
import type { AclState } from './acl/acls.ts'
import { methodKey } from './acl/logins.ts'
import type { AutopilotRow } from './autopilot.ts'
import type { CatalogState } from './catalog/catalog.ts'
import type { NodeIndexes, ServiceIndexes } from './catalog/change-indexes.ts'
import { InternPool } from './catalog/intern.ts'
import { rowKey } from './catalog/rows.ts'
import { type ClusterEventsState, type EventSecond, eventKey } from './cluster-events.ts'
import type { SecurityState } from './cluster-security.ts'
import { type ConfigEntriesState, configEntryKey } from './config-entries.ts'
import type { ContainerReports } from './container-reports.ts'
import { type CoordinateRow, type CoordinatesState, coordinateKey } from './coordinates.ts'
import type { KvState, Tombstone } from './kv/kv.ts'
import type { Hold, LockDelay } from './kv/locks.ts'
import { Pairs } from './kv/pairs.ts'
import type { SessionsState } from './kv/sessions.ts'
import { impliedSlices, migratedHeader, migratedSlice, type StoredHeader } from './migrations/snapshot-versions.ts'
import type { Naming } from './naming.ts'
import type { NetworkPeersState } from './network/network-peers.ts'
import type { NoticeList } from './notices.ts'
import type { PreparedQueriesState } from './prepared-queries.ts'
import type { ReplacementProgress } from './replacement.ts'
import { queryWithoutSecret, type Sha256, stateWithoutSecrets, tokenWithoutSecret } from './secrets.ts'
import { caseFolded, sortKey, Table } from './table.ts'
import type { OriginRow } from './write-deduplication.ts'

/** The version of this format. It is independent of the level: a state of any level is written whole. */
const version = 13
const versionMin = 1
/** A slice ends at this many rows or characters, whichever comes first, so that none blocks the event loop for long. */
const sliceRowsMax = 1000
const sliceCharactersMax = 256 * 1024
/** The longest frame. Far above any real one: a higher length means damaged data. */
const frameLengthMax = 1 << 30

export interface StoreState {
  index: Index
  level: FormatVersion
  kv: KvState
  sessions: SessionsState
  catalog: CatalogState
  autopilot: AutopilotRow | undefined
  coordinates: CoordinatesState
  queries: PreparedQueriesState
  clusterEvents: ClusterEventsState
  acls: AclState
  configEntries: ConfigEntriesState
  security: SecurityState
  naming: Naming
  notices: readonly NoticeList[]
  containerReports: ContainerReports
  networkPeers: NetworkPeersState
  hasDefaultChecks: boolean
  origins: OriginRow[]
  /** A state that is being restored and will replace this one. */
  replacement: (ReplacementProgress & { state: StoreState }) | undefined
}

export interface SnapshotHeader {
  format: 'rollcall-store'
  version: number
  level: FormatVersion
  index: Index
  /** `stampMin` is absent while no archive was restored. */
  kv: { changed: Index; stampMin?: Index }
  sessions: { changed: Index }
  coordinates: { changed: Index }
  queries: { changed: Index }
  catalog: {
    nodes: Index
    services: Index
    checks: Index
    serviceExtinction: Index
    nodeExtinction: Index
    states: Index[]
  }
  /** Absent while it is not set. */
  autopilot?: AutopilotRow
  clusterEvents: EventSecond
  acls: Pick<AclState, 'changed' | 'bootstrapped'>
  security: SecurityState
  naming: Naming
  notices: readonly NoticeList[]
  hasDefaultChecks: boolean
  configEntries: { changed: Index }
  containerReports: ContainerReports
  networkPeers: NetworkPeersState
  origins: OriginRow[]
}

/** A frame with rows of one section. */
export interface SnapshotSlice {
  section: string
  rows: unknown[]
}

/** The next frame is not MessagePack but this many rows of keys (`pair-bytes.ts`). */
interface PackedPairs {
  section: 'packedPairs'
  count: number
}
/** The approximate size of such a frame. */
const pairsBytes = 128 * 1024

/** The following frames, up to the next end, are a nested snapshot. */
interface NestedSnapshot {
  replacement: ReplacementProgress
}

/**
 * `state` must not change while this runs: pass clones.
 * @param sha256 if given, secrets are left out, for an agent that is not a server
 */
export function* writeSnapshot(state: StoreState, sha256?: Sha256): Generator<Uint8Array> {
  const { nodes, services, checks, serviceExtinction, nodeExtinction, states, byService, byNode } =
    state.catalog.changeIndexes
  const { stampMin } = state.kv.pairs
  const { queries } = state.queries
  const header: SnapshotHeader = {
    format: 'rollcall-store',
    version,
    level: state.level,
    index: state.index,
    kv: { changed: state.kv.changed, ...(stampMin === 0 ? {} : { stampMin }) },
    sessions: { changed: state.sessions.changed },
    coordinates: { changed: state.coordinates.changed },
    queries: { changed: state.queries.changed },
    catalog: { nodes, services, checks, serviceExtinction, nodeExtinction, states },
    ...(state.autopilot === undefined ? {} : { autopilot: state.autopilot }),
    clusterEvents: state.clusterEvents.second,
    acls: { changed: state.acls.changed, bootstrapped: state.acls.bootstrapped },
    security: sha256 === undefined ? state.security : stateWithoutSecrets(state.security),
    naming: state.naming,
    notices: state.notices,
    hasDefaultChecks: state.hasDefaultChecks,
    configEntries: { changed: state.configEntries.changed },
    containerReports: state.containerReports,
    networkPeers: state.networkPeers,
    origins: state.origins,
  }
  yield* frame(header)
  let total = 0
  const sections: Sections = [
    ['tombstones', state.kv.tombstones.rows(), () => 100],
    ['nodes', state.catalog.tables.nodes.rows(), () => 500],
    ['services', state.catalog.tables.services.rows(), () => 500],
    ['checks', state.catalog.tables.checks.rows(), (check: Check) => 500 + check.output.length],
    ['serviceMarks', withoutAnswers(byService.rows()), () => 100],
    ['nodeMarks', byNode.rows(), () => 100],
    ['sessions', state.sessions.sessions.rows(), () => 300],
    ['holds', state.kv.locks.holds.rows(), () => 100],
    ['lockDelays', state.kv.locks.delays.rows(), () => 100],
    ['coordinates', state.coordinates.coordinates.rows(), () => 200],
    [
      'queries',
      sha256 ? changed(queries.rows(), (row) => queryWithoutSecret(row, sha256)) : queries.rows(),
      () => 1000,
    ],
    ['clusterEvents', eventFields(state.clusterEvents.rows.rows()), () => 250],
    ...aclSections(state.acls, sha256 !== undefined),
    ['configEntries', state.configEntries.entries.rows(), ({ json }: ConfigEntry) => 100 + json.length],
  ]
  for (const { rows: count, pieces } of state.kv.pairs.packed(pairsBytes)) {
    total += count
    yield* frame({ section: 'packedPairs', count } satisfies PackedPairs)
    yield lengthOf(pieces.reduce((sum, { length }) => sum + length, 0))
    yield* pieces
  }
  for (const [section, rows, size] of sections) {
    let slice: unknown[] = []
    let characters = 0
    for (const row of rows) {
      slice.push(row)
      characters += size(row as never)
      if (slice.length < sliceRowsMax && characters < sliceCharactersMax) continue
      total += slice.length
      yield* frame({ section, rows: slice })
      slice = []
      characters = 0
    }
    total += slice.length
    if (slice.length > 0) yield* frame({ section, rows: slice })
  }
  if (state.replacement !== undefined) {
    const { id, parts, state: next } = state.replacement
    yield* frame({ replacement: { id, parts } } satisfies NestedSnapshot)
    yield* writeSnapshot(next, sha256)
  }
  yield* frame({ end: total })
}

type Sections = [string, Iterable<unknown>, (row: never) => number][]

function aclSections({ tokens, policies, roles, methods, rules }: AclState, withoutSecrets: boolean): Sections {
  return [
    ['aclTokens', withoutSecrets ? changed(tokens.rows(), tokenWithoutSecret) : tokens.rows(), () => 500],
    ['aclPolicies', policies.rows(), (policy: AclPolicy) => 300 + policy.rules.length],
    ['aclRoles', roles.rows(), () => 500],
    ['authMethods', methods.rows(), ({ config }: AuthMethod) => 300 + config.length],
    ['bindingRules', rules.rows(), () => 500],
  ]
}

/** An event as a tuple: field names would take as much room as the events. New fields come last. */
type EventFields = [
  id: number,
  index: Index,
  at: number,
  kind: ClusterEvent['kind'],
  node: string,
  service: string,
  instance: string,
  check: string,
  checkName: string,
  key: string,
  status: string,
  cause: string,
  count: number,
  since: number,
  by: string,
  acl: string,
  aclName: string,
  /** Only events of project containers have a project. */
  project?: string,
]

function* eventFields(events: Iterable<ClusterEvent>): Generator<EventFields> {
  for (const event of events) {
    const { id, index, at, kind, node, service, instance, check, checkName, key, status, cause, count, since } = event
    const fields = [id, index, at, kind, node, service, instance, check, checkName, key, status, cause, count, since]
    const project = event.project === undefined ? [] : [event.project]
    yield [...fields, event.by, event.acl, event.aclName, ...project] as EventFields
  }
}

function eventOf(fields: EventFields): ClusterEvent {
  const [id, index, at, kind, node, service, instance, check, checkName, key, status, cause, count, since] = fields
  const [by, acl, aclName, project] = fields.slice(14) as [string, string, string, string?]
  const names = { node, service, instance, check, checkName, key, status }
  return {
    id,
    index,
    at,
    kind,
    ...names,
    cause,
    count,
    since,
    by,
    acl,
    aclName,
    ...(project !== undefined && { project }),
  }
}

function* changed<Row>(rows: Iterable<Row>, change: (row: Row) => Row): Generator<Row> {
  for (const row of rows) yield change(row)
}

function* withoutAnswers(marks: Iterable<ServiceIndexes>): Generator<ServiceIndexes> {
  for (const { service, any, locations, checks } of marks) yield { service, any, locations, checks }
}

class Section<Row> {
  readonly table = new Table<Row>()
  readonly #keyOf: (row: Row) => string
  readonly #intern: (row: Row) => Row

  /** @param intern shares equal parts of rows, see `InternPool` */
  constructor(keyOf: (row: Row) => string, intern = (row: Row) => row) {
    this.#keyOf = keyOf
    this.#intern = intern
  }

  add(rows: Row[]): void {
    this.table.append(rows.map(this.#keyOf), rows.map(this.#intern))
  }
}

function emptySections() {
  const pool = new InternPool()
  return {
    tombstones: new Section((row: Tombstone) => sortKey(row.key)),
    nodes: new Section((row: Node) => sortKey(caseFolded(row.name))),
    services: new Section(
      (row: Service) => rowKey(row.node, row.id),
      (row) => pool.service(row),
    ),
    checks: new Section(
      (row: Check) => rowKey(row.node, row.id),
      (row) => pool.check(row),
    ),
    serviceMarks: new Section((row: ServiceIndexes) => sortKey(row.service)),
    nodeMarks: new Section((row: NodeIndexes) => sortKey(row.node)),
    sessions: new Section((row: Session) => row.id),
    holds: new Section((row: Hold) => sortKey(row.key)),
    lockDelays: new Section((row: LockDelay) => sortKey(row.key)),
    coordinates: new Section<CoordinateRow>(coordinateKey),
    queries: new Section((row: PreparedQuery) => row.id),
    clusterEvents: new Section(([id]: EventFields) => eventKey(id)),
    aclTokens: new Section((row: AclToken) => row.accessor),
    aclPolicies: new Section((row: AclPolicy) => row.id),
    aclRoles: new Section((row: AclRole) => row.id),
    authMethods: new Section((row: AuthMethod) => methodKey(row.name)),
    bindingRules: new Section((row: BindingRule) => row.id),
    configEntries: new Section<ConfigEntry>(configEntryKey),
  }
}

/** Reads a snapshot incrementally: the time of each call depends on its chunk alone. */
export class SnapshotReader {
  readonly #sections = emptySections()
  #pairs = new Pairs()
  readonly #frames = new SnapshotFrames()
  #header: SnapshotHeader | undefined
  /** The number of key rows in the next frame. */
  #packedCount: number | undefined
  #end: number | undefined
  #total = 0
  #nested: (ReplacementProgress & { reader: SnapshotReader }) | undefined

  /** The chunks may be cut anywhere. @throws Corrupt when they are not a snapshot of this format, TooNew */
  add(chunk: Uint8Array): void {
    orCorrupt(() => {
      for (const bytes of this.#frames.add(chunk)) this.#takeFrame(bytes)
    })
  }

  /** Call after the last chunk. @throws Corrupt when the snapshot is incomplete */
  finish(): StoreState {
    return orCorrupt(() => {
      this.#frames.finish()
      const header = this.#header
      if (header === undefined || this.#packedCount !== undefined || this.#end !== this.#total) {
        throw new Corrupt(`snapshot is truncated after ${this.#total} rows`)
      }
      const { tombstones, nodes, services, checks, serviceMarks, nodeMarks, sessions } = this.#sections
      const { holds, lockDelays, coordinates, queries, clusterEvents } = this.#sections
      const { aclTokens, aclPolicies, aclRoles, authMethods, bindingRules, configEntries } = this.#sections
      const logins = { methods: authMethods.table, rules: bindingRules.table }
      const locks = { holds: holds.table, delays: lockDelays.table }
      const tables = { nodes: nodes.table, services: services.table, checks: checks.table }
      return {
        index: header.index,
        level: header.level,
        kv: { changed: header.kv.changed, pairs: this.#pairs, tombstones: tombstones.table, locks },
        sessions: { changed: header.sessions.changed, sessions: sessions.table },
        catalog: {
          tables,
          changeIndexes: { ...header.catalog, byService: serviceMarks.table, byNode: nodeMarks.table },
        },
        autopilot: header.autopilot,
        coordinates: { changed: header.coordinates.changed, coordinates: coordinates.table },
        queries: { changed: header.queries.changed, queries: queries.table },
        clusterEvents: { rows: clusterEvents.table.map(eventOf), second: header.clusterEvents },
        acls: {
          ...header.acls,
          tokens: aclTokens.table,
          policies: aclPolicies.table,
          roles: aclRoles.table,
          ...logins,
        },
        configEntries: { changed: header.configEntries.changed, entries: configEntries.table },
        security: header.security,
        naming: header.naming,
        notices: header.notices,
        containerReports: header.containerReports,
        networkPeers: header.networkPeers,
        hasDefaultChecks: header.hasDefaultChecks,
        origins: header.origins,
        replacement: this.#nested && {
          id: this.#nested.id,
          parts: this.#nested.parts,
          state: this.#nested.reader.finish(),
        },
      }
    })
  }

  #takeFrame(bytes: Uint8Array): void {
    const within = this.#nested?.reader
    if (within !== undefined && within.#end === undefined) within.#takeFrame(bytes)
    else if (this.#packedCount !== undefined) this.#takePairs(bytes, this.#packedCount)
    else this.#take(unpack(bytes))
  }

  #takePairs(bytes: Uint8Array, expected: number): void {
    const count = this.#pairs.appendPacked(bytes)
    if (count !== expected) throw new Corrupt(`snapshot contains ${count} keys, but declares ${expected}`)
    this.#total += count
    this.#packedCount = undefined
  }

  // biome-ignore lint/suspicious/noExplicitAny: whatever was unpacked.
  #take(value: any): void {
    if (this.#end !== undefined) throw new Corrupt('snapshot has data after its end marker')
    if (this.#header === undefined) {
      const header = value as StoredHeader
      if (header.format === 'rollcall-store' && header.version > version) {
        throw new TooNew('the state in this snapshot', header.version, version)
      }
      if (header.format !== 'rollcall-store' || !(header.version >= versionMin)) {
        throw new Corrupt(
          `expected a snapshot of the store, version ${versionMin} to ${version}, received ${JSON.stringify(value).slice(0, 200)}`,
        )
      }
      this.#header = migratedHeader(header)
      for (const slice of impliedSlices(header)) this.#addRows(slice)
      this.#pairs = new Pairs(header.kv.stampMin)
    } else if (value.replacement !== undefined) {
      this.#nested = { ...(value as NestedSnapshot).replacement, reader: new SnapshotReader() }
    } else if (typeof value.end === 'number') {
      this.#end = value.end
    } else if (value.section === 'packedPairs') {
      this.#packedCount = (value as PackedPairs).count
    } else {
      const slice = migratedSlice(value)
      if ('pairs' in slice) this.#pairs.append(slice.pairs)
      else this.#addRows(slice)
      this.#total += value.rows.length
    }
  }

  #addRows({ section, rows }: SnapshotSlice): void {
    if (!Object.hasOwn(this.#sections, section)) throw new Corrupt(`snapshot has an unexpected section "${section}"`)
    this.#sections[section as keyof ReturnType<typeof emptySections>].add(rows as never[])
  }
}

/** Invalid data whose checksum is right can fail in many ways; all of them are reported as Corrupt. */
function orCorrupt<T>(read: () => T): T {
  try {
    return read()
  } catch (cause) {
    if (cause instanceof Corrupt || cause instanceof TooNew) throw cause
    throw new Corrupt('snapshot contains an invalid row', { cause })
  }
}

/** @throws Corrupt when the bytes are not a complete snapshot of this format */
export function readSnapshot(chunks: Iterable<Uint8Array>): StoreState {
  const reader = new SnapshotReader()
  for (const chunk of chunks) reader.add(chunk)
  return reader.finish()
}

/** Two chunks: joining them would copy the whole state once more. */
function frame(value: unknown): [Uint8Array, Uint8Array] {
  const body: Uint8Array = pack(value)
  return [lengthOf(body.length), body]
}

function lengthOf(bytes: number): Uint8Array {
  const length = new Uint8Array(4)
  new DataView(length.buffer).setUint32(0, bytes)
  return length
}

/** Extracts the bodies of frames from chunks that may be cut anywhere. */
class SnapshotFrames {
  #parts: Uint8Array[] = []
  #bufferedBytes = 0
  #needed = 4
  #inBody = false

  finish(): void {
    if (this.#bufferedBytes > 0 || this.#inBody) throw new Corrupt('snapshot is truncated inside a frame')
  }

  *add(chunk: Uint8Array): Generator<Uint8Array> {
    let rest = chunk
    while (this.#bufferedBytes + rest.length >= this.#needed) {
      const taken = this.#needed - this.#bufferedBytes
      this.#parts.push(rest.subarray(0, taken))
      rest = rest.subarray(taken)
      const bytes = this.#parts.length === 1 ? (this.#parts[0] as Uint8Array) : joined(this.#parts, this.#needed)
      this.#parts = []
      this.#bufferedBytes = 0
      if (this.#inBody) {
        this.#needed = 4
        this.#inBody = false
        yield bytes
      } else {
        this.#needed = new DataView(bytes.buffer, bytes.byteOffset, 4).getUint32(0)
        this.#inBody = true
        if (this.#needed === 0 || this.#needed > frameLengthMax) {
          throw new Corrupt(`snapshot contains an oversized frame of ${this.#needed} bytes`)
        }
      }
    }
    if (rest.length > 0) {
      // A copy: the caller may reuse the chunk's memory.
      this.#parts.push(rest.slice())
      this.#bufferedBytes += rest.length
    }
  }
}

function joined(parts: Uint8Array[], length: number): Uint8Array {
  const bytes = new Uint8Array(length)
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}
