/** Resolves the names of a project's containers on other hosts. Serves only names for which the kernel has rules. */
import { overlaps, parseSubnet, pool } from '../../subnet.ts'
import type { ContainerObserver } from '../containers/container-observer.ts'
import { Neighbourhood } from '../containers/neighbourhood.ts'
import type { NameSource } from './name-listener.ts'

/** `revision`: that of the observation from which the names were planned. */
export type ServedNames = { neighbourhood: Neighbourhood; revision: number }

interface ContainerNamesOptions {
  observer: Pick<ContainerObserver, 'revision' | 'nameservers'>
  /** Where the registry answers containers of the private network. Other containers use its port 53. */
  dns: { address: string; port: number }
  isAlive: (host: string) => boolean
  /** Resolves when a query has waited long enough for the next plan. */
  timeout: () => Promise<void>
}

export class ContainerNames implements NameSource {
  readonly #options: ContainerNamesOptions
  #served: ServedNames = { neighbourhood: new Neighbourhood([], []), revision: 0 }
  #nextUpdate = Promise.withResolvers<void>()

  constructor(options: ContainerNamesOptions) {
    this.#options = options
  }

  serve(names: ServedNames): void {
    this.#served = names
    this.#nextUpdate.resolve()
    this.#nextUpdate = Promise.withResolvers()
  }

  async addresses(client: string, name: string): Promise<readonly string[] | undefined> {
    if (!this.#served.neighbourhood.remoteNames.has(name)) return undefined
    // A program may send a query in its first millisecond, before Docker reports its container.
    let timeout: Promise<'expired'> | undefined
    while (!this.#isIdentified(client)) {
      timeout ??= this.#options.timeout().then(() => 'expired')
      if ((await Promise.race([this.#nextUpdate.promise, timeout])) === 'expired') break
    }
    const { outcome, containers = [] } = this.#served.neighbourhood.destination(client, name) ?? {}
    if (outcome === 'stopped') return []
    if (outcome !== 'other-hosts') return undefined
    const alive = containers.filter(({ host }) => this.#options.isAlive(host))
    return (alive.length > 0 ? alive : containers).map(({ address }) => address)
  }

  upstreams(client: string): { address: string; port: number }[] {
    const source = parseSubnet(client)
    const servers = this.#options.observer.nameservers.map((address) => ({ address, port: 53 }))
    return source !== undefined && overlaps(source, pool) ? [this.#options.dns, ...servers.slice(1)] : servers
  }

  /** An address in a shared network may have passed to another project with any event that the served names do not include. */
  #isIdentified(client: string): boolean {
    const { neighbourhood, revision } = this.#served
    const attachment = neighbourhood.clients.get(client)?.attachments.find(({ address }) => address === client)
    return attachment !== undefined && (attachment.isOwn || revision === this.#options.observer.revision)
  }
}
