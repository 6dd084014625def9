/**
 * The private network of all hosts, as this host sees it. Reads what the hosts of the cluster say of themselves, takes a subnet for this one,
 * and keeps the Docker network, the tunnel, routes and rules as they have to be. Each round looks at the whole state, so it may be
 * killed at any moment, and what it left is right in the end.
 *
 * A round is short while all is well and neither the cluster, Docker nor the kernel has news: it reads the kernel and the
 * addresses of the guests, and reports.
 */

import { isDeepStrictEqual } from 'node:util'
import { type CatalogServiceShape, type Client, nextIndex } from 'registry/client'
import { type Millis, privateNetworkService } from 'registry/model'
import type { Log } from '../log.ts'
import { addressIn, freeSubnet, overlaps, type Subnet, subnetText } from '../subnet.ts'
import type { DockerNetwork } from './docker-network.ts'
import { conflictingRoute, foreignRoutes, noSubnetText } from './foreign-routes.ts'
import { type HostEntry, isSameEntry, readHostEntries, registrationOf } from './host-entries.ts'
import type { HostTools } from './host-tools.ts'
import { type KernelState, type Route, settingsOf } from './kernel-state.ts'
import { type Command, networkPlan, removalPlan, withoutDnsPlan } from './network-plan.ts'
import { type PeerLiveness, peerReachability } from './peer-reachability.ts'
import { PlaceholderMonitor } from './placeholder-monitor.ts'
import type { Projects } from './projects/project-observer.ts'

interface PrivateNetworkOptions {
  client: Client
  docker: DockerNetwork
  tools: HostTools
  log: Log
  port: number
  mtu: number
  privateKeyFile: string
  dns: string | undefined
  /** Undefined: this host has named no projects. */
  projects?: Projects | undefined
  /** Why the named projects stay on this host. */
  projectRefusal?: string | undefined
  /** The wall clock. */
  now: () => Millis
  timeText: (seconds: number) => string
}

/** Pauses between two reads of the kernel when the cluster has no news; `calm` while all hosts answer. */
const roundWaits = { usual: 5_000, calm: 10_000 }
/** Short rounds follow each other for at most this long. */
const fullRoundEvery: Millis = 60_000
/** A restarting agent is back within this time. Until then DNS stays directed at it: another server would answer that its services do not exist. */
const restartLasts: Millis = 10_000

/** A command with more lines of input is logged without them: projects may have thousands of rules. */
const loggedLinesMax = 40

/** The cluster's hosts, as last read. */
interface Hosts {
  /** Name of this host. */
  host: string
  instances: CatalogServiceShape[]
}

export const projectMemoryOf = (privateKeyFile: string): string => `${privateKeyFile}.containers`

export class PrivateNetwork {
  readonly #options: PrivateNetworkOptions
  #index = 0
  #hosts: Hosts | undefined
  /** Where each host was in the last round. */
  #addresses = new Map<string, string>()
  /** Addresses of the guests that the rules let in. */
  #guests: readonly string[] = []
  #liveness: ReadonlyMap<string, PeerLiveness> = new Map()
  #largest = new Map<string, number>()
  #probe: Promise<void> | undefined
  #isCalm = false
  /** The last full round, unless a command has changed the kernel since it was read. */
  #settled: { at: Millis; settings: unknown; entry: () => Omit<HostEntry, 'host'> } | undefined
  /** Status and notes with which the health check was registered last. */
  #check: Parameters<typeof registrationOf>[1]
  readonly #placeholder: PlaceholderMonitor
  /** When the agent stopped answering DNS. */
  #silentSince: Millis | undefined
  /** The kernel is read and changed by one caller at a time. */
  #turn: Promise<unknown> = Promise.resolve()
  /** The kernel's state, cached until it is changed. */
  #state: KernelState | undefined
  #ledDns: string | undefined
  #projectFailure: string | undefined

