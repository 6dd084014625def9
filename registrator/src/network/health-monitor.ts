/** Collects the input of this host's health check: gossip, probes of the other hosts, and the placeholder's DNS lookups. */
import { addressIn, type Subnet } from '../subnet.ts'
import type { NetworkContext } from './context.ts'
import { conflictingRoute, foreignRoutes } from './foreign-routes.ts'
import type { HostEntry } from './host-entries.ts'
import type { KernelState } from './kernel-state.ts'
import { routeMtu } from './paths/path-status.ts'
import { peerReachability, type Reachability } from './peer-reachability.ts'
import { placeholderAddress } from './placeholder-container.ts'
import { PlaceholderMonitor } from './placeholder-monitor.ts'

type HealthContext = Omit<NetworkContext, 'containers'>

export class HealthMonitor {
  readonly #context: HealthContext
  readonly #placeholder: PlaceholderMonitor
  #last: (Reachability & { alive: ReadonlySet<string>; isStable: boolean }) | undefined
  #downHosts: ReadonlySet<string> = new Set()
  #largestPackets: ReadonlyMap<string, number> = new Map()
  #runningProbe: Promise<void> | undefined

  constructor(context: HealthContext) {
    this.#context = context
    const { docker, tools, dns, log, now } = context
    const registryResolves = async () => dns !== undefined && (await tools.queryDns(dns)) === 'found'
    this.#placeholder = new PlaceholderMonitor(docker.placeholder, { log, now, registryResolves })
  }

  /** The last check passed, and all hosts answered their probes. */
  get isStable(): boolean {
    return this.#last?.isStable === true
  }

  /** The hosts that were down at the last check, unless they have answered a probe since. */
  get downHosts(): ReadonlySet<string> {
    return new Set([...this.#downHosts].filter((host) => !this.#largestPackets.has(host)))
  }

  /** Whether gossip had the host as alive at the last check; true before the first check. */
  isAlive(host: string): boolean {
    return this.#last?.alive.has(host) ?? true
  }

  /** Whether the host normally responds to probes. A firewall may drop the probes. */
  usuallyAnswers(host: string): boolean {
    return this.#last?.liveness.get(host)?.answers === true
  }

  /** Also starts the placeholder and the next probe. An unanswered probe takes seconds, so only later checks use its result. */
  async check(
    subnet: Subnet,
    others: HostEntry[],
    kernel: KernelState,
    warnings: string[],
    needsDockerDns = true,
  ): Promise<Reachability> {
    const { client, paths, mtu, now, timeText } = this.#context
    paths?.noteEndpoints(kernel.tunnel?.peers ?? [])
    const foreign = foreignRoutes(kernel)
    this.#runningProbe ??= this.#probe(others.filter((other) => conflictingRoute(other.subnet, foreign) === undefined))
    await this.#placeholder.ensureRunning(subnet)
    const members = (await client.agent.members()).value
    const alive = new Set(members.filter(({ Status }) => Status === 1).map(({ Name }) => Name))
    const largest = this.#largestPackets
    const result = peerReachability({
      others,
      peers: kernel.tunnel?.peers ?? [],
      foreign,
      alive,
      largest,
      mtu,
      now: now() / 1000,
      timeText,
      before: this.#last?.liveness,
      paths: paths?.statuses,
      lacksNames: needsDockerDns && this.#placeholder.lacksNames,
      otherWarnings: warnings,
    })
    const isStable = result.status === 'passing' && others.every(({ host }) => largest.has(host))
    this.#last = { ...result, alive, isStable }
    this.#downHosts = result.down
    return result
  }

  async #probe(others: readonly HostEntry[]): Promise<void> {
    const { tools, paths, mtu, wake } = this.#context
    const statuses = paths?.statuses
    // A firewall may drop packets for the host itself, and still forward packets to its containers.
    const sizes = await Promise.all(
      others.map(({ host, subnet }) =>
        tools.largestPacket([addressIn(subnet, 1), placeholderAddress(subnet)], routeMtu(statuses?.get(host), mtu)),
      ),
    )
    const before = `${[...this.#largestPackets.keys()]}`
    this.#largestPackets = new Map(others.flatMap(({ host }, at) => (sizes[at] ? [[host, sizes[at]]] : [])))
    this.#runningProbe = undefined
    if (before !== `${[...this.#largestPackets.keys()]}`) wake()
  }
}
