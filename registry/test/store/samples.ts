/** Building blocks of the store's tests: sample rows, arbitrary commands that often affect the same rows, and questions. */

import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  type AclPolicyDefinition,
  type AclRoleDefinition,
  type AclTokenDefinition,
  type AuthMethodDefinition,
  anonymousAccessor,
  managementPolicyId,
} from '../../src/acl/model.ts'
import { newestFormat } from '../../src/format-versions.ts'
import type {
  CheckResult,
  ClusterEvent,
  Coordinate,
  NodeDefinition,
  PreparedQueryDefinition,
  PreparedQueryService,
  ServiceDefinition,
  SessionDefinition,
} from '../../src/model.ts'
import { type Command, dated, type Result } from '../../src/store/command.ts'
import { eventsFormat } from '../../src/store/migrations/log-levels.ts'
import type { Operation } from '../../src/store/operation.ts'
import { type ReplacementPair, type ReplacementRow, replacementRows } from '../../src/store/replacement.ts'
import { encodeCommand, Store } from '../../src/store/store.ts'
import type { Indexed, StoreView, Topic } from '../../src/store/view.ts'
import { exited, reported } from '../reported-containers.ts'
import { networkCommand } from './network-samples.ts'

export function node(name: string, changes: Partial<NodeDefinition> = {}): NodeDefinition {
  return { id: '', name, address: '10.0.0.1', datacenter: 'dc1', taggedAddresses: null, meta: null, ...changes }
}

export function service(name: string, changes: Partial<ServiceDefinition> = {}): ServiceDefinition {
  return {
    id: name,
    name,
    tags: [],
    address: '',
    port: 80,
    taggedAddresses: null,
    meta: null,
    weights: { passing: 1, warning: 1 },
    enableTagOverride: false,
    ...changes,
  }
}

export function check(id: string, changes: Partial<CheckResult> = {}): CheckResult {
  return { id, name: id, status: 'passing', notes: '', output: '', serviceId: '', type: '', definition: {}, ...changes }
}

/** Sessions are numbered from 0. */
export function sessionUuid(number: number): string {
  return `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`
}

/** A session on node n1, without checks or lock-delay. */
export function session(number: number, changes: Partial<SessionDefinition> = {}): SessionDefinition {
  return {
    id: sessionUuid(number),
    name: '',
    node: 'n1',
    lockDelay: 0,
    behavior: 'release',
    ttl: '',
    lasts: 0,
    nodeChecks: [],
    serviceChecks: null,
    checks: null,
    ...changes,
  }
}

/** The id derives from the name. The query is for service web; `service` overrides parts of that. */
export function preparedQuery(
  name: string,
  changes: Partial<Omit<PreparedQueryDefinition, 'service'>> & { service?: Partial<PreparedQueryService> } = {},
): PreparedQueryDefinition {
  const digits = Buffer.from(name).toString('hex').padEnd(12, '0').slice(-12)
  return {
    id: `00000000-0000-4000-9000-${digits}`,
    name,
    session: '',
    token: '',
    template: { type: '', regexp: '', removeEmptyTags: false },
    dns: { ttl: '' },
    ...changes,
    service: {
      service: 'web',
      failover: { nearest: 0, datacenters: null },
      onlyPassing: false,
      ignoreCheckIds: null,
      near: '',
      tags: null,
      nodeMeta: null,
      serviceMeta: null,
      connect: false,
      ...changes.service,
    },
  }
}

/** A coordinate at this distance on the first axis. */
export function coordinate(first: number): Coordinate {
  return { vector: [first, 0, 0, 0, 0, 0, 0, 0], error: 1.5, adjustment: 0, height: 0.00001 }
}

/** A store with the next index of its log. Begins at 2: the first entry of a log is not a command. */
export class Log {
  readonly store = new Store()
  next = 2

  /** At a time of its own, unless the command has one. @returns the result; `last` is the command's index. */
  apply(command: Command): Result {
    const written = 'at' in command ? command : dated(command, 1000 * this.next)
    return this.store.apply(this.next++, encodeCommand(written))
  }

