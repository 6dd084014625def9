/**
 * How clients share a lock or a semaphore in the key-value store: the keys, flags and values of Consul's own clients,
 * with which ours compete for the same locks. Each step is one attempt; `lock.ts` waits and retries.
 */
import type { Index } from '../model.ts'
import { type Client, type KvPairShape, type QueryOptions, textOf } from './client.ts'

export interface LockStatus {
  /** `free`: another holder fits in. */
  state: 'free' | 'taken' | 'ours'
  /** The index for the next blocking query. */
  index: Index
  /** ModifyIndex of the lock key; 0 when it does not exist. */
  modifyIndex: Index
}

export interface LockProtocol {
  /** @throws LockConflict */
  read(options: QueryOptions): Promise<LockStatus>
  /** False when another client was faster, or a lock-delay is in effect. */
  tryAcquire(): Promise<boolean>
  /** Does nothing when the lock is not held. */
  release(): Promise<void>
  /** Deletes the lock key. False when others use it. */
  cleanUp(): Promise<boolean>
}

/** The key exists, but is no lock or semaphore of this kind. */
export class LockConflict extends Error {
  override name = 'LockConflict'
}

const mutexFlags = '3304740253564472344'
const semaphoreFlags = '16210313421097356768'

/** A lock with one holder: the session that acquired `PREFIX/.lock`. */
export function mutex(client: Client, prefix: string, session: string): LockProtocol {
  const key = `${prefix}/.lock`
  return {
    async read(options) {
      const { index, value: pair } = await client.kv.get(key, options)
      if (pair !== undefined && pair.Flags !== mutexFlags) {
        throw new LockConflict('Existing key does not match lock use')
      }
      const holder = pair?.Session ?? ''
      const state = holder === '' ? 'free' : holder === session ? 'ours' : 'taken'
      return { state, index, modifyIndex: pair?.ModifyIndex ?? 0 }
    },
    tryAcquire: () => client.kv.put(key, '', { acquire: session, flags: mutexFlags }),
    async release() {
      await client.kv.put(key, '', { release: session, flags: mutexFlags })
    },
    async cleanUp() {
      const { value: pair } = await client.kv.get(key, { consistent: true })
      if (pair === undefined) return true
      const unused = pair.Flags === mutexFlags && (pair.Session ?? '') === ''
      return unused && client.kv.delete(key, { cas: pair.ModifyIndex })
    },
  }
}

/**
 * A semaphore with up to `limit` holders, which the value of `PREFIX/.lock` lists. Each contender acquires
 * `PREFIX/SESSION` with its session, and that key is deleted when the session ends: a holder without such a key no
 * longer counts.
 */
export function semaphore(client: Client, prefix: string, session: string, limit: number): LockProtocol {
  const key = `${prefix}/.lock`
  const own = `${prefix}/${session}`
  let entered = false

  const read = async (options: QueryOptions) => {
    const { index, value: pairs } = await client.kv.list(`${prefix}/`, options)
    const pair = pairs.find(({ Key }) => Key === key)
    const alive = new Set(
      pairs.filter(({ Key, Session }) => Session && Key === `${prefix}/${Session}`).map((each) => each.Session),
    )
    const holders = holdersOf(pair, limit).filter((holder) => alive.has(holder))
    return { index, modifyIndex: pair?.ModifyIndex ?? 0, holders }
  }
  const write = (holders: readonly string[], cas: Index) => {
    const value = { Limit: limit, Holders: Object.fromEntries(holders.map((holder) => [holder, true])) }
    return client.kv.put(key, JSON.stringify(value), { cas, flags: semaphoreFlags })
  }

  return {
    async read(options) {
      const { index, modifyIndex, holders } = await read(options)
      const state = holders.includes(session) ? 'ours' : holders.length < limit ? 'free' : 'taken'
      return { state, index, modifyIndex }
    },
    async tryAcquire() {
      if (!entered) entered = await client.kv.put(own, '', { acquire: session, flags: semaphoreFlags })
      const { modifyIndex, holders } = await read({ consistent: true })
      return holders.length < limit && write([...holders, session], modifyIndex)
    },
    async release() {
      for (let done = false; !done;) {
        const { modifyIndex, holders } = await read({ consistent: true })
        done =
          !holders.includes(session) ||
          (await write(
            holders.filter((holder) => holder !== session),
            modifyIndex,
          ))
      }
      if (entered) await client.kv.delete(own)
    },
    async cleanUp() {
      const { modifyIndex, holders } = await read({ consistent: true })
      if (holders.length > 0) return false
      return modifyIndex === 0 || client.kv.delete(key, { cas: modifyIndex })
    },
  }
}

/** @throws LockConflict */
function holdersOf(pair: KvPairShape | undefined, limit: number): string[] {
  if (pair === undefined) return []
  if (pair.Flags !== semaphoreFlags) throw new LockConflict('Existing key does not match semaphore use')
  const { Limit, Holders } = JSON.parse(textOf(pair)) as { Limit: number; Holders: Record<string, boolean> | null }
  if (Limit !== limit) throw new LockConflict(`semaphore limit conflict (lock: ${Limit}, local: ${limit})`)
  return Object.keys(Holders ?? {})
}
