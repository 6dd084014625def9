/** The cluster's naming of containers as this agent knows it, which application has a name, and the agent's reports of programs that still ask for former names. */

import { applicationDigest } from '../api/application-digest.ts'
import { markOf, type NamingScheme } from '../api/container-meta.ts'
import { entryService } from '../api/entry-point.ts'
import type { Io } from '../io/io.ts'
import type { Millis, NodeName, ServiceName } from '../model.ts'
import type { Command } from '../store/command.ts'
import { isSameUse, usesMax } from '../store/naming.ts'
import { caseFolded } from '../store/table.ts'
import type { StoreView } from '../store/view.ts'
import type { AccessControl } from './acl/access-control.ts'
import type { ClaimVisibility, NameClaim, NamesApi } from './agent-api.ts'
import type { AntiEntropy } from './local/anti-entropy.ts'
import type { ContainerGuard } from './local/container-guard.ts'
import type { GossipPool } from './members/gossip-pool.ts'
import type { Replication } from './rpc/replication.ts'

/** A program that goes on asking is reported again after this time. */
const reportInterval: Millis = 3_600_000
/** The least time between two attempts to report the same program and name. */
const retryInterval: Millis = 10_000
const clientLengthMax = 100

interface ContainerNamesOptions {
  io: Pick<Io, 'clock' | 'log'>
  view: StoreView
  node: NodeName
  lan: Pick<GossipPool, 'isLive'>
  replication: Pick<Replication, 'leader'>
  antiEntropy: Pick<AntiEntropy, 'firstSyncAt'>
  guard: Pick<ContainerGuard, 'onContainersSeen'>
  acl: Pick<AccessControl, 'ownKey'>
  write(command: Command, tokenKey: string): Promise<unknown>
}

export class ContainerNames implements NamesApi {
  readonly #options: ContainerNamesOptions
  readonly #attempts = new Map<string, Millis>()

  constructor(options: ContainerNamesOptions) {
    this.#options = options
  }

  get scheme(): NamingScheme | undefined {
    const { view, replication, antiEntropy } = this.#options
    // A store that is being filled from the log of a leader shows the past.
    if (replication.leader !== '' && antiEntropy.firstSyncAt === undefined) return undefined
    // The first leader of a cluster decides on the level, and so on the scheme, before it writes the autopilot configuration.
    return view.autopilot() === undefined ? undefined : view.naming.scheme
  }

  get hasEntryPoint(): boolean {
    return this.#options.view.instances(entryService).value.length > 0
  }

  noteContainersSeen(): void {
    this.#options.guard.onContainersSeen()
  }

  claimOf(name: ServiceName, visibility: ClaimVisibility = () => 'name'): NameClaim {
    const { view, node, lan } = this.#options
    const services = view
      .instances(name)
      .value.map(({ service }) => service)
      .filter((service) => visibility(service.node) !== 'hidden')
    const holders = new Map<string, NameClaim['holders'][number]>()
    for (const service of services.sort((one, other) => one.createIndex - other.createIndex)) {
      const application = markOf(service, 'application')
      if (application === undefined || markOf(service, 'newName') !== undefined) continue
      const serviceId = caseFolded(service.node) === caseFolded(node) ? service.id : ''
      const isAlive = serviceId !== '' || lan.isLive(service.node)
      const isDigest = visibility(service.node) === 'digest'
      const shown = isDigest ? applicationDigest(application) : application
      holders.set(`${serviceId} ${isAlive} ${shown}`, { application: shown, serviceId, isAlive, isDigest })
    }
    const isRouting = (tag: string) => /^traefik\./i.test(tag) && !/^traefik\.enable=(false|f|0)$/i.test(tag)
    const isFormer = services.some((service) => markOf(service, 'newName') !== undefined)
    return { holders: [...holders.values()], isFormer, isRouted: services.some(({ tags }) => tags.some(isRouting)) }
  }

  isFormer(name: ServiceName): boolean {
    const { view } = this.#options
    if (view.naming.scheme !== 'both') return false
    return view.instances(name).value.some(({ service }) => markOf(service, 'newName') !== undefined)
  }

  noteQuery(name: ServiceName, client: string): void {
    const { io, view, node, acl, write } = this.#options
    const use = { node, name: caseFolded(name), client: client.slice(0, clientLengthMax) }
    const askedAt = Math.round(io.clock.wall())
    const known = view.naming.uses.find((each) => isSameUse(each, use))
    if (known !== undefined && Math.abs(askedAt - known.askedAt) < reportInterval) return
    if (!this.#mayAttempt(`${use.name} ${use.client}`)) return
    write({ type: 'naming.use', ...use, askedAt }, acl.ownKey('work')).catch((error: Error) =>
      io.log('debug', 'agent', `could not report a query for the old service name ${use.name}: ${error.message}`),
    )
  }

  /** Limits the writes of this agent, also when there are more programs than the cluster keeps. */
  #mayAttempt(key: string): boolean {
    const now = this.#options.io.clock.now()
    for (const [each, at] of this.#attempts) {
      if (now - at < retryInterval) break
      this.#attempts.delete(each)
    }
    if (this.#attempts.has(key) || this.#attempts.size >= usesMax / 10) return false
    this.#attempts.set(key, now)
    return true
  }
}
