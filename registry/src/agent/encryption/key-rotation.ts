/**
 * Rotates the gossip keys of all members: of the WAN pool, of this datacenter and of the others. Rotation takes three operations
 * by an operator: `install` the new key everywhere, `use` it as the primary one, `remove` the old one.
 *
 * An operation has two phases: it asks all members whether they can make the change, and commits it only if all can. So a key
 * becomes primary only when all members have it, and is removed only when it is primary on none. (Consul changes the members
 * that can follow, which cuts off the others.) Installing is the exception: it is done on every member that can.
 */
import { Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { KeyOperation, KeyReport, KeysApi, Pool } from '../agent-api.ts'
import type { AgentOptions } from '../agent-options.ts'
import type { Deadlines } from '../deadlines.ts'
import type { Pools } from '../members/pools.ts'
import type { EncryptedChannel } from './encrypted-channel.ts'
import { parseKey } from './keyring.ts'
import type { Keyrings } from './keyring-file.ts'
import { type KeyedPool, PoolKeys } from './pool-keys.ts'
import { RemoteDatacenterKeys } from './remote-datacenter-keys.ts'

interface KeyRotationOptions {
  io: Io
  deadlines: Deadlines
  datacenter: string
  lan: KeyedPool
  /** The WAN pool; on servers only. */
  wan: KeyedPool | undefined
}

export class KeyRotation implements KeysApi {
  readonly #lan: PoolKeys
  readonly #wan: PoolKeys | undefined
  readonly #remote: RemoteDatacenterKeys | undefined
  #queue: Promise<unknown> = Promise.resolve()

  constructor(options: KeyRotationOptions) {
    const { lan, wan } = options
    this.#lan = new PoolKeys(options, 'lan', lan)
    this.#wan = wan && new PoolKeys(options, 'wan', wan)
    this.#remote = this.#wan && new RemoteDatacenterKeys(options, { lan: this.#lan, wan: this.#wan })
  }

  /** Runs the operations of this agent one after the other. */
  operate(operation: KeyOperation): Promise<KeyReport[]> {
    const result = this.#queue.then(() => this.#operate(operation))
    this.#queue = result.catch(() => undefined)
    return result
  }

  stop(): void {
    this.#lan.stop()
    this.#wan?.stop()
  }

  async #operate(operation: KeyOperation): Promise<KeyReport[]> {
    const [lan, wan, remote] = [this.#lan, this.#wan, this.#remote]
    if (wan === undefined || remote === undefined) {
      throw new Refused('keyring operations must run against a server node')
    }
    if (operation.type === 'list' && operation.localOnly) return [(await lan.prepare(operation)).report]
    if (operation.type !== 'list') {
      const unreadable = unreadableReason(operation.key)
      if (unreadable !== undefined) return [wan.emptyReport(unreadable), lan.emptyReport(unreadable)]
    }
    const [ofWan, ofLan, ofOthers] = await Promise.all([
      wan.prepare(operation),
      lan.prepare(operation),
      remote.prepare(operation),
    ])
    const prepared = [ofWan, ofLan, ...ofOthers]
    const reports = prepared.map(({ report }) => report)
    const failed = reports.some(({ error }) => error !== '')
    // An additional key does no harm: install it wherever it is possible, and report the other members.
    if (operation.type === 'list' || (failed && operation.type !== 'install')) return reports
    return Promise.all(prepared.map((change) => change.commit()))
  }
}

/** Sets up key rotation for the pools of an agent. */
export function openKeyRotation(parts: {
  io: Io
  deadlines: Deadlines
  agent: AgentOptions
  pools: Pools
  keyrings: Keyrings
}): KeyRotation {
  const { io, deadlines, pools, keyrings } = parts
  const { name, datacenter } = parts.agent
  const pool = (kind: Pool, channel: EncryptedChannel): KeyedPool => ({
    name: kind === 'lan' ? name : `${name}.${datacenter}`,
    members: () => pools.members(kind),
    channel,
    get stored() {
      return keyrings[kind]
    },
  })
  const { lan, wan } = pools.channels
  return new KeyRotation({ io, deadlines, datacenter, lan: pool('lan', lan), wan: wan && pool('wan', wan) })
}

/** Consul's message for a key that is not base64; undefined for others. */
function unreadableReason(text: string): string | undefined {
  try {
    parseKey(text)
    return undefined
  } catch (error) {
    const { message } = error as Error
    return message.startsWith('illegal base64') ? message : undefined
  }
}
