/** Proxies between three engine doubles and an agent, and a client that sends Compose's requests. */

import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import type { Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Engine } from 'rollcall-core/engine/engine'
import { type Host, Hosts } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { byEffort } from '../../test/effort.ts'
import type { Cluster as OpenCluster } from '../deploy/src/engine/cluster.ts'
import type { ProxyContext } from '../deploy/src/proxy/call.ts'
import { createProxy, type DockerProxy } from '../deploy/src/proxy/proxy.ts'
import type { FileSet } from '../deploy/src/resources/files/project-files.ts'
import { type Resources, resourcesOf } from '../deploy/src/resources/resources.ts'
import { AgentDouble } from './agent-double.ts'
import { dial, type EngineRequest, portOf, requestInMemory } from './connections.ts'
import { EngineDouble } from './engine-double.ts'
import { diskInProcess } from './helper-in-process.ts'
import { SimulatedClock } from './simulated-clock.ts'

export const project = 'web-shop_2'

export interface Service {
  host?: string
  binds?: string[]
  directory?: string
  labels?: Record<string, string>
  /** Further fields of the request. */
  config?: object
  hostConfig?: object
}

export function composeRequest(
  service: string,
  { host, binds = [], directory = '/home/shop', labels, config, hostConfig }: Service,
): ContainerRequest {
  const own = { project, service, oneoff: 'False', 'container-number': '1', 'project.working_dir': directory }
  const Labels = Object.fromEntries(Object.entries(own).map(([name, value]) => [`com.docker.compose.${name}`, value]))
  return {
    Image: 'app',
    ...config,
    Labels: { ...Labels, ...labels, ...(host && { 'rollcall.host': host }) },
    HostConfig: { Binds: [...binds], NetworkMode: 'none', ...hostConfig },
  }
}

/** Gives each test of a suite a new bench. */
export function useBench(receive: (bench: ProxyBench) => void): void {
  let bench: ProxyBench
  beforeEach(() => {
    bench = new ProxyBench()
    receive(bench)
  })
  afterEach(() => bench.close())
}

export class ProxyBench {
  readonly clock = new SimulatedClock()
  readonly engines: readonly [EngineDouble, EngineDouble, EngineDouble, ...EngineDouble[]]
  readonly agent = new AgentDouble()
  /** Whether Docker's API runs over HTTP on loopback. A test of connections or of API versions must set this. */
  usesSockets = byEffort(false, true)
  readonly log: string[] = []
  /** The calls that would copy or remove files. */
  readonly fileCalls: string[] = []
  /** Replaces the private addresses at which the user reaches the hosts. */
  addresses: Record<string, string> = {}
  /** The hosts that have left the cluster. */
  formerHosts: string[] = []
  /** Runs while a host examines paths. */
  duringExamination = async () => {}
  #directory: string | undefined

  /** @param hostCount from 3 to 9 */
  constructor(hostCount = 3) {
    this.engines = Array.from({ length: hostCount }, (_, at) => new EngineDouble(`host${at + 1}`, this.clock)) as never
  }

  /** The hosts that have a container of this service. */
  hostsOf(service: string) {
    return this.engines.flatMap(({ name, containers }) =>
      containers.filter(({ Labels }) => Labels['com.docker.compose.service'] === service).map(() => name),
    )
  }

  listing() {
    return this.engines.flatMap(({ name, containers }) =>
      containers.map(({ Names, State }) => `${name} ${Names} ${State}`),
    )
  }

  /** Runs a command of the plugin without a terminal. The log then has only this command's messages and standard output. */
  run(command: (cluster: OpenCluster, open: typeof resourcesOf) => Promise<number>): Promise<number> {
    const cluster = this.cluster()
    const [{ log }, { isTTY }] = [console, process.stdin]
    this.log.length = 0
    console.log = cluster.log
    process.stdin.isTTY = false
    return command(cluster, (each) => this.withFiles(resourcesOf(each))).finally(() => {
      console.log = log
      process.stdin.isTTY = isTTY
      cluster.close()
    })
  }