  constructor(options: PrivateNetworkOptions) {
    this.#options = options
    this.#ledDns = options.dns
    const { docker, tools, dns, log, now } = options
    const registryResolves = async () => dns !== undefined && (await tools.queryDns(dns)) === 'found'
    this.#placeholder = new PlaceholderMonitor(docker.placeholder, { log, now, registryResolves })
  }

  /** Waits for news of other hosts, some seconds at most. @throws Error when something has to be tried again */
  async round(signal: AbortSignal): Promise<void> {
    const { client } = this.#options
    const wait = this.#index === 0 ? {} : { index: this.#index, wait: roundWaits[this.#isCalm ? 'calm' : 'usual'] }
    // After a failure the next answer is news, whatever its index.
    const before = this.#index
    this.#index = 0
    const { index, value } = await client.catalog.service(privateNetworkService, { ...wait, signal })
    const isQuiet = this.#isCalm && before !== 0 && index === before
    if (!(isQuiet && (await this.#shortRound()))) await this.#fullRound(value)
    this.#silentSince = undefined
    this.#index = nextIndex(before, index)
  }

  /** @returns false when a full round is needed */
  async #shortRound(): Promise<boolean> {
    const { docker, tools, now, projects } = this.#options
    if (projects?.isCurrent === false) return false
    const settled = this.#settled
    // The time of day may be set back.
    if (settled === undefined || Math.abs(now() - settled.at) >= fullRoundEvery) return false
    if (!isDeepStrictEqual(await docker.guests(), this.#guests)) return false
    const state = await tools.recentState()
    if (!isDeepStrictEqual(settingsOf(state), settled.settings)) return false
    await this.#report(settled.entry, state)
    return true
  }

  async #fullRound(instances: CatalogServiceShape[]): Promise<void> {
    const { docker, tools, mtu, port, privateKeyFile, dns, now } = this.#options
    this.#settled = undefined
    const entries = readHostEntries(instances)
    const { host, address } = await this.#self()
    const state = await this.#look()
    const known = entries.find((entry) => entry.host === host)?.subnet
    const foreign = foreignRoutes(state)
    const isHeld = known !== undefined && !foreign.some((route) => overlaps(route.subnet, known))
    const subnet = isHeld
      ? known
      : await this.#choose(
          foreign,
          entries.filter((entry) => entry.host !== host),
        )
    const publicKey = await tools.publicKey(privateKeyFile)
    const entry = () => ({ subnet, publicKey, address, port, meta: this.#options.projects?.meta ?? {} })
    await this.#announce(entry())
    // Another host may have claimed the subnet at the same moment: the catalog decides.
    if (!isHeld) return
    await docker.ensure(subnet, mtu)
    await this.#remember({ host, instances })
    this.#settled = { at: now(), settings: settingsOf(state), entry }
    const connected = await this.#connect(dns)
    if (this.#options.projects !== undefined) await this.#announce(entry())
    await this.#report(entry, connected)
  }

  /** Makes the next round start without waiting for news. */
  hurry(): void {
    this.#index = 0
  }

  /** Connects this host as it was connected last, without the registry, which may start later or have no leader yet. */
  async restore(): Promise<void> {
    this.#hosts = await this.#remembered()
    await this.reconnect()
  }

  /** Follows a change of this host's containers, without the registry. */
  async reconnect(): Promise<void> {
    if (this.#hosts !== undefined) await this.#connect(this.#ledDns)
  }

  /** After a failed round: the ways to other hosts stay, and containers find names outside, unless the agent is back in a moment. */
  async keep(): Promise<void> {
    const { tools, dns, now } = this.#options
    const isAnswered = dns !== undefined && (await tools.queryDns(dns)) !== 'silent'
    this.#silentSince = isAnswered ? undefined : (this.#silentSince ?? now())
    const isAway = this.#silentSince !== undefined && now() - this.#silentSince >= restartLasts
    const state = await this.#look()
    if (this.#hosts !== undefined) await this.#connect(isAway ? undefined : dns)
    else if (isAway) await this.#execute(withoutDnsPlan(state))
  }

  /** Removes everything that belongs to the network, here and in the cluster. */
  async remove(): Promise<void> {
    const { docker, tools } = this.#options
    await docker.remove()
    await this.#execute(removalPlan(await tools.state()))
    await tools.remove(this.#memory)
    await tools.remove(projectMemoryOf(this.#options.privateKeyFile))
    await this.#withdraw('')
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work)
    this.#turn = done.catch(() => {})
    return done
  }

  #look(): Promise<KernelState> {
    return this.#inTurn(async () => {
      this.#state = await this.#options.tools.state()
      return this.#state
    })
  }

  /** Brings tunnel, routes and rules in line with what the cluster said last. */
  #connect(dns: string | undefined): Promise<KernelState> {
    this.#ledDns = dns
    return this.#inTurn(async () => {
      const state = this.#state ?? (await this.#options.tools.state())
      this.#state = undefined
      return this.#change(dns, state)
    })
  }

  async #change(dns: string | undefined, before: KernelState): Promise<KernelState> {
    const { docker, tools, mtu, port, privateKeyFile, now, projects } = this.#options
    const { own, others } = this.#entries()
    if (own === undefined) return before
    const [guests, needsMasquerade, publicKey, made] = await Promise.all([
      docker.guests(),
      docker.needsMasquerade(),
      tools.publicKey(privateKeyFile),
      before.tunnel ?? tools.makeTunnel(),
    ])
    const state = { ...before, tunnel: made }
    const { subnet } = own
    const addresses = new Map(others.map((entry) => [entry.host, entry.address]))
    const moved = new Set([...this.#addresses].filter(([name, at]) => addresses.get(name) !== at).map(([name]) => name))
    const goal = {
      subnet,
      port,
      mtu,
      privateKeyFile,
      publicKey,
      dns,
      guests,
      needsMasquerade,
      others,
      moved,
      now: now() / 1000,
    }
    try {
      await this.#execute(
        networkPlan({ ...goal, projects: await projects?.goal(own, others, state.routes, state.rules.nat) }, state),
      )
      projects?.applied()
      this.#projectFailure = undefined
    } catch (error) {
      if (projects === undefined) throw error
      // The network does not depend on projects. A part of the plan may have been carried out.
      const failure = `its projects stay on this host: ${(error as Error).message}`
      if (failure !== this.#projectFailure) this.#options.log('error', failure)
      this.#projectFailure = failure
      const after = await tools.state()
      await this.#execute(networkPlan(goal, { ...after, tunnel: after.tunnel ?? made }))
    }
    this.#addresses = addresses
    this.#guests = guests
    return state
  }

  /** Looks after the placeholder, and tells the cluster which hosts this one reaches. */
  async #report(entry: () => Omit<HostEntry, 'host'>, state: KernelState): Promise<void> {
    const { client, mtu, now, timeText, projects, projectRefusal } = this.#options
    const { others } = this.#entries()
    await this.#placeholder.ensureRunning(entry().subnet)
    if (state.tunnel === undefined) return
    const foreign = foreignRoutes(state)
    const members = (await client.agent.members()).value
    const alive = new Set(members.filter(({ Status }) => Status === 1).map(({ Name }) => Name))
    if (projects !== undefined) projects.alive = alive
    // A packet that gets no answer takes seconds, for which no change of the network should wait.
    this.#probe ??= this.#measure(
      others.filter(({ subnet }) => conflictingRoute(subnet, foreign) === undefined),
    ).finally(() => {
      this.#probe = undefined
    })
    const { peers } = state.tunnel
    const facts = { others, peers, foreign, alive, largest: this.#largest, mtu, before: this.#liveness }
    const { status, output, notes, liveness } = peerReachability({
      ...facts,
      lacksNames: this.#placeholder.lacksNames,
      projectWarnings: [this.#projectFailure ?? projectRefusal ?? projects?.warnings ?? []].flat(),
      now: now() / 1000,
      timeText,
    })
    this.#liveness = liveness
    this.#isCalm = status === 'passing' && others.every(({ host }) => this.#largest.has(host))
    const registration = registrationOf(entry(), { status, notes })
    await client.agent.updateCheck(`service:${registration.ID}`, status, output)
    // A changed output alone reaches the catalog minutes later; changed notes take it along at once.
    if (notes !== this.#check?.notes) await client.agent.registerService(registration)
    this.#check = { status, notes }
  }

  async #measure(others: readonly HostEntry[]): Promise<void> {
    const { tools, mtu } = this.#options
    const sizes = await Promise.all(
      others.map(async ({ host, subnet }) => [host, await tools.largestPacket(addressIn(subnet, 1), mtu)] as const),
    )
    this.#largest = new Map(sizes.flatMap(([host, size]) => (size === undefined ? [] : [[host, size]])))
  }

  #entries(): { own: HostEntry | undefined; others: HostEntry[] } {
    const entries = readHostEntries(this.#hosts?.instances ?? [])
    const isOwn = ({ host }: HostEntry) => host === this.#hosts?.host
    return { own: entries.find(isOwn), others: entries.filter((entry) => !isOwn(entry)) }
  }

  async #remember(hosts: Hosts): Promise<void> {
    if (JSON.stringify(hosts) !== JSON.stringify(this.#hosts))
      await this.#options.tools.write(this.#memory, JSON.stringify(hosts))
    this.#hosts = hosts
  }

  /** The saved hosts. A missing or damaged file counts as none: the cluster says the same in a moment. */
  async #remembered(): Promise<Hosts | undefined> {
    try {
      const hosts = JSON.parse(await this.#options.tools.read(this.#memory)) as Hosts
      readHostEntries(hosts.instances)
      return hosts
    } catch {
      return undefined
    }
  }

  get #memory(): string {
    return `${this.#options.privateKeyFile}.hosts`
  }

  async #execute(commands: readonly Command[]): Promise<void> {
    for (const command of commands) {
      this.#settled = undefined
      const { program, args, input = [] } = command
      const shown = input.length > loggedLinesMax ? [`${input.length} lines`] : input
      this.#options.log('info', [`${program} ${args.join(' ')}`, ...shown].join('\n  '))
      await this.#options.tools.execute(command)
    }
  }

  async #self(): Promise<{ host: string; address: string }> {
    const { value } = await this.#options.client.agent.self()
    return { host: value.Config.NodeName, address: value.Member.Addr }
  }

  /** Chooses a subnet; prefers Docker's, so that containers keep their addresses if the cluster forgot this host. */
  async #choose(foreign: readonly Route[], others: readonly HostEntry[]): Promise<Subnet> {
    const taken = [...foreign, ...others].map(({ subnet }) => subnet)
    const there = await this.#options.docker.subnet()
    if (there !== undefined && !taken.some((other) => overlaps(other, there))) return there
    const subnet = freeSubnet(taken)
    if (subnet === undefined) throw new Error(noSubnetText(foreign))
    return subnet
  }

  /** Registers this host, unless the agent has it so already. */
  async #announce(entry: Omit<HostEntry, 'host'>): Promise<void> {
    const { client, log } = this.#options
    const wanted = registrationOf(entry)
    const { value: services } = await client.agent.services()
    if (isSameEntry(wanted, services[wanted.ID])) return
    if (services[wanted.ID] === undefined)
      log('info', `the containers of this host have addresses of ${subnetText(entry.subnet)}`)
    await this.#withdraw(wanted.ID)
    await client.agent.registerService(registrationOf(entry, this.#check))
  }

  async #withdraw(except: string): Promise<void> {
    const { agent } = this.#options.client
    for (const { ID, Service } of Object.values((await agent.services()).value)) {
      if (Service === privateNetworkService && ID !== except) await agent.deregisterService(ID)
    }
  }
}
