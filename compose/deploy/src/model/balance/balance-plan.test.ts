/** Random clusters for the planner alone. `test/balance` follows the advice with the real commands. */
import assert from 'node:assert/strict'
import { Random } from '../../../../../registry/src/io/random.ts'
import { byEffort } from '../../../../../test/effort.ts'
import { balancePlan } from './balance-plan.ts'
import { type ClusterLoad, ownedBy, type ProjectLoad, standingByOn } from './cluster-load.ts'
import { ownerOrder, standbyOrder } from './host-order.ts'

const gib = 2 ** 30
const seeds = Array.from({ length: byEffort(100, 10_000) }, (_, at) => at + 1)

/** The free memory and disk follow from the projects. */
class Cluster {
  readonly projects: ProjectLoad[] = []
  readonly random: Random
  readonly #capacities: { name: string; memory: number; disk: number }[]

  constructor(seed: number, memories: readonly number[], disks: readonly number[]) {
    this.random = new Random(seed)
    this.#capacities = Array.from({ length: this.pick([3, 4, 5]) }, (_, at) => ({
      name: `host${at + 1}`,
      memory: this.pick(memories) * gib,
      disk: this.pick(disks) * gib,
    }))
  }

  get load(): ClusterLoad {
    const { projects } = this
    const hosts = this.#capacities.map(({ name, memory, disk }) => {
      const owned = ownedBy(projects, name)
      const stored = [...owned, ...standingByOn(projects, name)]
      return {
        name,
        memoryTotal: memory,
        memoryFree: owned.reduce((free, each) => free - each.memory, memory),
        diskSize: disk,
        diskFree: stored.reduce((free, each) => free - 2 * each.disk, disk),
      }
    })
    return { hosts, projects }
  }

  pick<T>(items: readonly T[]): T {
    return this.random.pick(items)!
  }

  /** @param choose returns the owner and the standby */
  fill(choose: (load: ClusterLoad) => string[]): void {
    for (let count = this.pick([2, 3, 5, 6, 7, 10, 13, 20]); count > 0; count--) {
      const [owner = '', standby = ''] = choose(this.load)
      const size = { memory: this.pick([0.125, 0.5, 1, 3]) * gib, disk: this.pick([1, 4, 20]) * gib }
      this.projects.push({ project: `app${count}`, owner, standby, ...size, unsuitableHosts: [], binding: 'none' })
    }
  }

  /** Prefers the first hosts. */
  pileUp(): void {
    this.fill(({ hosts }) => {
      const names = hosts.map(({ name }) => name)
      const owner = this.pick(['host1', 'host1', 'host2', ...names])
      return [owner, this.pick(['host1', 'host2', ...names].filter((name) => name !== owner))]
    })
  }

  followAdvice(): void {
    const named = (name: string): ProjectLoad => this.projects.find(({ project }) => project === name)!
    for (const step of balancePlan(this.load))
      if (step.kind === 'standbys') for (const { project, host } of step.changes) named(project).standby = host
      else Object.assign(named(step.project), { owner: step.host, standby: named(step.project).owner })
  }

  gap(select: typeof ownedBy): number {
    const counts = this.#capacities.map(({ name }) => select(this.projects, name).length)
    return Math.max(...counts) - Math.min(...counts)
  }
}

describe('the plan that evens out a cluster', () => {
  it('is empty after new projects on large hosts', () => {
    for (const seed of seeds) {
      const cluster = new Cluster(seed, [256, 1024], [4000, 9000])
      cluster.fill((load) => {
        const [owner = ''] = ownerOrder(load)
        return [owner, standbyOrder(load, owner)[0]!]
      })
      assert.deepEqual(balancePlan(cluster.load), [], `seed ${seed}`)
    }
  })

  it('leaves large hosts within one project and one standby of each other, with the fewest handovers', () => {
    for (const seed of seeds) {
      const cluster = new Cluster(seed, [256], [4000])
      cluster.pileUp()
      const { hosts, projects } = cluster.load
      const counts = hosts.map(({ name }) => ownedBy(projects, name).length).sort((a, b) => b - a)
      const shareAt = (at: number): number => Math.ceil((projects.length - at) / hosts.length)
      const surplus = counts.reduce((sum, count, at) => sum + Math.max(0, count - shareAt(at)), 0)
      assert.equal(balancePlan(cluster.load).filter(({ kind }) => kind === 'handover').length, surplus, `seed ${seed}`)
      cluster.followAdvice()
      assert.ok(cluster.gap(ownedBy) <= 1, `seed ${seed}`)
      assert.ok(cluster.gap(standingByOn) <= 1, `seed ${seed}`)
    }
  })

  it('is followed by no further advice, also on small hosts', () => {
    for (const seed of seeds) {
      const cluster = new Cluster(seed, [2, 4, 8, 16], [40, 160, 500])
      cluster.pileUp()
      cluster.followAdvice()
      assert.deepEqual(balancePlan(cluster.load), [], `seed ${seed}`)
    }
  })
})
