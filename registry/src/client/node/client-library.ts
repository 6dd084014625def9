/**
 * The library `rollcall/client` of the npm package: the client of this repository with a clock, a transport and the environment of its
 * process. `docs/reference/library.md` shows its use.
 */
import type { Index, Millis } from '../../model.ts'
import { type Client, nextIndex, type QueryOptions, type ReadResult } from '../client.ts'
import { follow, pollWait } from '../follow.ts'
import { acquire } from '../lock.ts'
import { timing } from './command-timing.ts'
import { connect as connectWith } from './connect.ts'
import type { ConnectOptions } from './connect-options.ts'

export type * from '../../api/acl-shapes.ts'
export * from '../../api/shapes.ts'
export type * from '../acl.ts'
export {
  type Client,
  InvalidName,
  type KvPutOptions,
  nextIndex,
  type QueryOptions,
  type ReadResult,
  UnexpectedAnswer,
  Unreachable,
} from '../client.ts'
export { LockConflict } from '../lock-protocol.ts'
export type { ConnectOptions } from './connect-options.ts'
export { InvalidConnection } from './invalid-connection.ts'

/**
 * A client of one agent. Nothing is sent yet.
 * @throws InvalidConnection for an invalid address, and for files that cannot be read
 */
export function connect(options: ConnectOptions = {}): Client {
  // For commands, CONSUL_HTTP_TOKEN_FILE overrides `-token`. Here a token that the program passes wins.
  const { CONSUL_HTTP_TOKEN_FILE: _, ...withoutTokenFile } = process.env
  const environment = options.token === undefined ? process.env : withoutTokenFile
  return connectWith(options, environment)
}

const repeatDelay: Millis = 1_000

export interface WatchOptions {
  /** Ends the watch. */
  signal?: AbortSignal
  /** Called for each failure, with the milliseconds until the retry. Throw to end the watch. */
  onError?: (error: Error, wait: Millis) => void
}

/**
 * Yields what `read` answers, and again after each change, until `signal` fires. Rides out failures and restarts of the agent. A slow
 * consumer gets the latest state only.
 * @param read a read of the client, which passes the given options on: `(query) => client.kv.get('color', query)`
 * @throws TypeError for a read that cannot wait for changes
 */
export async function* watch<T>(
  read: (query: Pick<QueryOptions, 'index' | 'wait' | 'signal'>) => Promise<ReadResult<T>>,
  { signal = new AbortController().signal, onError = () => {} }: WatchOptions = {},
): AsyncGenerator<T, void> {
  const pause = (wait: Millis) => timing.pause(wait, signal)
  const states = follow<ReadResult<T> & { next: Index }>(
    async (last) => {
      const asked = last?.next ?? 0
      const begun = timing.now()
      const found = await read(asked === 0 ? { signal } : { index: asked, wait: pollWait, signal })
      // The read did not wait for a change: the given options were not passed on.
      if (asked !== 0 && found.index === asked && timing.now() - begun < repeatDelay) await pause(repeatDelay)
      return { ...found, next: nextIndex(asked, found.index) }
    },
    { signal, pause, onError },
  )
  for await (const { index, value } of states) {
    if (index === 0)
      throw new TypeError('this read cannot be watched because its responses have no index; poll it instead')
    yield value
  }
}

export interface LockOptions {
  /** Cancels the wait for the lock; does not release a lock that is held. */
  signal?: AbortSignal
  /** How many clients may hold the lock at once; all must use the same limit. Default: 1. */
  limit?: number
  /** Name of the session, for people who look for the holder. */
  name?: string
  /** How many failures of the agent in a row are retried, a second apart, before the lock is lost. Default: 3. */
  retries?: number
}

export interface Lock {
  /** Fires when the lock is lost: others may hold it from then on. Its reason is an error that says why. */
  signal: AbortSignal
  /** Higher for each later holder, so a resource under the lock can refuse tokens below the highest it has seen. */
  fencingToken: Index
  /** @throws UnexpectedAnswer, Unreachable: then the end of the session releases the lock, within a minute */
  release(): Promise<void>
}

/**
 * Waits for a lock, and holds it with a session that is renewed until `release`. `registry lock PREFIX` and Consul's clients compete for
 * the same one.
 * @param prefix the prefix of the lock's keys, without a slash at either end
 * @throws the reason of `signal`; LockConflict if others use these keys in another way; UnexpectedAnswer; Unreachable, if no agent is
 * there at the beginning: later the wait goes on
 */
export async function lock(client: Client, prefix: string, options: LockOptions = {}): Promise<Lock> {
  const { signal = new AbortController().signal, limit = 1, name = `Lock at '${prefix}'`, retries = 3 } = options
  if (!Number.isInteger(limit) || limit < 1) throw new RangeError(`limit: expected 1 or more, received ${limit}`)
  const held = await acquire(client, { prefix, limit, name, retries, signal, timing })
  const losing = new AbortController()
  void held.lost.then((reason) => losing.abort(new Error(`the lock at "${prefix}" was lost: ${reason}`)))
  const release = async () => {
    await held.release()
  }
  return { signal: losing.signal, fencingToken: held.fencingToken, release }
}
