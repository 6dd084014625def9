/** Runs histories on the doubles, with the double of restic or with the real program. */
import fs from 'node:fs'
import { until } from '../../../../test/until.ts'
import type { RecoveryContext } from '../../src/recovery/context.ts'
import type { Repository } from '../../src/recovery/restic.ts'
import type { HostName } from '../backup-bench.ts'
import { publishedNames } from '../image-store.ts'
import { ProjectBench, target } from '../project-bench.ts'
import type { ProjectFile } from '../project-file.ts'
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
      get:
        (inner, name) =>
        async (repository: Repository, ...args: [{ signal?: AbortSignal }?]) => {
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
  readonly #bench: TrackingBench

  constructor(hasRealRestic: boolean, world?: ProjectBench['world'], bench = new TrackingBench(world)) {
    Object.assign(bench, { hasRealRestic, usesSockets: false })
    // The retention depends on the time of day.
    if (world === undefined) bench.time = new Date().setUTCHours(24, 0, 0, 0)
    this.#bench = bench
    this.simulation = {
      setClockError(host, error) {
        bench.clockErrors[host] = error
      },
      skip(duration) {
        bench.time += duration
      },
      secondCluster: () => new BenchDriver(hasRealRestic, bench.world),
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

  observe(): Container[] {
    const all = this.#bench.engines.flatMap(({ name: host, isDown, containers }) => {
      const read = (path: string): string => {
        const file = this.#bench.rootOf(host) + path
        return fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, 'utf8') : ''
      }
      return containers
        .filter(({ Labels }) => !isDown && Labels['com.docker.compose.project'] === this.project)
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

  async setTargetHanging(isHanging: boolean): Promise<void> {
    this.#bench.outage?.resolve()
    this.#bench.outage = isHanging ? Promise.withResolvers() : undefined
    await this.#settle()
  }

  async close(): Promise<void> {
    this.#bench.close()
  }

  async #settle(): Promise<void> {
    await until('the uploads have ended', () => new Promise(setImmediate).then(() => this.#bench.runningCalls === 0))
  }
}
