/** Several projects with failover on a `HostBench`, and the samples that the hosts' starters would take of them. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { textOf } from 'registry/client'
import { dataUnit, type Ownership, ownershipPrefix } from 'registry/ownership'
import type { HostResources } from 'registry/resources'
import { type BalanceReport, balanceReport } from '../../deploy/src/cli/balance/balance-report.ts'
import { resourcesOf } from '../../deploy/src/resources/resources.ts'
import type { ContainerDouble } from '../container-double.ts'
import { HostBench } from '../hosts/host-bench.ts'
import type { ProjectFile } from '../project-file.ts'

export const gib = 2 ** 30

/** In bytes. */
export interface Size {
  memory: number
  disk: number
}

export const database: ProjectFile = { db: { image: 'db:1', volumes: ['rows:/rows'] } }
const noHistory = { CPU: [], Memory: [], Disk: [] }
const projectOf = ({ Labels }: ContainerDouble): string => Labels['com.docker.compose.project'] ?? ''

export class Applications {
  readonly bench = new HostBench()
  /** By host. Default: `defaultCapacity`. */
  readonly capacities: Record<string, Size> = {}
  readonly defaultCapacity: Size = { memory: 16 * gib, disk: 500 * gib }
  /** The service `db` uses all of a project's size. */
  readonly sizes = new Map<string, Size>()
  /** `PROJECT HOST` for each start of a database. */
  readonly starts: string[] = []

