import assert from 'node:assert/strict'
import RedisMock from 'ioredis-mock'
import type { Address } from 'registry/model'
import { matchSnapshot } from '../../test/snapshot.ts'
import { type Count, type Counter, HitCounter } from './hit-counter.ts'
import { redisCounter } from './redis.ts'

class Bench {
  found: Address[] | Error = []
  readonly lines: string[] = []
  readonly connected: string[] = []
  readonly closed: string[] = []
  readonly hits = new HitCounter({
    find: async () => {
      if (this.found instanceof Error) throw this.found
      return this.found
    },
    connect: (address) => this.#connect(address),
    log: (line) => this.lines.push(line),
  })

  #connect({ host, port }: Address): Counter {
    const where = `${host}:${port}`
    this.connected.push(where)
    const counter = redisCounter(new RedisMock({ host, port }))
    return {
      increment: () => counter.increment(),
      close: () => {
        this.closed.push(where)
        counter.close()
      },
    }
  }
}

/** What a counter reports that has found no Redis. */
async function countWithoutRedis(): Promise<Count> {
  const { hits } = new Bench()
  await hits.locateRedis()
  return hits.count()
}

const a = { host: '10.0.77.16', port: 10_000 }
const b = { host: '10.0.77.17', port: 10_000 }

describe('Hits', () => {
  beforeEach(async () => {
    // The mock keeps one store per host and port for the whole process.
    for (const address of [a, b]) await new RedisMock(address).flushall()
  })

  it('says that Redis has not been looked for, then that there is none', async () => {
    const { hits } = new Bench()
    const before = await hits.count()
    await hits.locateRedis()
    assert.notDeepEqual(await hits.count(), before)
    matchSnapshot([before, await hits.count()])
  })

  it('counts in the Redis that appears, over one connection', async () => {
    const bench = new Bench()
    await bench.hits.locateRedis()
    bench.found = [a]
    await bench.hits.locateRedis()
    await bench.hits.locateRedis()
    assert.deepEqual(await bench.hits.count(), { hits: 1, redis: '10.0.77.16:10000' })
    assert.deepEqual(await bench.hits.count(), { hits: 2, redis: '10.0.77.16:10000' })
    assert.deepEqual(bench.connected, ['10.0.77.16:10000'])
    assert.equal(bench.lines.length, 1)
    matchSnapshot(bench.lines)
  })

  it('follows Redis when it moves', async () => {
    const bench = new Bench()
    bench.found = [a]
    await bench.hits.locateRedis()
    bench.found = [b]
    await bench.hits.locateRedis()
    assert.deepEqual(await bench.hits.count(), { hits: 1, redis: '10.0.77.17:10000' })
    assert.deepEqual(bench.closed, ['10.0.77.16:10000'])
  })

  it('lets go of a Redis that is no longer registered', async () => {
    const bench = new Bench()
    bench.found = [a]
    await bench.hits.locateRedis()
    bench.found = []
    await bench.hits.locateRedis()
    assert.deepEqual(await bench.hits.count(), await countWithoutRedis())
    assert.deepEqual(bench.closed, bench.connected)
  })

  it('keeps its connection while DNS cannot be asked: silence is no news', async () => {
    const bench = new Bench()
    bench.found = [a]
    await bench.hits.locateRedis()
    bench.found = new Error('querySrv ETIMEOUT')
    await assert.rejects(bench.hits.locateRedis())
    assert.deepEqual(await bench.hits.count(), { hits: 1, redis: '10.0.77.16:10000' })
  })

  it('says that DNS could not be asked when that is why nothing is counted', async () => {
    const bench = new Bench()
    bench.found = new Error('querySrv ETIMEOUT')
    await assert.rejects(bench.hits.locateRedis())
    matchSnapshot(await bench.hits.count())
    bench.found = []
    await bench.hits.locateRedis()
    assert.deepEqual(await bench.hits.count(), await countWithoutRedis())
  })

  it('says that Redis does not answer, and counts on when it does', async () => {
    let works = false
    const hits = new HitCounter({
      find: async () => [a],
      connect: () => ({
        increment: async () => {
          if (!works) throw new Error('connect ECONNREFUSED')
          return 7
        },
        close: () => {},
      }),
      log: () => {},
    })
    await hits.locateRedis()
    matchSnapshot(await hits.count())
    works = true
    assert.deepEqual(await hits.count(), { hits: 7, redis: '10.0.77.16:10000' })
  })
})
