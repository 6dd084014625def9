/**
 * Servers that may begin a cluster alone and were told of nobody, as the first host of each installation. They never stay beside the
 * cluster of others with an empty catalog, and nothing that a client wrote is lost.
 */
import assert from 'node:assert/strict'
import { openScene, type Scene } from './agent-scene.ts'

const seeds = Array.from({ length: Number(process.env.SEEDS ?? 5) }, (_, at) => Number(process.env.SEED ?? 1) + at)
const first = { server: true, expect: 1, joins: [] }
const later = { server: true, expect: 0, joins: ['s1'] }

/** s1 began alone, s2 and s3 joined it; it holds a key. */
async function three(seed: number): Promise<Scene> {
  const scene = openScene({ s1: first, s2: later, s3: later }, { seed, severalClusters: true })
  for (const name of ['s1', 's2', 's3']) scene.agents.start(name)
  await scene.until('a cluster of three', () => scene.allFollow() && scene.voters('s1') === 3, 30_000)
  await scene.put('kept')
  return scene
}

describe('the first server, its disk gone and nobody to join', () => {
  it('comes back into the cluster of the others', async () => {
    for (const seed of seeds) {
      const { agents, until, allFollow, has, voters, wipe } = await three(seed)
      wipe('s1')
      agents.start('s1')
      await until('one cluster', () => allFollow() && has('s1', 'kept'), 60_000)
      await until('three voters', () => voters('s1') === 3 && voters('s2') === 3, 30_000)
    }
  })

  it('abandons the cluster that it began while it was cut off, when nothing was written there', async () => {
    for (const seed of seeds) {
      const { world, agents, until, allFollow, clusterOf, follows, has, voters, wipe } = await three(seed)
      const cluster = clusterOf('s2')
      wipe('s1')
      world.network.partition([['s1'], ['s2', 's3']])
      agents.start('s1')
      await until('a cluster of its own', () => follows('s1') && clusterOf('s1') !== cluster, 10_000)
      void agents.request('s1', 'PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'web', Port: 80 }))
      await world.runFor(20_000)
      world.network.heal()
      await until('one cluster', () => allFollow() && has('s1', 'kept'), 60_000)
      assert.equal(clusterOf('s1'), cluster)
      await until('three voters', () => voters('s1') === 3 && voters('s2') === 3, 30_000)
      const services = () =>
        agents
          .station('s2')
          .life?.store.node('s1')
          .value?.services.map(({ id }) => id)
      await until('its service in the catalog of all', () => services()?.join() === 'consul,web', 10_000)
    }
  })

  it('comes back although its power fails while it abandons that cluster', async () => {
    for (const seed of seeds) {
      const { world, agents, until, allFollow, follows, has, said, wipe } = await three(seed)
      wipe('s1')
      world.network.partition([['s1'], ['s2', 's3']])
      agents.start('s1')
      await until('a leader', () => follows('s1'), 10_000)
      world.network.heal()
      await until('its decision', () => said(/ s1 .*\{"abandoned":/).length > 0, 60_000)
      for (let failures = 0; failures < 3; failures++) {
        await world.runFor(world.random.fraction() * 30)
        agents.down('s1', false)
        agents.start('s1')
      }
      await until('one cluster', () => allFollow() && has('s1', 'kept'), 90_000)
    }
  })

  it('keeps what was written to it while it was cut off, and says how to bring it in', async () => {
    for (const seed of seeds) {
      const { world, agents, until, clusterOf, follows, put, said, has, wipe } = await three(seed)
      wipe('s1')
      world.network.partition([['s1'], ['s2', 's3']])
      agents.start('s1')
      await until('a leader', () => follows('s1'), 10_000)
      await put('own')
      world.network.heal()
      await until('the advice', () => said(/ s1 .*registry kv export/).length === 1, 60_000)
      await world.runFor(60_000)
      assert.ok(has('s1', 'own') && has('s2', 'kept') && has('s3', 'kept'))
      assert.notEqual(clusterOf('s1'), clusterOf('s2'))
      assert.equal(said(/ s1 .*registry kv export/).length, 1)
    }
  })

  it('loses no acknowledged write, whenever it comes', async () => {
    const outcomes = { together: 0, apart: 0 }
    for (const [at, seed] of seeds.entries()) {
      const { world, agents, until, allFollow, clusters, follows, has, wipe } = await three(seed)
      wipe('s1')
      world.network.partition([['s1'], ['s2', 's3']])
      agents.start('s1')
      await until('a leader', () => follows('s1'), 10_000)
      world.network.heal()
      // The two clusters meet within seconds, and then one of them ends. The first write comes before that.
      await world.runFor(world.random.between(0, (at % 5) * 3_000))
      let isWritten: boolean | undefined
      void agents.request('s1', 'PUT', '/v1/kv/late', 'late').then((answer) => {
        isWritten = answer?.text === 'true'
      })
      await until('an answer', () => isWritten !== undefined, 20_000)
      await world.runFor(60_000)
      assert.ok(has('s2', 'kept') && follows('s1'), `seed ${seed}`)
      if (isWritten) assert.ok(has('s1', 'late'), `seed ${seed}`)
      if (clusters().size === 1) assert.ok(allFollow() && has('s1', 'kept'), `seed ${seed}`)
      else assert.ok(has('s1', 'late'), `seed ${seed}: it stays apart for nothing`)
      outcomes[clusters().size === 1 ? 'together' : 'apart']++
    }
    assert.ok(seeds.length < 5 || (outcomes.together > 0 && outcomes.apart > 0), JSON.stringify(outcomes))
  })
})

describe('the first server of an encrypted cluster, its disk and its key gone', () => {
  it('begins no open cluster', async () => {
    const key = Buffer.alloc(16, 'gossip').toString('base64')
    const keys = new Map(['s1', 's2', 's3'].map((name) => [name, key]))
    const encrypt = (name: string) => ({ key: keys.get(name) })
    const { world, agents, until, allFollow, clusters, put, said, voters, wipe } = openScene(
      { s1: first, s2: later, s3: later },
      { encrypt },
    )
    for (const name of keys.keys()) agents.start(name)
    await until('a cluster of three', () => allFollow() && voters('s1') === 3, 30_000)
    await put('kept')
    wipe('s1')
    keys.delete('s1')
    agents.start('s1')
    await world.runFor(120_000)
    assert.equal(clusters().size, 1)
    assert.equal(said(/ s1 .* consul: .*registry secure join/).length, 1)
  })
})

describe('two servers that began alone and meet', () => {
  async function two(seed: number, keys: Record<string, string>): Promise<Scene> {
    const scene = openScene({ s1: first, s2: { ...first } }, { seed, severalClusters: true })
    const { agents, until, follows, clusters, put } = scene
    for (const name of ['s1', 's2']) agents.start(name)
    await until('two clusters', () => follows('s1') && follows('s2') && clusters().size === 2, 10_000)
    for (const [name, key] of Object.entries(keys)) await put(key, name)
    // As after `scripts/join.sh ADDRESS`.
    agents.down('s2', true)
    agents.station('s2').joins = ['s1']
    agents.start('s2')
    return scene
  }

  it('become one cluster, though neither holds anything', async () => {
    for (const seed of seeds) {
      const { until, allFollow, voters, said } = await two(seed, {})
      await until('one cluster', () => allFollow() && voters('s1') === 2 && voters('s2') === 2, 60_000)
      assert.equal(said(/\{"abandoned":/).length, 1)
    }
  })

  it('become that of the one that holds keys', async () => {
    for (const seed of seeds) {
      for (const name of ['s1', 's2']) {
        const { until, allFollow, has } = await two(seed, { [name]: 'kept' })
        await until('one cluster', allFollow, 60_000)
        await until('the key at both', () => has('s1', 'kept') && has('s2', 'kept'), 10_000)
      }
    }
  })

  it('stay apart when both hold keys', async () => {
    for (const seed of seeds) {
      const { world, clusters, has } = await two(seed, { s1: 'a', s2: 'b' })
      await world.runFor(60_000)
      assert.deepEqual([clusters().size, has('s1', 'a'), has('s2', 'b')], [2, true, true])
    }
  })
})

describe('one server alone', () => {
  it('grows to three while clients write, and every write succeeds', async () => {
    for (const seed of seeds) {
      const scene = openScene({ s1: first, s2: later, s3: later }, { seed })
      const { world, agents, until, allFollow, follows, put, has, voters } = scene
      agents.start('s1')
      await until('a leader', () => follows('s1'), 5000)
      const written: string[] = []
      const write = async (count: number) => {
        for (let at = 0; at < count; at++) {
          const key = `k${written.length}`
          await put(key)
          written.push(key)
          await world.runFor(100)
        }
      }
      // Past the time in which servers that join a new cluster vote at once.
      await write(50)
      await world.runFor(60_000)
      agents.start('s2')
      await write(80)
      agents.start('s3')
      await write(150)
      await until('three voters', () => allFollow() && voters('s1') === 3 && voters('s3') === 3, 30_000)
      let tolerance = 0
      await until(
        'a fault that it would survive',
        () => {
          void agents.request('s1', 'GET', '/v1/operator/autopilot/health').then((answer) => {
            tolerance = JSON.parse(answer?.text ?? '{}').FailureTolerance
          })
          return tolerance === 1
        },
        20_000,
      )

      // With the same command, which still says that it may begin a cluster alone.
      agents.down('s1', true)
      agents.start('s1')
      await until('its return', () => allFollow() && voters('s1') === 3, 30_000)
      await write(1)
      for (const name of ['s1', 's2', 's3']) {
        await until(`all keys at ${name}`, () => written.every((key) => has(name, key)), 5000)
      }
    }
  })
})