  constructor() {
    const { bench } = this
    bench.settings = { failover: true, 'takeover-after': '20s' }
    bench.agent.node.api.resources.of = async (host) => (bench.isAlive(host) ? this.#sampleOf(host) : 'unreachable')
    bench.program = (service, container) => {
      const host = bench.engines.find(({ containers }) => containers.includes(container))
      if (service === 'db') this.starts.push(`${projectOf(container)} ${host?.name}`)
    }
  }

  get hosts(): string[] {
    return [...this.bench.membership.members.keys()].sort()
  }

  init(hostCount: number): Promise<string> {
    const logins = Array.from({ length: hostCount }, (_, at) => `root@host${at + 1}`)
    return this.bench.expectHosts(`init --yes ${logins.join(' ')}`)
  }

  /** @returns the output of `up` */
  async deploy(project: string, size: Partial<Size> = {}, file = database): Promise<string> {
    const { bench } = this
    this.sizes.set(project, { memory: gib / 4, disk: gib, ...size })
    Object.assign(bench, { projectName: project, directory: bench.rootOf(`laptop-${project}`) })
    const output = await bench.apply(file)
    // The bench's overview knows only one project.
    bench.file = {}
    return output
  }

  /** Types a command other than `init` and `host`, and checks its exit status. The command waits in the time of the hosts. */
  type(line: string, status = 0): Promise<string> {
    const { bench } = this
    const { cluster } = bench
    const clock = { now: () => bench.time, pause: (duration: number) => bench.pause(duration) }
    bench.cluster = () => ({ ...cluster.call(bench), clock: clock as never })
    return bench.during(bench.expect(line, status)).finally(() => Object.assign(bench, { cluster }))
  }

  /** By `PROJECT/UNIT`. */
  async ownerships(): Promise<Map<string, Ownership>> {
    const { value: pairs } = await this.bench.agent.client.kv.list(ownershipPrefix, { stale: true })
    return new Map(pairs.map((pair) => [pair.Key.slice(ownershipPrefix.length), JSON.parse(textOf(pair))]))
  }

  /** `OWNER STANDBY` by the name of the project. */
  async roles(unit = dataUnit): Promise<Record<string, string>> {
    const own = [...(await this.ownerships())].filter(([name]) => name.endsWith(`/${unit}`))
    return Object.fromEntries(own.map(([name, { owner, standby }]) => [name.split('/')[0], `${owner} ${standby}`]))
  }

  /** The number of projects for each host. */
  async counts(role: 'owner' | 'standby'): Promise<Record<string, number>> {
    const units = [...(await this.ownerships())].filter(([name]) => name.endsWith(`/${dataUnit}`))
    return Object.fromEntries(this.hosts.map((host) => [host, units.filter(([, each]) => each[role] === host).length]))
  }

  async until(what: string, isDone: (ownership: Ownership) => boolean): Promise<void> {
    for (let seconds = 0; ; seconds++) {
      const pending = [...(await this.ownerships())].find(([, ownership]) => !isDone(ownership))
      if (pending === undefined) return
      assert.ok(seconds < 200, `expected that ${what}: ${JSON.stringify(pending)}`)
      await this.bench.pass(1)
    }
  }

  untilArmed(): Promise<void> {
    return this.until('all standbys are armed', ({ isArmed }) => isArmed)
  }

  /** Cuts the power until the standbys have taken over and the spare hosts have replaced the host. */
  async lose(host: string): Promise<void> {
    this.bench.cutPower(host)
    await this.until(
      `no unit needs ${host}`,
      (each) => each.owner !== host && each.standby !== host && !each.isStarting,
    )
  }

  async returnHost(host: string): Promise<void> {
    await this.bench.boot(host)
    await this.untilArmed()
  }

  async report(): Promise<BalanceReport | undefined> {
    // A host may have joined since the last command.
    this.bench.formerHosts = []
    const cluster = this.bench.cluster()
    return balanceReport(resourcesOf(cluster)).finally(() => cluster.close())
  }

  /** @returns the commands */
  async followAdvice(): Promise<string[]> {
    const { Commands = [] } = (await this.report()) ?? {}
    for (const command of Commands)
      await this.type(command.replace('docker rollcall ', '').replace('failover ', 'failover --yes '))
    await this.untilArmed()
    return Commands
  }

  /** The host's free memory and disk. A standby has two copies of the data. */
  async roomOn(host: string): Promise<Size> {
    const { memory, disk } = this.capacities[host] ?? this.defaultCapacity
    const room = { memory, disk }
    const ownerships = await this.ownerships()
    for (const [project, size] of this.sizes) {
      const { owner, standby } = ownerships.get(`${project}/${dataUnit}`) ?? {}
      if (owner === host) room.memory -= size.memory
      if (owner === host || standby === host) room.disk -= 2 * size.disk
    }
    return { memory: Math.max(0, room.memory), disk: Math.max(0, room.disk) }
  }

  write(project: string, content: string): void {
    fs.writeFileSync(this.#rowOf(project), content)
  }

  read(project: string): string {
    return fs.readFileSync(this.#rowOf(project), 'utf8')
  }

  close(): void {
    this.bench.close()
  }

  #databasesOn(host: string): ContainerDouble[] {
    const { containers } = this.bench.engineOf(host)
    return containers.filter(({ Labels, isRunning }) => isRunning && Labels['com.docker.compose.service'] === 'db')
  }

  #rowOf(project: string): string {
    const paths = this.hosts.flatMap((host) =>
      this.#databasesOn(host)
        .filter((container) => this.bench.isAlive(host) && projectOf(container) === project)
        .map(({ Mounts }) => `${this.bench.rootOf(host)}${Mounts[0]!.Source}/row`),
    )
    assert.equal(paths.length, 1, `${project} runs ${paths.length} times`)
    return paths[0]!
  }

  async #sampleOf(host: string): Promise<HostResources> {
    const capacity = this.capacities[host] ?? this.defaultCapacity
    const room = await this.roomOn(host)
    const projects = this.#databasesOn(host).map(projectOf)
    return {
      CPU: 0,
      Cores: 2,
      Memory: capacity.memory - room.memory,
      MemoryTotal: capacity.memory,
      Disk: capacity.disk - room.disk,
      Disks: [{ Path: '/', Size: capacity.disk, Free: room.disk }],
      History: noHistory,
      Volumes: projects.map((project) => ({ Name: `${project}_rows`, Size: this.sizes.get(project)!.disk })),
      Containers: projects.map((project) => ({
        Name: `${project}-db-1`,
        Project: project,
        Service: 'db',
        Running: true,
        CPU: 0,
        Memory: this.sizes.get(project)!.memory,
        MemoryLimit: null,
        Disk: this.sizes.get(project)!.disk,
        Volumes: [`${project}_rows`],
        History: noHistory,
      })),
    }
  }
}
