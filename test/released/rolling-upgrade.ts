/** Replaces the agents of a cluster one host after the other, as an operator does, while clients use it. */
import { Cluster, type Host, until } from '../../registry/test/processes/cluster.ts'
import { type Findings, UpgradeClients } from './upgrade-clients.ts'

export interface UpgradeReport extends Findings {
  /** The time from the first signal until the last host was healthy again, in milliseconds. */
  took: number
  /** The longest time that an agent took to end after SIGTERM, in milliseconds. */
  longestStop: number
}

/** Agents that were bundled into one file; the bundles stay the caller's. */
export class UpgradedCluster {
  readonly #cluster: Cluster
  readonly #servers: number
  readonly #clients: UpgradeClients[] = []

  constructor(servers: number, observers: number) {
    this.#cluster = new Cluster(servers + observers)
    this.#servers = servers
    const [first] = this.#cluster.hosts as [Host]
    for (const [at, host] of this.#cluster.hosts.entries()) {
      const joins = host === first ? [] : [`-retry-join=${first.address}`, '-retry-interval=1s']
      // By default an agent that is no server leaves the cluster, and its services with it.
      const role = at < servers ? ['-server', `-bootstrap-expect=${servers}`] : ['-hcl=leave_on_terminate = false']
      host.words = [...role, ...joins, '-dns-port=8600']
    }
  }

  get hosts(): readonly Host[] {
    return this.#cluster.hosts
  }

  /** Starts all hosts with one build. */
  async begin(bundle: string): Promise<void> {
    for (const host of this.hosts) {
      host.bundle = bundle
      host.start()
    }
    await this.leader()
    for (const host of this.hosts) {
      await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: host.name, Port: 80 }))
    }
    for (const host of this.hosts) await this.#healthy(host)
  }

  leader(): Promise<Host> {
    return this.#cluster.settled()
  }

  /** Replaces hosts in that order, each with its new build. `order` is asked for the next one until there is none. */
  async upgrade(order: AsyncIterable<{ host: Host; bundle: string }>): Promise<UpgradeReport> {
    const clients = this.startClients()
    const began = performance.now()
    let longestStop = 0
    for await (const { host, bundle } of order) {
      clients.stopping(host)
      const signalled = performance.now()
      await host.process?.signal('SIGTERM')
      longestStop = Math.max(longestStop, Math.round(performance.now() - signalled))
      host.bundle = bundle
      host.start()
      await this.#healthy(host)
      clients.serving(host)
    }
    const took = Math.round(performance.now() - began)
    return { ...(await clients.end()), took, longestStop }
  }

  /** The clients use every host until their `end()`, or until that of the cluster. */
  startClients(): UpgradeClients {
    const clients = new UpgradeClients(this.hosts)
    this.#clients.push(clients)
    clients.start()
    return clients
  }

  end(): Promise<void> {
    for (const clients of this.#clients) clients.abandon()
    return this.#cluster.end()
  }

  /** Waits until the host has found the others, all servers are healthy voters, and all see its service pass. */
  async #healthy(host: Host): Promise<void> {
    await until(`${host.name} knows the leader`, async () => (await host.leader()) !== '')
    await until('all servers are healthy', async () => {
      const health = await host.json<{ Healthy: boolean; Servers: { Healthy: boolean; Voter: boolean }[] }>(
        '/v1/operator/autopilot/health',
      )
      const voting = health.Servers.filter(({ Healthy, Voter }) => Healthy && Voter)
      return health.Healthy && voting.length === this.#servers
    })
    for (const each of this.hosts) {
      await until(`${host.name} passes at ${each.name}`, async () => {
        return (await each.json<unknown[]>(`/v1/health/service/${host.name}?passing`)).length === 1
      })
    }
  }
}
