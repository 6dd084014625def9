/** What `up` makes of `x-rollcall`. */
import assert from 'node:assert/strict'
import { dataUnit, fewHostsReason } from 'registry/ownership'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { resolvedProject } from './project-file.ts'
import { site, UnitBench } from './unit-bench.ts'

describe('x-rollcall', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  const units = async () =>
    (await bench.agent.client.kv.list('rollcall/deploy/failover/')).value.map(({ Key }) => Key.split('/').at(-1))
  const hasPermit = (service: string) =>
    bench.find(service)!.container.Mounts.some(({ Source }) => /permits/.test(Source))
  const changes = () => bench.engines.flatMap((engine) => engine.changes)

  it('has defaults, and accepts the usual spellings', () => {
    const read = (value: unknown) => settingsOf({ name: 'shop', services: {}, 'x-rollcall': value })
    assert.deepEqual(read({ failover: 'Yes' }), {
      failover: { takeoverAfter: 60_000, lossMax: 900_000 },
      backup: undefined,
      faults: [],
    })
    assert.deepEqual(read({ backup: '1 Hour' }), { failover: undefined, backup: '1 Hour', faults: [] })
    const mistakes = [
      true,
      null,
      ['failover'],
      { failover: null },
      { failover: '' },
      { Failover: true },
      { 'max-data-loss': '1h' },
      { backup: true },
      { failover: true, 'takeover-after': 5 },
    ]
    matchSnapshot([...mistakes.map(read), settingsOf({ 'x-rolcall': {} } as never)].map(({ faults }) => faults))
  })

  it('names every obstacle at once, before any change', async () => {
    bench.settings = { failover: true, takeover_after: '1m', 'takeover-after': '5s', backup: '1h' }
    const file = site({
      db: { host: 'host1', backup: 'off' },
      worker: { keys: { privileged: true } },
      front: { volumes: ['/var/run/docker.sock:/docker.sock'] },
    })
    matchSnapshot(await bench.apply(file, 1))
    assert.deepEqual(changes(), [])
  })

  it("refuses use_api_socket like a mount of Docker's socket", async () => {
    assert.match(
      await bench.apply(site({ front: { keys: { use_api_socket: true } } }), 1),
      /front cannot.*use_api_socket/,
    )
    assert.deepEqual(changes(), [])
  })

  it('leaves out replicas, jobs and labelled services, and changes nothing the second time', async () => {
    const file = site({
      migrate: { volumes: [] },
      api: { keys: { deploy: { replicas: 3 } } },
      cache: { volumes: ['cache:/cache'], labels: { 'rollcall.failover': 'false' } },
      mailer: { labels: { 'rollcall.failover': 'true' } },
    })
    await bench.protect(file)
    const before = await bench.ownership(dataUnit)
    assert.deepEqual(
      [await units(), before.members, bench.runningOn('host3')],
      [[dataUnit, 'front', 'mailer'], ['db', 'web', 'worker'], 'api'],
    )
    assert.deepEqual(['front', 'mailer', 'api'].map(hasPermit), [true, false, false])
    bench.helperCalls.length = 0
    await bench.apply(file)
    assert.deepEqual([await bench.ownership(dataUnit), bench.helperCalls], [before, []])
  })

  it('leaves the record in format 3, also for a project without units', async () => {
    bench.settings = undefined
    await bench.apply({ web: {} })
    const text = await bench.agent.client.kv.text('rollcall/deploy/projects/shop')
    assert.equal(JSON.parse(text!).format, 3)
  })

  it('begins and ends for a running project', async () => {
    bench.settings = { backup: '1h' }
    await bench.apply(site())
    bench.store('kept')
    assert.deepEqual([await units(), hasPermit('db')], [[], false])
    bench.settings = { failover: true }
    assertMentions(await bench.apply(site()), 'recreates')
    assert.deepEqual([await units(), hasPermit('db')], [[dataUnit, 'front'], true])
    bench.settings = { failover: false }
    assertMentions(await bench.apply(site()), 'recreates')
    assert.deepEqual([await units(), hasPermit('db'), bench.stored], [[], false, 'kept kept'])
  })

  it('replaces the labels of a database', async () => {
    bench.settings = undefined
    await bench.apply(
      site({ db: { backup: '5m', labels: { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': '15m' } } }),
    )
    await bench.pass(3)
    bench.settings = { failover: true }
    await bench.protect()
    assert.deepEqual(await units(), [dataUnit, 'front'])
  })

  it('never moves data, and names the commands that do', async () => {
    bench.settings = undefined
    await bench.apply(site({ db: { host: 'host3' } }))
    bench.store('kept')
    bench.settings = { failover: true }
    const [, command] = /"docker rollcall (move .*)"/.exec(await bench.apply(site(), 1)) ?? assert.fail(bench.report())
    await bench.expect(`${command} --yes`)
    await bench.apply(site())
    assert.deepEqual([bench.find('db')?.host, bench.stored], ['host1', 'kept kept'])
  })

  it('forms no unit on a host without the private network', async () => {
    const removeNetwork = (host: string) =>
      delete bench.containerOn(host as never, 'network')!.Labels['rollcall.recovery']
    removeNetwork('host2')
    await bench.apply(site())
    assert.deepEqual([...bench.processes.keys()].sort(), ['host1', 'host3'])
    removeNetwork('host3')
    assertMentions(await bench.apply(site(), 1), 'host3 lacks the private network')
  })

  it('warns with fewer than three voters, and arms the standby when the third has joined', async () => {
    bench.agent.node.api.peers = () => ['a', 'b']
    assertMentions(await bench.apply(site()), 'Warning: project shop cannot survive')
    await bench.advance(60_000)
    await bench.pass(8)
    assert.deepEqual(
      [await bench.roles(), (await bench.ownership(dataUnit)).reason],
      ['host1 host2 unarmed', fewHostsReason],
    )
    bench.agent.node.api.peers = () => ['a', 'b', 'c']
    await bench.untilRoles('host1 host2 armed')
  })

  it('deploys to a single host, and gets standbys later without the Compose file', async () => {
    const { engines } = bench
    Object.assign(bench, { engines: engines.slice(0, 1) })
    bench.agent.node.api.peers = () => ['a']
    assertMentions(await bench.apply(site()), 'docker rollcall protect')
    await bench.expect('protect', 1)
    Object.assign(bench, { engines })
    bench.agent.node.api.peers = () => ['a', 'b', 'c']
    await bench.expect('protect')
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
  })

  it('warns of a published port, and keeps that port free on the standby', async () => {
    const keys = { ports: [{ target: 80, published: '8466' }] }
    assertMentions(await bench.apply({ front: { keys } }), 'port 8466', 'no address follows')
    const other = resolvedProject('blog', bench.directory, { api: { keys, host: 'host2' } })
    assert.equal(await bench.runCompose(other, ['up', '-d'], async () => 0), 1)
    assertMentions(bench.log, 'the standby of shop/front publishes port 8466')
  })

  it('lets only a member with start-first overlap its predecessor', async () => {
    const version = (image: string) =>
      site({ web: { image, keys: { deploy: { update_config: { order: 'start-first' } } } }, worker: { image } })
    await bench.apply(version('app:1'))
    bench.isRolling = true
    const seen: string[] = []
    const observe = (): void => void seen.push(bench.runningOn('host1'))
    bench.program = observe
    const { onChange } = bench.engineOf('host1')
    bench.engineOf('host1').onChange = () => [onChange(), observe()]
    await bench.apply(version('app:2'))
    assert.deepEqual(
      [seen.every((each) => /web/.test(each)), /web web/.test(`${seen}`), /worker worker/.test(`${seen}`)],
      [true, true, false],
    )
  })
})
