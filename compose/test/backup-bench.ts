/**
 * Three hosts with the real recovery process and helpers, on directories that stand for their disks. Docker, the agent and restic are
 * doubles, and a cgroup is a plain file. Nothing is scheduled until a test calls `advance`.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dirname } from 'node:path'
import { recoveryService } from 'registry/backup-reports'
import type { Client } from 'registry/client'
import { HostUnreachable, PluginError } from 'rollcall-core/model/errors'
import type { Channel } from 'rollcall-core/protocol/channel'
import type { Helper } from 'rollcall-core/protocol/helper-container'
import type { FailoverContext } from 'rollcall-recovery/failover/failover-context'
import { type RecoveryOperations, serveRecovery } from 'rollcall-recovery/helper/serve-recovery'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { serveControl } from 'rollcall-recovery/host/control'
import { FailoverFiles } from 'rollcall-recovery/host/failover-files'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { RecoveryProcess } from 'rollcall-recovery/process/recovery-process'
import { RecoveryWorker } from 'rollcall-recovery/worker/worker'
import type { CallWorker } from 'rollcall-recovery/worker/worker-process'
import { backup } from '../deploy/src/cli/commands/backup.ts'
import { restore } from '../deploy/src/cli/commands/restore.ts'
import { HelperClient } from '../deploy/src/helper/helper-client.ts'
import type { Resources } from '../deploy/src/resources/resources.ts'
import { composeDouble } from './compose-double.ts'
import type { ContainerDouble } from './container-double.ts'
import type { EngineDouble, Interceptor } from './engine-double.ts'
import { put, read } from './file-site.ts'
import { helperOf } from './helper-in-process.ts'
import { MirrorLinks } from './mirror-links.ts'
import { packBytesIn, ResticDouble } from './restic-double.ts'
import { RollingBench } from './rolling-bench.ts'
import { type ServiceModel, web } from './rolling-projects.ts'

export type HostName = 'host1' | 'host2' | 'host3'

/** Only answers. freezer.test.ts runs the real guard. */
async function startThawGuard(): Promise<Helper> {
  const channel = { write: async () => {}, receive: async () => 'started' } as unknown as Channel
  return { channel, converse: (work) => work(channel), close: async () => {} }
}

/** A database with two volumes on host2. */
export const database = (labels: Record<string, string> = { 'rollcall.backup': '1h' }): ServiceModel => ({
  ...web(1),
  restart: 'always',
  labels: { 'rollcall.host': 'host2', ...labels },
  volumes: [
    { type: 'volume', source: 'rows', target: '/rows' },
    { type: 'volume', target: '/log' },
  ],
})

export class BackupBench extends RollingBench {
  readonly restic: ResticDouble
  /** What the clusters of one test share: the time, and the directory of the further targets. */
  readonly world: { time: number; targets: string }
  /** How far the wall clock of each host is ahead. */
  readonly clockErrors: Record<string, number> = {}
  /** The usable space, by host. Takes precedence over `diskSizes`. */
  readonly space: Record<string, number> = {}
  /** By host. Only the bytes of `restic.addedBytes` fill such a disk. */
  readonly diskSizes: Record<string, number> = {}
  readonly processes = new Map<string, { process: RecoveryProcess; worker: RecoveryWorker; stop(): void }>()
  readonly mirrorLinks = new MirrorLinks()
  readonly historyLinks = new MirrorLinks()
  /** `HOST OPERATION` for each call of a helper. */
  readonly helperCalls: string[] = []
  #interceptHelper: Interceptor = () => undefined

  constructor(world?: BackupBench['world'], hostCount?: number) {
    super(composeDouble('5.5'), hostCount)
    this.world = world ?? { time: Date.now(), targets: this.rootOf('targets') }
    this.restic = new ResticDouble(this.world.targets, (path) => {
      const host = Object.keys(this.clockErrors).find((name) => path.startsWith(`${this.rootOf(name)}/`))
      return this.time + (this.clockErrors[host ?? ''] ?? 0)
    })
    this.restic.diskAt = (path) => {
      const host = Object.keys(this.diskSizes).find((name) => path.startsWith(`${this.rootOf(name)}/`))
      if (host === undefined) return undefined
      return {
        pieceSize: Math.ceil(this.diskSizes[host]! / 50),
        freeBytes: () => this.freeBytesOn(host),
        afterPiece: async () => this.processes.get(host)?.worker.receive(),
      }
    }
    this.isRolling = false
    this.checksData = false
    for (const [at, engine] of this.engines.entries()) {
      engine.volumePath = (name) => `/volumes/${name}/_data`
      engine.networks.push({ Name: 'rollcall', Id: 'private', IPAM: { Config: [{ Subnet: `10.210.${at + 1}.0/24` }] } })
      const Labels = { 'rollcall.recovery': '5', 'com.docker.compose.service': 'network' }
      engine.create('network', {
        Image: 'rollcall/network',
        Labels,
        HostConfig: { Binds: ['/run/docker.sock:/var/run/docker.sock'] },
      })
      const { onChange } = engine
      engine.onChange = () => {
        this.#mirror(engine)
        onChange()
      }
    }
  }

