/**
 * Commands of the Raft log and their results. A command is a complete decision: applying it needs no clock, no randomness and
 * no I/O. Field names and types are the format of the log: never rename them.
 */

import { pack } from 'msgpackr/pack'
import { unpack } from 'msgpackr/unpack'
import { BadRequest } from '../errors.ts'
import { type FormatVersion, firstFormat } from '../format-versions.ts'
import type {
  AutopilotConfiguration,
  CheckId,
  CheckResult,
  ClusterEventKind,
  Index,
  Millis,
  NodeCoordinate,
  NodeDefinition,
  NodeName,
  PreparedQueryDefinition,
  ServiceDefinition,
  ServiceId,
  SessionDefinition,
  SessionId,
} from '../model.ts'
import { type AclCommand, aclShapes } from './acl/acl-commands.ts'
import { type SecurityCommand, securityShapes } from './cluster-security.ts'
import {
  excerpt,
  expectBoolean,
  expectIndex,
  expectList,
  expectRecord,
  expectText,
  expectUuid,
  type Fields,
  malformedField,
  validateAutopilot,
  validateCheck,
  validateNode,
  validateNodeCoordinate,
  validatePreparedQuery,
  validateService,
  validateSession,
} from './command-validation.ts'
import { type ConfigCommand, configShapes } from './config-entries.ts'
import { type ContainerReportCommand, validateReportCommand } from './container-reports.ts'
import { type NamingCommand, namingShapes } from './naming.ts'
import { type NetworkPeerCommand, networkPeerShapes } from './network/peer-commands.ts'
import { type NoticeCommand, noticeShapes } from './notices.ts'
import { type Operation, type OperationError, type OperationResult, validateOperation } from './operation.ts'
import { type ReplacementPair, type ReplacementRow, replacementRows } from './replacement.ts'
import type { WriteId } from './write-deduplication.ts'

/** Context for the event log (`cluster-events.ts`). Commands without `at` make no events. */
type Occasion = {
  /** Wall clock of the agent that writes the command. */
  at?: Millis
  /** Why the command is written, in words: the Docker event or the API call. Never a secret. */
  cause?: string
  /** The accessor of the token that requested the command. */
  by?: string
}

export type Command =
  /** `cas` 0: only if the key does not exist; above 0: only if its modifyIndex is that. */
  | { type: 'kv.set'; key: string; value: Uint8Array; flags: string; cas?: Index }
  /** `recurse`: every key that begins with `key`; not together with `cas`. */
  | { type: 'kv.delete'; key: string; cas?: Index; recurse?: boolean }
  /** Registers the node, then the service, then the checks. Their serviceName and serviceTags are copied from the service. */
  | ({
      type: 'catalog.register'
      node: NodeDefinition
      service?: ServiceDefinition
      checks: CheckResult[]
      /**
       * Creates a missing node but never changes an existing one (for an agent that registers services on another agent's
       * node).
       */
      skipNodeUpdate?: boolean
    } & Occasion)
  /** Without serviceId and checkId: the whole node. Missing rows are not an error. */
  | ({ type: 'catalog.deregister'; node: NodeName; serviceId?: ServiceId; checkId?: CheckId } & Occasion)
  /** All operations take effect at one index, or none does. */
  | ({ type: 'txn'; operations: Operation[] } & Occasion)
  /** Removes tombstones of keys deleted up to this index. */
  | { type: 'tombstones.reap'; upTo: Index }
  /** As kv.set, and acquires the lock for the session; `session` as the client wrote it. */
  | { type: 'kv.lock'; key: string; value: Uint8Array; flags: string; session: string }
  /** As kv.set, and releases the lock; `value` is false unless the session holds it. */
  | { type: 'kv.unlock'; key: string; value: Uint8Array; flags: string; session: string }
  | { type: 'session.create'; session: SessionDefinition }
  /** Its owner ended the session. A missing session is not an error. */
  | { type: 'session.destroy'; id: SessionId }
  /** The leader ended the session because it was not renewed within its TTL. */
  | ({ type: 'session.expire'; id: SessionId } & Occasion)
  /** `cas`: only if it was last set at that index; `initial`: only if it was never set. */
  | { type: 'autopilot.set'; configuration: AutopilotConfiguration; cas?: Index; initial?: boolean }
  /** The lock-delay of these keys is over; `index` is the one at which each lost its holder. */
  | { type: 'locks.undelay'; marks: { key: string; index: Index }[] }
  /** Coordinates that nodes reported; those of unregistered nodes are dropped. */
  | { type: 'coordinates.update'; updates: NodeCoordinate[] }
  /** `create`: the id must be new; otherwise it must exist. */
  | { type: 'query.set'; query: PreparedQueryDefinition; create: boolean }
  /** Refused when the id does not exist. */
  | { type: 'query.delete'; id: string }
  /** The next part of a state that will replace the current one. Part 0 starts a new replacement and discards any other. */
  | { type: 'replacement.add'; id: string; part: number; rows: ReplacementRow[]; pairs: ReplacementPair[] }
  /** Replaces the state, provided that this many parts have been added. */
  | { type: 'replacement.take'; id: string; parts: number }
  /** Discards the replacement. A missing one is not an error. */
  | { type: 'replacement.drop'; id: string }
  /** Raises the level of the cluster, see `format-versions.ts`. Never lowers it. */
  | { type: 'level.set'; level: FormatVersion }
  /** Records an event that changes nothing else in the state. */
  | ({ type: 'event.add'; kind: ClusterEventKind; node: NodeName } & Occasion)
  | (AclCommand & Occasion)
  | (SecurityCommand & Occasion)
  | NamingCommand
  | NoticeCommand
  | ConfigCommand
  | (ContainerReportCommand & Occasion)
  | (NetworkPeerCommand & Occasion)

