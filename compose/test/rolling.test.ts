/** What `docs/reference/updates.md` promises. `RollingBench` checks the traffic and the data throughout each test. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { composeDouble, composeReleases } from './compose-double.ts'
import { RollingBench } from './rolling-bench.ts'
import { database, plain, type Services, shop, web } from './rolling-projects.ts'

describe('a rolling update', () => {
  const [exits, hangs] = [{ EXIT_AFTER: '100' }, { READY_AFTER: 'never' }]
  let bench: RollingBench

  async function begin(services: Services, servingMin = {}, compose = composeDouble('5.5')): Promise<void> {
    bench = new RollingBench(compose)
    assert.equal(await bench.deploy(services), 0, bench.report())
    bench.servingMin = servingMin
  }
  const update = async (services: Services, ...flags: string[]) => [
    await bench.deploy(services, ...flags),
    ...bench.states(),
  ]
  const lines = (): string[] => bench.timeline.map(({ line }) => line)
  const timeOf = (wanted: string): number =>
    bench.timeline.find(({ line }) => line === wanted)?.at ?? assert.fail(`no "${wanted}" in:\n${bench.report()}`)

  for (const release of composeReleases)
    describe(`with Compose ${release}`, () => {
      const compose = composeDouble(release)

      it('follows the dependencies, replaces one replica at a time, and leaves an unchanged dependent alone', async () => {
        await begin(shop(1), { web: 2, front: 1 }, compose)
        assert.deepEqual(await update(shop(2)), [
          0,
          'db-1 v2 ready',
          'front-1 v1 ready',
          'migrate-1 v2 exited',
          'web-1 v2 ready',
          'web-2 v2 ready',
        ])
        assert.deepEqual(
          lines().filter((line) => !line.endsWith('created')),
          [
            'db-1.rollcall-stopping v1 ready',
            'db-1.rollcall-stopping v1 exited',
            'db-1.rollcall-starting v2 running',
            'db-1.rollcall-starting v2 ready',
            'db-1.rollcall-ready v2 ready',
            'db-1 v2 ready',
            'migrate-1 v2 exited',
            ...['web-1', 'web-2'].flatMap((name) => [
              `${name}.rollcall-starting v2 running`,
              `${name}.rollcall-starting v2 ready`,
              `${name}.rollcall-ready v2 ready`,
              `${name}.rollcall-stopping v1 ready`,
              `${name}.rollcall-stopping v1 exited`,
              `${name} v2 ready`,
            ]),
          ],
        )
        assert.deepEqual([bench.log, bench.listing().length], [[], 5])
      })

      it('keeps the old containers if the migration fails', async () => {
        await begin(shop(1), { web: 2, front: 1 }, compose)
        assert.deepEqual(await update(shop(2, { migrationStatus: 3 })), [
          1,
          'db-1 v2 ready',
          'front-1 v1 ready',
          'migrate-1 v2 exited',
          'web-1 v1 ready',
          'web-2 v1 ready',
        ])
        assertMentions(bench.log, 'shop-migrate-1', 'status 3', 'shop-web-1, shop-web-2')
      })

      it('restarts a dependent with restart: true once', async () => {
        await begin(shop(1, { restart: true }), { web: 2 }, compose)
        const front = bench.containers.find(({ name }) => name === 'shop-front-1')
        assert.equal(await bench.deploy(shop(2, { restart: true })), 0)
        assert.deepEqual([front?.starts, front?.State], [2, 'running'])
      })
    })

  it('stops a surplus replica before Compose removes the replica', async () => {
    await begin({ web: web(1, {}, 2) }, { web: 1 })
    assert.deepEqual(await update({ web: web(2) }), [0, 'web-1 v2 ready'])
    assertMentions(lines(), 'web-2 v1 exited')
  })

  it('replaces groups of replicas, with the delay between the groups', async () => {
    await begin({ web: web(1, {}, 3) }, { web: 3 })
    assert.equal(await bench.deploy({ web: web(2, {}, 3, { parallelism: 2, delay: '1m' }) }), 0)
    const [first, second, third] = [1, 2, 3].map((number) => timeOf(`web-${number}.rollcall-starting v2 running`))
    assert.deepEqual([second, third], [first, timeOf('web-2 v2 ready') + 60_000])
  })

  it('waits for the port of a container without a health check, and for two more seconds', async () => {
    await begin({ web: plain(1) }, { web: 1 })
    assert.deepEqual(await update({ web: plain(2, { READY_AFTER: '6000' }) }), [0, 'web-1 v2 ready'])
    assert.equal(timeOf('web-1.rollcall-ready v2 ready') - timeOf('web-1.rollcall-starting v2 ready'), 2000)
  })

  for (const [title, duration, wait, warnings] of [
    ['lets a request to the old container finish', 10_000, 10_000, 0],
    ['gives up on an endless request after 30 seconds', Infinity, 30_200, 1],
  ] as const)
    it(title, async () => {
      await begin({ web: web(1) }, { web: 1 })
      const withdrawnAt = (): number => timeOf('web-1.rollcall-stopping v1 ready')
      bench.engines[0].isBusy = () => bench.clock.now() < withdrawnAt() + duration
      assert.deepEqual(await update({ web: web(2) }), [0, 'web-1 v2 ready'])
      assert.deepEqual(
        [timeOf('web-1.rollcall-stopping v1 exited') - withdrawnAt(), bench.log.length],
        [wait, warnings],
      )
    })

  for (const [title, service, fact] of [
    ['exits', web(2, exits), 'status 1'],
    ['is unhealthy', web(2, hangs), 'unhealthy'],
    ['exits while it is monitored', web(2, { EXIT_AFTER: '8000' }, 1, { monitor: '10s' }), 'status 1'],
    ['does not open its port in time', plain(2, hangs), 'port 80 after 7 s'],
  ] as const)
    it(`keeps the old container if the new container ${title}`, async () => {
      await begin({ web: web(1) }, { web: 1 })
      assert.deepEqual(await update({ web: service }, '--wait-timeout=7'), [1, 'web-1 v1 ready'])
      assertMentions(bench.log, 'shop-web-1', fact)
    })

  it('returns to the old container if the new container exits under traffic', async () => {
    await begin({ web: web(1, { SERVICE_NAME: 'web' }) })
    assert.deepEqual(await update({ web: web(2, { SERVICE_NAME: 'web', EXIT_AFTER: '2000' }) }), [1, 'web-1 v1 ready'])
    assertMentions(lines(), 'web-1.rollcall-ready v2 exited')
    assert.equal(bench.containers[0]?.starts, 1)
  })

  it('fails if Compose overlooks a replica because its host is briefly unreachable', async () => {
    await begin({ web: web(1, {}, 2) }, { web: 2 })
    const [, engine] = bench.engines
    engine.intercept = (request) =>
      engine.containers.length === 2 && request.includes('project%3Dshop') ? 'lost' : undefined
    assert.deepEqual(await update({ web: web(2, {}, 2) }), [1, 'web-1 v2 ready', 'web-2 v1 ready'])
    assertMentions(bench.log, 'shop-web-2', 'host2')
  })

  it('explains a failure of the registry during placement', async () => {
    await begin({ web: web(1) }, { web: 1 })
    bench.agent.intercept = (request) => (request.includes('/catalog/service/') ? 'refused' : undefined)
    assert.deepEqual(await update({ web: web(2) }), [1, 'web-1 v1 ready'])
    assertMentions(bench.log, 'registry status')
  })

  it('is undone if Compose is cancelled before the new container is ready', async () => {
    await begin({ web: web(1) }, { web: 1 }, (run) =>
      Promise.race([composeDouble('5.5')(run), run.clock.pause(1000).then(() => 130)]),
    )
    assert.deepEqual(await update({ web: web(2, { READY_AFTER: '5000' }) }), [130, 'web-1 v1 ready'])
    assertMentions(lines(), 'web-1.rollcall-starting v2 running')
  })

  for (const [title, variables, failure_action, state] of [
    ['starts the old database if the new database exits', exits, undefined, 'db-1 v1 ready'],
    ['keeps a new database that is unhealthy', hangs, undefined, 'db-1 v2 running'],
    ['starts the old database with failure_action: rollback', hangs, 'rollback', 'db-1 v1 ready'],
    ['keeps the new database with failure_action: pause', exits, 'pause', 'db-1 v2 exited'],
  ] as const)
    it(title, async () => {
      await begin({ db: database(1) })
      assert.deepEqual(await update({ db: database(2, variables, { failure_action }) }), [1, state])
      assert.equal(bench.containers[0]?.hostConfig.RestartPolicy?.Name, 'always')
    })
})
