/** The failover of units with shared data. */
import assert from 'node:assert/strict'
import { dataUnit } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put, read } from './file-site.ts'
import { media, nfsOptions, ShareBench } from './share-bench.ts'
import { site } from './unit-bench.ts'

const sharedMounts = [`${media}:/media`, 'films:/films']
const file = site({
  web: { volumes: ['uploads:/uploads', ...sharedMounts] },
  player: { volumes: [`${media}:/media:ro`, 'films:/films:ro'] },
})

describe('a unit with shared data', function () {
  this.timeout(90_000)
  let bench: ShareBench
  beforeEach(() => {
    bench = new ShareBench()
    bench.mountEverywhere()
    bench.share(media, 'films')
  })
  afterEach(() => bench.close())

  const reason = async (unit = dataUnit): Promise<string> => (await bench.ownership(unit)).reason

  it('fails over with its local data, and gets the options of its volume', async () => {
    await bench.protect(file)
    put(bench.rootOf('host1') + media, { film: 'of host1' })
    await bench.untilRound()
    bench.cutPower('host1')
    await bench.untilRoles('host2 host3 unarmed')
    assert.equal(bench.runningOn('host2').includes('player'), true)
    assert.equal(bench.stored, 'later later')
    assert.deepEqual(bench.optionsOn('host2'), nfsOptions)
    assert.deepEqual(read(bench.rootOf('host2') + media), {})
  })

  it('fails over without any other data, after takeover-after', async () => {
    bench.settings = { ...(bench.settings as object), 'takeover-after': '40s' }
    await bench.apply({ player: { volumes: sharedMounts } })
    await bench.untilRoles('host1 host2 armed')
    await bench.expect('protect shop')
    await bench.untilRoles('host1 host2 armed')
    bench.cutPower('host1')
    await bench.pass(35)
    assert.equal(bench.runningOn('host2'), '')
    await bench.pass(15)
    assert.equal(bench.runningOn('host2'), 'player')
    assert.deepEqual(bench.optionsOn('host2'), nfsOptions)
  })

  it('is checked and fails over with the label', async () => {
    bench.settings = {}
    bench.share(media, 'films')
    await bench.apply({ player: { volumes: sharedMounts, labels: { 'rollcall.failover': 'true' } } })
    await bench.untilRoles('host1 host2 armed', 'player')
    bench.unmount('host2')
    await bench.untilRoles('host1 host2 unarmed', 'player')
    bench.mount('host2')
    await bench.untilRoles('host1 host2 armed', 'player')
    bench.cutPower('host1')
    await bench.pass(15)
    assert.equal(bench.runningOn('host2'), 'player')
    assert.deepEqual(bench.optionsOn('host2'), nfsOptions)
  })

  it('has an armed standby only while that host has the share, and keeps its mirror current', async () => {
    await bench.protect(file)
    bench.unmount('host2')
    assert.ok((await bench.untilRoles('host1 host2 unarmed')) <= 10)
    matchSnapshot(await reason())
    await bench.untilRound()
    bench.mount('host2', { fileSystem: 'autofs', source: 'systemd-1' })
    assert.ok((await bench.untilRoles('host1 host2 armed')) <= 10)
  })

  it('gets its plan although the standby lacks a share that is only read', async () => {
    bench.share(media)
    bench.unmount('host2')
    await bench.apply({ player: { volumes: [`${media}/films:/films:ro`, `${media}:/media:ro`] } })
    await bench.pass(10)
    assertMentions(await reason('player'), media, 'Mount the share on host2')
    bench.mount('host2')
    await bench.untilRoles('host1 host2 armed', 'player')
  })

  it('has no armed standby while a local volume has the name of the shared volume', async () => {
    await bench.protect(file)
    await bench.contextOf('host2').engine.volumes.create({ Name: 'shop_films' })
    await bench.untilRoles('host1 host2 unarmed')
    matchSnapshot(await reason())
  })

  it('arms a spare host only when that host has the share', async () => {
    await bench.protect(file)
    bench.unmount('host3')
    bench.killProcess('host2')
    await bench.untilRoles('host1 host3 unarmed')
    await bench.pass(30)
    assertMentions(await reason(), 'Mount the share on host3')
    bench.mount('host3')
    await bench.untilRoles('host1 host3 armed')
  })

  it('is not handed over to a host without the share', async () => {
    await bench.protect(file)
    bench.unmount('host2')
    assertMentions(await bench.during(bench.expect('failover --yes shop', 1)), 'host2')
    await bench.pass(15)
    assert.equal(bench.find('web')?.host, 'host1')
    assert.equal(bench.stateOf('web'), 'app:1 running')
    assert.equal(bench.containerOn('host2', 'web'), undefined)
  })

  it('does not start on the empty mount point after a command, but when the share is back', async () => {
    await bench.protect(file)
    bench.unmount('host2')
    await bench.untilRoles('host1 host2 unarmed')
    bench.cutPower('host1')
    assertMentions(await bench.during(bench.expect('failover --yes shop', 1)), 'Mount the share on host2')
    await bench.pass(30)
    assert.equal(bench.containerOn('host2', 'web'), undefined)
    bench.mount('host2')
    await bench.pass(10)
    assert.equal(bench.stateOf('web'), 'app:1 running')
  })

  it('leaves the mount point alone when the former owner has lost its share', async () => {
    await bench.protect(file)
    bench.cutPower('host1')
    await bench.untilRoles('host2 host3 unarmed')
    bench.unmount('host1')
    const files = { stray: 'content', '.rollcall-moved-shop-20270101T000000/file': 'content' }
    put(bench.rootOf('host1') + media, files)
    await bench.boot('host1')
    await bench.pass(10)
    assert.equal(bench.containerOn('host1', 'web'), undefined)
    await bench.expect('prune --yes --allow-data-loss shop')
    assert.deepEqual(read(bench.rootOf('host1') + media), files)
  })

  it('neither counts nor stops the other users of its share', async () => {
    const labels = { 'rollcall.failover': 'false' }
    await bench.protect({ ...file, scanner: { volumes: sharedMounts, labels, host: 'host1' } })
    const engine = bench.engineOf('host1')
    const visitor = engine.create('visitor', { Image: 'other', Labels: {}, HostConfig: { Binds: [`${media}:/media`] } })
    engine.start(visitor)
    await bench.during(bench.expect('failover --yes shop'))
    await bench.pass(10)
    assert.equal(visitor.isRunning, true)
    assert.equal(bench.stateOf('scanner'), 'app:1 running')
  })
})
