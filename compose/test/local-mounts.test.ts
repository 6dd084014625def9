/** Failover with mounts that are local, although they look like parts of the host or of another system. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'
import { dataUnit } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { UnitBench } from './unit-bench.ts'

describe('failover', function () {
  this.timeout(60_000)
  const tmpfs = { type: 'tmpfs', device: 'tmpfs' }
  const bindOf = (device: string) => ({ driver_opts: { type: 'none', o: 'bind', device } })
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.volumeKeys = { rows: bindOf('/srv/rows'), cache: { driver_opts: tmpfs } }
  })
  afterEach(() => bench.close())

  const fileOn = (host: string, directory: string): string => `${bench.rootOf(host)}${directory}/file`
  const directories = ['/srv/rows', '/run/media/usb/photos']
  const contentsOn = (host: string): string[] => directories.map((each) => fs.readFileSync(fileOn(host, each), 'utf8'))
  function store(host: string, content: string): void {
    for (const directory of directories) fs.writeFileSync(fileOn(host, directory), content)
  }

  it('mirrors, backs up and takes over a volume that binds a directory, and a disk in /run/media', async () => {
    for (const directory of directories) fs.mkdirSync(bench.rootOf('host1') + directory, { recursive: true })
    store('host1', 'saved')
    await bench.apply({ db: { volumes: ['rows:/rows', 'cache:/cache', '/run/media/usb/photos:/photos'] } })
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    store('host1', 'mirrored')
    await bench.untilRound()

    bench.cutPower('host1')
    await bench.during(bench.expect('failover --yes shop'))
    assert.deepEqual(contentsOn('host2'), ['mirrored', 'mirrored'])
    assert.deepEqual(bench.engineOf('host2').volumes.get('shop_rows')?.DriverOpts, bindOf('/srv/rows').driver_opts)
    assert.deepEqual(bench.engineOf('host2').volumes.get('shop_cache')?.DriverOpts, tmpfs)

    await bench.boot('host1')
    await bench.pass(10)
    assert.equal(fs.existsSync(fileOn('host1', '/srv/rows')), false)
    await bench.during(bench.apply({ db: { ...bench.file.db, image: 'app:2' } }))
    assert.equal(bench.find('db')?.host, 'host2')
    await bench.during(bench.expect('backup now shop'))
    store('host2', 'damaged')
    await bench.during(bench.expect('restore --yes shop'))
    assert.deepEqual(contentsOn('host2'), ['mirrored', 'mirrored'])
  })

  it('refuses a volume that binds a directory while a host has the previous release', async () => {
    const cluster = bench.cluster.bind(bench)
    bench.cluster = () => {
      const opened = cluster()
      Object.assign(opened.hosts.all[1]!, { release: '0.9.0' })
      return opened
    }
    assertMentions(await bench.apply({ db: { volumes: ['rows:/rows'] } }, 1), 'shop_rows', 'host upgrade host2')
    assert.equal(bench.find('db'), undefined)
  })

  it('finds the bound directory after a handover, although the former owner still has the volume', async () => {
    fs.mkdirSync(`${bench.rootOf('host1')}/srv/rows`, { recursive: true })
    fs.writeFileSync(fileOn('host1', '/srv/rows'), 'row')
    await bench.apply({ db: { volumes: ['rows:/rows'] } })
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    await bench.during(bench.expect('failover --yes shop'))
    await bench.pass(10)
    await bench.during(bench.expect('compose down'))
    await bench.during(bench.apply(bench.file))
    assert.equal(bench.find('db')?.host, 'host2')
    assert.equal(fs.readFileSync(fileOn('host2', '/srv/rows'), 'utf8'), 'row')
  })

  it('does not arm a standby that would keep the data of /run/media in memory', async () => {
    const { readFileSync } = fs
    const table = mock.method(fs, 'readFileSync', (...args: Parameters<typeof readFileSync>) =>
      args[0] === '/proc/self/mountinfo'
        ? `${readFileSync(...args)}999 1 0:99 / ${bench.rootOf('host2')}/run rw - tmpfs tmpfs rw\n`
        : readFileSync(...args),
    )
    syncBuiltinESMExports()
    try {
      await bench.apply({ db: { volumes: ['/run/media/usb/photos:/photos'] } })
      await bench.advance(60_000)
      await bench.pass(10)
      assert.equal(await bench.roles(), 'host1 host2 unarmed')
      assertMentions(JSON.stringify(await bench.ownership(dataUnit)), '/run/media/usb/photos', 'not mounted')
    } finally {
      table.mock.restore()
      syncBuiltinESMExports()
    }
  })

  it('takes over a service whose only volume is a tmpfs', async () => {
    await bench.apply({ web: { volumes: ['cache:/cache'] } })
    await bench.untilRoles('host1 host2 armed')
    bench.cutPower('host1')
    await bench.during(bench.expect('failover --yes shop'))
    assert.deepEqual(bench.engineOf('host2').volumes.get('shop_cache')?.DriverOpts, tmpfs)
    await bench.boot('host1')
    await bench.pass(10)
    await bench.during(bench.apply({ web: { ...bench.file.web, image: 'app:2' } }))
    assert.equal(bench.find('web')?.host, 'host2')
  })

  it('still refuses a volume on a device, and a volume that binds a system path', async () => {
    for (const rows of [
      { driver_opts: { type: 'ext4', device: '/dev/sdb' } },
      bindOf('/var/log'),
      bindOf('/run/app'),
    ]) {
      bench.volumeKeys = { rows }
      assertMentions(await bench.apply({ db: { volumes: ['rows:/rows'] } }, 1), 'db cannot fail over', 'shop_rows')
    }
  })
})
