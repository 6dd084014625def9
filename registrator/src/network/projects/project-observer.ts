/**
 * The Compose projects that this host has named: their containers here and on the other hosts, and their effect on the
 * kernel, the host's entry and names. `PrivateNetwork` asks for it in each round, and at once when Docker has news.
 */
import type { Millis } from 'registry/model'
import { nameFaultTexts } from 'registry/project-words'
import { type ProjectContainer, projectMeta, readProjects } from 'registry/projects'
import { nameservers } from 'registry/resolv-conf'
import { overlaps, parseSubnet, pool, type Subnet } from '../../subnet.ts'
import type { HostEntry } from '../host-entries.ts'
import type { HostTools } from '../host-tools.ts'
import type { Route } from '../kernel-state.ts'
import {
  isNdots,
  type LocalContainer,
  localContainers,
  projectBridges,
  type ResolverSettings,
} from './local-containers.ts'
import type { NameListener, NameSource } from './name-listener.ts'
import { Neighbourhood, remoteContainers } from './neighbourhood.ts'
import type { ProjectDocker } from './project-docker.ts'
import { listenerPorts, type ProjectRules, projectRules } from './project-rules.ts'
import { addressCount, addressesOf, assignSlots, type Slots } from './tunnel-addresses.ts'

interface ProjectsOptions {
  names: readonly string[]
  docker: Pick<ProjectDocker, 'subscribe' | 'state'>
  tools: Pick<HostTools, 'read' | 'write'>
  listenerFor: (source: NameSource) => Pick<NameListener, 'listen' | 'holdLease' | 'close' | 'leaseFailure'>
  /** Where the registry answers containers of the private network. Others are answered at its port 53. */
  dns: { address: string; port: number }
  /** The file with the addresses that containers have had. */
  memory: string
  /** Called when Docker has news, so that `goal` has another answer. */
  onChange: () => void
  /** Resolves when a question has waited long enough for news of Docker. */
  patience: () => Promise<void>
  now: () => Millis
}

export interface DesiredProjects extends ProjectRules {
  /** Address blocks of the hosts with which this one shares a project. */
  blocks: ReadonlyMap<string, Subnet>
}

interface LocalState {
  containers: LocalContainer[]
  bridges: string[]
}

/** Pauses after which Docker is read without an event. One may get lost among many, or in the moment of subscribing. */
const rereadPauses = { afterNews: 60_000, quiet: 600_000 }

export class Projects implements NameSource {
  readonly #options: ProjectsOptions
  readonly #listener: ReturnType<ProjectsOptions['listenerFor']>
  #resolver: ResolverSettings | undefined
  #places: Slots | undefined
  #docker: LocalState | undefined
  /** The last goal, and its inputs. */
  #last: { docker: LocalState; facts: string; goal: DesiredProjects } | undefined
  #rereadAt: Millis = Number.NEGATIVE_INFINITY
  #hasNews = true
  /** News of Docker was read, and the kernel does not have it yet. */
  #isApplying = false
  /** The neighbourhood for which the kernel has rules. */
  #applied = new Neighbourhood([], [])
  #planned = this.#applied
  #nextApplied = Promise.withResolvers<void>()
  #warnings: string[] = []
  /** The projects and their containers, as Meta of this host's entry. */
  meta: Readonly<Record<string, string>> = {}
  /** Hosts that gossip takes for alive; undefined while that is not known. */
  alive: ReadonlySet<string> | undefined

  constructor(options: ProjectsOptions) {
    this.#options = options
    this.#listener = options.listenerFor(this)
  }

  /** Sentences for the health check of this host. */
  get warnings(): string[] {
    const { leaseFailure } = this.#listener
    const lease = leaseFailure === '' ? [] : [`containers of projects find no names of other hosts: ${leaseFailure}`]
    return [...lease, ...this.#warnings]
  }

  /** Docker has been read since its last news, and is not due to be read again. */
  get isCurrent(): boolean {
    return !this.#hasNews && this.#options.now() < this.#rereadAt
  }

  /** Call `applied` when the kernel has the goal. @throws Error if Docker never answered, or the listener gets no port */
  async goal(
    own: HostEntry,
    others: readonly HostEntry[],
    routes: readonly Route[],
    nat: readonly string[] = [],
  ): Promise<DesiredProjects> {
    const resolver = await this.#resolverSettings()
    const failure = await this.#readDocker(resolver).catch((error: Error) => error)
    // An engine that does not answer starts no containers, and those that run go on.
    if (this.#docker === undefined) throw failure
    const facts = JSON.stringify([own.host, own.subnet, others, routes])
    if (this.#last?.docker !== this.#docker || this.#last.facts !== facts) {
      this.#last = {
        docker: this.#docker,
        facts,
        goal: await this.#newGoal(this.#docker, resolver, own, others, routes, nat),
      }
    }
    return this.#last.goal
  }

  async #newGoal(
    { containers, bridges }: LocalState,
    resolver: ResolverSettings,
    own: HostEntry,
    others: readonly HostEntry[],
    routes: readonly Route[],
    nat: readonly string[],
  ): Promise<DesiredProjects> {
    const { names, dns } = this.#options
    const wanting = containers
      .filter(({ attachments }) => attachments.some(({ isOwn }) => isOwn))
      .map(({ name }) => name)
    const addresses = addressesOf(await this.#assignSlots(wanting), own.subnet)
    const placed = containers.map((each) => ({
      ...each,
      host: own.host,
      address: (wanting.includes(each.name) && addresses.get(each.name)) || '',
    }))
    const { meta, leftOut } = projectMeta(
      names,
      placed.toSorted((one, other) => Number(other.isRunning) - Number(one.isRunning)),
    )
    this.meta = meta
    // Read back as other hosts read it, so that both compare the same names.
    const published = new Map(readProjects(own.host, meta).containers.map((each) => [each.name, each]))
    const local = containers.flatMap(({ name, attachments }) =>
      published.has(name) ? { ...(published.get(name) as ProjectContainer), attachments } : [],
    )
    const { remote, blocks, warnings } = remoteContainers(names, others, routes)
    const unplaced = Math.max(leftOut, wanting.length - addressCount)
    this.#warnings = [
      ...warnings,
      ...(resolver.options.some(isNdots) && local.some(({ nameFault }) => nameFault === 'ndots')
        ? [`containers of projects get ndots from this host: ${nameFaultTexts.ndots}`]
        : []),
      ...(unplaced > 0
        ? [
            `${unplaced} containers of projects are unknown to other hosts: this host has too many. Remove some, or name fewer projects`,
          ]
        : []),
    ]
    this.#planned = new Neighbourhood(local, remote)
    const ports = await this.#listener.listen(dns.address, listenerPorts(nat))
    return {
      ...projectRules(local, remote, bridges, { address: dns.address, ...ports, servers: resolver.servers }),
      blocks,
    }
  }

