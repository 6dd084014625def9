/**
 * The control loop of the private network on one host. A full round reads the hosts from the catalog, claims a subnet, has
 * `reconciler.ts` configure this host, and reports its health. A round depends on no earlier round, so the process may be killed at any time.
 * While all hosts answer and nothing changes, a short round only reads the kernel and the guests, and reports.
 */
import { isDeepStrictEqual } from 'node:util'
import { type CatalogServiceShape, nextIndex } from 'registry/client'
import { type Millis, privateNetworkService } from 'registry/model'
import type { PathReport } from 'registry/network-paths'
import { parseEndpoint } from 'registry/network-peers'
import { freeSubnet, overlaps, type Subnet, subnetText } from '../subnet.ts'
import { slotsFileOf } from './containers/listed-projects.ts'
import type { NetworkContext } from './context.ts'
import { routesFileOf } from './firewall/leak-guard.ts'
import { withoutDnsPlan } from './firewall/rule-plan.ts'
import { needsTunnelRules } from './firewall/tunnel-rules.ts'
import { foreignRoutes, noSubnetText } from './foreign-routes.ts'
import type { HealthMonitor } from './health-monitor.ts'
import type { Claim, HostEntry, Hosts } from './host-entries.ts'
import { HostRegistration } from './host-registration.ts'
import type { KernelState } from './kernel-state.ts'
import { holdFileOf } from './names/boot-hold.ts'
import { guardPlan, removalPlan } from './network-plan.ts'
import { type KernelSnapshot, Reconciler } from './reconciler.ts'
import { hostsFileOf, readSavedCatalog, type SavedCatalog } from './saved-catalog.ts'
import { deviceActivity } from './tunnel/device-activity.ts'
import { tableFileOf } from './tunnel/peer-file.ts'
import { listingMeta, mergedHosts } from './tunnel/peer-table.ts'
import { TableCopy } from './tunnel/table-copy.ts'

/** Timeouts of the blocking query that starts a round; `stable` while all hosts answer. */
const roundWaits = { usual: 5_000, stable: 10_000 }
const fullRoundInterval: Millis = 60_000
/** Time for the agent to restart. Until then DNS stays redirected to the agent: another server would deny its services. */
const restartGracePeriod: Millis = 10_000

export class PrivateNetwork {
  readonly peers: TableCopy
  readonly #context: NetworkContext
  readonly #health: HealthMonitor
  readonly #reconciler: Reconciler
  readonly #registration: HostRegistration
  readonly #hostsFile: string
  #index = 0
  /** The hosts as last read, and as saved. */
  #catalog: SavedCatalog | undefined
  /** Why the table of peers has no correct row for this host. */
  #rowWarning: string | undefined
  #deviceActivity: PathReport['devices'] = new Map()
  #lastFullRound: { at: Millis; snapshot: KernelSnapshot; claim: Claim } | undefined
  /** When the agent stopped answering DNS queries. */
  #silentSince: Millis | undefined
  /** The target of the containers' DNS queries; undefined while the agent is down. */
  #dns: string | undefined