/** The result of a command that the state accepted. */
export interface Applied {
  /** False: a check-and-set did not match, or a transaction failed; nothing changed. */
  value: boolean
  /** The results of a successful transaction, in the order of its operations. */
  results?: OperationResult[]
  /** All operations that made a transaction fail. */
  errors?: OperationError[]
}

/**
 * `error`: the state refused the command; nothing changed. Results are stored in the replicated state (`write-deduplication.ts`),
 * so versions that run in one cluster must give the same texts.
 */
export type Result = Applied | { error: string }

/** A command as it is in the log, with the id of the write. */
export type LoggedCommand = Command & { from?: WriteId } & Occasion

/** Encodes as MessagePack with plain maps. Text becomes well-formed Unicode: a lone surrogate is U+FFFD on every replica. */
export function encodeCommand(command: Command, from?: WriteId): Uint8Array {
  return pack(from === undefined ? command : { ...command, from })
}

/** The length of a command's map header, which has the number of fields. The type follows it. */
const mapHeaderLength = 3
const levelBeginning = commandBeginning('level.set')

/** The bytes that follow the header in every command of this type. */
export function commandBeginning(type: Command['type']): Uint8Array {
  return pack({ type }).subarray(mapHeaderLength)
}

/** @param data a command of the log */
export function beginsWith(data: Uint8Array, beginning: Uint8Array): boolean {
  // Compares from the end, where types differ: this runs for every entry.
  for (let at = beginning.length - 1; at >= 0; at--) if (data[at + mapHeaderLength] !== beginning[at]) return false
  return true
}

/** The level of a log that has this command in it. Does not decode the command, unless it raises the level. */
export function formatOf(data: Uint8Array): FormatVersion {
  return beginsWith(data, levelBeginning)
    ? (decodeCommand(data) as Extract<Command, { type: 'level.set' }>).level
    : firstFormat
}

/**
 * Validates everything that `apply` relies on, so that a leader can check a forwarded command before it is logged. Values of keys
 * are parts of `data`, not copies.
 * @throws BadRequest when the bytes are not a command that this version knows
 */
export function decodeCommand(data: Uint8Array): LoggedCommand {
  let command: unknown
  try {
    command = unpack(data)
  } catch (cause) {
    throw new BadRequest('malformed command: not MessagePack', { cause })
  }
  const fields = expectRecord(command, 'command')
  const shape = shapes[expectText(fields.type, 'type') as Command['type']]
  if (shape === undefined || !Object.hasOwn(shapes, fields.type as string)) {
    throw new BadRequest(
      `unknown command: expected type to be one of ${Object.keys(shapes).join(', ')}, received ${excerpt(fields.type)}`,
    )
  }
  shape(fields)
  if (fields.from !== undefined) sender(fields.from)
  if (fields.at !== undefined) expectIndex(fields.at, 'at')
  if (fields.cause !== undefined) expectText(fields.cause, 'cause')
  if (fields.by !== undefined) expectText(fields.by, 'by')
  return command as LoggedCommand
}

/**
 * The result that `decodeCommand` would have for the bytes of `sent`, without encoding and decoding them. Known for sets of
 * keys, which are most of all writes: well-formed text comes back unchanged. Undefined: decode the bytes.
 * @throws BadRequest as `decodeCommand` does
 */
export function asDecoded(sent: LoggedCommand): LoggedCommand | undefined {
  if (sent.type !== 'kv.set') return undefined
  validateOperation(sent)
  if (sent.from !== undefined) sender(sent.from)
  return sent.key.isWellFormed() ? sent : undefined
}

/** The command with the time, if it can make an event. */
export function dated(command: Command, wall: Millis): Command {
  if (canMakeEvents(command)) return { ...command, at: Math.round(wall) } as Command
  return command.type === 'txn' ? { type: 'txn', operations: command.operations } : command
}

