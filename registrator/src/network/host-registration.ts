/** Writes this host's entry (`host-entries.ts`) and its health check to the agent. */
import { privateNetworkService } from 'registry/model'
import { subnetText } from '../subnet.ts'
import type { NetworkContext } from './context.ts'
import { type Claim, type HostEntry, isSameEntry, registrationOf } from './host-entries.ts'
import type { Reachability } from './peer-reachability.ts'

export class HostRegistration {
  readonly #context: NetworkContext
  readonly #meta: () => HostEntry['meta']
  /** The health that was reported last. */
  #health: Reachability | undefined

  constructor(context: NetworkContext, meta: () => HostEntry['meta']) {
    this.#context = context
    this.#meta = meta
  }

  /** Registers this host, unless the agent has the same entry. */
  async announce(claim: Claim): Promise<void> {
    const { client, log } = this.#context
    const wanted = registrationOf(claim, this.#meta(), this.#health)
    const actual = (await client.agent.services()).value[wanted.ID]
    if (isSameEntry(wanted, actual)) return
    if (actual === undefined) log('info', `containers on this host use the subnet ${subnetText(claim.subnet)}`)
    await this.withdraw(wanted.ID)
    await client.agent.registerService(wanted)
  }

  async updateCheck(claim: Claim, health: Reachability): Promise<void> {
    const { agent } = this.#context.client
    const registration = registrationOf(claim, this.#meta(), health)
    await agent.updateCheck(`service:${registration.ID}`, health.status, health.output)
    // A changed output reaches the catalog minutes later, but at once together with changed notes.
    if (health.notes !== this.#health?.notes) await agent.registerService(registration)
    this.#health = health
  }

  async withdraw(exceptId = ''): Promise<void> {
    const { agent } = this.#context.client
    for (const { ID, Service } of Object.values((await agent.services()).value)) {
      if (Service === privateNetworkService && ID !== exceptId) await agent.deregisterService(ID)
    }
  }
}