  constructor(context: NetworkContext, health: HealthMonitor) {
    this.#context = context
    this.#health = health
    this.#reconciler = new Reconciler(context)
    this.#registration = new HostRegistration(context, () => this.#meta)
    this.peers = new TableCopy(context, () => void this.#followTable())
    this.#hostsFile = hostsFileOf(context.privateKeyFile)
    this.#dns = context.dns
  }

  /** Waits some seconds at most for the catalog to change, unless `isUrgent`. @throws Error if the round must be retried */
  async round(signal: AbortSignal, isUrgent = false): Promise<void> {
    const { isStable } = this.#health
    const before = isUrgent ? 0 : this.#index
    const wait = before === 0 ? {} : { index: before, wait: roundWaits[isStable ? 'stable' : 'usual'] }
    // A failed round is followed by a full round.
    this.#index = 0
    const { index, value } = await this.#context.client.catalog.service(privateNetworkService, { ...wait, signal })
    const isQuiet = isStable && before !== 0 && index === before
    if (!(isQuiet && (await this.#shortRound()))) await this.#fullRound(value)
    this.#silentSince = undefined
    this.#index = nextIndex(before, index)
  }

  /** Reads the saved hosts, and ignores missing or damaged files. */
  async load(): Promise<Hosts> {
    this.#catalog = await readSavedCatalog(this.#context)
    await this.peers.load()
    return this.#hosts
  }

  /** Connects to the saved hosts: the registry may start later, or have no leader yet. */
  async restore(): Promise<void> {
    await this.#reconciler.guard(await this.load())
    await this.#reconcile()
    await this.#ensureTunnelAddress()
  }

  /** Follows an event of Docker, without the registry. */
  async followContainers(): Promise<void> {
    if (!(await this.#reconciler.haveContainersChanged())) return
    await this.#reconcile()
    this.#context.wake()
  }

  /** Follows a change of another host's outage, without the registry. */
  async followOutages(): Promise<void> {
    await this.#reconcile()
  }

  /** Replaces a failed round: keeps the known hosts connected, and leaves DNS to the host's resolver if the agent stays down. */
  async offlineRound(): Promise<void> {
    const { tools, dns, now } = this.#context
    const isAnswered = dns !== undefined && (await tools.queryDns(dns)) !== 'silent'
    this.#silentSince = isAnswered ? undefined : (this.#silentSince ?? now())
    const isDown = this.#silentSince !== undefined && now() - this.#silentSince >= restartGracePeriod
    const snapshot = await this.#reconciler.snapshot()
    if (this.#catalog !== undefined) {
      this.#dns = isDown ? undefined : dns
      const { own, others, devices } = this.#hosts
      const hasPaths = own !== undefined && !own.isUnregistered && needsTunnelRules({ own, others, devices })
      // Gossip works without a leader.
      if (own !== undefined && !hasPaths)
        await this.#health.check(own.subnet, others, snapshot.kernel, []).catch(() => {})
      const kernel = await this.#reconcile(snapshot)
      await this.#ensureTunnelAddress()
      // So does the local agent, which shows the paths to a user who looks for the cause.
      if (hasPaths && kernel !== undefined)
        await this.#registration
          .announce(own)
          .then(() => this.#report(own, kernel))
          .catch(() => {})
    } else if (isDown) await this.#reconciler.execute(withoutDnsPlan(snapshot.kernel))
  }

  /** Removes everything that belongs to the network, on this host and in the catalog. */
  async remove(): Promise<void> {
    const { docker, tools, privateKeyFile, tunnel } = this.#context
    await docker.remove()
    // The leader is reachable only until the row or the tunnel is gone. The leader itself deletes the row of a host that has left.
    if (tunnel !== undefined) await this.#withdraw().catch(() => {})
    await this.#reconciler.execute(removalPlan(await tools.state()))
    // A running container may have remembered an address, and would send to it unencrypted.
    if (!(await docker.hasOtherContainers())) await this.#reconciler.execute(guardPlan([], await tools.state()))
    for (const fileOf of [hostsFileOf, tableFileOf, slotsFileOf, routesFileOf, holdFileOf])
      await tools.remove(fileOf(privateKeyFile))
    if (tunnel === undefined) await this.#registration.withdraw()
  }

  async #withdraw(): Promise<void> {
    const { client } = this.#context
    await this.#registration.withdraw()
    await client.network.removeHost((await client.agent.self()).value.Config.NodeName)
  }

  get #meta(): HostEntry['meta'] {
    const meta = { ...this.#reconciler.meta, ...(this.#context.tunnel && listingMeta(this.peers.table)) }
    return this.#context.paths?.withMeta(meta, this.#deviceActivity) ?? meta
  }

  get #hosts(): Hosts {
    return this.#hostsIn(this.#catalog ?? { host: '', instances: [] })
  }

  /** This host's settings, and not its row, say whether it is inside the tunnel. */
  #hostsIn({ host, instances }: SavedCatalog): Hosts {
    const { own, ...rest } = mergedHosts(host, instances, this.peers.table)
    return { ...rest, own: own && { ...own, tunnel: this.#context.tunnel } }
  }

  /** Applies a change of the table at once, because a round needs a leader. */
  async #followTable(): Promise<void> {
    // The round reports an error.
    await this.#reconcile().catch(() => {})
    this.#context.wake()
  }

  /** The agent's ports are published at the address of the Docker network's bridge, so the agent cannot start without that network. */
  async #ensureTunnelAddress(): Promise<void> {
    const { own } = this.#hosts
    if (own?.tunnel !== undefined) await this.#context.docker.ensure(own.subnet, this.#context.mtu)
  }

  #reconcile(snapshot?: KernelSnapshot): Promise<KernelState | undefined> {
    const { paths, outages } = this.#context
    const cluster = () => ({
      ...this.#hosts,
      dns: this.#dns,
      downHosts: this.#health.downHosts,
      stages: outages?.stages,
    })
    return this.#reconciler.reconcile(cluster, snapshot).finally(() => {
      paths?.follow(this.#hosts)
      outages?.follow(this.#hosts.others.filter(({ isUnregistered }) => !isUnregistered))
    })
  }

  /** @returns false if a full round is needed */
  async #shortRound(): Promise<boolean> {
    const last = this.#lastFullRound
    // The wall clock may be set back.
    if (last === undefined || Math.abs(this.#context.now() - last.at) >= fullRoundInterval) return false
    const kernel = await this.#reconciler.kernelIfUnchanged(last.snapshot)
    if (kernel !== undefined) await this.#report(last.claim, kernel)
    return kernel !== undefined
  }

  async #fullRound(instances: CatalogServiceShape[]): Promise<void> {
    const { client, docker, tools, mtu, port, privateKeyFile, dns, now, tunnel } = this.#context
    this.#lastFullRound = undefined
    const { Config, Member } = (await client.agent.self()).value
    const catalog = { host: Config.NodeName, instances }
    const publicKey = await tools.publicKey(privateKeyFile)
    // A new subnet must not be the subnet of a row.
    if (this.#hostsIn(catalog).own === undefined) await this.peers.confirm()
    const snapshot = await this.#reconciler.snapshot()
    const { subnet, isHeld } = await this.#chooseSubnet(this.#hostsIn(catalog), snapshot.kernel)
    const claim = { subnet, publicKey, address: tunnel === undefined ? Member.Addr : await this.#realAddress(), port }
    if (tunnel !== undefined) {
      const row = { Name: catalog.host, PublicKey: publicKey, Subnet: subnetText(subnet), Port: port }
      this.#rowWarning = await this.peers.publish({ ...row, Endpoint: tunnel.endpoint ?? '' })
    } else this.#rowWarning = await this.peers.withdraw(this.#hostsIn(catalog).own)
    await this.#registration.announce(claim)
    // Another host may have claimed the subnet at the same time. The next round reads the winner from the catalog.
    if (!isHeld) return
    await docker.ensure(subnet, mtu)
    const text = JSON.stringify(catalog)
    if (text !== JSON.stringify(this.#catalog)) await tools.write(this.#hostsFile, text, { isHurried: true })
    this.#catalog = catalog
    this.#lastFullRound = { at: now(), snapshot, claim }
    this.#dns = dns
    const kernel = await this.#reconcile(snapshot)
    // The plan may have changed the Meta.
    await this.#registration.announce(claim)
    if (kernel !== undefined) await this.#report(claim, kernel)
  }

  /** The address in the catalog entry of a host inside the tunnel. */
  async #realAddress(): Promise<string> {
    const { tools, tunnel } = this.#context
    const address = parseEndpoint(tunnel?.endpoint ?? '')?.address ?? (await tools.lanAddress())
    if (address === undefined) throw new Error('this host has no address outside the tunnel; connect it to a network')
    return address
  }

  /** Prefers the subnet in the catalog, then Docker's, so that containers keep their addresses if the cluster forgot this host. */
  async #chooseSubnet({ own, others }: Hosts, kernel: KernelState): Promise<{ subnet: Subnet; isHeld: boolean }> {
    // The agent's address is in this subnet.
    if (own?.tunnel !== undefined) return { subnet: own.subnet, isHeld: true }
    const foreign = foreignRoutes(kernel)
    if (own && !foreign.some(({ subnet }) => overlaps(subnet, own.subnet))) return { subnet: own.subnet, isHeld: true }
    const taken = [...foreign, ...others].map(({ subnet }) => subnet)
    const existing = await this.#context.docker.subnet()
    const subnet = existing && !taken.some((other) => overlaps(other, existing)) ? existing : freeSubnet(taken)
    if (subnet === undefined) throw new Error(noSubnetText(foreign))
    return { subnet, isHeld: false }
  }

  async #report(claim: Claim, kernel: KernelState): Promise<void> {
    const downBefore = `${[...this.#health.downHosts]}`
    const warnings = [this.#rowWarning ?? [], this.#reconciler.warnings(kernel)].flat()
    const needsDockerDns = this.#context.containers?.observer.needsDockerDns
    const health = await this.#health.check(claim.subnet, this.#hosts.others, kernel, warnings, needsDockerDns)
    if (downBefore !== `${[...this.#health.downHosts]}`) await this.#reconcile()
    void this.#context.containers?.probe.run()
    await this.#registration.updateCheck(claim, health)
    const [before, now] = [this.#deviceActivity, this.#context.now() / 1000]
    this.#deviceActivity = deviceActivity(this.#hosts.devices, kernel.tunnel?.peers ?? [], before, now)
    if (!isDeepStrictEqual(before, this.#deviceActivity)) await this.#registration.announce(claim)
  }
}
