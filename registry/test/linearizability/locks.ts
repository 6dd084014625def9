/**
 * The model of keys with locks and the sessions that hold them, as one sequential object. It extends the model of the
 * KV store by the holder of a key, the number of acquisitions, and whether the key is in its lock-delay. The end of a
 * session affects every key that it may hold, so keys that share sessions are checked together.
 *
 * The end of a lock-delay is not visible to clients. So after a session was lost, its locks may be refused until a
 * client gets them.
 */
import { check, type Verdict } from './check.ts'
import { type Operation, Recorder } from './history.ts'
import { type Found, type KvInput, type KvOutput, type KvState, kvModel } from './kv.ts'
import type { Model } from './model.ts'

type PlainInput = Exclude<KvInput, { type: 'txn' }>

export type LockInput =
  | PlainInput
  | { type: 'acquire'; key: string; value: string; session: string; at?: number }
  | { type: 'release'; key: string; value: string; session: string; at?: number }
  /** Includes sessions that expired or lost their node: no client asked for that, so the operation is open. */
  | {
      type: 'destroy'
      session: string
      /** The keys that the session may have been used with. */
      keys: readonly string[]
      behavior: 'release' | 'delete'
      /** Its keys get a lock-delay. */
      delays: boolean
    }

/** `session` '': the key is not locked. */
export type LockFound = Found & { session: string; lockIndex: number }

/** Parses the answer to a get of one key: the body of a 200, otherwise ''. */
export function lockFound(body: string): LockFound | undefined {
  const [pair] = body === '' ? [] : (JSON.parse(body) as AnsweredPair[])
  return (
    pair && {
      value: Buffer.from(pair.Value ?? '', 'base64').toString(),
      modifyIndex: pair.ModifyIndex,
      createIndex: pair.CreateIndex,
      session: pair.Session ?? '',
      lockIndex: pair.LockIndex,
    }
  )
}

interface AnsweredPair {
  Value: string | null
  Session?: string
  LockIndex: number
  CreateIndex: number
  ModifyIndex: number
}

export type LockOutput =
  | { type: 'read'; found: LockFound | undefined; index?: number }
  | { type: 'written'; done: boolean; index?: number }
  /** The session does not exist (any more). */
  | { type: 'invalid' }

export type LockOperation = Operation<LockInput, LockOutput>

export class LockRecorder extends Recorder<LockInput, LockOutput> {}

interface Lock {
  session: string
  lockIndex: number
  delayed: boolean
}

export interface LockState {
  kv: KvState
  locks: ReadonlyMap<string, Lock>
  /** The sessions that have ended. All others exist as soon as a client knows their id. */
  ended: ReadonlySet<string>
}

const open: Lock = { session: '', lockIndex: 0, delayed: false }

export function checkLocks(operations: readonly LockOperation[]): Verdict {
  return check(lockModel, operations)
}

export const lockModel: Model<LockState, LockInput, LockOutput> = {
  initial: { kv: kvModel.initial, locks: new Map(), ended: new Set() },
  keys: (input) => {
    if (input.type === 'destroy') return [`session ${input.session}`, ...input.keys]
    return 'session' in input ? [input.key, `session ${input.session}`] : [input.key]
  },
  step,
  stateKey: ({ kv, locks, ended }) =>
    [
      kvModel.stateKey(kv),
      ...[...locks].map(([key, each]) => `${key} ${each.session} ${each.lockIndex} ${each.delayed}`).sort(),
      ...[...ended].sort(),
    ].join('\n'),
  prepare,
  // All indexes are positions in one log, whatever their key.
  ranks: (operations) =>
    operations.map(({ input, output }) => {
      const failed = output !== undefined && (output.type === 'invalid' || (output.type === 'written' && !output.done))
      return 'at' in input && input.at !== undefined && !failed ? input.at : undefined
    }),
  describe: describeLock,
  describeState: ({ kv, locks, ended }) => {
    const held = [...locks].map(([key, { session, lockIndex, delayed }]) => {
      return `${key} ${session === '' ? 'free' : `held by ${session}`}, taken ${lockIndex}${delayed ? ', delayed' : ''}`
    })
    return [kvModel.describeState(kv), ...held, ...[...ended].map((each) => `${each} is over`)].join('; ')
  },
}

function step(state: LockState, input: LockInput, output: LockOutput | undefined): readonly LockState[] {
  switch (input.type) {
    case 'get':
      return output?.type === 'read' ? read(state, input, output) : []
    case 'put':
    case 'cas':
    case 'delete':
    case 'delete-cas':
      return output === undefined || output.type === 'written' ? plain(state, input, output) : []
    case 'acquire':
      return acquire(state, input, output)
    case 'release':
      return output === undefined || output.type === 'written' ? release(state, input, output) : []
    case 'destroy':
      return output === undefined || (output.type === 'written' && output.done) ? destroy(state, input) : []
    default:
      return input satisfies never
  }
}

function read(
  state: LockState,
  input: Extract<LockInput, { type: 'get' }>,
  output: Extract<LockOutput, { type: 'read' }>,
): readonly LockState[] {
  const { found } = output
  const { session, lockIndex } = state.locks.get(input.key) ?? open
  if (found !== undefined && (found.session !== session || found.lockIndex !== lockIndex)) return []
  return kvModel.step(state.kv, input, output).map((kv) => ({ ...state, kv }))
}

