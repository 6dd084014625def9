import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { pool } from '../subnet.ts'
import { PlaceholderMonitor } from './placeholder-monitor.ts'

function watched() {
  const world = { now: 1, exists: true, finds: true, refusal: '', lookups: 0, starts: 0, logged: [] as string[] }
  const placeholder = {
    async ensure() {
      world.starts++
      if (world.refusal !== '') throw new Error(world.refusal)
    },
    async resolvesNames() {
      world.lookups++
      return world.finds
    },
  }
  const log = (_: string, message: string) => void world.logged.push(message)
  const monitor = new PlaceholderMonitor(placeholder, {
    log,
    now: () => world.now,
    registryResolves: async () => world.exists,
  })
  const rounds = async (count: number) => {
    for (let round = 0; round < count; round++, world.now += 5_000) {
      await monitor.ensureRunning(pool)
      await new Promise(setImmediate)
    }
  }
  return { world, monitor, rounds }
}

describe('the placeholder container', () => {
  it('looks for a name once in ten minutes while it finds it', async () => {
    const { world, monitor, rounds } = watched()
    await rounds(130)
    assert.deepEqual([world.lookups, monitor.lacksNames], [2, false])
  })

  it('reports missing names after the second lookup, until one succeeds', async () => {
    const { world, monitor, rounds } = watched()
    world.finds = false
    await rounds(2)
    assert.equal(monitor.lacksNames, false)
    await rounds(1)
    assert.equal(monitor.lacksNames, true)
    world.finds = true
    await rounds(12)
    assert.equal(monitor.lacksNames, false)
  })

  it('misses no name that the registry does not have', async () => {
    const { world, monitor, rounds } = watched()
    world.exists = world.finds = false
    await rounds(10)
    assert.equal(monitor.lacksNames, false)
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
    const placeholder = { ensure: () => Promise.reject(away), resolvesNames: async () => true }
    const options = {
      log: (_: string, message: string) => assert.fail(message),
      now: () => 1,
      registryResolves: async () => true,
    }
    await assert.rejects(new PlaceholderMonitor(placeholder, options).ensureRunning(pool), away)
  })
})
