/** Runs histories with `x-rollcall: {failover: true}` on the doubles. Work with disks takes no simulated time. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import type { Duplex } from 'node:stream'
import { dataUnit, type Ownership } from 'registry/ownership'
import { permitPathOf } from 'rollcall-core/model/failover/failover-plan'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { until } from '../../../test/until.ts'
import { BenchDriver, TrackingBench } from './bench-driver.ts'
import type { Container, Mount, Outcome } from './driver.ts'

/** In seconds. */
export const takeoverAfter = 20
const tick = 500
const scheduleInterval = 5000
const roundsTimeout = 120_000
const strayFile = 'stray'
const permits = permitPathOf({ project: 'shop', service: '' })

const pendingOperations = (): number =>
  process.getActiveResourcesInfo().filter((kind) => /^(ProcessWrap|FSReq|CloseReq)/.test(kind)).length

class TickingBench extends TrackingBench {
  /** The default interval of the rounds depends on their real duration, so a seed would not always give the same history. */
  override settings = { failover: true, 'takeover-after': `${takeoverAfter}s`, backup: '1m', 'mirror-interval': '10s' }
  /** The monotonic clock. A history skips time only on the wall clock, so that no heartbeat is missed. */
  uptime = 0
  /** Further uploads fail. */
  remainingUploads = Infinity
  /** Runs before a standby sends a reply to the owner's rounds. */
  beforeReply = (): void => {}
  /** The wall clock at each tick. */
  readonly tickTimes: number[] = []
  readonly hostLog: string[] = []
  readonly #foreignOperations = pendingOperations()

  override failoverPartsOf(host: string): ReturnType<TrackingBench['failoverPartsOf']> {
    return { ...super.failoverPartsOf(host), clock: () => this.uptime }
  }

  override contextOf(host: string): RecoveryContext {
    const context = super.contextOf(host)
    const restic = new Proxy(context.restic, {
      get: (inner, name) =>
        name === 'upload' && this.remainingUploads-- <= 0
          ? () => Promise.reject(new Error('connection reset'))
          : Reflect.get(inner, name),
    })
    const watched = (socket: Duplex): Duplex => {
      const write = socket.write.bind(socket)
      socket.write = (...args: unknown[]) => {
        this.beforeReply()
        return Reflect.apply(write, socket, args)
      }
      return socket
    }
    const { connect, listen } = context.mirrorNetwork
    return {
      ...context,
      restic,
      mirrorNetwork: { connect, listen: (accept) => listen((socket) => accept(watched(socket))) },
      log: (_level, text) => void this.hostLog.push(`    ${host} at ${this.uptime / 1000} s: ${text}`),
    }
  }

  override type(line: string): Promise<number> {
    return /^(failover|drain)/.test(line) ? this.during(super.type(line)).finally(() => this.pass(2)) : super.type(line)
  }

  /** Also runs the schedules, and checks that no service runs twice. */
  override async pass(seconds: number): Promise<void> {
    for (let elapsed = 0; elapsed < seconds * 1000; elapsed += tick) {
      this.time += tick
      this.uptime += tick
      this.tickTimes.push(this.time)
      for (const { process } of this.processes.values()) {
        if (this.uptime % 1000 === 0) await process.failovers.read().catch(() => process.failovers.tick())
        else process.failovers.tick()
        await process.failovers.settled()
      }
      await this.settle()
      if (this.uptime % scheduleInterval === 0) await this.advance(0)
      for (const service of Object.keys(this.file))
        assert.ok(this.running(service).length <= 1, `${service} runs on several hosts`)
    }
  }

  /** No promise tells when a standby has applied a round. */
  async settle(): Promise<void> {
    const isIdle = () => new Promise(setImmediate).then(() => pendingOperations() <= this.#foreignOperations)
    await until('the hosts are idle', async () => (await isIdle()) && isIdle())
  }
}

export class FailoverDriver extends BenchDriver {
  readonly hasFailover = true
  readonly #bench: TickingBench

  constructor(hasRealRestic: boolean) {
    const bench = new TickingBench()
    super(hasRealRestic, undefined, bench)
    this.#bench = bench
  }

  override async type(line: string, duringMigration?: () => Promise<void>): Promise<Outcome> {
    // The model would not know a backup between `backup ls` and a restore. Nor could it tell the hosts' changes from those of a clone.
    if (!/restore|--with-data|^(clone|backup test|compose -p)/.test(line)) await this.pass(1)
    return super.type(line, duringMigration)
  }

  override observe(project?: string): Container[] {
    return super.observe(project).map((each) => ({ ...each, interval: each.mounts.length > 0 ? '1m' : undefined }))
  }

  override async runSchedules(): Promise<void> {
    await this.pass(1)
    await super.runSchedules()
  }

  pass(seconds: number): Promise<void> {
    return this.#bench.pass(seconds)
  }

  /** For choosing a host or a time, and for what the hosts report. No check trusts these values. */
  ownership(): Promise<Ownership> {
    return this.#bench.ownership(dataUnit)
  }

