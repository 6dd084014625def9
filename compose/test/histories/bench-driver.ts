/** Runs histories on the doubles, with the double of restic or with the real program. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import type { OverviewShape } from 'registry/overview'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import type { Repository } from 'rollcall-recovery/restic/restic'
import { until } from '../../../test/until.ts'
import type { HostName } from '../backup-bench.ts'
import { publishedNames } from '../image-store.ts'
import { ProjectBench, target } from '../project-bench.ts'
import type { ProjectFile } from '../project-file.ts'
import { overviewOf } from './bench-status.ts'
import { ClusterProbe } from './cluster-probe.ts'
import { type Container, type Driver, type Mount, type Outcome, sourceOf } from './driver.ts'
import { localRestic } from './local-restic.ts'

/** A command that takes this long waits for the hanging target. */
const commandTimeout = 90_000

/** Knows which calls of restic are running, because uploads can outlast a command. */
export class TrackingBench extends ProjectBench {
  hasRealRestic = false
  runningCalls = 0
  /** The calls to the target fail when this promise is resolved. */
  outage: PromiseWithResolvers<void> | undefined

  override contextOf(host: string): RecoveryContext {
    const restic = new Proxy(this.hasRealRestic ? localRestic(this.restic.servers, this.world.targets) : this.restic, {
      get: (inner, name) =>
        name === 'archive'
          ? inner.archive.bind(inner)
          : async (repository: Repository, ...args: [{ signal?: AbortSignal }?]) => {
              if (this.outage && repository.title === target && name !== 'isMissing') {
                const { promise } = this.outage
                await new Promise((resolve) => {
                  void promise.then(resolve)
                  args[0]?.signal?.addEventListener('abort', resolve)
                })
                throw new Error(`${target} does not respond`)
              }
              this.runningCalls++
              return Reflect.get(inner, name)
                .call(inner, repository, ...args)
                .finally(() => this.runningCalls--)
            },
    })
    return { ...super.contextOf(host), restic }
  }
}

export class BenchDriver implements Driver {
  readonly project = 'shop'
  readonly targetUrl = target
  readonly simulation: NonNullable<Driver['simulation']>
  readonly probe: ClusterProbe
  /** Has a host once for each empty disk that the host has got. */
  readonly reinstalledHosts: string[] = []
  readonly #bench: TrackingBench

  constructor(hasRealRestic: boolean, world?: ProjectBench['world'], bench = new TrackingBench(world)) {
    Object.assign(bench, { hasRealRestic, usesSockets: false })
    // The retention depends on the time of day.
    if (world === undefined) bench.time = new Date().setUTCHours(24, 0, 0, 0)
    this.#bench = bench
    this.probe = new ClusterProbe(bench)
    this.simulation = {
      setClockError(host, error) {
        bench.clockErrors[host] = error
      },
      skip(duration) {
        bench.time += duration
      },
      secondCluster(hasSameDisks) {
        const spare = new TrackingBench(bench.world)
        for (const { name } of bench.engines.filter(({ isDown }) => hasSameDisks && !isDown))
          copyInPlace(bench.contextOf(name).files.repositories, spare.contextOf(name).files.repositories)
        return new BenchDriver(hasRealRestic, bench.world, spare)
      },
      status: () => this.status(),
      fetch: (service, time) => this.#fetch(service, time),
      saveDisk: (host) => this.#saveDisk(host),
      setDiskFull: (host, isFull) => this.setDiskFull(host, isFull),
    }
  }

  now(): number {
    return this.#bench.time
  }

  define(file: ProjectFile, settings: string): void {
    this.#bench.file = file
    fs.writeFileSync(`${this.#bench.directory}/settings`, settings)
  }

  async type(line: string, duringMigration?: () => Promise<void>): Promise<Outcome> {
    const bench = this.#bench
    bench.beforeComposeExits = async () => duringMigration && this.#settle().then(duringMigration)
    const { promise, reject } = Promise.withResolvers<never>()
    const timer = setTimeout(() => reject(new Error(`"${line}" hangs:\n${bench.log.join('\n')}`)), commandTimeout)
    const status = await Promise.race([bench.type(line), promise]).finally(() => clearTimeout(timer))
    await this.#settle()
    return { status, output: bench.log.join('\n') }
  }

