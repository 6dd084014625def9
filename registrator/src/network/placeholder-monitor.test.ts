import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { pool } from '../subnet.ts'
import { KeeperWatch } from './placeholder-monitor.ts'

function watched() {
  const world = { now: 1, exists: true, finds: true, refusal: '', lookups: 0, starts: 0, logged: [] as string[] }
  const keeper = {
    async expect() {
      world.starts++
      if (world.refusal !== '') throw new Error(world.refusal)
    },
    async findsNames() {
      world.lookups++
      return world.finds
    },
  }
  const log = (_: string, words: string) => void world.logged.push(words)
  const watch = new KeeperWatch(keeper, { log, now: () => world.now, registryFinds: async () => world.exists })
  const rounds = async (count: number) => {
    for (let round = 0; round < count; round++, world.now += 5_000) {
      await watch.tend(pool)
      await new Promise(setImmediate)
    }
  }
  return { world, watch, rounds }
}

describe('the keeper of the network', () => {
  it('looks for a name once in ten minutes while it finds it', async () => {
    const { world, watch, rounds } = watched()
    await rounds(130)
    assert.deepEqual([world.lookups, watch.lacksNames], [2, false])
  })

  it('tells of missing names after the second lookup, until one succeeds', async () => {
    const { world, watch, rounds } = watched()
    world.finds = false
    await rounds(2)
    assert.equal(watch.lacksNames, false)
    await rounds(1)
    assert.equal(watch.lacksNames, true)
    world.finds = true
    await rounds(12)
    assert.equal(watch.lacksNames, false)
  })

  it('misses no name that the registry does not have', async () => {
    const { world, watch, rounds } = watched()
    world.exists = world.finds = false
    await rounds(10)
    assert.equal(watch.lacksNames, false)
  })

  it('that cannot start is tried twice a minute, and named once', async () => {
    const { world, rounds } = watched()
    world.refusal = 'No such image'
    await rounds(12)
    assert.deepEqual([world.starts, world.lookups], [2, 0])
    assert.equal(world.logged.length, 1)
    matchSnapshot(world.logged[0])
  })

  it('leaves an engine that is away to the round, which says so and tries again', async () => {
    const away = Object.assign(new Error('connect ECONNREFUSED'), { syscall: 'connect' })
    const keeper = { expect: () => Promise.reject(away), findsNames: async () => true }
    const options = {
      log: (_: string, words: string) => assert.fail(words),
      now: () => 1,
      registryFinds: async () => true,
    }
    await assert.rejects(new KeeperWatch(keeper, options).tend(pool), away)
  })
})
