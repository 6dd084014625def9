/**
 * Acquires a lock or a place in a semaphore, reports when it is lost, and releases it. `docs/guides/locks.md` has the
 * guarantees, and what no lock can guarantee.
 */
import type { Index, Millis } from '../model.ts'
import { type Client, InvalidName, nextIndex } from './client.ts'
import { LockConflict, type LockProtocol, type LockStatus, mutex, semaphore } from './lock-protocol.ts'
import { isUnsafeInPath } from './path.ts'
import { RenewedSession, type Timing } from './renewed-session.ts'
import { UnexpectedAnswer, Unreachable } from './request.ts'

interface LockOptions {
  /** The prefix of the lock's keys. */
  prefix: string
  /** Maximum number of holders; 1 is a lock. */
  limit: number
  name: string
  /** Consecutive failures, a second apart, that are retried before the lock counts as lost. */
  retries: number
  /** Cancels the wait for the lock. */
  signal: AbortSignal
  timing: Timing
  /** Gets the last failure when `retries` are used up, and the wait for the lock goes on. */
  onFailure?: (error: Error) => void
}

export interface HeldLock {
  /** Grows from holder to holder, also when the key was deleted in between. */
  fencingToken: Index
  /** Resolves to the reason when the lock is lost. Never after `release`. */
  lost: Promise<string>
  /** Releases the lock, destroys the session, and deletes the lock key. False when other clients use it. */
  release(): Promise<boolean>
}

const pollWait: Millis = 15_000
const retryDelay: Millis = 1_000

/**
 * Acquires the lock. Once an agent has given the client a session, the wait outlasts the absence of the agent, of a
 * leader and of that session.
 * @throws InvalidName; LockConflict; Unreachable or UnexpectedAnswer for the first session; UnexpectedAnswer that is a
 * refusal; the reason of `signal`. Then nothing is held
 */
export async function acquire(client: Client, options: LockOptions): Promise<HeldLock> {
  const { prefix, limit, name, signal, timing } = options
  signal.throwIfAborted()
  if (isUnsafeInPath(`${prefix}/.lock`)) throw new InvalidName(prefix)
  const newSession = () => RenewedSession.create(client, timing, name, limit > 1 ? 'delete' : undefined)
  for (let session = await newSession(); ; session = await untilAnswered(options, newSession)) {
    const held = await acquireWith(client, session, options)
    if (held !== undefined) return held
    signal.throwIfAborted()
  }
}

/** Undefined when the session ends first. */
async function acquireWith(
  client: Client,
  session: RenewedSession,
  options: LockOptions,
): Promise<HeldLock | undefined> {
  const { prefix, limit, signal } = options
  const contest = limit > 1 ? semaphore(client, prefix, session.id, limit) : mutex(client, prefix, session.id)
  const done = new AbortController()
  const release = async () => {
    done.abort()
    // If the release fails, the end of the session releases the lock.
    const failure = await contest.release().catch((error: Error) => error)
    await session.destroy()
    if (failure instanceof Error && !(failure instanceof LockConflict)) throw failure
    return contest.cleanUp()
  }
  try {
    const winning = { ...options, signal: AbortSignal.any([signal, done.signal]) }
    const standing = await Promise.race([session.expired, waitUntilAcquired(contest, winning)])
    if (typeof standing === 'string') {
      await release().catch(() => {})
      return undefined
    }
    const gone = waitUntilLost(contest, standing, { ...options, signal: done.signal })
    return { fencingToken: standing.modifyIndex, lost: Promise.race([session.expired, gone]), release }
  } catch (error) {
    await release().catch(() => {})
    throw error
  }
}

/** Resolves once a read has shown that we hold the lock. */
async function waitUntilAcquired(contest: LockProtocol, options: LockOptions): Promise<LockStatus> {
  const { signal, timing } = options
  let index: Index = 0
  let refusals = 0
  for (;;) {
    const standing = await untilAnswered(options, () => contest.read(pollOptions(index, signal)))
    if (standing.state === 'ours') return standing
    if (standing.state === 'taken') {
      index = nextIndex(index, standing.index)
      refusals = 0
      continue
    }
    index = 0
    if (await untilAnswered(options, () => contest.tryAcquire())) refusals = 0
    // The first refusal means that another client was faster; repeated ones mean a lock-delay.
    else if (++refusals > 1) await timing.pause(retryDelay, signal)
  }
}

/** Resolves to the reason when we no longer hold the lock, or cannot find out. */
async function waitUntilLost(
  contest: LockProtocol,
  { index: since }: LockStatus,
  options: LockOptions,
): Promise<string> {
  const { signal } = options
  let index = since
  try {
    for (;;) {
      const standing = await withRetries(options, () => contest.read(pollOptions(index, signal)))
      if (standing.state !== 'ours') return 'another client released it or took it over'
      index = nextIndex(index, standing.index)
    }
  } catch (error) {
    return signal.aborted ? new Promise(() => {}) : (error as Error).message
  }
}

const pollOptions = (index: Index, signal: AbortSignal) => ({
  consistent: true,
  signal,
  ...(index === 0 ? {} : { index, wait: pollWait }),
})

/** Retries for as long as the agent, or its cluster, is away or busy. */
async function untilAnswered<T>(options: LockOptions, ask: () => Promise<T>): Promise<T> {
  const { signal, timing, onFailure } = options
  for (;;) {
    try {
      return await withRetries(options, ask)
    } catch (error) {
      const isBusy = error instanceof UnexpectedAnswer && (error.status >= 500 || error.status === 429)
      if (signal.aborted || !(isBusy || error instanceof Unreachable)) throw error
      onFailure?.(error)
      await timing.pause(retryDelay, signal)
    }
  }
}

async function withRetries<T>({ retries, signal, timing }: LockOptions, ask: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await ask()
    } catch (error) {
      signal.throwIfAborted()
      if (error instanceof LockConflict || failures >= retries) throw error
      await timing.pause(retryDelay, signal)
    }
  }
}