  observe(project: string = this.project): Container[] {
    const all = this.#bench.engines.flatMap(({ name: host, isDown, containers }) => {
      const read = (path: string): string => {
        const file = this.#bench.rootOf(host) + path
        return fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, 'utf8') : ''
      }
      return containers
        .filter(({ Labels }) => !isDown && Labels['com.docker.compose.project'] === project)
        .map(({ Labels, ImageID, isRunning, Mounts }) => ({
          service: Labels['com.docker.compose.service']!,
          host,
          image: publishedNames.get(ImageID)!,
          isRunning,
          interval: Labels['rollcall.backup'],
          mounts: Mounts.filter(({ RW }) => RW).map(({ Name, Source, Destination }) => ({
            source: sourceOf(Name ?? Source),
            target: Destination,
            stamp: read(`${Source}/stamp`),
          })),
          lacksSettings: Mounts.some(({ Destination, Source }) => Destination === '/settings' && !read(Source)),
        }))
    })
    return all.sort((one, other) => one.service.localeCompare(other.service))
  }

  write(service: string, mount: Mount): void {
    this.#bench.writeFile(service, `${mount.target}/stamp`, mount.stamp)
  }

  /** A host may need one round to notice that its clock has changed. */
  async runSchedules(): Promise<void> {
    for (const duration of [0, 60_000]) await this.#bench.advance(duration).then(() => this.#settle())
  }

  prune(): void {
    this.#bench.prune()
  }

  async cutPower(host: string): Promise<void> {
    this.#bench.cutPower(host as HostName)
  }

  boot(host: string): Promise<void> {
    return this.#bench.boot(host as HostName)
  }

  async status(): Promise<OverviewShape> {
    for (const { worker } of this.#bench.processes.values()) await worker.report()
    return overviewOf(this.#bench)
  }

  setDiskFull(host: string, isFull: boolean): void {
    if (isFull) this.#bench.space[host] = 0
    else delete this.#bench.space[host]
  }

  async setTargetHanging(isHanging: boolean): Promise<void> {
    this.#bench.outage?.resolve()
    this.#bench.outage = isHanging ? Promise.withResolvers() : undefined
    await this.#settle()
  }

  async close(): Promise<void> {
    this.#bench.close()
  }

  async #fetch(service: string, time: string): Promise<Record<string, string>> {
    const bench = this.#bench
    const directory = bench.rootOf('fetched')
    const now = bench.time
    fs.rmSync(directory, { recursive: true, force: true })
    await bench.expect(`restore ${this.project} ${service} --at ${time} --to ${directory}`)
    bench.time = now
    const stampIn = (mount: string): string => {
      const [file] = fs.globSync(`${directory}/${mount}/*/stamp`)
      return file ? fs.readFileSync(file, 'utf8') : ''
    }
    return Object.fromEntries(fs.readdirSync(directory).map((mount) => [`/${mount}`, stampIn(mount)]))
  }

  /** Docker's own state is not on the disk, so the containers must be the same at the reboot. */
  #saveDisk(host: string): () => Promise<void> {
    const bench = this.#bench
    const root = bench.rootOf(host)
    const saved = fs.mkdtempSync(`${root}-saved-`)
    const hasProcess = bench.processes.has(host)
    copyInPlace(root, saved)
    return async () => {
      await this.cutPower(host)
      copyInPlace(saved, root)
      if (hasProcess) await this.boot(host)
      else bench.engineOf(host).isDown = false
    }
  }

  async #settle(): Promise<void> {
    await until('the uploads have ended', () => new Promise(setImmediate).then(() => this.#bench.runningCalls === 0))
  }
}

/** The directories that remain keep their inodes, as in a snapshot of a disk. The files keep their times. */
function copyInPlace(source: string, target: string): void {
  if (!fs.existsSync(source)) return
  fs.mkdirSync(target, { recursive: true })
  for (const path of fs.readdirSync(target, { recursive: true }))
    if (!fs.existsSync(`${source}/${path}`)) fs.rmSync(`${target}/${path}`, { recursive: true, force: true })
  execFileSync('cp', ['--archive', '--remove-destination', `${source}/.`, target])
}