  get last(): number {
    return this.next - 1
  }

  set(key: string, value: string, options: { flags?: string; cas?: number } = {}): Result {
    return this.apply({ type: 'kv.set', key, value: Buffer.from(value), flags: '0', ...options })
  }

  delete(key: string, options: { cas?: number; recurse?: boolean } = {}): Result {
    return this.apply({ type: 'kv.delete', key, ...options })
  }

  register(on: NodeDefinition, what?: ServiceDefinition, ...checks: CheckResult[]): Result {
    return this.apply({
      type: 'catalog.register',
      node: on,
      checks,
      ...(what === undefined ? {} : { service: what }),
    })
  }

  begin(definition: SessionDefinition): Result {
    return this.apply({ type: 'session.create', session: definition })
  }

  end(id: string): Result {
    return this.apply({ type: 'session.destroy', id })
  }

  lock(key: string, by: string, value = ''): Result {
    return this.apply({ type: 'kv.lock', key, value: Buffer.from(value), flags: '0', session: by })
  }

  unlock(key: string, by: string, value = ''): Result {
    return this.apply({ type: 'kv.unlock', key, value: Buffer.from(value), flags: '0', session: by })
  }

  deregister(from: string, what: { serviceId?: string; checkId?: string } = {}): Result {
    return this.apply({ type: 'catalog.deregister', node: from, ...what })
  }
}

/** A log at the level of events, with a clock. */
export class EventLog extends Log {
  now = Date.UTC(2026, 0, 1)

  constructor(level = eventsFormat) {
    super()
    this.apply({ type: 'level.set', level })
  }

  /** Applies the command a second later than the one before. */
  report(command: Command, cause?: string, after = 1000) {
    this.now += after
    return this.apply({ ...command, at: this.now, ...(cause !== undefined && { cause }) } as Command)
  }

  get events(): ClusterEvent[] {
    return [...this.store.clusterEvents().value]
  }

  /** The kinds, the newest first. */
  get kinds(): string[] {
    return this.events.map(({ kind }) => kind)
  }
}

/** The whole snapshot as one buffer. */
export function bytesOf(chunks: Iterable<Uint8Array>): Buffer {
  return Buffer.concat([...chunks])
}

const segment = fc.constantFrom('a', 'b', 'a/', 'b/', 'é', '\u{10000}', '\uffee')
const key = fc.array(segment, { minLength: 1, maxLength: 3 }).map((parts) => parts.join(''))
const value = fc.constantFrom<Uint8Array[]>(...['', 'a', 'b'].map((text) => Buffer.from(text)))

export const kvCommand: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ type: fc.constant('kv.set' as const), key, value, flags: fc.constantFrom('0', '7') }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('kv.set' as const),
      key,
      value,
      flags: fc.constant('0'),
      cas: fc.integer({ min: 0, max: 30 }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('kv.delete' as const), key }) },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant('kv.delete' as const), key, cas: fc.integer({ min: 0, max: 30 }) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('kv.delete' as const),
      key: fc.oneof(fc.constant(''), key),
      recurse: fc.constant(true),
    }),
  },
)

export const reapCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('tombstones.reap' as const),
  upTo: fc.integer({ min: 0, max: 60 }),
})

const nodeName = fc.constantFrom('n1', 'n2', 'N1')
const nodeDefinition = fc
  .record({
    name: nodeName,
    id: fc.constantFrom('', '', 'id-1', 'id-2'),
    address: fc.constantFrom('10.0.0.1', '10.0.0.2'),
    meta: fc.constantFrom(null, {}, { a: 'b' }),
  })
  .map(({ name, ...rest }) => node(name, rest))
