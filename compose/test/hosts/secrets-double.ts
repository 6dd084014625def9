/**
 * The cluster's tokens, and the agents' part of a rotation. Like the agents, the double advances a phase only while the cluster has a
 * quorum and all members run. It notes each host whose programs lose their tokens.
 */
import { type Client, UnexpectedAnswer } from 'registry/client'
import { personKinds, personOf } from 'registry/people'
import type { RotationPhase, RotationStatus } from 'registry/rotation'
import type { MembershipDouble } from './membership-double.ts'

export const managementToken = '00000000-0000-0000-0000-00000000000a'

interface Token {
  AccessorID: string
  SecretID: string
  Description: string
  Policies: { Name: string }[]
}

const nextPhases: Partial<Record<RotationPhase, RotationPhase>> = {
  trusting: 'switching',
  switching: 'switched',
  retiring: 'idle',
}

export class SecretsDouble {
  tokens: Token[] = []
  phase: RotationPhase = 'idle'
  number = 0
  /** The number of the latest rotation when each host was removed. */
  readonly lostHosts = new Map<string, number>()
  /** The hosts whose programs still had retired tokens. */
  readonly lockedOut: string[] = []
  /** The rotation from which the agents' present tokens are. */
  #generation = 0
  /** The same for the programs of each host. */
  readonly #programs = new Map<string, number>()
  #tokenCount = 0
  #switchedAt = 0
  readonly #membership: Pick<MembershipDouble, 'members' | 'hasQuorum'>

  constructor(membership: Pick<MembershipDouble, 'members' | 'hasQuorum'>) {
    this.#membership = membership
    this.add('Initial Management Token', 'global-management').SecretID = managementToken
  }

  get managementTokens(): string[] {
    return this.tokens.flatMap(({ Policies, SecretID }) => (Policies[0]?.Name === 'global-management' ? SecretID : []))
  }

  isValid(secret: string): boolean {
    return this.tokens.some(({ SecretID }) => SecretID === secret)
  }

  add(Description: string, policy: string): Token {
    const id = `token-${++this.#tokenCount}`
    const token = { AccessorID: id, SecretID: `secret-of-${id}`, Description, Policies: [{ Name: policy }] }
    this.tokens.push(token)
    return token
  }

  laptopToken(name: string): string {
    const { prefix, policy } = personKinds.laptop
    const known = this.tokens.find(({ Description }) => Description === prefix + name)
    return (known ?? this.add(prefix + name, policy.name)).SecretID
  }

  /** What join.sh does. */
  giveTokens(host: string): void {
    this.#programs.set(host, this.#generation)
  }

  /** Once a second. */
  tick(): void {
    const next = nextPhases[this.phase]
    if (next === undefined || !this.#membership.hasQuorum || this.#status().Waiting.length > 0) return
    this.phase = next
    if (next === 'switching') this.#switchedAt += 1000
    if (next === 'switched') this.#generation = this.number
    if (next !== 'idle') return
    for (const [name, number] of this.lostHosts) if (number < this.number) this.lostHosts.delete(name)
    this.lockedOut.push(...this.#membership.members.keys().filter((name) => this.#programs.get(name) !== this.number))
  }

  /** Makes the client's requests about secrets reach this double. @param transmit throws if a request or a response is lost */
  serve(client: Client, secret: string, transmit: () => Promise<unknown>): void {
    const request = <Args extends unknown[]>(needs: 'any' | 'management', effect: (...args: Args) => unknown) => {
      return async (...args: Args): Promise<never> => {
        await transmit()
        const isAllowed = needs === 'any' ? this.isValid(secret) : this.managementTokens.includes(secret)
        if (!isAllowed) throw new UnexpectedAnswer(403, 'Permission denied')
        const result = structuredClone(effect(...args))
        await transmit()
        return result as never
      }
    }
    const personWith = ({ Description, Policies }: Token) => personOf(Description, [Policies[0]?.Name])
    const remove = (isChosen: (token: Token) => boolean): void => {
      this.tokens = this.tokens.filter((token) => !isChosen(token))
    }
    Object.assign(client.acl.token, {
      list: request('management', () => this.tokens),
      create: request('management', ({ Description, Policies }: Token) => this.add(Description, Policies[0]!.Name)),
      delete: request('management', (accessor: string) => remove(({ AccessorID }) => AccessorID === accessor)),
    })
    Object.assign(client.people, {
      list: request('management', () => this.tokens.flatMap((token) => personWith(token) ?? [])),
      grant: request('management', ({ Name }: { Name: string }) => ({ SecretID: this.laptopToken(Name) })),
      revoke: request('management', (name: string) => remove((token) => personWith(token)?.Name === name)),
    })
    Object.assign(client.security, {
      rotation: request('any', () => this.#status()),
      rotate: request('management', () => this.#begin()),
      retire: request('management', () => this.#retire()),
    })
  }

  #begin(): RotationStatus {
    if (this.phase === 'idle') {
      this.number++
      this.phase = 'trusting'
    }
    return this.#status()
  }

  #retire(): RotationStatus {
    if (this.phase === 'trusting' || this.phase === 'switching') throw new UnexpectedAnswer(409, 'not switched yet')
    if (this.phase === 'switched') this.phase = 'retiring'
    return this.#status()
  }

  #status(): RotationStatus {
    const down =
      this.phase in nextPhases ? [...this.#membership.members.values()].filter((each) => !each.isAlive()) : []
    return {
      Number: this.number,
      SwitchedAt: this.#switchedAt,
      Phase: this.phase,
      Waiting: down.map(({ name }) => ({ Node: name, Reason: 'is unreachable' })),
      LostHosts: [...this.lostHosts.keys()],
    }
  }
}