/** Writes and deletions without a session ignore the lock; the lock count starts again. */
function plain(
  state: LockState,
  input: Exclude<PlainInput, { type: 'get' }>,
  output: Extract<KvOutput, { type: 'written' }> | undefined,
): readonly LockState[] {
  const lock = state.locks.get(input.key) ?? open
  const done = output?.done ?? true
  // Writing the present value only changes the lock count, if there is one.
  const counts = done && 'value' in input && lock.lockIndex > 0
  const before = counts && input.type === 'put' ? otherwise(state.kv, input.key) : state.kv
  const after = 'value' in input ? { ...lock, lockIndex: 0 } : { ...lock, session: '', lockIndex: 0 }
  return kvModel.step(before, input, output).map((kv) => (done ? locked({ ...state, kv }, input.key, after) : state))
}

function acquire(
  state: LockState,
  input: Extract<LockInput, { type: 'acquire' }>,
  output: LockOutput | undefined,
): readonly LockState[] {
  const { key, session } = input
  const lock = state.locks.get(key) ?? open
  const over = state.ended.has(session)
  if (output?.type === 'read') return []
  if (output?.type === 'invalid') return over ? [state] : []
  const taken = lock.session !== '' && lock.session !== session
  if (output?.done === false) return lock.delayed || (!over && taken) ? [state] : []
  if (over || taken) return []
  if (lock.session === session) return put(state, input, lock, output)
  // A successful acquisition proves that the lock-delay is over.
  return put(state, input, { session, lockIndex: lock.lockIndex + 1, delayed: false }, output, true)
}

function release(
  state: LockState,
  input: Extract<LockInput, { type: 'release' }>,
  output: Extract<LockOutput, { type: 'written' }> | undefined,
): readonly LockState[] {
  const lock = state.locks.get(input.key) ?? open
  const holds = lock.session === input.session
  if (output?.done === false) return holds ? [] : [state]
  return holds ? put(state, input, { ...lock, session: '' }, output, true) : []
}

function destroy(state: LockState, input: Extract<LockInput, { type: 'destroy' }>): readonly LockState[] {
  if (state.ended.has(input.session)) return [state]
  let states: readonly LockState[] = [{ ...state, ended: new Set(state.ended).add(input.session) }]
  for (const [key, lock] of state.locks) {
    if (lock.session !== input.session) continue
    const free = { ...lock, session: '', delayed: input.delays }
    states = states.flatMap((each) => {
      if (input.behavior === 'delete') {
        const gone = kvModel.step(each.kv, { type: 'delete', key }, undefined)
        return gone.map((kv) => locked({ ...each, kv }, key, { ...free, lockIndex: 0 }))
      }
      return put(each, { key, value: each.kv.get(key)?.value ?? '' }, free, undefined, true)
    })
  }
  return states
}

/** `anew`: the write changes the key even if it has this value already. */
function put(
  state: LockState,
  { key, value, at }: { key: string; value: string; at?: number },
  lock: Lock,
  output: Extract<LockOutput, { type: 'written' }> | undefined,
  anew = false,
): readonly LockState[] {
  const before = anew ? otherwise(state.kv, key) : state.kv
  const input = { type: 'put' as const, key, value, ...(at !== undefined && { at }) }
  return kvModel.step(before, input, output).map((kv) => locked({ ...state, kv }, key, lock))
}

const another = '\u0000another'

/** The same state with a value that no client writes, so that any write changes it. */
function otherwise(kv: KvState, key: string): KvState {
  const state = kv.get(key)
  return state?.value === undefined ? kv : new Map(kv).set(key, { ...state, value: another })
}

function locked(state: LockState, key: string, lock: Lock): LockState {
  return { ...state, locks: new Map(state.locks).set(key, lock) }
}

/**
 * Clients write each value once, so a read identifies the write that it saw. That write was complete then, and its
 * index is known, unless the end of a session may have changed the key since without changing its value.
 */
function prepare(operations: readonly LockOperation[]): LockOperation[] {
  const writers = new Map<string, number>()
  const seen = new Map<string, { return: number; founds: LockFound[] }>()
  for (const { input, output, return: end } of operations) {
    if ('value' in input) writers.set(input.value, (writers.get(input.value) ?? 0) + 1)
    if (output?.type !== 'read' || output.found === undefined || end === undefined) continue
    const { found } = output
    const earlier = seen.get(found.value)
    seen.set(found.value, {
      return: Math.min(end, earlier?.return ?? end),
      founds: [...(earlier?.founds ?? []), found],
    })
  }
  return operations.flatMap((operation): LockOperation[] => {
    const { input } = operation
    const isOpen = operation.return === undefined
    if (input.type === 'get') return isOpen ? [] : [operation]
    if (!('value' in input) || writers.get(input.value) !== 1) return [operation]
    const found = seen.get(input.value)
    if (found === undefined) return [operation]
    const certain = found.founds.find(({ session }) => {
      return input.type === 'acquire' ? session === input.session : input.type === 'release' || session !== ''
    })
    const known = certain === undefined ? operation : { ...operation, input: { ...input, at: certain.modifyIndex } }
    return [isOpen ? { ...known, return: Math.max(operation.call, found.return) } : known]
  })
}

function describeLock(input: LockInput, output: LockOutput | undefined): string {
  const told = () => {
    if (output === undefined) return '?'
    if (output.type === 'written') return String(output.done)
    if (output.type === 'invalid') return 'no such session'
    const { found } = output
    if (found === undefined) return 'absent'
    return `"${found.value}" (${found.modifyIndex}), ${found.session === '' ? 'free' : `held by ${found.session}`}, taken ${found.lockIndex}`
  }
  const value = 'value' in input ? `="${input.value}"` : ''
  const by = input.type === 'acquire' || input.type === 'release' ? ` by ${input.session}` : ''
  const condition = 'index' in input ? ` if ${input.index}` : ''
  const what = input.type === 'destroy' ? input.session : input.key
  return `${input.type} ${what}${value}${by}${condition} -> ${told()}`
}
