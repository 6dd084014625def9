/** Runs the state machine of `peer-path.ts` for each peer, and carries out its actions. While all peers answer, starts no process. */
import { networkInterfaces } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { type Meta, metaCapacity } from 'registry/meta-text'
import { type NetworkPath, type PathReport, pathReportAsMeta, pathText, readPathReport } from 'registry/network-paths'
import type { NetworkContext } from '../context.ts'
import type { HostEntry, Hosts } from '../host-entries.ts'
import { type TunnelPeer, tunnel } from '../kernel-state.ts'
import { keepaliveSeconds } from '../network-plan.ts'
import { isAnsweredOnce } from '../packet-probe.ts'
import { candidatesFor, hasPaths, pathOf, relaysFor, type Topology } from './candidates.ts'
import { lanAsMeta, linksOf } from './lan.ts'
import { Neighbours } from './neighbours.ts'
import type { PathStatus } from './path-status.ts'
import { type Action, type ActionResult, PeerPath, type PeerView } from './peer-path.ts'
import { hostAddress, mayBeRelayed } from './relay.ts'
import { trialFilterPlan } from './trial-filter.ts'

interface Peer {
  entry: HostEntry
  machine: PeerPath
}

type PathContext = Pick<NetworkContext, 'tools' | 'log' | 'wake' | 'port'>

export class PathMonitor {
  readonly #context: PathContext
  readonly #neighbours = new Neighbours()
  /** By public key. */
  readonly #peers = new Map<string, Peer>()
  #topology: Topology | undefined
  #lastError = ''
  #isStopped = false

  constructor(context: PathContext) {
    this.#context = context
  }

  /** Call this when the tunnel has these hosts as peers. Also reads this host's addresses. */
  follow({ own, others }: Hosts): void {
    if (own === undefined || this.#isStopped) return
    const wanted = new Map(others.filter((each) => hasPaths(own, each)).map((each) => [each.publicKey, each]))
    const links = own.tunnel === undefined && wanted.size === 0 ? [] : linksOf(networkInterfaces())
    this.#topology = { own, others, links }
    for (const publicKey of this.#peers.keys()) if (!wanted.has(publicKey)) this.#peers.delete(publicKey)
    for (const [publicKey, entry] of wanted) {
      const known = this.#peers.get(publicKey)
      if (known !== undefined) {
        known.entry = entry
        continue
      }
      const view = this.#viewOf(() => peer.entry)
      const peer: Peer = { entry, machine: new PeerPath(view, readPathReport(own.meta).paths.get(entry.host)) }
      this.#peers.set(publicKey, peer)
      void this.#run(peer)
    }
  }

  /** Shares a reading of the tunnel that the control loop has made anyway. */
  noteEndpoints(peers: readonly TunnelPeer[]): void {
    for (const { publicKey, endpoint } of peers) this.#peers.get(publicKey)?.machine.noteEndpoint(endpoint)
  }

  stop(): void {
    this.#isStopped = true
    this.#peers.clear()
  }

  /** By host. A peer without a result yet has no path. */
  get statuses(): Map<string, PathStatus> {
    return new Map([...this.#peers.values()].map((peer) => [peer.entry.host, this.#statusOf(peer)]))
  }

  /** Adds this host's LAN addresses and paths to the Meta of its entry, as far as they fit. */
  withMeta(meta: Meta = {}, devices: PathReport['devices'] = new Map()): Meta {
    const paths = new Map<string, NetworkPath>()
    for (const { entry, machine } of this.#peers.values()) if (machine.path) paths.set(entry.host, machine.path)
    const lan = this.#topology?.own.tunnel === undefined ? {} : lanAsMeta(this.#topology.links)
    const choices = [
      { ...meta, ...lan, ...pathReportAsMeta({ paths, devices }) },
      { ...meta, ...lan },
    ]
    return choices.find((each) => metaCapacity(each) >= 0) ?? meta
  }

  #statusOf({ entry, machine: { path } }: Peer): PathStatus {
    const topology = this.#topology as Topology
    return {
      path,
      mayBeRelayed: mayBeRelayed(topology.own, entry),
      relays: relaysFor(entry, topology).map((relay) => ({ host: relay.host, isSilent: this.#isSilent(relay) })),
    }
  }

  #isSilent({ publicKey }: HostEntry): boolean {
    return this.#peers.get(publicKey)?.machine.isSilent === true
  }

  #viewOf(entry: () => HostEntry): PeerView {
    const topology = () => this.#topology as Topology
    return {
      candidates: () =>
        candidatesFor(entry(), topology(), {
          isNeighbour: (lan) => this.#neighbours.has(lan),
          isSilent: (relay) => this.#isSilent(relay),
        }),
      pathOf: (endpoint) => pathOf(endpoint, entry(), topology()),
      hasLowerSubnet: () => topology().own.subnet.first < entry().subnet.first,
      onChange: (path) => {
        const address = path.kind === 'direct' ? ` (${path.address})` : ''
        const remark = path.kind === 'relay' && path.isOnLan ? ', although that host is on the LAN' : ''
        this.#context.log(
          path.kind === 'down' ? 'warn' : 'info',
          `path to ${entry().host}: ${pathText(path)}${address}${remark}`,
        )
        this.#context.wake()
      },
    }
  }

  async #run(peer: Peer): Promise<void> {
    const steps = peer.machine.run()
    for (let action = steps.next().value; ;) {
      const result = await this.#perform(action, peer.entry).catch((error: Error) => this.#warn(error))
      if (this.#peers.get(peer.entry.publicKey) !== peer) return
      action = steps.next({ ...result, now: performance.now() }).value
    }
  }

  async #perform(action: Action, entry: HostEntry): Promise<Omit<ActionResult, 'now'> | undefined> {
    const { tools } = this.#context
    const peer = ['peer', entry.publicKey]
    const moveTo = (endpoint: string) =>
      tools.changePeer(entry.publicKey, () => ['set', tunnel, ...peer, 'endpoint', endpoint])
    switch (action.type) {
      case 'pause':
        return pause(action.duration, undefined, { ref: false })
      case 'probe': {
        const sentAt = performance.now()
        const isAnswered = await isAnsweredOnce(hostAddress(entry), action.timeout)
        // Without a route, the probe fails immediately.
        if (!isAnswered) await pause(Math.max(0, sentAt + action.timeout - performance.now()))
        return { isAnswered }
      }
      case 'read':
        return { peer: await tools.peer(entry.publicKey) }
      case 'recreate':
        await tools.changePeer(entry.publicKey, ({ subnets }) => [
          ...['set', tunnel, ...peer, 'remove', ...peer, 'endpoint', action.endpoint],
          ...['persistent-keepalive', `${keepaliveSeconds}`, 'allowed-ips', subnets.join()],
        ])
        return undefined
      case 'startTrial':
        await this.#drop(action.previous, true)
        return { peer: await moveTo(action.endpoint) }
      case 'cancelTrial':
        await Promise.all([moveTo(action.previous), this.#drop(action.previous, false)])
        return undefined
    }
  }

  /** Without nftables, a trial still succeeds while there is little traffic. */
  async #drop(endpoint: string, isDropped: boolean): Promise<void> {
    const { tools, port } = this.#context
    for (const command of trialFilterPlan(endpoint, port, isDropped))
      await tools.execute(command).catch((error: Error) => this.#warn(error))
  }

  #warn({ message }: Error): undefined {
    if (message !== this.#lastError && !this.#isStopped)
      this.#context.log('warn', `cannot check or change the path to another host: ${message}`)
    this.#lastError = message
  }
}
