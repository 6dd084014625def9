/**
 * The names of the listed projects' containers. The first query of a new container waits until the project's other hosts accept the
 * container's packets, so that the first connection succeeds.
 */
import type { Millis } from 'registry/model'
import type { Destination, ProjectContainer } from 'registry/projects'
import { contains } from '../../subnet.ts'
import { projectPool } from '../address-ranges.ts'
import type { AttachedContainer, PeerDigest, ProjectNameSource, ProjectPlan } from '../containers/listed-projects.ts'
import { isNewContainer } from '../names/new-containers.ts'
import { isResponsive, type PeerLookups } from '../spanning/spanning-names.ts'
import { Neighbourhood } from './neighbourhood.ts'

interface ProjectNamesOptions extends Pick<PeerLookups, 'isAlive' | 'isSuspected'> {
  hasProjects: boolean
  isPeerInSync: (address: string, digest: string) => Promise<boolean | undefined>
  pause: (time: Millis) => Promise<void>
  /** The wall clock. */
  now: () => Millis
}

/** Ends when this host and the other host have applied each other's containers, or when the query has waited too long. */
interface HostSync {
  host: string
  done: Promise<unknown>
}

const syncInterval: Millis = 25

export class ProjectNames implements ProjectNameSource {
  readonly #options: ProjectNamesOptions
  /** The waits for other hosts, by container name. */
  readonly #syncs = new Map<string, { startedAt: number; hosts: HostSync[] }>()
  #plan: ProjectPlan | undefined
  #neighbourhood = new Neighbourhood([], [])

  constructor(options: ProjectNamesOptions) {
    this.#options = options
  }

  serve(plan: ProjectPlan): void {
    if (plan !== this.#plan) this.#neighbourhood = new Neighbourhood(plan.local, plan.remote)
    this.#plan = plan
    for (const [name, { startedAt }] of this.#syncs)
      if (!isNewContainer(startedAt, this.#options.now())) this.#syncs.delete(name)
  }

  hasDigest(digest: string): boolean {
    return this.#digests.some((each) => each.digest === digest)
  }

  mayBeNeighbour(name: string, address: string): boolean {
    const isSingleLabel = name !== '' && !name.includes('.')
    return (
      this.#options.hasProjects &&
      (isSingleLabel || this.#neighbourhood.remoteNames.has(name) || contains(projectPool, address))
    )
  }

  async untilAccepted(client: string, neighbourName: string, expiry: () => Promise<unknown>): Promise<void> {
    const { isSuspected, now } = this.#options
    const container = this.#neighbourhood.clients.get(client)
    if (container === undefined || !isNewContainer(container.startedAt, now())) return
    const { name, startedAt } = container
    if (this.#syncs.get(name)?.startedAt !== startedAt)
      this.#syncs.set(name, { startedAt, hosts: this.#sync(container, expiry()) })
    const hosts = this.#syncs.get(name)?.hosts ?? []
    await Promise.all(hosts.map(({ host, done }) => (isSuspected(host) ? undefined : done)))
    // A suspected host matters only if the answer leads to that host. A host that has recovered meanwhile is in the answer again.
    const { containers = [] } = this.destination(client, neighbourName) ?? {}
    const hasAnswer = containers.some(({ host, address }) => address !== '' && isResponsive(this.#options, host))
    await Promise.all(hosts.map(({ host, done }) => (hasAnswer && isSuspected(host) ? undefined : done)))
  }

  clientAt(client: string): ProjectContainer | undefined {
    return this.#neighbourhood.clients.get(client)
  }

  destination(client: string, name: string): Destination | undefined {
    return this.#neighbourhood.destination(client, name)
  }

  neighbourName(client: string, address: string): string | undefined {
    return this.#neighbourhood.neighbourName(client, address)
  }

  get #digests(): readonly PeerDigest[] {
    return this.#plan?.digests ?? []
  }

  /** Starts the waits for the other hosts of the container's project. */
  #sync({ project }: AttachedContainer, expiry: Promise<unknown>): HostSync[] {
    const { isAlive, isPeerInSync, pause } = this.#options
    let isExpired = false
    const untilInSync = async ({ host, address }: PeerDigest) => {
      const digest = () => this.#digests.find((each) => each.host === host)?.digest ?? ''
      while (!isExpired && (await isPeerInSync(address, digest())) === false) await pause(syncInterval)
    }
    const peers = this.#digests.filter(({ host, projects }) => projects.includes(project) && isAlive(host))
    const expired = expiry.then(() => {
      isExpired = true
    })
    return peers.map((peer) => ({ host: peer.host, done: Promise.race([untilInSync(peer), expired]) }))
  }
}
