/**
 * Lists and changes the keys of other datacenters: one server of each does it for its LAN pool. Unlike other requests to a remote
 * datacenter, these go over the WAN gossip channel, because the rpc channel is not encrypted.
 */
import { BadRequest, Refused, Unanswered, Unreachable } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { isLive, type Member, type Millis } from '../../model.ts'
import type { KeyChange, KeyOperation, KeyReport } from '../agent-api.ts'
import type { PoolKeys, PreparedKeyChange } from './pool-keys.ts'
import { SingleUseToken } from './single-use-token.ts'

const method = 'keys.lan'
/** The timeout of a request: more than the five seconds that the members there have to answer. */
const requestTimeout: Millis = 8_000
const serversTried = 2

/** Prepares a change, or commits it with its token. */
type Request = { target: string; type: KeyOperation['type']; key: string } | { target: string; token: string }

export class RemoteDatacenterKeys {
  readonly #io: Io
  readonly #datacenter: string
  readonly #wan: PoolKeys
  readonly #prepared: SingleUseToken<PreparedKeyChange>

  constructor({ io, datacenter }: { io: Io; datacenter: string }, { lan, wan }: { lan: PoolKeys; wan: PoolKeys }) {
    this.#io = io
    this.#datacenter = datacenter
    this.#wan = wan
    this.#prepared = new SingleUseToken(io)
    wan.rpc.register(method, async (body) => {
      const request = parseRequest(body)
      if (request.target !== wan.name)
        throw new Refused(`the request is for ${request.target}, but reached ${wan.name}`)
      if ('token' in request) {
        const prepared = this.#prepared.redeem(request.token)
        if (prepared === undefined)
          throw new Refused('another key change has started; check the keys with "keyring -list"')
        return { report: await prepared.commit(), token: '' }
      }
      const { type, key } = request
      const prepared = await lan.prepare(type === 'list' ? { type, localOnly: true } : { type, key })
      return { report: prepared.report, token: type === 'list' ? '' : this.#prepared.issue(prepared) }
    })
  }

  /** Prepares the operation in each other datacenter, in name order. */
  prepare(operation: KeyOperation): Promise<PreparedKeyChange[]> {
    const servers = new Map<string, Member[]>()
    for (const member of this.#wan.members()) {
      const { dc = '' } = member.tags
      if (dc === this.#datacenter || dc === '' || member.status === 'left' || member.status === 'leaving') continue
      servers.set(dc, [...(servers.get(dc) ?? []), member])
    }
    const names = [...servers.keys()].sort()
    return Promise.all(names.map((datacenter) => this.#prepareIn(datacenter, servers.get(datacenter) ?? [], operation)))
  }

  async #prepareIn(
    datacenter: string,
    servers: readonly Member[],
    operation: KeyOperation,
  ): Promise<PreparedKeyChange> {
    const targets = this.#io.random.shuffle(servers.filter(isLive)).slice(0, serversTried)
    let reason =
      'all servers in the datacenter have failed; use "force-leave" to remove the servers that will not return'
    for (const { name, address } of targets) {
      const send = async (request: Request) => {
        const answer = await this.#wan.rpc.request(address, method, request, requestTimeout)
        return parseReply(answer, datacenter)
      }
      try {
        const key = operation.type === 'list' ? '' : operation.key
        const { report, token } = await send({ target: name, type: operation.type, key })
        const commit = async () => {
          try {
            return (await send({ target: name, token })).report
          } catch (error) {
            return this.#unanswered(
              datacenter,
              `${name}: ${(error as Error).message}; check the keys with "keyring -list"`,
            )
          }
        }
        return { report, commit }
      } catch (error) {
        reason = `${name}: ${(error as Error).message}`
        if (!(error instanceof Unanswered || error instanceof Unreachable)) break
      }
    }
    const report = this.#unanswered(datacenter, reason)
    return { report, commit: async () => report }
  }

  #unanswered(datacenter: string, reason: string): KeyReport {
    return { ...this.#wan.emptyReport(reason), wan: false, datacenter }
  }
}

const types: readonly unknown[] = ['list', 'install', 'use', 'remove'] satisfies (KeyChange | 'list')[]

/** Any member with a key can send requests, so their fields are checked. @throws BadRequest */
function parseRequest(body: unknown): Request {
  const { target, type, key, token } = (body ?? {}) as Record<string, unknown>
  if (typeof target === 'string' && typeof token === 'string') return { target, token }
  if (typeof target === 'string' && typeof key === 'string' && key.length <= 512 && types.includes(type)) {
    return { target, type: type as KeyOperation['type'], key }
  }
  throw new BadRequest('expected a keyring request for a datacenter')
}

/** @throws BadRequest */
function parseReply(body: unknown, datacenter: string): { report: KeyReport; token: string } {
  const { report, token } = (body ?? {}) as { report?: Partial<Record<keyof KeyReport, unknown>>; token?: unknown }
  const { keys, primaryKeys, members, error, failures } = report ?? {}
  const sound = typeof members === 'number' && typeof error === 'string' && Array.isArray(failures)
  if (!sound || typeof token !== 'string') throw new BadRequest('expected a keyring report')
  return {
    report: {
      wan: false,
      datacenter,
      keys: counts(keys),
      primaryKeys: counts(primaryKeys),
      members,
      error,
      failures: failures.map((failure) => ({ name: String(failure?.name), reason: String(failure?.reason) })),
    },
    token,
  }
}

function counts(value: unknown): Record<string, number> {
  return Object.fromEntries(Object.entries(value ?? {}).map(([key, count]) => [key, Number(count)]))
}