const serviceId = fc.constantFrom('web', 'Web', 'db')
const serviceDefinition = fc
  .record({
    address: fc.constantFrom('', '10.0.0.1', '2001:DB8:0::1', 'web.example'),
    id: serviceId,
    name: fc.constantFrom('web', 'WEB', 'db'),
    tags: fc.constantFrom<string[][]>([], ['a'], ['b', 'A']),
    port: fc.constantFrom(1, 2),
  })
  .map(({ name, ...rest }) => service(name, rest))
const checkResult = fc
  .record({
    id: fc.constantFrom('serfHealth', 'c1', 'c2'),
    status: fc.constantFrom('passing', 'warning', 'critical', ''),
    output: fc.constantFrom('', 'x'),
    serviceId: fc.constantFrom('', 'web', 'db'),
  })
  .map(({ id, ...rest }) => check(id, rest))

export const catalogCommand: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .record(
        {
          node: nodeDefinition,
          service: serviceDefinition,
          checks: fc.array(checkResult, { maxLength: 2 }),
          skipNodeUpdate: fc.boolean(),
        },
        { requiredKeys: ['node', 'checks'] },
      )
      .map((fields) => ({ type: 'catalog.register' as const, ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record(
        { node: nodeName, serviceId, checkId: fc.constantFrom('serfHealth', 'c1', 'c2') },
        { requiredKeys: ['node'] },
      )
      .map((fields) => ({ type: 'catalog.deregister' as const, ...fields })),
  },
)

const sessionNumber = fc.integer({ min: 0, max: 3 }).map(sessionUuid)
/** Sessions for locks, including one that never existed, and ''. */
const sessionName = fc.oneof({ weight: 12, arbitrary: sessionNumber }, fc.constantFrom(sessionUuid(9), '', 'x'))
const lockable = fc.constantFrom('a', 'b', 'a/', 'a/b')
const sessionDefinition = fc
  .record({
    id: sessionNumber,
    node: nodeName,
    lockDelay: fc.constantFrom(0, 0, 15e9, -5),
    behavior: fc.constantFrom('release' as const, 'delete' as const),
    lasts: fc.constantFrom(0, 10_000),
    nodeChecks: fc.constantFrom<(string[] | null)[]>([], ['serfHealth'], null),
    serviceChecks: fc.constantFrom<(string[] | null)[]>(null, [], ['c1']),
    checks: fc.constantFrom<(string[] | null)[]>(null, null, null, ['c2']),
  })
  .map(({ id, ...rest }) => ({ ...session(0), id, ttl: rest.lasts === 0 ? '' : '10s', ...rest }))

export const sessionCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 4, arbitrary: sessionDefinition.map((each) => ({ type: 'session.create' as const, session: each })) },
  {
    weight: 6,
    arbitrary: fc.record({
      type: fc.constantFrom('kv.lock' as const, 'kv.lock' as const, 'kv.unlock' as const),
      key: lockable,
      value,
      flags: fc.constant('0'),
      session: sessionName,
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constantFrom('session.destroy' as const, 'session.expire' as const),
      id: sessionNumber,
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('locks.undelay' as const),
      marks: fc.array(fc.record({ key: lockable, index: fc.integer({ min: 1, max: 40 }) }), { maxLength: 3 }),
    }),
  },
)

const queryCommand: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc
      .record({
        id: sessionNumber,
        name: fc.constantFrom('', 'a', 'A', 'ab', sessionUuid(1)),
        session: fc.constantFrom('', '', sessionUuid(0), sessionUuid(1), 'x'),
        type: fc.constantFrom('', '', 'name_prefix_match'),
        create: fc.boolean(),
      })
      .map(({ create, type, ...rest }) => {
        const template = { type, regexp: '', removeEmptyTags: false }
        return { type: 'query.set' as const, query: { ...preparedQuery('', { template }), ...rest }, create }
      }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('query.delete' as const), id: sessionNumber }) },
)

const coordinateCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('coordinates.update' as const),
  updates: fc.array(
    fc.record({
      node: fc.constantFrom('n1', 'n2', 'N1', 'none'),
      segment: fc.constantFrom('', '', 'b'),
      coordinate: fc.constantFrom(0, 0.1, -0.2).map(coordinate),
    }),
    { maxLength: 3 },
  ),
})

