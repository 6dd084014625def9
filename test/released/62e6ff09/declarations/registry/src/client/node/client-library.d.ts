import type { Index, Millis } from '../../model.js'
import { type Client, type QueryOptions, type ReadResult } from '../client.js'
import type { ConnectOptions } from './connect-options.js'

export type * from '../../api/acl-shapes.js'
export * from '../../api/shapes.js'
export type * from '../acl.js'
export {
  type Client,
  InvalidName,
  type KvPutOptions,
  nextIndex,
  type QueryOptions,
  type ReadResult,
  UnexpectedAnswer,
  Unreachable,
} from '../client.js'
export { LockConflict } from '../lock-protocol.js'
export type { ConnectOptions } from './connect-options.js'
export { InvalidConnection } from './invalid-connection.js'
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
