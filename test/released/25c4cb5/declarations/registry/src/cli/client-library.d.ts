import { type Client, type QueryOptions, type ReadResult } from '../client/client.js'
import type { Index, Millis } from '../model.js'

export type * from '../client/acl.js'
export * from '../client/api-types.js'
export {
  type Client,
  InvalidName,
  type KvPutOptions,
  nextIndex,
  type QueryOptions,
  type ReadResult,
  UnexpectedAnswer,
  Unreachable,
} from '../client/client.js'
export { LockConflict } from '../client/lock-protocol.js'
export { InvalidConnection } from './invalid-connection.js'
export interface ConnectOptions {
  address?: string
  token?: string
  tokenFile?: string
  caFile?: string
  caPath?: string
  clientCert?: string
  clientKey?: string
  tlsServerName?: string
  datacenter?: string
  stale?: boolean
  timeout?: Millis
}
export declare function connect(options?: ConnectOptions): Client
export interface WatchOptions {
  signal?: AbortSignal
  onError?: (error: Error, wait: Millis) => void
}
export declare function watch<T>(
  read: (query: Pick<QueryOptions, 'index' | 'wait' | 'signal'>) => Promise<ReadResult<T>>,
  { signal, onError }?: WatchOptions,
): AsyncGenerator<T, void>
export interface LockOptions {
  signal?: AbortSignal
  limit?: number
  name?: string
  retries?: number
}
export interface Lock {
  signal: AbortSignal
  fencingToken: Index
  release(): Promise<void>
}
export declare function lock(client: Client, prefix: string, options?: LockOptions): Promise<Lock>
