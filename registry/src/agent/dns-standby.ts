/**
 * A copy of the cluster's state that answers DNS while the agent of this host is replaced by another build. It follows
 * the log of the servers like any agent that is not one, and is no member: no other agent knows of it.
 *
 * Promises: when the servers cannot be reached, or write what this build does not know, the copy stays as it is. The
 * node of this host stays healthy in it, as its containers go on while its agent is away.
 */
import type { Io } from '../io/io.ts'
import { type Address, type Index, type Millis, type NodeName, serfHealthId } from '../model.ts'
import { decodeCommand, type LoggedCommand } from '../store/command.ts'
import { Store } from '../store/store.ts'
import type { StoreView } from '../store/view.ts'
import { DatacenterRouter } from './datacenters/datacenter-router.ts'
import { Deadlines } from './deadlines.ts'
import { Queries } from './queries/queries.ts'
import { Observer } from './rpc/observer.ts'
import { frameKind, RpcChannel } from './rpc/rpc-channel.ts'

interface DnsStandbyOptions {
  /** The standby never calls `io.halt`. */
  io: Io
  /** The node of this host. */
  node: NodeName
  datacenter: string
  /** RPC addresses of this datacenter's servers. */
  servers: readonly Address[]
}

/** How long a server may hold a request for another datacenter while there is no leader. */
const hold: Millis = 7_000

export class DnsStandby {
  readonly #store = new Store()
  readonly #deadlines = new Deadlines()
  readonly #rpc: RpcChannel
  readonly #observer: Observer
  readonly datacenters: DatacenterRouter
  readonly queries: Queries

  constructor({ io, node, datacenter, servers }: DnsStandbyOptions) {
    const store = this.#store
    const deadlines = this.#deadlines
    const rpc = new RpcChannel(io, deadlines)
    this.#rpc = rpc
    io.network.onFrame('rpc', (bytes, reply) => {
      if (bytes[0] !== frameKind.raft) rpc.receive(bytes, reply)
    })
    this.#observer = new Observer({
      io: {
        ...io,
        halt: (reason) => {
          io.log('warn', 'dns', 'the DNS standby has stopped updating its copy of the catalog', {
            reason: reason.message,
          })
          this.#observer.stop()
        },
      },
      deadlines,
      rpc,
      servers: () => [...servers],
      apply: (index, data) => {
        const command = decodeCommand(data)
        if (!isFailureOf(node, command)) store.apply(index, data, command)
      },
      beginRestore: () => store.beginRestore(),
    })
    this.datacenters = new DatacenterRouter({
      io,
      deadlines,
      rpc,
      datacenter,
      server: false,
      view: store,
      wan: () => [],
      servers: () => [...servers],
      hold,
      queries: () => this.queries,
    })
    this.queries = new Queries({ io, view: () => store, datacenter, datacenters: this.datacenters })
    void this.#observer.run()
  }

  get view(): StoreView {
    return this.#store
  }

  /** Resolves when the copy has this entry of the log. Rejects when it stopped before. */
  async caughtUp(index: Index): Promise<void> {
    await this.#observer.waitApplied(index)
    if (this.#observer.applied < index) throw new Error('this version of Rollcall cannot read the cluster state')
  }

  /** Called about every 100 ms. */
  tick(now: Millis): void {
    this.#rpc.tick(now)
    this.#deadlines.tick(now)
  }

  stop(): void {
    this.#observer.stop()
    this.#rpc.stop()
    this.#deadlines.stop()
  }
}

/** Whether the command is the leader's report that this node's agent is gone. */
function isFailureOf(node: NodeName, command: LoggedCommand): boolean {
  return (
    command.type === 'catalog.register' &&
    command.node.name.toLowerCase() === node.toLowerCase() &&
    command.checks.some(({ id, status }) => id === serfHealthId && status === 'critical')
  )
}