/** The command with the accessor of the token that requested it, if it can make an event. */
export function attributed(command: Command, accessor: string): Command {
  return canMakeEvents(command) ? ({ ...command, by: accessor } as Command) : command
}

function canMakeEvents(command: Command): boolean {
  switch (command.type) {
    case 'catalog.register':
    case 'catalog.deregister':
    case 'session.expire':
    case 'event.add':
    case 'containers.update':
      return true
    case 'txn':
      return command.operations.some(({ type }) => !type.startsWith('kv.'))
    default:
      return command.type.startsWith('acl.') || command.type.startsWith('network.')
  }
}

const shapes: Readonly<Record<Command['type'], (command: Fields) => void>> = {
  // The same as in a transaction.
  'kv.set': validateOperation,
  'kv.delete': validateOperation,
  'catalog.register': (command) => {
    validateNode(expectRecord(command.node, 'node'))
    if (command.service !== undefined) validateService(expectRecord(command.service, 'service'))
    for (const each of expectList(command.checks, 'checks')) validateCheck(expectRecord(each, 'check'))
    if (command.skipNodeUpdate !== undefined) expectBoolean(command.skipNodeUpdate, 'skipNodeUpdate')
  },
  'catalog.deregister': (command) => {
    expectText(command.node, 'node')
    if (command.serviceId !== undefined) expectText(command.serviceId, 'serviceId')
    if (command.checkId !== undefined) expectText(command.checkId, 'checkId')
  },
  txn: (command) => {
    for (const each of expectList(command.operations, 'operations')) validateOperation(expectRecord(each, 'operation'))
  },
  'tombstones.reap': (command) => {
    expectIndex(command.upTo, 'upTo')
  },
  'kv.lock': validateOperation,
  'kv.unlock': validateOperation,
  'session.create': (command) => validateSession(expectRecord(command.session, 'session')),
  'session.destroy': (command) => expectUuid(command.id),
  'session.expire': (command) => expectUuid(command.id),
  'autopilot.set': (command) => {
    validateAutopilot(expectRecord(command.configuration, 'configuration'))
    if (command.cas !== undefined) expectIndex(command.cas, 'cas')
    if (command.initial !== undefined) expectBoolean(command.initial, 'initial')
  },
  'locks.undelay': (command) => {
    for (const each of expectList(command.marks, 'marks')) {
      const mark = expectRecord(each, 'mark')
      expectText(mark.key, 'mark.key')
      expectIndex(mark.index, 'mark.index')
    }
  },
  'coordinates.update': (command) => {
    for (const each of expectList(command.updates, 'updates')) validateNodeCoordinate(expectRecord(each, 'update'))
  },
  'query.set': (command) => {
    validatePreparedQuery(expectRecord(command.query, 'query'))
    expectBoolean(command.create, 'create')
  },
  'query.delete': (command) => {
    expectText(command.id, 'id')
  },
  'replacement.add': (command) => {
    expectText(command.id, 'id')
    expectIndex(command.part, 'part')
    for (const each of expectList(command.rows, 'rows')) {
      const row = expectRecord(each, 'row')
      const type = replacementRows.find((known) => known === row.type)
      if (type === undefined) throw malformedField('row.type', `one of ${replacementRows.join(', ')}`, row.type)
      shapes[type](row)
    }
    for (const each of expectList(command.pairs, 'pairs')) {
      const pair = expectList(each, 'pair')
      const [key, value, flags, lockIndex, session] = pair
      const fields: Fields = { type: 'kv.lock', key, value, flags, session }
      validateOperation(fields)
      pair[1] = fields.value
      expectIndex(lockIndex, 'pair.lockIndex')
    }
  },
  'replacement.take': (command) => {
    expectText(command.id, 'id')
    expectIndex(command.parts, 'parts')
  },
  'replacement.drop': (command) => {
    expectText(command.id, 'id')
  },
  'level.set': ({ level }) => {
    if (!Number.isSafeInteger(level) || (level as FormatVersion) <= firstFormat)
      throw malformedField('level', 'above 1', level)
  },
  'event.add': (command) => {
    // Any kind is accepted: a later build of this level may know more.
    expectText(command.kind, 'kind')
    expectText(command.node, 'node')
  },
  'containers.update': validateReportCommand,
  ...aclShapes,
  ...securityShapes,
  ...namingShapes,
  ...noticeShapes,
  ...configShapes,
  ...networkPeerShapes,
}

function sender(value: unknown): void {
  const [origin, sequence, settled, ...rest] = expectList(value, 'from')
  const numbers = Number.isSafeInteger(sequence) && Number.isSafeInteger(settled)
  const order = (settled as number) >= 0 && (sequence as number) > (settled as number)
  if (typeof origin !== 'string' || origin === '' || !numbers || !order || rest.length > 0) {
    throw malformedField('from', 'an origin, a sequence number and a lower settled sequence number', value)
  }
}