  cluster() {
    const hosts = new Hosts(
      this.engines
        .map((each, at) => ({
          name: each.name,
          address: this.addresses[each.name] ?? `10.0.0.${at + 1}`,
          engine: each.engine(this.usesSockets),
        }))
        .filter(({ name }) => !this.formerHosts.includes(name)),
    )
    const log = (line: string) => void this.log.push(line)
    return { hosts, registry: this.agent.client, clock: this.clock, log, close: () => hosts.close() }
  }

  /** A directory that stands for the root directory of a host. */
  rootOf(host: string) {
    this.#directory ??= mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'hosts-'))
    mkdirSync(join(this.#directory, host), { recursive: true })
    return join(this.#directory, host)
  }

  /** Replaces the helper containers. */
  withFiles<T extends Resources>(resources: T): T {
    Object.assign(resources.files, {
      examine: async (host: Host, paths: string[]) => {
        await this.duringExamination()
        const existing = this.engines.find(({ name }) => name === host.name)!.paths
        return paths.map((path) => ({
          exists: existing.has(path),
          hasData: existing.has(path),
          isLocal: false,
          network: { innerPoints: [] },
        }))
      },
      adoptedPaths: async () => [],
      createDirectory: async (host: Host, path: string) =>
        this.engines.find(({ name }) => name === host.name)!.paths.add(path),
      synchronize: async ({ name }: Host, { mounts }: FileSet) => {
        this.fileCalls.push(`copy to ${name}: ${mounts.map(({ path }) => path)}`)
        return []
      },
      copyMounts: async (from: Host, to: Host, _project: string, mounts: { source: string }[]) =>
        this.fileCalls.push(`copy from ${from.name} to ${to.name}: ${mounts.map(({ source }) => source)}`),
      cleanUp: async ({ name }: Host) => this.fileCalls.push(`clean ${name}`),
    })
    resources.openDisk = ({ name }) => diskInProcess(this.rootOf(name))
    return resources
  }

  /** One command: a new proxy, which knows only what the hosts and the registry tell. */
  async command<T>(
    work: (client: Client, context: ProxyContext, proxy: DockerProxy) => Promise<T>,
    { isAnnounced = true } = {},
  ): Promise<T> {
    const cluster = this.cluster()
    const proxy = createProxy(cluster, (each) => this.withFiles(resourcesOf(each)))
    const { server, context, close } = proxy
    if (isAnnounced)
      context.deployments.announcement = {
        project: { name: project, services: {} },
        directory: '/home/shop',
        hosts: {},
      }
    try {
      return await work(new Client(server, this.usesSockets), context, proxy)
    } finally {
      await close()
      server.close().closeAllConnections()
      cluster.close()
    }
  }

  up(service: string, settings: Service = {}) {
    return this.command((client) => client.up(service, settings))
  }

  down() {
    return this.command(async (client) => {
      for (const { Id } of await client.list()) await client.call('DELETE', `/containers/${Id}?force=1`)
    })
  }

  close() {
    for (const { server } of this.engines) server.close()
    if (this.#directory) rmSync(this.#directory, { recursive: true })
  }
}

class Client extends Engine {
  readonly #server: Server
  readonly #usesSockets: boolean

  constructor(server: Server, usesSockets: boolean) {
    super('proxy', async () => dial(await portOf(server)))
    this.#server = server
    this.#usesSockets = usesSockets
  }

  override open(given: EngineRequest) {
    const request = { ...given, headers: { 'user-agent': 'compose/2.26.1' } }
    return this.#usesSockets ? super.open(request) : requestInMemory(this.#server, request)
  }

  list() {
    return this.call<ContainerSummary[]>('GET', '/containers/json?all=1')
  }

  async up(service: string, settings: Service = {}, name = `${project}-${service}-1`) {
    const { Id } = await this.call<{ Id: string }>(
      'POST',
      `/containers/create?name=${name}`,
      composeRequest(service, settings),
    )
    await this.call('POST', `/containers/${Id}/start`)
  }
}
