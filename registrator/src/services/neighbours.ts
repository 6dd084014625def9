/** Facts about a container that follow from the other containers of its engine. Pure. */
import { composeServiceOf } from '../docker/compose-labels.ts'
import type { Container } from '../docker/container.ts'
import { isPrivateNetwork } from '../docker/private-address.ts'
import { repositoryOf } from './service-names.ts'

const workerServices =
  /^(worker|cron)[-_]|(^|[-_])(worker|cron|sidekiq|celery|beat|scheduler|queue|consumer|horizon)s?[-_]?\d*$/i
const workerCommands = /^(worker|cron|cron\.sh|sidekiq|beat|horizon|queue:work|schedule:work)$/

export class Neighbours {
  readonly #byIdOrName: ReadonlyMap<string, Container>
  readonly #byProject: ReadonlyMap<string | undefined, Container[]>
  readonly #byHolder: ReadonlyMap<Container | undefined, Container[]>
  /** Containers in the private network, by the name of their service, which Docker makes an alias there. */
  readonly #byAlias: ReadonlyMap<string | undefined, Container[]>
  /** The host's addresses in the networks of its containers, which other hosts may have, too. */
  readonly gateways: ReadonlySet<string>

  /** @param containers all of the engine's, including stopped ones */
  constructor(containers: readonly Container[]) {
    const running = containers.filter(({ state }) => state.running)
    this.#byIdOrName = new Map(containers.flatMap((each) => [[each.name, each] as const, [each.id, each] as const]))
    this.#byProject = Map.groupBy(containers, (each) => composeServiceOf(each)?.project)
    this.#byHolder = Map.groupBy(running, (each) => this.networkHolderOf(each))
    this.#byAlias = Map.groupBy(running.filter(isInPrivateNetwork), (each) => composeServiceOf(each)?.service)
    this.gateways = new Set(
      running.flatMap(({ networks }) =>
        networks.flatMap((each) => (isPrivateNetwork(each) ? [] : (each.gateway ?? []))),
      ),
    )
  }

  /** The container that owns the network: another one with `--network=container:…`. Undefined: that one does not exist. */
  networkHolderOf(container: Container): Container | undefined {
    // Docker keeps the name in place of the id if that container was made later.
    const holder = /^container:(.+)$/.exec(container.networkMode)?.[1]
    return holder === undefined ? container : this.#byIdOrName.get(holder)
  }

  /** Running containers of other images in this one's network, as behind a VPN. */
  guestsOf(container: Container): Container[] {
    return this.#byHolder.get(container)?.filter((guest) => repositoryOf(guest) !== repositoryOf(container)) ?? []
  }

  /**
   * The container of a worker's project that serves with the same image. The image exposes the ports for both, and
   * Docker does not tell which one listens, so the name of the service or its command decides.
   */
  serverOf(container: Container): Container | undefined {
    if (!isWorker(container)) return undefined
    return this.#projectOf(container).find(
      (other) => repositoryOf(other) === repositoryOf(container) && !isWorker(other) && !isJob(other),
    )
  }

  /** A service of this container's project whose name Docker also resolves to a container of another project. */
  sharedAliasOf(container: Container): { alias: string; other: Container } | undefined {
    const own = composeServiceOf(container)
    if (own === undefined || !isInPrivateNetwork(container)) return undefined
    const aliases = this.#projectOf(container).flatMap((each) => composeServiceOf(each)?.service ?? [])
    for (const alias of aliases.filter((each) => each !== own.service).sort()) {
      const other = this.#byAlias.get(alias)?.find((each) => composeServiceOf(each)?.project !== own.project)
      if (other !== undefined) return { alias, other }
    }
    return undefined
  }

  #projectOf(container: Container): readonly Container[] {
    const project = composeServiceOf(container)?.project
    return project === undefined ? [] : (this.#byProject.get(project) ?? [])
  }
}

const isInPrivateNetwork = ({ networks }: Container) => networks.some(isPrivateNetwork)

function isWorker(container: Container): boolean {
  // In a shell line, the last command is the one that keeps running.
  const last =
    (container.command ?? [])
      .join(' ')
      .split(/&&|[;&|]/)
      .findLast((command) => command.trim() !== '') ?? ''
  const words = last.split(/\s+/).map((word) => word.replace(/^.*\//, ''))
  return (
    workerServices.test(composeServiceOf(container)?.service ?? '') || words.some((word) => workerCommands.test(word))
  )
}

function isJob(container: Container): boolean {
  const { service = '', isOneOff = false } = composeServiceOf(container) ?? {}
  return isOneOff || /migrat|(^|[-_])(init|setup|seed|backup)([-_]|$)/i.test(service)
}
