/**
 * Lists and changes the keys of all members of one gossip pool, in two phases (`prepare`, `commit`). The requests go to every live
 * member, servers or not, over the encrypted gossip channel.
 *
 * In the first phase each member returns its keys and a token; in the second the change must present that token. Only the newest
 * token is valid, so a late or replayed change does nothing once another preparation has begun. Concurrent changes, made through
 * different servers, are ordered by one member: the first by name is changed first and alone. At most one of two changes gets past
 * it, and what it was based on still holds: either the other one prepared later, and this one is refused; or this one was
 * committed there before the other one prepared.
 */
import { BadRequest, Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { isLive, type Member, type Millis } from '../../model.ts'
import type { KeyChange, KeyOperation, KeyReport, Pool } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { RpcChannel } from '../rpc/rpc-channel.ts'
import type { EncryptedChannel } from './encrypted-channel.ts'
import { canonicalKey } from './keyring.ts'
import type { StoredKeyring } from './keyring-file.ts'
import { SingleUseToken } from './single-use-token.ts'

/** The first phase of a change. `commit` may be called once. */
export interface PreparedKeyChange {
  report: KeyReport
  commit(): Promise<KeyReport>
}

export interface KeyedPool {
  /** The name of this agent in the pool. */
  name: string
  members(): Member[]
  channel: EncryptedChannel
  /** The current keyring; encryption may begin while the agent runs. */
  readonly stored: StoredKeyring | undefined
}

interface Request {
  /** The member's name: another member may have its address now. */
  target: string
  /** 'look' prepares a change; the others are operations. */
  type: 'list' | 'look' | KeyChange
  key: string
  token: string
}

interface MemberKeys {
  /** The member's keys, the primary first. */
  keys: string[]
  token: string
}

type Outcome = { member: Member; reply: MemberKeys } | { member: Member; error: Error }

const method = 'keys'
const requestTimeout: Millis = 5_000
const concurrentRequests = 64
const types: readonly unknown[] = ['list', 'look', 'install', 'use', 'remove'] satisfies Request['type'][]

export class PoolKeys {
  readonly #io: Io
  readonly #datacenter: string
  readonly #kind: Pool
  readonly #pool: KeyedPool
  readonly #token: SingleUseToken<true>
  /** Requests on the channel of this pool. */
  readonly rpc: RpcChannel

  constructor(
    { io, deadlines, datacenter }: { io: Io; deadlines: Deadlines; datacenter: string },
    kind: Pool,
    pool: KeyedPool,
  ) {
    this.#io = io
    this.#datacenter = datacenter
    this.#kind = kind
    this.#pool = pool
    this.#token = new SingleUseToken(io)
    const { requests } = pool.channel
    this.rpc = new RpcChannel({ ...io, network: requests }, deadlines, kind)
    this.rpc.register(method, (body) => this.#serve(parseRequest(body)))
    requests.onFrame((bytes, reply) => this.rpc.receive(bytes, reply))
  }

  /** The name of this agent in the pool. */
  get name(): string {
    return this.#pool.name
  }

  members(): Member[] {
    return this.#pool.members()
  }

  /** Reports the keys of each live member, and as failures the members that could not make the change. */
  async prepare(operation: KeyOperation): Promise<PreparedKeyChange> {
    const members = this.members()
    const failed = members.filter(({ status }) => status === 'failed').map(({ name }) => name)
    if (failed.length > 0 && operation.type !== 'list') {
      const reason = `failed members will not ${operation.type} the key, and may be unable to rejoin`
      this.#io.log('warn', 'serf', `${this.#kind}: ${reason}: ${failed.join(', ')}`)
    }
    const type = operation.type === 'list' ? 'list' : 'look'
    const request = ({ name }: Member): Request => ({ target: name, type, key: '', token: '' })
    const replies = await this.#requestAll(members.filter(isLive), request)
    const outcomes =
      operation.type === 'list' ? replies : replies.map((one) => checked(one, operation.type, operation.key))
    return {
      report: this.#report(outcomes),
      commit: async () => {
        if (operation.type === 'list') throw new BadRequest('no key change was requested')
        return this.#report(await this.#commit(operation.type, operation.key, outcomes))
      },
    }
  }

  /** A report without members. */
  emptyReport(error: string): KeyReport {
    const { datacenter, wan } = { datacenter: this.#datacenter, wan: this.#kind === 'wan' }
    return { wan, datacenter, keys: {}, primaryKeys: {}, members: 0, error, failures: [] }
  }

  stop(): void {
    this.rpc.stop()
  }

  async #commit(type: KeyChange, key: string, prepared: readonly Outcome[]): Promise<Outcome[]> {
    const unable = prepared.filter((outcome) => 'error' in outcome)
    const able = prepared.flatMap((outcome) => ('error' in outcome ? [] : [outcome]))
    able.sort((one, other) => (one.member.name < other.member.name ? -1 : 1))
    const tokens = new Map(able.map(({ member, reply }) => [member.name, reply.token]))
    const change = (outcomes: readonly Outcome[]) => {
      const members = outcomes.map(({ member }) => member)
      return this.#requestAll(members, ({ name }) => ({ target: name, type, key, token: tokens.get(name) ?? '' }))
    }
    const [first, ...others] = [await change(able.slice(0, 1)), able.slice(1)].flat()
    if (first === undefined) return unable
    return [...unable, first, ...('error' in first ? others : await change(others))]
  }

  #report(outcomes: readonly Outcome[]): KeyReport {
    const report = { ...this.emptyReport(''), members: outcomes.length }
    const count = (counts: Record<string, number>, key: string) => {
      counts[key] = (counts[key] ?? 0) + 1
    }
    let silent = 0
    for (const outcome of outcomes) {
      if ('error' in outcome) {
        const { error, member } = outcome
        if (!(error instanceof Refused)) silent++
        report.failures.push({ name: member.name, reason: error.message })
        continue
      }
      for (const key of outcome.reply.keys) count(report.keys, key)
      const [primary] = outcome.reply.keys
      if (primary !== undefined) count(report.primaryKeys, primary)
    }
    const { failures, members } = report
    // As Consul: when no member refused, the message counts those that answered.
    if (failures.length > silent) report.error = `${failures.length}/${members} nodes reported failure`
    else if (silent > 0) report.error = `${members - silent}/${members} nodes reported success`
    return report
  }

  /** Sends a request to each member; the outcomes are in the order of `members`. */
  async #requestAll(members: readonly Member[], request: (member: Member) => Request): Promise<Outcome[]> {
    const outcomes: Outcome[] = []
    let next = 0
    const work = async () => {
      for (let at = next++; at < members.length; at = next++) {
        const member = members[at] as Member
        try {
          outcomes[at] = { member, reply: parseReply(await this.#requestOne(member, request(member))) }
        } catch (error) {
          outcomes[at] = { member, error: error as Error }
        }
      }
    }
    await Promise.all(Array.from({ length: concurrentRequests }, work))
    return outcomes
  }

  #requestOne(member: Member, request: Request): Promise<unknown> {
    if (member.name === this.name) return this.#serve(request)
    return this.rpc.request(member.address, method, request, requestTimeout)
  }

  async #serve({ target, type, key, token }: Request): Promise<MemberKeys> {
    const { name, stored } = this.#pool
    if (target !== name)
      throw new Refused(`the request is for ${target}, but reached ${name}; the address of ${target} may have changed`)
    if (stored === undefined) throw new Refused('Keyring is empty (encryption not enabled)')
    if (type === 'list') return { keys: stored.keyring.texts, token: '' }
    if (type === 'look') return { keys: stored.keyring.texts, token: this.#token.issue(true) }
    if (this.#token.redeem(token) === undefined) {
      throw new Refused('another key change has started, or this change timed out; check the keys with "keyring -list"')
    }
    this.#io.log('info', 'serf', `Received ${type}-key query`, { pool: this.#kind })
    try {
      await stored.change(type, key)
    } catch (error) {
      if (error instanceof Refused) throw error
      throw new Refused(`could not write the keyring: ${(error as Error).message}`)
    }
    return { keys: stored.keyring.texts, token: '' }
  }
}

/** The outcome itself, or an error when the member could not make the change. */
function checked(outcome: Outcome, change: KeyChange, text: string): Outcome {
  if ('error' in outcome) return outcome
  const { member, reply } = outcome
  const key = canonicalKey(text)
  const refused = (reason: string) => ({ member, error: new Refused(reason) })
  if (key === undefined && change === 'install') return refused('key size must be 16, 24 or 32 bytes')
  if (change === 'use' && (key === undefined || !reply.keys.includes(key))) {
    return refused('Requested key is not in the keyring')
  }
  return change === 'remove' && reply.keys[0] === key ? refused('Removing the primary key is not allowed') : outcome
}

/** Any member with a key can send requests, so their fields are checked. @throws BadRequest */
function parseRequest(body: unknown): Request {
  const { target, type, key, token } = (body ?? {}) as Partial<Record<keyof Request, unknown>>
  if (typeof target !== 'string' || typeof key !== 'string' || typeof token !== 'string') {
    throw new BadRequest('expected a keyring request')
  }
  if (!types.includes(type)) throw new BadRequest(`expected ${types.join(', ')}, received ${JSON.stringify(type)}`)
  if (target.length > 512 || key.length > 512) throw new BadRequest('expected only a name and a key')
  return { target, type: type as Request['type'], key, token }
}

/** @throws BadRequest */
function parseReply(body: unknown): MemberKeys {
  const { keys, token } = (body ?? {}) as Partial<Record<keyof MemberKeys, unknown>>
  if (!Array.isArray(keys) || !keys.every((key) => typeof key === 'string') || typeof token !== 'string') {
    throw new BadRequest('expected keys')
  }
  return { keys, token }
}