const cas = fc.integer({ min: 0, max: 30 })
const checkId = fc.constantFrom('serfHealth', 'c1', 'c2')
const as = <const Type extends Operation['type']>(type: Type) => ({ type: fc.constant(type) })
const optional = <Shape extends { cas: unknown }>(shape: { [Name in keyof Shape]: fc.Arbitrary<Shape[Name]> }) =>
  fc.record(shape, { requiredKeys: Object.keys(shape).filter((name) => name !== 'cas') as never })

/** An operation for transactions. Mostly sets, so that reads find keys and conditions can fail. */
export const operation = fc.oneof(
  optional({ ...as('kv.set'), key, value, flags: fc.constantFrom('0', '7'), cas }),
  fc.record({ ...as('kv.set'), key, value, flags: fc.constant('0') }),
  optional({ ...as('kv.delete'), key, cas }),
  fc.record({ ...as('kv.delete'), key, recurse: fc.constant(true) }),
  fc.record({ ...as('kv.get'), key }),
  fc.record({ ...as('kv.tree'), key }),
  fc.record({ ...as('kv.check'), key, index: cas }),
  fc.record({ ...as('kv.absent'), key }),
  fc.record({ ...as('node.get'), name: nodeName, id: fc.constantFrom('', '', 'id-1') }),
  fc.record({ ...as('node.set'), node: nodeDefinition }),
  optional({ ...as('node.set'), node: nodeDefinition, cas }),
  optional({ ...as('node.delete'), node: nodeName, cas }),
  fc.record({ ...as('service.get'), node: nodeName, id: serviceId }),
  fc.record({ ...as('service.set'), node: nodeName, service: serviceDefinition }),
  optional({ ...as('service.set'), node: nodeName, service: serviceDefinition, cas }),
  optional({ ...as('service.delete'), node: nodeName, id: serviceId, cas }),
  fc.record({ ...as('check.get'), node: nodeName, id: checkId }),
  fc.record({ ...as('check.set'), node: nodeName, check: checkResult }),
  optional({ ...as('check.set'), node: nodeName, check: checkResult, cas }),
  optional({ ...as('check.delete'), node: nodeName, id: checkId, cas }),
) as fc.Arbitrary<Operation>

/** An operation for transactions, including locks. */
const operationOrLock = fc.oneof(
  { weight: 20, arbitrary: operation },
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constantFrom('kv.lock' as const, 'kv.unlock' as const),
      key: lockable,
      value,
      flags: fc.constant('0'),
      session: sessionName,
    }),
  },
  { weight: 2, arbitrary: fc.record({ ...as('kv.session'), key: lockable, session: sessionName }) },
) as fc.Arbitrary<Operation>

const lockTxnCommand: fc.Arbitrary<Extract<Command, { type: 'txn' }>> = fc.record({
  type: fc.constant('txn' as const),
  operations: fc.array(operationOrLock, { maxLength: 4 }),
})

export const txnCommand: fc.Arbitrary<Extract<Command, { type: 'txn' }>> = fc.record({
  type: fc.constant('txn' as const),
  operations: fc.oneof(
    fc.array(operation, { maxLength: 4 }),
    // Many conditions rarely hold together: includes some operations that cannot fail.
    fc.array(
      operation.filter(({ type }) => type === 'kv.set' || type === 'kv.delete' || type === 'node.set'),
      { maxLength: 6 },
    ),
  ),
})

/** Each secret has its own hash: digits suffice for the store, which never computes one. */
export function aclToken(number: number, changes: Partial<AclTokenDefinition> = {}): AclTokenDefinition {
  return {
    accessor: aclUuid(number),
    hash: String(number % 10).repeat(64),
    secret: `secret ${number}`,
    description: '',
    policies: [],
    serviceIdentities: [],
    nodeIdentities: [],
    roles: [],
    local: false,
    created: 1,
    expires: 0,
    ...changes,
  }
}