  /** From now on names lead where the last `goal` lets packets through. */
  applied(): void {
    this.#applied = this.#planned
    this.#isApplying = false
    this.#listener.holdLease()
    this.#nextApplied.resolve()
    this.#nextApplied = Promise.withResolvers()
  }

  close(): void {
    this.#listener.close()
  }

  async addresses(client: string, name: string): Promise<readonly string[] | undefined> {
    if (!this.#applied.hasRemote(name)) return undefined
    // A program may ask in its first millisecond, before Docker has told of its container.
    let patience: Promise<'over'> | undefined
    // In a network that projects share, the client's address may have been another project's a moment ago.
    const isInDoubt = () => this.#applied.isShared(client) && (this.#hasNews || this.#isApplying)
    while (!this.#applied.hasClient(client) || isInDoubt()) {
      patience ??= this.#options.patience().then(() => 'over')
      if ((await Promise.race([this.#nextApplied.promise, patience])) === 'over') break
    }
    const { outcome, containers = [] } = this.#applied.destination(client, name) ?? {}
    if (outcome === 'stopped') return []
    if (outcome !== 'other-hosts') return undefined
    const living = containers.filter(({ host }) => this.alive?.has(host) ?? true)
    return (living.length > 0 ? living : containers).map(({ address }) => address)
  }

  upstreams(client: string): { address: string; port: number }[] {
    const { dns } = this.#options
    const place = parseSubnet(client)
    const servers = (this.#resolver?.servers ?? []).map((address) => ({ address, port: 53 }))
    return place !== undefined && overlaps(place, pool) ? [dns, ...servers.slice(1)] : servers
  }

  /** Docker gives this container, which has the host's network, the settings that all others get. */
  async #resolverSettings(): Promise<ResolverSettings> {
    if (this.#resolver !== undefined) return this.#resolver
    const { tools, dns } = this.#options
    const text = await tools.read('/etc/resolv.conf').catch(() => '')
    const listed = nameservers(text).filter((address) => !address.includes(':') && !address.startsWith('127.'))
    // The servers behind the registry are for the time in which it is away.
    const servers = [...new Set([dns.address, ...(listed[0] === dns.address ? [] : listed)])]
    const words = (key: string) =>
      [...text.matchAll(new RegExp(`^\\s*${key}[ \\t]+(.*)`, 'gm'))].flatMap(([, rest = '']) =>
        rest.trim().split(/\s+/),
      )
    this.#resolver = { servers, options: words('options'), searchDomains: words('search') }
    return this.#resolver
  }

  async #readDocker(resolver: ResolverSettings): Promise<void> {
    const { names, docker, onChange, now } = this.#options
    const isNew = await docker.subscribe(() => {
      this.#hasNews = true
      onChange()
    })
    const isQuiet = !isNew && !this.#hasNews
    if (isQuiet && now() < this.#rereadAt) return
    this.#isApplying ||= this.#hasNews
    this.#hasNews = false
    this.#rereadAt = Number.NEGATIVE_INFINITY
    const { containers, networks } = await docker.state(names)
    this.#docker = {
      containers: localContainers(names, containers, networks, resolver),
      bridges: projectBridges(names, networks),
    }
    this.#rereadAt = now() + rereadPauses[isQuiet ? 'quiet' : 'afterNews']
  }

  async #assignSlots(running: readonly string[]): Promise<Slots> {
    const { tools, memory } = this.#options
    this.#places ??= await tools
      .read(memory)
      .then(readPlaces)
      .catch(() => [])
    const places = assignSlots(running, this.#places)
    // On a full disk, containers get other addresses at the next start of this program.
    if (`${places}` !== `${this.#places}`) await tools.write(memory, JSON.stringify(places)).catch(() => {})
    this.#places = places
    return places
  }
}

/** A damaged file counts as none: containers get new addresses. */
function readPlaces(text: string): Slots {
  const places = JSON.parse(text) as Slots
  const numbers = places.map(([, place]) => place).sort((one, other) => one - other)
  return numbers.every((place, at) => place === at + 1) && numbers.length <= addressCount ? places : []
}
