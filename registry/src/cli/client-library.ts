/**
 * The library `rollcall/client` of the npm package: the client of this repository with a clock, a transport and the environment of its
 * process. `docs/library.md` shows its use. [door]
 */
import { type Client, nextIndex, type QueryOptions, type ReadResult } from '../client/client.ts'
import { follow, pollWait } from '../client/follow.ts'
import { acquire } from '../client/lock.ts'
import type { Index, Millis } from '../model.ts'
import { connect as connectByFlags } from './agent-connection.ts'
import { timing } from './command-timing.ts'

export type * from '../api/acl-shapes.ts'
export * from '../api/shapes.ts'
export type * from '../client/acl.ts'
export {
  type Client,
  InvalidName,
  type KvPutOptions,
  nextIndex,
  type QueryOptions,
  type ReadResult,
  UnexpectedAnswer,
  Unreachable,
} from '../client/client.ts'
export { LockConflict } from '../client/lock-protocol.ts'
export { InvalidConnection } from './invalid-connection.ts'

/** What is absent comes from the variables that are named here, as for the command line. */
export interface ConnectOptions {
  /** `127.0.0.1:8500`, also `https://…` or `unix:///path`. CONSUL_HTTP_ADDR; without it an agent on this host. */
  address?: string
  /** Sent with every request. CONSUL_HTTP_TOKEN. */
  token?: string
  /** A file with the token, which is read again for every request. CONSUL_HTTP_TOKEN_FILE. */
  tokenFile?: string
  /** For https, the authority of the cluster: a file, or a folder of files. CONSUL_CACERT, CONSUL_CAPATH. */
  caFile?: string
  caPath?: string
  /** Files with a certificate and its key, for an agent that verifies its clients. CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY. */
  clientCert?: string
  clientKey?: string
  /** The name that the certificate of the agent must have. CONSUL_TLS_SERVER_NAME; without it the host of the address. */
  tlsServerName?: string
  /** Asked by requests that name no other. Default: that of the agent. */
  datacenter?: string
  /** Whether any server may answer, from what it knows. */
  stale?: boolean
  /** How long a request may take; a blocking query may take its `wait` on top. Default: 30 s. */
  timeout?: Millis
}

/**
 * A client of one agent. Nothing is sent yet.
 * @throws InvalidConnection for an address that is none, and for files that cannot be read
 */
export function connect(options: ConnectOptions = {}): Client {
  const flags: Record<string, string | undefined> = {
    'http-addr': options.address,
    token: options.token,
    'token-file': options.tokenFile,
    'ca-file': options.caFile,
    'ca-path': options.caPath,
    'client-cert': options.clientCert,
    'client-key': options.clientKey,
    'tls-server-name': options.tlsServerName,
    datacenter: options.datacenter,
    stale: options.stale === undefined ? undefined : String(options.stale),
  }
  const given = Object.entries(flags).filter((flag): flag is [string, string] => flag[1] !== undefined)
  // For commands a file of the environment comes before `-token`. A token that a program passes is meant.
  const { CONSUL_HTTP_TOKEN_FILE: _, ...withoutTokenFile } = process.env
  const environment = options.token === undefined ? process.env : withoutTokenFile
  return connectByFlags(new Map(given), environment, options.timeout)
}

const repeatDelay: Millis = 1_000

export interface WatchOptions {
  /** Ends the watch. */
  signal?: AbortSignal
  /** Learns of each failure, and after how many milliseconds the watch tries again. Throw to end it. */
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
      // It did not wait for a change: the given options were not passed on.
      if (asked !== 0 && found.index === asked && timing.now() - begun < repeatDelay) await pause(repeatDelay)
      return { ...found, next: nextIndex(asked, found.index) }
    },
    { signal, pause, onError },
  )
  for await (const { index, value } of states) {
    if (index === 0) throw new TypeError('this read cannot be watched: its answers have no index; repeat it instead')
    yield value
  }
}

export interface LockOptions {
  /** Ends the wait for the lock. It does not release it. */
  signal?: AbortSignal
  /** How many may hold it at once. Default: 1. All have to say the same. */
  limit?: number
  /** Name of the session, for people who look for the holder. */
  name?: string
  /** How many failures of the agent in a row are ridden out, a second apart, before the lock counts as lost. Default: 3. */
  retries?: number
}

export interface Lock {
  /** Fires when the lock is lost: others may hold it from then on. Its reason is an error that says why. */
  signal: AbortSignal
  /** Higher for each later holder. Whatever is written to under the lock can refuse numbers below the highest that it has seen. */
  fencingToken: Index
  /** @throws UnexpectedAnswer, Unreachable: then the end of the session releases the lock, within a minute */
  release(): Promise<void>
}

/**
 * Waits for a lock, and holds it with a session that is renewed until `release`. `registry lock PREFIX` and Consul's clients compete for
 * the same one.
 * @param prefix of the lock's keys, without a slash at either end
 * @throws the reason of `signal`; LockConflict if others use these keys in another way; UnexpectedAnswer; Unreachable, if no agent is
 * there at the beginning: later the wait goes on
 */
export async function lock(client: Client, prefix: string, options: LockOptions = {}): Promise<Lock> {
  const { signal = new AbortController().signal, limit = 1, name = `Lock at '${prefix}'`, retries = 3 } = options
  if (!Number.isInteger(limit) || limit < 1) throw new RangeError(`limit: expected 1 or more, received ${limit}`)
  const held = await acquire(client, { prefix, limit, name, retries, signal, timing })
  const losing = new AbortController()
  void held.lost.then((reason) => losing.abort(new Error(`the lock at "${prefix}" is lost: ${reason}`)))
  const release = async () => {
    await held.release()
  }
  return { signal: losing.signal, fencingToken: held.fencingToken, release }
}
