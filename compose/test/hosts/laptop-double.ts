/** The user's machine during one command. Every request passes `transmit`, where a test can cut the connection or let something else happen. */
import assert from 'node:assert/strict'
import { type Client, UnexpectedAnswer, Unreachable } from 'registry/client'
import { rollcallVersion } from 'registry/versions'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, PluginError } from 'rollcall-core/model/errors'
import { Failure, fail } from 'rollcall-installer/lib/errors'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { failForObstacles } from 'rollcall-installer/remote/facts'
import { parseSshUrl } from '../../deploy/src/cli/access/host-access.ts'
import { currentMembers, splitByRole } from '../../deploy/src/cli/access/members.ts'
import { type KnownHost, readSettings, writeSettings } from '../../deploy/src/cli/access/settings.ts'
import type { Server, ServerAddress } from '../../deploy/src/cli/installation/host-machine.ts'
import type {
  ClusterOptions,
  ExaminationOptions,
  ImageSharing,
  Laptop,
  Release,
} from '../../deploy/src/cli/installation/laptop.ts'
import type { Clock } from '../../deploy/src/engine/clock.ts'
import type { Cluster } from '../../deploy/src/engine/cluster.ts'
import type { VisitorNetwork } from '../../deploy/src/engine/visitor-network.ts'
import { type Resources, resourcesOf } from '../../deploy/src/resources/resources.ts'
import { overviewOf } from '../histories/bench-status.ts'
import type { HostBench } from './host-bench.ts'
import { MachineDouble } from './machine-double.ts'
import type { ServerDouble } from './server-double.ts'

export class LaptopDouble implements Laptop {
  /** Once the connection is cut, nothing reaches the hosts any more, not even the command's cleanup. */
  isCut = false
  beforeRequest = (): void => {}
  readonly askSecret = undefined
  readonly network: VisitorNetwork
  readonly clock: Clock
  readonly #bench: HostBench
  #skippedTime = 0

  constructor(bench: HostBench, network: VisitorNetwork) {
    this.#bench = bench
    this.network = network
    this.clock = {
      now: () => bench.time + this.#skippedTime,
      pause: async (duration) => {
        // A command that waits in vain gives up after a tenth of its timeout, or at once if it is cut off.
        this.#skippedTime += this.isCut ? 100 * duration : 9 * duration
        if (!this.isCut) await bench.pause(duration)
      },
    }
  }

  /** @returns whether the request or the response arrives */
  transmit(): boolean {
    if (!this.isCut) this.beforeRequest()
    return !this.isCut
  }

