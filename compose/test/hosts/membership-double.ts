/**
 * The members of one cluster, their votes, their tokens and the upgrade lock. Gossip and elections take no time. The verdicts come from the
 * pure functions of scripts/host/cluster.ts.
 */
import type { AnswerTo, ArgumentsOf, LockPurpose, Question, Questions } from 'rollcall-installer/lib/questions'
import { canSpare, lockActivities, quorumAfterRemoval, turnWithoutLock } from '../../../scripts/host/cluster.ts'
import { SecretsDouble } from './secrets-double.ts'

export interface Member {
  name: string
  address: string
  isVoter: boolean
  isWitness: boolean
  version(): string
  isAlive(): boolean
}

interface Session {
  id: string
  expiresAt: number
}

export class MembershipDouble {
  readonly members = new Map<string, Member>()
  /** The remaining uses of each token. */
  readonly joinTokens = new Map<string, number>()
  readonly secrets: SecretsDouble = new SecretsDouble(this)
  readonly #now: () => number
  readonly #sessions = new Map<string, Session>()
  #lock: { session: string; host: string; purpose: LockPurpose } | undefined
  #sessionCount = 0

  constructor(now: () => number) {
    this.#now = now
  }

  get voters(): Member[] {
    return [...this.members.values()].filter(({ isVoter }) => isVoter)
  }

  get servers(): Member[] {
    return [...this.members.values()].filter(({ isWitness }) => !isWitness)
  }

  get hasQuorum(): boolean {
    return this.voters.filter(({ isAlive }) => isAlive()).length > this.voters.length / 2
  }

  get lockHolder(): { session: string; host: string; purpose: LockPurpose } | undefined {
    const session = this.#lock && this.#sessions.get(this.#lock.session)
    return session && session.expiresAt > this.#now() ? this.#lock : undefined
  }

  answer<Q extends Question>(question: Q, args: ArgumentsOf<Q>, token = ''): AnswerTo<Q> | undefined {
    const answers: { [Name in Question]?: (args: ArgumentsOf<Name>) => ReturnType<Questions[Name]> | undefined } = {
      'has-leader': () => this.hasQuorum,
      members: () =>
        [...this.members.values()].map(({ name, address, isVoter, isAlive }) => ({
          name,
          status: isAlive() ? 'alive' : 'failed',
          address,
          isVoter,
        })),
      releases: () => {
        if (!this.hasQuorum) return undefined
        return {
          level: 9,
          agents: [...this.members.values()].map(({ name, isAlive, version }) => ({
            name,
            status: isAlive() ? 'alive' : 'failed',
            version: version(),
          })),
        }
      },
      may: () => this.secrets.managementTokens.includes(token),
      'await-member': ({ expectedServers }) => ({
        state: this.hasQuorum ? 'member' : 'connected',
        servers: this.voters.filter(({ isAlive }) => isAlive()).length,
        expectedServers,
      }),
      'await-votes': ({ hosts }) => {
        const obstacles = hosts.filter((host) => !this.#isHealthy(host)).map((host) => `${host} has no vote yet`)
        return obstacles.length > 0 ? { ok: false, obstacles } : { ok: true, voters: this.voters.length }
      },
      'await-healthy': ({ host }) =>
        this.#isHealthy(host) ? { ok: true } : { ok: false, obstacle: 'it cannot find a leader' },
      'await-turn': ({ host, purpose }) => this.#turn(host, purpose),
      'can-spare': ({ host }) => canSpare(this.#health(), host),
      'create-session': ({ seconds }) => {
        if (!this.hasQuorum) return { ok: false }
        const id = `session${++this.#sessionCount}`
        this.#sessions.set(id, { id, expiresAt: this.#now() + seconds * 1000 })
        return { ok: true, session: id }
      },
      lock: (holder) => {
        const isValid = (this.#sessions.get(holder.session)?.expiresAt ?? 0) > this.#now()
        if (this.hasQuorum && isValid && !this.lockHolder) this.#lock = holder
        return this.hasQuorum && this.lockHolder?.session === holder.session
      },
      'destroy-session': ({ session }) => {
        if (this.hasQuorum) this.#sessions.delete(session)
        return this.hasQuorum
      },
      'relay-risk': () => ({ ok: true }),
      'removal-risk': ({ host }) => {
        const health = this.#health()
        return health && quorumAfterRemoval(health.Servers, host)
      },
      'find-host': ({ host }) => {
        if (!this.hasQuorum) return undefined
        const member = this.members.get(host)
        if (member === undefined) return { state: 'unknown', members: [...this.members.keys()] }
        return member.isAlive() ? { state: 'alive' } : { state: 'dead', serverId: host }
      },
    }
    const answer = answers[question]
    if (answer === undefined) throw new Error(`the double lacks the question ${question}`)
    return answer(args as never) as AnswerTo<Q> | undefined
  }

  #isHealthy(host: string): boolean {
    return this.hasQuorum && this.members.get(host)?.isAlive() === true
  }

  #health(): Parameters<typeof canSpare>[0] {
    if (!this.hasQuorum) return undefined
    const healthy = this.voters.filter(({ isAlive }) => isAlive()).length
    return {
      FailureTolerance: healthy - Math.floor(this.voters.length / 2) - 1,
      Servers: [...this.members.values()].map(({ name, isVoter, isAlive }) => ({
        Name: name,
        Voter: isVoter,
        Healthy: isAlive(),
      })),
    }
  }

  #turn(host: string, purpose: LockPurpose): AnswerTo<'await-turn'> {
    const gossip = [...this.members.values()].map(({ name, address, isVoter }) => ({
      Name: name,
      Addr: address,
      Status: 1,
      Tags: { port: '8300', ...(!isVoter && { read_replica: '1' }) },
    }))
    const reason = turnWithoutLock(
      this.voters.map(({ address }) => `${address}:8300`),
      gossip,
      host,
    )
    if (reason) return { state: 'needs-no-lock', reason }
    const verdict = canSpare(this.#health(), host)
    if (!verdict.ok) return { state: 'blocked', obstacle: verdict.obstacle }
    const holder = this.lockHolder
    if (holder?.host === host && holder.purpose === purpose) this.#sessions.delete(holder.session)
    else if (holder)
      return {
        state: 'blocked',
        obstacle: `${holder.host} is being ${lockActivities[holder.purpose]}`,
      }
    return { state: 'needs-lock' }
  }
}