  get time(): number {
    return this.world.time
  }

  set time(time: number) {
    this.world.time = time
  }

  engineOf(host: string): EngineDouble {
    return this.engines.find(({ name }) => name === host)!
  }

  /** Includes the part of the disk that backups leave to the services. For a host in `diskSizes`. */
  freeBytesOn(host: string): number {
    return this.diskSizes[host]! - packBytesIn(new RecoveryFiles(this.rootOf(host)).repositories)
  }

  usableSpaceOn(host: string): number {
    const size = this.diskSizes[host]
    return this.space[host] ?? (size ? Math.max(0, this.freeBytesOn(host) - Math.min(1e9, size / 20)) : 1e12)
  }

  /** The container of a service on a host, other than that of an isolated clone. */
  containerOn(host: HostName, service = 'db'): ContainerDouble | undefined {
    return this.engineOf(host).containers.find(
      ({ Labels }) => Labels['com.docker.compose.service'] === service && !Labels['rollcall.clone'],
    )
  }

  freezerOf(host: string, { Id }: ContainerDouble): string {
    return `${this.rootOf(host)}/sys/fs/cgroup/freezer/docker/${Id}/freezer.state`
  }

  /** Writes one file into each mount of the container. */
  write(host: HostName, content: string, service = 'db'): void {
    for (const { Source } of this.containerOn(host, service)!.Mounts.filter(({ RW }) => RW))
      put(this.rootOf(host) + Source, { file: content })
  }

  /** The file in each mount of the container. */
  contents(host: HostName, service = 'db'): unknown[] {
    return this.containerOn(host, service)!
      .Mounts.filter(({ RW }) => RW)
      .map(({ Source }) => read(this.rootOf(host) + Source).file)
  }

  /** The contents of all files named `file` in the host's volumes, including those that were set aside. */
  allContents(host: HostName): unknown[] {
    const files = Object.entries(read(`${this.rootOf(host)}/volumes`))
    return files.flatMap(([path, content]) => (/^[^/]+\/_data\/file$/.test(path) ? content : [])).sort()
  }

  /** What a backup or a restore has left of its temporary files. Kept copies do not count. */
  leftovers(host: HostName): string[] {
    return fs
      .readdirSync(this.rootOf(host), { recursive: true })
      .map(String)
      .filter((path) => /\.rollcall-(backup|move)-|staging\/./.test(path) && !/(backup-|staging\/)kept/.test(path))
  }

  /** Runs `docker rollcall backup` or `restore`. An error becomes the last line of the log. @returns the exit status */
  async type(line: string): Promise<number> {
    const [command, ...args] = line.split(' ')
    return this.runCommand(command === 'backup' ? backup : restore, args)
  }

  async runCommand(command: typeof backup, args: string[]): Promise<number> {
    this.time += 1000
    const status = await this.run((cluster, open) => command(cluster, args, open(cluster))).catch((error) => {
      if (!(error instanceof PluginError)) throw error
      this.log.push(error.message)
      return 1
    })
    await this.agent.expireSessions()
    return status
  }

  /** Lets the time pass, and runs what is then due on the running hosts. */
  async advance(duration: number): Promise<void> {
    this.time += duration
    for (const [host, { worker }] of this.processes) {
      if (this.engineOf(host).isDown) continue
      await worker.receive()
      await worker.followCluster(0).catch(() => {})
      await worker.startDue()
      await worker.report().catch(() => {})
    }
  }

  /** Also stands for a restart after a kill. */
  async startProcess(host: string): Promise<void> {
    this.killProcess(host)
    const [context, connect] = [this.contextOf(host), async () => this.agentOf(host)]
    const worker = new RecoveryWorker(context, connect)
    const call: CallWorker = async (name, ...args) => {
      const result = await Reflect.apply(worker[name], worker, JSON.parse(JSON.stringify(args)))
      // Work takes no simulated time. Otherwise the load of this machine would decide the intervals of the rounds.
      return name === 'sendRound' ? { ...result, pause: 0, cost: result.cost && 0 } : result
    }
    const process = new RecoveryProcess({ ...context, ...this.failoverPartsOf(host) }, call, connect)
    await process.start()
    const server = await serveControl(context.files, process.requests)
    const stop = () => {
      server.close()
      process.failovers.close()
    }
    this.processes.set(host, { process, worker, stop })
    const engine = this.engineOf(host)
    engine.start(engine.create(recoveryService, { Image: 'rollcall/network', Labels: {}, HostConfig: {} }))
  }

