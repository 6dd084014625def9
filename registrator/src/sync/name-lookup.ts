/** Asks the agent how the cluster names and checks containers, and which applications have the names that this engine's containers want. */
import { type AgentServiceShape, type Client, type NameClaimShape, UnexpectedAnswer } from 'registry/client'
import { containerMarks, type NamingScheme } from 'registry/container-marks'
import { containerIdOf, isOwned, type Owner } from '../services/owner.ts'
import type { Holder, NameClaims } from '../services/service-names.ts'

/** Limit of names in one request, which has them in its URL. */
const namesMax = 100

export class NameLookup {
  readonly #agent: Client['agent']
  /** The naming scheme; undefined until the agent has a cluster's state. The last one counts while it restarts. */
  scheme: NamingScheme | undefined
  hasDefaultChecks = false
  hasEntryPoint = false
  #claims = new Map<string, NameClaimShape | undefined>()
  /** The names that were wanted since the last call of `claims`. */
  #wanted = new Set<string>()

  constructor({ agent }: Client) {
    this.#agent = agent
  }

  /** Whether `claims` was asked for names that the last `refresh` did not cover. */
  get isIncomplete(): boolean {
    return [...this.#wanted].some((name) => !this.#claims.has(name))
  }

  /**
   * Fetches the scheme, and the claims that were asked for last.
   * @param hasSeen tells an agent that has restarted that its services are up to date
   * @throws Error when the agent does not answer
   */
  async refresh(hasSeen = false): Promise<void> {
    const names = [...this.#wanted]
    const claims = new Map<string, NameClaimShape | undefined>(names.map((name) => [name, undefined]))
    try {
      for (let at = 0; at === 0 || at < names.length; at += namesMax) {
        const { Scheme, DefaultChecks, EntryPoint, Claims } = await this.#agent.nameClaims(
          names.slice(at, at + namesMax),
          hasSeen,
        )
        this.scheme = Scheme ?? this.scheme
        if (Scheme !== null) this.hasDefaultChecks = DefaultChecks === true
        if (Scheme !== null) this.hasEntryPoint = EntryPoint === true
        for (const claim of Claims) claims.set(claim.Name, claim)
      }
    } catch (error) {
      if (!(error instanceof UnexpectedAnswer && error.status === 404)) throw error
      // Consul has no such endpoint.
      this.scheme = 'image'
      this.hasDefaultChecks = false
    }
    this.#claims = claims
  }

  /** @param services registered at the agent, by id: the catalog may lack the latest ones */
  claims(services: Readonly<Record<string, AgentServiceShape>>, owner: Owner): NameClaims {
    const wanted = new Set<string>()
    this.#wanted = wanted
    const claimOf = (name: string) => {
      wanted.add(name)
      return this.#claims.get(name)
    }
    const own = new Map(Object.entries(services).filter(([, { Meta }]) => isOwned(Meta, owner)))
    const hasMark = ({ Meta }: AgentServiceShape, mark: keyof typeof containerMarks) =>
      Meta?.[containerMarks[mark]] !== undefined
    const holding = [...own.values()].filter(
      (service) => hasMark(service, 'application') && !hasMark(service, 'newName'),
    )
    const byName = Map.groupBy(holding, ({ Service }) => Service)
    const apart = new Set(
      [...own.values()].flatMap((service) => (hasMark(service, 'takenName') ? containerIdOf(service.Meta) : [])),
    )
    const holder = ({ Meta }: AgentServiceShape) => ({ container: containerIdOf(Meta) })
    return {
      holdersOf: (name) => {
        const registered = byName.get(name) ?? []
        const listed = (isAlive: boolean) =>
          (claimOf(name)?.Holders ?? []).flatMap<Holder>(({ Application, ServiceID, IsAlive }) => {
            const service = own.get(ServiceID)
            if (IsAlive !== isAlive) return []
            if (service !== undefined) return registered.includes(service) ? holder(service) : []
            return ServiceID === '' || Object.hasOwn(services, ServiceID) ? { application: Application } : []
          })
        // A host that is off keeps a name from newcomers. A restored snapshot may bring back one that has lost it.
        return [...listed(true), ...registered.map(holder), ...listed(false)]
      },
      isFormer: (name) => claimOf(name)?.IsFormer === true,
      isApart: (container) => apart.has(container),
      isRouted: (name) => claimOf(name)?.IsRouted === true,
    }
  }
}
