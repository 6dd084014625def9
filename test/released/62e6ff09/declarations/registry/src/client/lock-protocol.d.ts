import type { Index } from '../model.js'
import { type Client, type QueryOptions } from './client.js'
export interface LockStatus {
  state: 'free' | 'taken' | 'ours'
  index: Index
  modifyIndex: Index
}
export interface LockProtocol {
  read(options: QueryOptions): Promise<LockStatus>
  tryAcquire(): Promise<boolean>
  release(): Promise<void>
  cleanUp(): Promise<boolean>
}
export declare class LockConflict extends Error {
  name: string
}
export declare function mutex(client: Client, prefix: string, session: string): LockProtocol
export declare function semaphore(client: Client, prefix: string, session: string, limit: number): LockProtocol
