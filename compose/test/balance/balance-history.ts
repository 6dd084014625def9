/**
 * Random projects on three to five hosts, with losses, reboots and new hosts. After each event, the user follows the advice of `status` once.
 * The checks use the test's own sizes, and none of the planner's functions.
 */
import assert from 'node:assert/strict'
import { Random } from '../../../registry/src/io/random.ts'
import type { ProjectFile } from '../project-file.ts'
import { Applications, database, gib } from './applications.ts'

export interface HistoryOptions {
  projectsMax: number
  events: number
}

const withFront: ProjectFile = { ...database, front: { image: 'front:1', dependencies: ['db'] } }

/** @returns how often each event has occurred @throws Error with the seed and the events */
export async function runBalanceHistory(seed: number, options: HistoryOptions): Promise<Record<string, number>> {
  const history = new BalanceHistory(seed)
  try {
    await history.run(options)
    return history.counts
  } catch (error) {
    throw new Error(`seed ${seed}: ${(error as Error).message}\n\n${history.transcript.join('\n')}`, { cause: error })
  } finally {
    history.applications.close()
  }
}

const gapOf = (counts: Record<string, number>): number =>
  Math.max(...Object.values(counts)) - Math.min(...Object.values(counts))

class BalanceHistory {
  readonly applications = new Applications()
  readonly transcript: string[] = []
  readonly counts: Record<string, number> = {}
  readonly #random: Random
  /** Whether some hosts are too small for an even share. */
  readonly #isTight: boolean

  constructor(seed: number) {
    this.#random = new Random(seed)
    this.#isTight = seed % 2 === 0
  }

  async run({ projectsMax, events }: HistoryOptions): Promise<void> {
    const { applications } = this
    for (const { name } of applications.bench.engines)
      applications.capacities[name] = this.#isTight
        ? { memory: this.#pick([2, 4, 8, 16]) * gib, disk: this.#pick([40, 160, 500]) * gib }
        : { memory: this.#pick([64, 128, 256]) * gib, disk: this.#pick([1000, 4000]) * gib }
    await applications.init(this.#pick([3, 3, 4, 5]))
    const total = this.#between(2, projectsMax)
    await this.#deploy(this.#between(Math.ceil(total / 2), total))
    if (!this.#isTight) assert.ok(gapOf(await applications.counts('owner')) <= 1, 'the new projects are uneven')
    await this.#followAdvice('deployment')
    for (let count = 0; count < events; count++) {
      const event = this.#pick(['loss', 'loss', 'reboot', 'deployment', 'new host'] as const)
      if (event === 'loss') await this.#lose(this.#pick(applications.hosts))
      else if (event === 'deployment' && applications.sizes.size < total)
        await this.#deploy(total - applications.sizes.size)
      else if (event === 'new host' && applications.hosts.length < 5) await this.#addHost()
      else await this.#reboot(this.#pick(['--all', this.#pick(applications.hosts)]))
      await this.#followAdvice(event)
    }
  }

  #pick<T>(items: readonly T[]): T {
    return this.#random.pick(items)!
  }

  #between(min: number, max: number): number {
    return this.#pick(Array.from({ length: max - min + 1 }, (_, at) => min + at))
  }

  #note(event: string, detail: string): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1
    this.transcript.push(`${event}: ${detail}`)
  }

  async #deploy(count: number): Promise<void> {
    const { applications } = this
    for (let at = 0; at < count; at++) {
      const project = `app${applications.sizes.size + 1}`
      const size = { memory: (this.#between(1, 16) * gib) / 8, disk: this.#between(1, 10) * gib }
      await applications.deploy(project, size, this.#random.chance(0.25) ? withFront : database)
      applications.write(project, project)
      this.#note('project', `${project} with ${size.memory / gib} GiB on ${(await applications.roles())[project]}`)
    }
    await applications.untilArmed()
  }

  async #lose(host: string): Promise<void> {
    this.#note('loss', host)
    const { applications } = this
    await applications.lose(host)
    await applications.returnHost(host)
    // A takeover may lose the latest write.
    for (const project of applications.sizes.keys())
      assert.match(applications.read(project), new RegExp(`^${project}\\b`))
  }

  async #addHost(): Promise<void> {
    const { applications } = this
    const host = `host${applications.hosts.length + 1}`
    this.#note('new host', host)
    const before = await applications.counts('standby')
    await applications.bench.expectHosts(`host add --yes root@${host}`)
    if (!this.#isTight && Math.max(...Object.values(before)) >= 2)
      assert.ok((await applications.counts('standby'))[host]! > 0, `${host} has no standby`)
  }

  async #reboot(operand: string): Promise<void> {
    this.#note('reboot', operand)
    const { applications } = this
    const before = await applications.roles()
    applications.starts.length = 0
    // The bench waits for a tenth of the timeout, and a backup that meets the reboot is repeated after a minute.
    await this.#losingNoWrite(() => applications.bench.expectHosts(`host reboot --yes --timeout 6000 ${operand}`))
    assert.deepEqual(await applications.roles(), before)
    for (const project of applications.sizes.keys())
      assert.ok(
        applications.starts.filter((each) => each.startsWith(`${project} `)).length <= 2,
        `${applications.starts}`,
      )
  }

  async #losingNoWrite<T>(work: () => Promise<T>): Promise<T> {
    const { applications } = this
    const mark = this.transcript.length
    for (const project of applications.sizes.keys()) applications.write(project, `${project} ${mark}`)
    const result = await work()
    for (const project of applications.sizes.keys()) assert.equal(applications.read(project), `${project} ${mark}`)
    return result
  }

  async #followAdvice(event: string): Promise<void> {
    const { applications } = this
    this.transcript.push(JSON.stringify(await applications.roles()))
    for (const command of await this.#losingNoWrite(() => applications.followAdvice()))
      this.#note(`${command.split(' ')[2]} after ${event}`, command)
    assert.deepEqual((await applications.report())?.Commands ?? [], [], 'there is further advice')
    await this.#assertEven()
    const roles = await applications.roles()
    for (const [project, front] of Object.entries(await applications.roles('front')))
      assert.equal(front, roles[project], `the units of ${project} have different hosts`)
  }

  /** A gap may remain only if none of the fuller host's projects would leave a tenth of the other host's memory, and 5 GB of its disk. */
  async #assertEven(): Promise<void> {
    const { applications } = this
    const counts = await applications.counts('owner')
    if (gapOf(counts) <= 1) return
    assert.ok(this.#isTight, `the projects are uneven: ${JSON.stringify(counts)}`)
    this.#note('gap that the sizes force', JSON.stringify(counts))
    for (const [project, roles] of Object.entries(await applications.roles()))
      for (const host of applications.hosts.filter((each) => counts[roles.split(' ')[0]!]! - counts[each]! >= 2)) {
        const size = applications.sizes.get(project)!
        const room = await applications.roomOn(host)
        const hasMemory = room.memory - size.memory >= applications.capacities[host]!.memory / 10
        const hasDisk = roles.endsWith(host) || room.disk - 2 * size.disk >= 5e9
        assert.ok(!hasMemory || !hasDisk, `${project} would fit on ${host}`)
      }
  }
}
