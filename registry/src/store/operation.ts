/**
 * Operations of a transaction: reads, conditions and writes, and their results. They are part of the log's format: never rename
 * a field or a type.
 */
import { BadRequest } from '../errors.ts'
import type {
  Check,
  CheckId,
  CheckResult,
  Index,
  KvPair,
  Node,
  NodeDefinition,
  NodeId,
  NodeName,
  Service,
  ServiceDefinition,
  ServiceId,
} from '../model.ts'
import {
  excerpt,
  expectBoolean,
  expectIndex,
  expectRecord,
  expectText,
  type Fields,
  malformedField,
  validateCheck,
  validateNode,
  validateService,
} from './command-validation.ts'
import { readValue } from './kv/value-encoding.ts'

/** An operation that changes nothing: any store that is fresh enough can answer it without the log. */
export type ReadOperation =
  /** Fails when the key does not exist; so do the other reads of a single row. */
  | { type: 'kv.get'; key: string }
  /** Every key that begins with `key`; no match is not an error. */
  | { type: 'kv.tree'; key: string }
  /** Fails unless the key's modifyIndex is `index`. */
  | { type: 'kv.check'; key: string; index: Index }
  /** Fails when the key exists. */
  | { type: 'kv.absent'; key: string }
  /** Fails unless the session holds the key; with '' it fails when any session holds it. */
  | { type: 'kv.session'; key: string; session: string }
  /** Finds the node by id if that is not '', otherwise by name. */
  | { type: 'node.get'; name: NodeName; id: NodeId }
  | { type: 'service.get'; node: NodeName; id: ServiceId }
  | { type: 'check.get'; node: NodeName; id: CheckId }

/**
 * With `cas` it fails unless the row's modifyIndex is that value; 0 for a set means that the row must not exist. Deleting a
 * missing row succeeds; with `cas` it fails, except for a key (Consul 1.8).
 */
type WriteOperation =
  | { type: 'kv.set'; key: string; value: Uint8Array; flags: string; cas?: Index }
  | { type: 'kv.delete'; key: string; cas?: Index; recurse?: boolean }
  /** Fails when another session holds the key, or its lock-delay is running. */
  | { type: 'kv.lock'; key: string; value: Uint8Array; flags: string; session: string }
  /** Fails unless the session holds the key. */
  | { type: 'kv.unlock'; key: string; value: Uint8Array; flags: string; session: string }
  | { type: 'node.set'; node: NodeDefinition; cas?: Index }
  | { type: 'node.delete'; node: NodeName; cas?: Index }
  /** Fails when the node is not registered. */
  | { type: 'service.set'; node: NodeName; service: ServiceDefinition; cas?: Index }
  | { type: 'service.delete'; node: NodeName; id: ServiceId; cas?: Index }
  /** Fails when the node, or the service it names, is not registered. */
  | { type: 'check.set'; node: NodeName; check: CheckResult; cas?: Index }
  | { type: 'check.delete'; node: NodeName; id: CheckId; cas?: Index }

export type Operation = ReadOperation | WriteOperation

/** A row as it was when its operation ran. Only reads of keys return values; after a write or a condition the value is empty. */
export type OperationResult =
  | { type: 'kv'; pair: KvPair }
  | { type: 'node'; node: Node }
  | { type: 'service'; service: Service }
  | { type: 'check'; check: Check }

export interface OperationError {
  /** The position among the operations, from 0. */
  operation: number
  /** The reason, worded like Consul's. */
  what: string
}

/** Validates everything that `apply` relies on, and turns a value that is base64 text into bytes. @throws BadRequest */
export function validateOperation(fields: Fields): void {
  const type = expectText(fields.type, 'type') as Operation['type']
  if (!Object.hasOwn(shapes, type)) {
    const known = Object.keys(shapes).join(', ')
    throw new BadRequest(`unknown operation: expected type to be one of ${known}, received ${excerpt(type)}`)
  }
  shapes[type](fields)
  if (fields.cas !== undefined) expectIndex(fields.cas, 'cas')
}

const rowOfNode = (fields: Fields): void => {
  expectText(fields.node, 'node')
  expectText(fields.id, 'id')
}

const pair = (fields: Fields): void => {
  const { key, value, flags } = fields
  expectText(key, 'key')
  fields.value = readValue(value)
  if (!/^[0-9]{1,20}$/.test(expectText(flags, 'flags'))) throw malformedField('flags', 'decimal digits', flags)
}

const heldPair = (fields: Fields): void => {
  pair(fields)
  expectText(fields.session, 'session')
}

const shapes: Readonly<Record<Operation['type'], (operation: Fields) => void>> = {
  'kv.get': ({ key }) => void expectText(key, 'key'),
  'kv.tree': ({ key }) => void expectText(key, 'key'),
  'kv.check': (fields) => {
    expectText(fields.key, 'key')
    expectIndex(fields.index, 'index')
  },
  'kv.absent': ({ key }) => void expectText(key, 'key'),
  'kv.session': (fields) => {
    expectText(fields.key, 'key')
    expectText(fields.session, 'session')
  },
  'kv.set': pair,
  'kv.lock': heldPair,
  'kv.unlock': heldPair,
  'kv.delete': ({ key, cas, recurse }) => {
    expectText(key, 'key')
    if (recurse !== undefined) expectBoolean(recurse, 'recurse')
    if (recurse === true && cas !== undefined) throw malformedField('cas', 'absent with recurse', cas)
  },
  'node.get': ({ name, id }) => {
    expectText(name, 'name')
    expectText(id, 'id')
  },
  'node.set': (fields) => validateNode(expectRecord(fields.node, 'node')),
  'node.delete': (fields) => void expectText(fields.node, 'node'),
  'service.get': rowOfNode,
  'service.set': (fields) => {
    expectText(fields.node, 'node')
    validateService(expectRecord(fields.service, 'service'))
  },
  'service.delete': rowOfNode,
  'check.get': rowOfNode,
  'check.set': (fields) => {
    expectText(fields.node, 'node')
    validateCheck(expectRecord(fields.check, 'check'))
  },
  'check.delete': rowOfNode,
}