  /** How long the hosts have run between two times of the wall clock, which also skips time. */
  secondsBetween(from: number, to: number): number {
    return (this.#bench.tickTimes.filter((time) => from < time && time <= to).length * tick) / 1000
  }

  /** What the recovery processes have logged since the last call. */
  takeLog(): string[] {
    return this.#bench.hostLog.splice(0)
  }

  limitUploads(count: number): void {
    this.#bench.remainingUploads = count
  }

  /** The connections for the rounds break after this many further bytes. */
  limitRounds(bytes: number): void {
    const links = this.#bench.mirrorLinks
    links.byteLimit = links.sentBytes + bytes
  }

  /** Runs the work, and calls the listener whenever a standby is about to reply to a round. No container is paused at that time. */
  async withReplyListener<T>(listener: () => void, work: () => Promise<T>): Promise<T> {
    this.#bench.beforeReply = listener
    return work().finally(() => {
      this.#bench.beforeReply = () => {}
    })
  }

  /**
   * Kills the recovery process of a host instead of one of the standby's next replies, and starts the process again.
   * @param replies how many replies arrive before the kill
   */
  async restartDuringRound(host: string, replies: number): Promise<void> {
    const bench = this.#bench
    const mirrors = this.#mirrorsOn(host)
    const saved = `${mirrors}.saved`
    let remaining = replies
    bench.beforeReply = () => {
      if (remaining-- !== 0) return
      fs.mkdirSync(mirrors, { recursive: true })
      execFileSync('cp', ['-a', mirrors, saved])
      bench.killProcess(host)
    }
    for (const start = bench.uptime; remaining >= 0; await bench.pass(tick / 1000))
      assert.ok(bench.uptime - start < roundsTimeout, 'the rounds have stopped')
    // The killed worker is only an object, which has gone on to apply or discard its journal.
    fs.rmSync(mirrors, { recursive: true })
    fs.renameSync(saved, mirrors)
    await bench.startProcess(host)
  }

  /** Keeps the record of the mirror. */
  eraseMirror(host: string): void {
    for (const path of this.#mirrorCopiesOn(host)) fs.rmSync(path, { recursive: true })
  }

  /** Adds a file that the original lacks. */
  damageMirror(host: string): void {
    for (const path of this.#mirrorCopiesOn(host)) fs.writeFileSync(`${path}/tree/${strayFile}`, 'damage')
  }

  /** Whether a mount has the file from `damageMirror`. */
  hasDamagedData(): boolean {
    return this.observe().some(({ service, mounts }) =>
      mounts.some(({ target }) => this.#bench.readFile(service, `${target}/${strayFile}`) !== undefined),
    )
  }

  /** Leaves an empty directory behind the mount, like a disk that was not mounted. @returns a function that puts the directory back */
  replaceDirectory(service: string, { target }: Mount): () => void {
    const path = this.#bench.pathOf(service, target)
    const hidden = `${fs.mkdtempSync(`${this.#bench.rootOf('disks')}/`)}/data`
    fs.renameSync(path, hidden)
    fs.mkdirSync(path)
    return () => {
      fs.rmSync(path, { recursive: true })
      fs.renameSync(hidden, path)
    }
  }

  /** The stamps in the data that the host has set aside. */
  oldStamps(host: string): string[] {
    const root = this.#bench.rootOf(host)
    return fs
      .globSync(['volumes', 'var/lib/rollcall-projects'].map((top) => `${root}/${top}/**/*.rollcall-moved-*/**/stamp`))
      .map((path) => fs.readFileSync(path, 'utf8'))
  }

  /** What a host does before a clean shutdown. */
  async handOver(host: string): Promise<void> {
    await this.#bench.during(this.#bench.processes.get(host)!.process.failovers.handOver())
  }

  override async cutPower(host: string): Promise<void> {
    await this.#bench.settle()
    await super.cutPower(host)
    this.#updateQuorum()
  }

  /** Docker cannot start the containers that mount a permit, because the permits were in memory. */
  override async boot(host: string): Promise<void> {
    const bench = this.#bench
    for (const container of bench.engineOf(host).containers) {
      if (!container.isRunning || !container.Mounts.some(({ Source }) => Source.startsWith(permits))) continue
      const { starts } = container
      const inspect = container.details.bind(container)
      container.exit(255)
      container.details = () => {
        const details = inspect() as { State: object }
        if (container.starts === starts) Object.assign(details.State, { Error: `no such path: ${permits}` })
        return details
      }
    }
    await super.boot(host)
    this.#updateQuorum()
  }

  /** The recovery process keeps running, and keeps its plans. */
  eraseBackups(host: string): void {
    const { repositories } = this.#bench.contextOf(host).files
    for (const path of fs.globSync(`${repositories}/*`)) fs.rmSync(path, { recursive: true })
  }

  /** A host that is down joins again under its name, with an empty disk. */
  async reinstall(host: string): Promise<void> {
    const bench = this.#bench
    const engine = bench.engineOf(host)
    engine.containers = engine.containers.filter(({ name }) => name === 'network')
    this.reinstalledHosts.push(host)
    engine.volumes.clear()
    engine.paths.clear()
    engine.images?.prune()
    fs.rmSync(`${bench.rootOf(host)}/var`, { recursive: true, force: true })
    engine.isDown = false
    engine.onChange()
    await bench.agent.json('/v1/catalog/deregister', 'PUT', JSON.stringify({ Node: host }))
  }

  override async close(): Promise<void> {
    await this.#bench.settle().finally(() => super.close())
  }

  #mirrorsOn(host: string): string {
    return `${this.#bench.contextOf(host).files.directory}/mirrors`
  }

  #mirrorCopiesOn(host: string): string[] {
    const copies = fs.globSync(`${this.#mirrorsOn(host)}/.rollcall-mirror-*`)
    assert.ok(copies.length > 0, `${host} has no mirror`)
    return copies
  }

  #updateQuorum(): void {
    this.#bench.agent.isDown = this.#bench.engines.filter(({ isDown }) => isDown).length > 1
  }
}