export function aclPolicy(number: number, changes: Partial<AclPolicyDefinition> = {}): AclPolicyDefinition {
  return { id: aclUuid(number), name: `policy-${number}`, description: '', rules: '', datacenters: [], ...changes }
}

export function authMethod(name: string): AuthMethodDefinition {
  return { name, type: 'jwt', displayName: '', description: '', tokenLifetime: 0, locality: '', config: '{}' }
}

export function aclRole(number: number, changes: Partial<AclRoleDefinition> = {}): AclRoleDefinition {
  const none = { policies: [], serviceIdentities: [], nodeIdentities: [] }
  return { id: aclUuid(number), name: `role-${number}`, description: '', ...none, ...changes }
}

export function aclUuid(number: number): string {
  return `00000000-0000-4000-a000-${String(number).padStart(12, '0')}`
}

const aclNumber = fc.integer({ min: 1, max: 3 })
const aclName = fc.constantFrom('a', 'A', 'b')
const policyId = fc.oneof({ weight: 5, arbitrary: aclNumber.map(aclUuid) }, fc.constant(managementPolicyId))
const grants = {
  policies: fc.uniqueArray(policyId, { maxLength: 2 }),
  serviceIdentities: fc.array(fc.constantFrom({ service: 'web', datacenters: ['dc1'] as string[] }), { maxLength: 1 }),
  nodeIdentities: fc.array(fc.constant({ node: 'n1', datacenter: 'dc1' }), { maxLength: 1 }),
}
const tokenDefinition = fc
  .record({
    ...grants,
    number: aclNumber,
    isAnonymous: fc.boolean(),
    roles: fc.uniqueArray(aclNumber.map(aclUuid), { maxLength: 1 }),
    expires: fc.constantFrom(0, 0, 1000, 2000),
  })
  .map(({ number, isAnonymous, ...rest }) =>
    aclToken(number, { ...rest, ...(isAnonymous && { accessor: anonymousAccessor }) }),
  )

const aclSetCommand: fc.Arbitrary<Extract<Command, { create: boolean; type: `acl.${string}` }>> = fc.oneof(
  fc.record({ type: fc.constant('acl.token.set' as const), token: tokenDefinition, create: fc.boolean() }),
  fc.record({
    type: fc.constant('acl.policy.set' as const),
    policy: fc.tuple(aclNumber, aclName).map(([number, name]) => aclPolicy(number, { name })),
    create: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('acl.role.set' as const),
    role: fc
      .record({ ...grants, number: aclNumber, name: aclName })
      .map(({ number, ...rest }) => aclRole(number, rest)),
    create: fc.boolean(),
  }),
)

const aclCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 9, arbitrary: aclSetCommand },
  fc.record({ type: fc.constant('acl.token.delete' as const), accessor: aclNumber.map(aclUuid) }),
  fc.record({ type: fc.constant('acl.token.expire' as const), upTo: fc.constantFrom(1000, 2000) }),
  fc.record({ type: fc.constantFrom('acl.policy.delete' as const, 'acl.role.delete' as const), id: policyId }),
  fc.record(
    {
      type: fc.constant('acl.bootstrap' as const),
      token: aclNumber.map((number) => aclToken(number, { policies: [managementPolicyId] })),
      reset: fc.integer({ min: 2, max: 30 }),
    },
    { requiredKeys: ['type', 'token'] },
  ),
)

const replacementId = fc.constantFrom('x', 'x', 'x', 'y')
const replacementPair = fc.tuple(
  lockable,
  value,
  fc.constant('0'),
  fc.constantFrom(0, 3),
  fc.constantFrom('', '', sessionUuid(0)),
)
const isReplacementRow = (command: Command): command is ReplacementRow =>
  replacementRows.some((type) => type === command.type)

