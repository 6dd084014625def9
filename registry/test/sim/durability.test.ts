/**
 * Acknowledged writes are on the disks of a majority, and synced. All three servers lose power at the moment when a
 * client gets its answer, with disks that keep only what was synced.
 */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { History } from './checkers.ts'
import { Cluster } from './cluster.ts'
import { World } from './world.ts'

const names = ['a', 'b', 'c']
const writers = 5
const blackouts = 4

interface Options {
  /** The disks confirm syncs without doing them. */
  lying?: boolean
}

/** Resolves to the number of acknowledged writes. @throws Violation when one of them is lost */
async function loseAllPower(seed: number, { lying = false }: Options = {}): Promise<number> {
  const world = new World(seed)
  const { random } = world
  const history = new History()
  const cluster = new Cluster(world, history, { snapshotEntries: random.pick([15, 1000])!, trailingEntries: 5 })
  let failure: Error | undefined
  world.onHalt = (name, reason) => {
    failure ??= new Error(`${name} halted: ${reason.message}`)
  }
  const delayMax = random.pick([0.5, 3, 30])!
  for (const name of names) {
    cluster.add(name)
    const place = world.nodes.get(name)!
    place.diskFaults = { delayMin: delayMax / 20, delayMax, failure: 0 }
    if (!lying) continue
    const open = place.disk.open.bind(place.disk)
    place.disk.open = (turn) => ({ ...open(turn), sync: async () => {} })
  }
  const start = async () => {
    for (const name of names) cluster.start(name)
    await world.runWhile(() => cluster.running().length < names.length && cluster.broken.size === 0, 5_000)
    const [broken] = cluster.broken.values()
    if (broken !== undefined) throw broken
  }
  await start()
  const servers = names.map((id) => ({ id, address: cluster.member(id).address, voter: true }))
  await Promise.all([cluster.member('a').replica!.bootstrap({ cluster: 'simulated', servers }), world.runFor(500)])

  let count = 0
  for (let round = 0; round < blackouts; round++) {
    await world.runWhile(() => cluster.leader() === undefined, 10_000)
    const leader = cluster.leader()
    assert.ok(leader, 'nobody leads')
    let left = random.between(1, 80)
    const write = () => {
      if (left <= 0) return
      const name = `w${++count}`
      const call = history.registers.called(leader.name, { type: 'put', key: `k${count % 16}`, value: name }, world.now)
      history.began(name)
      leader.replica.propose(Buffer.from(name)).then(
        ({ index }) => {
          history.acknowledge(name, index)
          call.returned({ type: 'written', done: true, index }, world.now)
          // The power fails before any other event.
          if (--left === 0) for (const each of names) cluster.down(each, false)
          else if (left > 0) write()
        },
        () => {},
      )
    }
    for (let writer = 0; writer < writers; writer++) write()
    await world.runWhile(() => left > 0 && failure === undefined, 20_000, 1)
    assert.ok(left <= 0, 'the writes do not get through')
    assert.ifError(failure)
    await start()
  }
  // A write in the last term, so that all entries of older terms are committed everywhere.
  await world.runWhile(() => cluster.leader() === undefined, 10_000)
  const done = cluster.leader()!.replica.propose(Buffer.from('w0'))
  history.began('w0')
  const { index } = (await Promise.all([done, world.runFor(2_000)]))[0]
  history.acknowledge('w0', index)
  assert.ifError(failure)
  for (const { name, list } of cluster.members.values()) {
    history.final(name, list.writes)
    for (const [key, found] of list.registers) {
      const call = history.registers.called(name, { type: 'get', key }, world.now)
      if (key !== 'k0') call.returned({ type: 'read', found }, world.now)
    }
  }
  history.linearizable()
  return history.acknowledged.size
}

describe('an acknowledged write', () => {
  it('survives that all servers lose power in the moment of its acknowledgement', async () => {
    const seeds = byEffort(12, 60)
    let writes = 0
    for (let seed = 1; seed <= seeds; seed++) {
      try {
        writes += await loseAllPower(seed)
      } catch (error) {
        assert.fail(`seed ${seed}: ${(error as Error).stack}`)
      }
    }
    assert.ok(writes > seeds * blackouts * 20, `${writes} writes`)
  })

  it('is lost on disks that confirm syncs without doing them, and the test notices it', async () => {
    const seeds = byEffort(4, 20)
    let noticed = 0
    for (let seed = 1; seed <= seeds; seed++) await loseAllPower(seed, { lying: true }).catch(() => noticed++)
    // The log usually detects the damage itself, and the servers refuse to start.
    assert.ok(noticed >= 0.75 * seeds, `noticed in ${noticed} of ${seeds} seeds`)
  })
})
