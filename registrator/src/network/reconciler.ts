/** Configures this host for a given set of hosts: observes the kernel and Docker, calls `plan`, and applies the result. */
import { isDeepStrictEqual } from 'node:util'
import { withoutRouted } from 'registry/spanning-networks'
import type { Subnet } from '../subnet.ts'
import type { ContainerObservation } from './containers/container-observer.ts'
import type { ContainerInput } from './containers/container-plan.ts'
import { slotsFileOf } from './containers/listed-projects.ts'
import type { NetworkContext } from './context.ts'
import { blockedListenerText, unreadableTableTexts } from './firewall/firewall-advice.ts'
import { guardRouteLines, routesFileOf } from './firewall/leak-guard.ts'
import { needsTunnelRules } from './firewall/tunnel-rules.ts'
import type { HostEntry, Hosts } from './host-entries.ts'
import { type HostPlan, initialState, type Observation, plan, rangesToGuard } from './host-plan.ts'
import { type KernelState, settingsOf, tunnel } from './kernel-state.ts'
import { holdFileOf, holdLines } from './names/boot-hold.ts'
import { type Command, guardPlan } from './network-plan.ts'
import { wakeUpPlan } from './outages/waiting-sockets.ts'
import { type PortOwner, readPortOwners } from './ports/following-ports.ts'
import { readHostSockets } from './ports/host-sockets.ts'
import { noSockets } from './ports/port-plan.ts'
import { isBridgeReady } from './spanning/spanning-plan.ts'

/** The kernel's state, valid until this process changes the kernel. */
export interface KernelSnapshot {
  kernel: KernelState
  revision: number
}

/** What the control loop knows of the cluster. */
type Cluster = Hosts & Pick<Observation, 'dns' | 'downHosts' | 'stages'>

/** A command with more lines of input is logged without them: projects may have thousands of rules. */
const loggedLinesMax = 40

/** The network works without these programs, which some hosts lack, but with these faults. */
const faultsWithout: Partial<Record<Command['program'], string>> = {
  nft: "a container's first large UDP datagram to another host may be lost",
  conntrack: 'UDP datagrams may reach the wrong container after a restart',
}

export class Reconciler {
  readonly #context: NetworkContext
  /** The input with which each optional command has failed last, by its fault. */
  readonly #failures = new Map<string | undefined, string>()
  #state = initialState
  /** Counts the changes that this process has made to the kernel. */
  #revision = 0
  #queue: Promise<unknown> = Promise.resolve()
  /** The containers of the last plan, if it was applied. */
  #applied: ContainerInput | undefined
  /** The host has projects or containers in several networks, or Docker has not answered yet. */
  #needsContainerRules = true
  #containerError: string | undefined
  #listenerError: string | undefined
  /** The content of the files for the next boot, by their names. */
  readonly #savedFiles = new Map<string, string>()
  /** The rejections for which the waiting sockets have been woken. */
  #wokenFor = ''
  #meta: HostEntry['meta']
  /** The containers of all hosts whose ports follow their service, as of the last plan. */
  #portOwners: PortOwner[] = []
  /** The sockets at those ports, as of the last plan. */
  #sockets = noSockets

  constructor(context: NetworkContext) {
    this.#context = context
  }

  /** This host's projects and containers, as Meta of its entry. */
  get meta(): HostEntry['meta'] {
    return this.#meta
  }