/** Part 0 is rare, or no replacement would ever be complete. */
const replacementCommand: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('replacement.add' as const),
      id: replacementId,
      part: fc.constantFrom(0, 1, 1, 2),
      rows: fc.array(fc.oneof(catalogCommand, coordinateCommand).filter(isReplacementRow), { maxLength: 3 }),
      pairs: fc.array(replacementPair, { maxLength: 3 }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constant('replacement.take' as const),
      id: replacementId,
      parts: fc.constantFrom(1, 1, 2, 3),
    }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('replacement.drop' as const), id: replacementId }) },
)

export const anyCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record({ type: fc.constant('level.set' as const), level: fc.constantFrom(2, 3) }),
  kvCommand,
  reapCommand,
  catalogCommand,
  catalogCommand,
  txnCommand,
  lockTxnCommand,
  sessionCommand,
  sessionCommand,
  coordinateCommand,
  queryCommand,
  replacementCommand,
)

/** Queries that have captured a token, and archives with tokens. */
const commandWithSecrets: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    type: fc.constant('query.set' as const),
    query: fc.constantFrom('a', 'b').map((name) => preparedQuery(name, { token: `secret of ${name}` })),
    create: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('replacement.add' as const),
    id: replacementId,
    part: fc.constantFrom(0, 0, 1),
    rows: fc.array(aclSetCommand as fc.Arbitrary<ReplacementRow>, { maxLength: 4 }),
    pairs: fc.constant<ReplacementPair[]>([]),
  }),
  fc.constantFrom<Command[]>(
    {
      type: 'security.begin',
      security: {
        stage: 1,
        target: 4,
        authority: { certificate: 'c', privateKey: 'secret key' },
        gossipKey: 'secret gossip',
      },
    },
    {
      type: 'security.addJoinToken',
      joinToken: { id: aclUuid(9), hash: 'secret hash', role: 'client', expires: 1, uses: 1 },
    },
    { type: 'security.useJoinToken', id: aclUuid(9) },
  ),
)

const reportCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('containers.update' as const),
  at: fc.nat(),
  node: nodeName,
  projects: fc.subarray(['my_shop', 'wiki']),
  isConfirmed: fc.boolean(),
  containers: fc.subarray([
    reported('db'),
    reported('db', exited('killed', 137)),
    reported('web', { project: 'wiki' }),
  ]),
  removed: fc.subarray([reported('db').id]),
})

/** Logs of a cluster at any level: the commands of the newest one come only after it has risen. */
export const anyLog: fc.Arbitrary<Command[]> = fc.oneof(
  fc.array(anyCommand, { maxLength: 60 }),
  fc
    .array(fc.oneof(anyCommand, aclCommand, aclCommand, commandWithSecrets, reportCommand, networkCommand), {
      maxLength: 60,
    })
    .map((commands): Command[] => [{ type: 'level.set', level: newestFormat }, ...commands]),
)

export interface Question {
  topic: Topic
  ask: (view: StoreView) => Indexed<unknown>
  /** The answer may keep its value while its index moves, and then wakes no watcher. */
  quietIndex?: (value: unknown) => boolean
  /** Other questions share this topic, so a watcher may be woken because of them. */
  shares?: boolean
}

const absent = (value: unknown): boolean => value === undefined || (Array.isArray(value) && value.length === 0)