  killProcess(host: string): void {
    const engine = this.engineOf(host)
    this.processes.get(host)?.stop()
    this.processes.delete(host)
    this.mirrorLinks.unplug(`10.210.${host.at(-1)}.253`)
    this.historyLinks.unplug(`10.210.${host.at(-1)}.253`)
    this.restic.servers.delete(`${this.contextOf(host).address}:8000`)
    engine.containers = engine.containers.filter(({ name }) => name !== recoveryService)
  }

  cutPower(host: HostName): void {
    this.killProcess(host)
    this.engineOf(host).isDown = true
  }

  async boot(host: HostName): Promise<void> {
    this.engineOf(host).isDown = false
    await this.startProcess(host)
  }

  contextOf(host: string): RecoveryContext {
    const root = this.rootOf(host)
    const files = new RecoveryFiles(root)
    return {
      ...{
        host,
        root,
        address: `10.210.${host.at(-1)}.253`,
        engine: this.engineOf(host).engine(false),
        files,
        failoverFiles: new FailoverFiles(root, files.directory),
      },
      ...{ restic: this.restic, startRestServer: this.restic.startRestServer, startThawGuard },
      usableSpace: () => this.usableSpaceOn(host),
      mirrorNetwork: this.mirrorLinks.networkOf(`10.210.${host.at(-1)}.253`),
      ...{ historyNetwork: this.historyLinks.networkOf(`10.210.${host.at(-1)}.253`) },
      clock: () => this.failoverPartsOf(host).clock(),
      now: () => this.time + (this.clockErrors[host] ?? 0),
      log: () => {},
    }
  }

  failoverPartsOf(_host: string): Pick<FailoverContext, 'clock' | 'fences' | 'openHeartbeatLink'> {
    const fences = { check: () => assert.fail(), set: () => assert.fail(), remove: () => assert.fail() }
    return { clock: () => this.time, fences, openHeartbeatLink: () => assert.fail() }
  }

  /** Also receives the calls of helpers. */
  override intercept(interceptor: Interceptor): void {
    super.intercept(interceptor)
    this.#interceptHelper = interceptor
  }

  /** @param beforeStop can delay the stop of the recovery process, as Docker does */
  helperOn(host: string, beforeStop = async () => {}): HelperClient<RecoveryOperations> {
    const control = {
      start: async () => (this.processes.has(host) ? undefined : this.startProcess(host)),
      stop: () => beforeStop().then(() => this.killProcess(host)),
      agent: async () => this.agentOf(host),
    }
    return new HelperClient(() => helperOf((channel) => serveRecovery(channel, this.contextOf(host), control)))
  }

  override withFiles<T extends Resources>(resources: T): T {
    super.withFiles(resources).openRecovery = ({ name }) => {
      const client = this.helperOn(name)
      const call = client.call.bind(client) as (...args: unknown[]) => Promise<never>
      client.call = async (operation, ...args) => {
        this.helperCalls.push(`${name} ${operation}`)
        const fault = this.#interceptHelper(`HELPER ${operation}`)
        const result = fault === undefined || fault === 'lost' ? await call(operation, ...args) : (undefined as never)
        if (fault !== undefined) throw new HostUnreachable(name, 'socket hang up')
        return result
      }
      return client
    }
    return resources
  }

  override close(): void {
    for (const host of this.processes.keys()) this.killProcess(host)
    super.close()
  }

  /** Gives each volume its directory, and each container its cgroup. */
  #mirror(engine: EngineDouble): void {
    const root = this.rootOf(engine.name)
    for (const name of fs.existsSync(`${root}/volumes`) ? fs.readdirSync(`${root}/volumes`) : [])
      if (!engine.volumes.has(name)) fs.rmSync(`${root}/volumes/${name}`, { recursive: true })
    for (const name of engine.volumes.keys()) fs.mkdirSync(root + engine.volumePath(name), { recursive: true })
    for (const container of engine.containers.filter((each) => !fs.existsSync(this.freezerOf(engine.name, each)))) {
      put(root, { [`proc/${container.processId}/cgroup`]: `5:freezer:/docker/${container.Id}\n0::/\n` })
      put(dirname(this.freezerOf(engine.name, container)), { 'freezer.state': 'THAWED' })
    }
  }

  /** The agent double has one node, so the registrations go straight into the catalog. */
  agentOf(Node: string): Client {
    const { client } = this.agent
    const send = (action: string, body: object) =>
      this.agent.json(`/v1/catalog/${action}`, 'PUT', JSON.stringify({ Node, ...body }))
    const agent = {
      services: async () => ({ value: {} }),
      registerService: ({ Meta }: { Meta: object }) =>
        send('register', { Address: '192.0.2.1', Service: { Service: recoveryService, Meta } }),
      deregisterService: (ServiceID: string) => send('deregister', { ServiceID }),
      updateCheck: async () => {},
    }
    return { kv: client.kv, health: client.health, status: client.status, agent } as never
  }
}