  async examineServers(addresses: readonly ServerAddress[], { check }: ExaminationOptions = {}): Promise<Server[]> {
    const servers: Server[] = []
    const obstacles: string[] = []
    for (const address of addresses) {
      const machine = new MachineDouble(this.#bench, this, this.#serverAt(address.url))
      try {
        const server = { ...(await machine.examine()), ...address, machine }
        await check?.(server)
        servers.push(server)
      } catch (error) {
        if (!(error instanceof Failure)) throw error
        obstacles.push(`${machine.label}: ${error.message}`)
      }
    }
    failForObstacles(obstacles)
    return servers
  }

  async destinationOf(url: string): Promise<string> {
    return this.#serverAt(url).provided.login
  }

  /** Like the real command, finds the logins of the other members. */
  async connect(hosts: readonly KnownHost[], token: string): Promise<void> {
    if (!this.transmit()) fail('not all hosts are reachable; see above')
    const members = [...this.#bench.membership.members.values()]
    const discovered = members
      .filter(({ name, isAlive }) => isAlive() && !hosts.some((host) => host.name === name))
      .map(({ name, address }) => ({ name, url: `ssh://root@${name}`, memberAddress: address }))
    const saved = token ? this.#bench.membership.secrets.laptopToken('laptop') : readSettings(process.env)?.token
    await writeSettings(process.env, {
      entry: hosts[0]!.url,
      hosts: [...hosts.map(({ name, url }) => ({ name, url })), ...discovered],
      ...(saved && { token: saved }),
    })
    if (!members.every(({ isAlive }) => isAlive())) fail('not all hosts are reachable; see above')
  }

  async withCluster<T>(
    work: (cluster: Resources) => Promise<T>,
    { lostHost = '', keepsAbandoned = false, token = '' }: ClusterOptions = {},
  ): Promise<T> {
    const bench = this.#bench
    const settings = readSettings(process.env)
    if (settings === undefined) throw new PluginError(400, 'not connected to a cluster')
    const registry = this.#registry(settings.hosts, token || (settings.token ?? ''))
    // The catalog also has the node of the agent double.
    const members = (await currentMembers(registry, keepsAbandoned)).filter(({ name }) => bench.servers.has(name))
    const unknown = members.filter(
      ({ name }) => bench.isAlive(name) && !settings.hosts.some((host) => host.name === name),
    )
    if (unknown.length > 0) {
      const found = unknown.map(({ name, address }) => ({ name, url: `ssh://root@${name}`, memberAddress: address }))
      await writeSettings(process.env, { ...settings, hosts: [...settings.hosts, ...found] })
    }
    const { hosts, witnesses } = splitByRole(
      members.map(({ name }) => this.#host(name, name === lostHost)),
      members,
    )
    const log = (line: string): void => console.error(line)
    try {
      return await work(this.resourcesOf({ hosts, witnesses, registry, clock: this.clock, log, close: () => {} }))
    } finally {
      hosts.close()
      witnesses.close()
    }
  }

  readonly resourcesOf = (cluster: Cluster): Resources => this.#bench.withFiles(resourcesOf(cluster))

  findRelease(): Release {
    return {
      installFiles: (hosts) => this.#give(hosts, { files: rollcallVersion }),
      installImages: (hosts) => this.#give(hosts, { images: rollcallVersion }),
      upgrade: async (host) => {
        await this.#give([host], { files: rollcallVersion })
        await host.machine.join({ kind: 'complete', isSecure: true })
      },
    }
  }

  async copyFiles(member: Server, hosts: readonly Server[]): Promise<void> {
    const source = doubleOf(member)
    if (hosts.length > 0) await this.#give(hosts, { files: await source.run(() => source.server.files) })
  }

  async shareImages({ members, hosts }: ImageSharing): Promise<void> {
    const source = doubleOf(members[0]!)
    const lacking = hosts.filter(({ cluster }) => !cluster)
    await this.#give(lacking, { images: await source.run(() => source.server.images) })
  }

  forwardPort(): Promise<void> {
    throw new Error('the double has no tunnel')
  }

  deleteBackupSettings(leaving: Server): Promise<string[]> {
    return doubleOf(leaving).run(() => [])
  }

  deleteKeptSecrets(removed: Server): Promise<string[]> {
    return doubleOf(removed).run(() => [])
  }

  async #give(hosts: readonly Server[], parts: Partial<Pick<ServerDouble, 'files' | 'images'>>): Promise<void> {
    await inParallel(hosts.map(doubleOf), (machine) =>
      machine.run(() => {
        if (parts.images && !machine.server.hasDocker) fail(`could not load the images on ${machine.label}: no Docker`)
        Object.assign(machine.server, parts)
      }),
    )
  }

  #serverAt(url: string): ServerDouble {
    return this.#bench.servers.get(parseSshUrl(url).host) ?? assert.fail(`no server has the address ${url}`)
  }

  #host(name: string, isLost: boolean): Host {
    const engine = this.#bench.engineOf(name).engine(false)
    const { open } = engine
    engine.open = (request) =>
      !this.transmit() || isLost ? Promise.reject(new HostUnreachable(name, 'no route to host')) : open(request)
    return { name, address: this.#bench.servers.get(name)!.provided.login, engine }
  }

  #registry(known: readonly KnownHost[], token: string): Client {
    const bench = this.#bench
    const isReachable = (): boolean => this.transmit() && known.some(({ name }) => bench.isAlive(name))
    const registry = bench.agent.clientWith(() => (isReachable() ? undefined : 'unreachable'))
    bench.membership.secrets.serve(registry, token, async () => {
      if (!isReachable()) throw new Unreachable('connection refused')
      if (!bench.membership.hasQuorum) throw new UnexpectedAnswer(500, 'No cluster leader')
    })
    const { status } = registry.operator
    registry.operator.status = async () => {
      if (!bench.isDeployed) return status()
      const engines = bench.engines.filter(({ name }) => bench.membership.members.has(name))
      return { ...(await status()), Overview: await overviewOf({ agent: bench.agent, engines, time: bench.time }) }
    }
    return registry
  }
}

function doubleOf({ machine }: Server): MachineDouble {
  assert.ok(machine instanceof MachineDouble)
  return machine
}