/** Questions whose answers the arbitrary commands can change. */
export const questions: Question[] = [
  ...['a', 'b', 'a/', 'a/b', 'a/é', '\u{10000}'].map((each) => ({
    topic: { kind: 'key' as const, key: each },
    ask: (view: StoreView) => view.kv(each),
    quietIndex: absent,
  })),
  ...['', 'a', 'a/', 'b/', 'a/a', 'é', 'nothing'].flatMap((prefix) => [
    {
      topic: { kind: 'prefix' as const, prefix },
      ask: (view: StoreView) => view.kvWithPrefix(prefix),
      quietIndex: absent,
    },
    {
      topic: { kind: 'prefix' as const, prefix },
      ask: (view: StoreView) => view.kvKeys(prefix, '/'),
      quietIndex: absent,
      shares: true,
    },
  ]),
  { topic: { kind: 'nodes' }, ask: (view) => view.nodes() },
  { topic: { kind: 'services' }, ask: (view) => view.services() },
  ...['n1', 'n2', 'none'].flatMap((name) => [
    { topic: { kind: 'node' as const, node: name }, ask: (view: StoreView) => view.node(name), quietIndex: absent },
    {
      topic: { kind: 'node' as const, node: name },
      ask: (view: StoreView) => view.nodeChecks(name),
      quietIndex: absent,
      shares: true,
    },
  ]),
  ...['web', 'DB', 'none'].flatMap((name) => [
    {
      topic: { kind: 'service' as const, service: name },
      ask: (view: StoreView) => view.instances(name),
      quietIndex: absent,
    },
    {
      topic: { kind: 'service' as const, service: name },
      ask: (view: StoreView) => view.instances(name, ['a']),
      quietIndex: absent,
      shares: true,
    },
    {
      topic: { kind: 'locations' as const, service: name },
      ask: (view: StoreView) => ({
        ...view.locations(name),
        value: view.locations(name).value.map((each) => [each.node, each.service]),
      }),
      quietIndex: absent,
    },
    {
      topic: { kind: 'service' as const, service: name },
      ask: (view: StoreView) => view.serviceChecks(name),
      quietIndex: absent,
      shares: true,
    },
  ]),
  ...['any', 'passing', 'warning', 'critical', 'strange'].map((state) => ({
    topic: { kind: 'checks' as const, state },
    ask: (view: StoreView) => view.checksInState(state),
  })),
  { topic: { kind: 'checks' }, ask: (view) => view.checksInState('any') },
  { topic: { kind: 'sessions' }, ask: (view) => view.sessions() },
  { topic: { kind: 'sessions' }, ask: (view) => view.nodeSessions('N1'), shares: true },
  { topic: { kind: 'sessions' }, ask: (view) => view.session(sessionUuid(0)), shares: true },
  { topic: { kind: 'queries' }, ask: (view) => view.queries() },
  { topic: { kind: 'queries' }, ask: (view) => view.query(sessionUuid(0)), shares: true },
  // A restored archive wakes all watchers, and leaves the table as it is.
  { topic: { kind: 'networkPeers' }, ask: (view) => view.networkPeers(), shares: true },
  { topic: { kind: 'coordinates' }, ask: (view) => view.coordinates() },
  ...['n1', 'N2', 'none'].map((name) => ({
    topic: { kind: 'coordinates' as const, node: name },
    ask: (view: StoreView) => view.nodeCoordinates(name),
    quietIndex: absent,
  })),
  {
    topic: { kind: 'acl' },
    ask: ({ acl }) => ({ index: acl.index, value: [acl.tokens(), acl.policies(), acl.roles(), acl.bootstrapped] }),
  },
  {
    topic: { kind: 'clusterEvents' },
    ask: (view) => ({ ...view.clusterEvents(), value: [...view.clusterEvents().value] }),
    // A restored archive wakes all watchers, and leaves the events as they are.
    shares: true,
  },
]

/** The answer as text, for comparison after the store has changed. */
export function shown({ value }: Indexed<unknown>): string {
  return JSON.stringify(value instanceof Map ? [...value] : value) ?? 'undefined'
}

/** Checks that the store's counters match its rows. */
export function assertSizes(store: Store): void {
  const all = store.nodes().value.map(({ name }) => store.node(name).value)
  const states = Map.groupBy(store.checksInState('any').value, ({ status }) => status)
  assert.deepEqual(store.sizes, {
    keys: store.kvWithPrefix('').value.length,
    nodes: all.length,
    services: new Set([...store.services().value.keys()].map((name) => name.toLowerCase())).size,
    instances: all.flatMap((each) => each?.services ?? []).length,
    checks: new Map([...states].map(([state, checks]) => [state, checks.length])),
  })
}