  /** Sentences for the health check. */
  warnings(kernel: KernelState): string[] {
    const { projectRefusal, containers } = this.#context
    const listener = this.#applied?.listener
    const isBlocked = listener !== undefined && containers?.probe.verdict === 'blocked'
    const errors = [
      this.#containerError,
      this.#listenerError,
      isBlocked ? blockedListenerText(listener.address, listener.port, kernel) : undefined,
    ]
    return [
      ...[projectRefusal, ...(this.#needsContainerRules ? errors : [])].filter((each) => each !== undefined),
      ...unreadableTableTexts(kernel),
      ...(this.#applied === undefined
        ? []
        : [...(containers?.lease.warnings ?? []), ...(this.#state.containers?.warnings ?? [])]),
      ...(this.#state.ports?.warnings ?? []),
    ]
  }

  snapshot(): Promise<KernelSnapshot> {
    return this.#enqueue(async () => ({ revision: this.#revision, kernel: await this.#context.tools.state() }))
  }

  /** The kernel's current state; undefined if the kernel's settings or Docker have changed since the snapshot. */
  async kernelIfUnchanged(snapshot: KernelSnapshot): Promise<KernelState | undefined> {
    const { docker, tools, containers } = this.#context
    if (snapshot.revision !== this.#revision || containers?.observer.isCurrent === false) return undefined
    if (!isDeepStrictEqual(await docker.guests(), this.#state.guests)) return undefined
    if (!isDeepStrictEqual(await readHostSockets(tools, this.#portOwners), this.#sockets)) return undefined
    const kernel = await tools.recentState()
    return isDeepStrictEqual(settingsOf(kernel), settingsOf(snapshot.kernel)) ? kernel : undefined
  }

  /** Reads Docker, and returns whether the rules must change. If not, as after most events, updates the DNS listener directly. */
  haveContainersChanged(): Promise<boolean> {
    return this.#enqueue(async () => {
      const observed = await this.#context.containers?.observer.observe()
      if (observed === undefined || observed.docker !== this.#applied?.docker) return true
      this.#serve(observed)
      return false
    })
  }

  /** Adds only the routes that keep packets from leaving unencrypted, which needs neither Docker nor the agent. */
  async guard({ own, others }: Hosts): Promise<void> {
    const kernel = await this.#context.tools.routing()
    // At the first start, the servers might be inside a pool. Only the catalog tells.
    if (own === undefined && !kernel.routes.some(({ device }) => device === tunnel)) return
    const ranges = rangesToGuard(kernel, [own ?? [], others].flat())
    await this.execute(guardPlan(ranges, kernel))
    await this.#saveRoutes(ranges)
  }

  /** Does nothing if this host has no entry. A valid snapshot saves reading the kernel. @returns the kernel's state before the commands */
  async reconcile(cluster: () => Cluster, snapshot?: KernelSnapshot): Promise<KernelState | undefined> {
    const { tools, log, containers } = this.#context
    return this.#enqueue(async () => {
      const { own, ...rest } = cluster()
      if (own === undefined) return undefined
      const found = snapshot?.revision === this.#revision ? snapshot.kernel : await tools.state()
      if (found.tunnel === undefined) this.#revision++
      const kernel = { ...found, tunnel: found.tunnel ?? (await tools.makeTunnel()) }
      const observed = await this.#observe({ ...rest, own, kernel })
      try {
        const input = await this.#observeContainers()
        this.#portOwners = [
          ...(input?.docker.portOwners ?? []),
          ...rest.others.flatMap(({ meta }) => readPortOwners(meta)),
        ]
        this.#sockets = await readHostSockets(tools, this.#portOwners)
        await this.#applyWithContainers({ ...observed, containers: input, sockets: this.#sockets })
        this.#meta = this.#state.containers?.meta
        this.#applied = input
        this.#containerError = undefined
        if (input !== undefined) this.#serve(input)
        await this.#wakeWaitingSockets()
      } catch (error) {
        this.#applied = undefined
        this.#meta = this.#state.containers && withoutRouted(this.#state.containers.meta)
        if (containers === undefined) throw error
        const message = `multi-host Compose projects and containers in several networks cannot reach other hosts: ${(error as Error).message}`
        if (message !== this.#containerError) log('error', message)
        this.#containerError = message
        // The network works without these rules. Some of the commands may have run.
        await this.#apply(plan({ ...observed, kernel: await this.#currentKernel(kernel) }, this.#state))
      }
      return kernel
    })
  }

  async execute(commands: readonly Command[]): Promise<void> {
    const { log, tools } = this.#context
    for (const command of commands) {
      const {
        program,
        args,
        input = [],
        summary = `${program} ${args.join(' ')}`,
        fault = faultsWithout[program],
      } = command
      // The plan would have the same command for nft in every round.
      if (program === 'nft' && this.#failures.get(fault) === `${input}`) continue
      this.#revision++
      const shown = input.length > loggedLinesMax ? [`${input.length} lines`] : input
      log('info', [summary, ...shown].join('\n  '))
      await tools.execute(command).catch((error: Error) => {
        if (fault === undefined) throw error
        // A bridge's port disappears when its container stops.
        if (error.message.includes('Cannot find device')) return
        if (!this.#failures.has(fault)) log('warn', `${fault}: ${error.message}`)
        this.#failures.set(fault, `${input}`)
      })
    }
  }

  /** Docker may create or remove a bridge at any time. A command that fails for that reason must not disconnect the other networks. */
  async #applyWithContainers(observed: Observation): Promise<void> {
    const parts = observed.containers?.docker.spanning.parts ?? []
    const readyIn = ({ routes }: KernelState) => parts.filter((part) => isBridgeReady(part, routes)).length
    let { kernel } = observed
    if (readyIn(kernel) < parts.length) kernel = await this.#currentKernel(kernel)
    for (;;) {
      try {
        return await this.#apply(plan({ ...observed, kernel }, this.#state))
      } catch (error) {
        const before = readyIn(kernel)
        if (before > 0) kernel = await this.#currentKernel(kernel)
        if (readyIn(kernel) >= before) throw error
      }
    }
  }

  async #currentKernel({ tunnel }: Observation['kernel']): Promise<Observation['kernel']> {
    const current = await this.#context.tools.state()
    return { ...current, tunnel: current.tunnel ?? tunnel }
  }

  async #observe(known: Pick<Observation, keyof Cluster | 'kernel'>): Promise<Observation> {
    const { docker, tools, port, mtu, privateKeyFile, maySpan, now } = this.#context
    const [guests, needsMasquerade, publicKey, dockerBridges] = await Promise.all([
      docker.guests(),
      docker.needsMasquerade(),
      tools.publicKey(privateKeyFile),
      needsTunnelRules(known) ? docker.bridges() : [],
    ])
    const settings = { port, mtu, privateKeyFile, maySpan, now: now() / 1000 }
    return { ...known, ...settings, publicKey, guests, needsMasquerade, dockerBridges }
  }

  /** Also opens the DNS listener, whose port the rules need. */
  async #observeContainers(): Promise<ContainerInput | undefined> {
    const { containers } = this.#context
    if (containers === undefined) return undefined
    const observed = await containers.observer.observe()
    this.#needsContainerRules =
      observed.projects.length > 0 ||
      observed.docker.spanning.parts.length > 0 ||
      observed.docker.members.some(({ needsTranslation }) => needsTranslation)
    this.#listenerError = undefined
    const bound = await containers.listener?.listen().catch(({ message }: Error) => {
      this.#listenerError = `containers cannot resolve the names of containers on other hosts: ${message}`
    })
    // Until the first probe, only a host with projects takes the risk that a firewall blocks the listener.
    const { verdict = observed.projects.length > 0 ? 'reachable' : 'blocked' } = containers.probe
    return { ...observed, listener: bound ? { ...bound, servesAll: verdict === 'reachable' } : undefined }
  }

  async #apply({ commands, guarded, slotsToSave, state }: HostPlan): Promise<void> {
    const { tools, privateKeyFile } = this.#context
    // On a full disk, containers get other addresses after the next start of this program.
    if (slotsToSave)
      await tools.write(slotsFileOf(privateKeyFile), JSON.stringify(slotsToSave), { isHurried: true }).catch(() => {})
    // Addresses stay assigned and announced even if a command fails.
    this.#state = { ...this.#state, containers: state.containers }
    await this.execute(commands)
    this.#state = state
    await this.#saveRoutes(guarded)
    const networks = state.containers?.spanning?.networks ?? []
    // At boot, the first plans may lack networks that Docker has not restored yet.
    if (networks.length > 0 || this.#savedFiles.has(holdFileOf(privateKeyFile)))
      await this.#saveForBoot(holdFileOf(privateKeyFile), holdLines(networks.map(({ subnet }) => subnet)))
  }

  #serve({ owners, revision }: ContainerObservation): void {
    const { containers: planned } = this.#state
    if (planned === undefined) return
    this.#context.containers?.names.serve({
      projects: planned.projects,
      memberNames: planned.memberNames,
      spanning: planned.spanning,
      owners,
      revision,
    })
    this.#context.containers?.lease.hold()
    void this.#context.containers?.probe.run()
  }

  /** Call while the lease is held. */
  async #wakeWaitingSockets(): Promise<void> {
    const { tools, log } = this.#context
    const { outages, spanning } = this.#state.containers ?? {}
    const rejections = JSON.stringify([outages, spanning?.networks.map(({ detours }) => detours)])
    if (rejections === this.#wokenFor) return
    this.#wokenFor = rejections
    if (!outages?.failedRanges.length) return
    const connections = await tools.connections().catch(({ message }: Error) => {
      log('warn', `clients may keep waiting for a failed host: ${message}`)
      return ''
    })
    await this.execute(wakeUpPlan(connections, outages.failedRanges))
  }

  #saveRoutes(ranges: readonly Subnet[]): Promise<void> {
    return this.#saveForBoot(routesFileOf(this.#context.privateKeyFile), guardRouteLines(ranges, []))
  }

  /** A systemd unit passes these lines to `ip` at boot, before Docker starts any container. */
  async #saveForBoot(file: string, lines: readonly string[]): Promise<void> {
    const text = `${lines.join('\n')}\n`
    if (text === this.#savedFiles.get(file)) return
    await this.#context.tools.write(file, text, { isHurried: true }).catch(() => {})
    this.#savedFiles.set(file, text)
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(work)
    this.#queue = done.catch(() => {})
    return done
  }
}
