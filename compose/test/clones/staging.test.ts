/** The life of a clone after its start: other commands, new data, the end of its isolation, and its deletion. */
import assert from 'node:assert/strict'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { advisedCommands } from '../advice.ts'
import type { ProjectFile } from '../project-file.ts'
import { nfsOptions, type ShareBench } from '../share-bench.ts'
import { type CloneSite, shop, shown, useSite } from './clone-site.ts'

describe('a project that began as a clone', () => {
  let site: CloneSite
  let bench: ShareBench
  useSite((each) => {
    site = each
    bench = each.bench
  })

  /** The clone `staging` has "saved", and production has "later". */
  async function prepare(file: ProjectFile = shop): Promise<void> {
    await site.deploy(file)
    await bench.expect('clone shop staging --host host1')
    site.store('shop', 'later')
  }
  const endIsolation = (): Promise<string> => bench.expect('clone --end-isolation --yes staging')
  const up = (status = 0): Promise<string> => site.inCheckout('staging', 'compose up -d', status)
  const idsOf = (project: string): string[] => site.containersOf(project).map(({ Id }) => Id)
  const nameVolume = (name: string): unknown => Object.assign(bench.volumeKeys, { rows: { name } })

  describe('while it is isolated', () => {
    it('refuses each command that would create a container', async () => {
      await prepare()
      const ids = idsOf('staging')
      matchSnapshot({
        up: await up(1),
        move: await bench.expect('move --yes staging db host3', 1),
        restore: await bench.expect('restore --yes staging', 1),
        rollback: await bench.expect('rollback --yes staging', 1),
      })
      assertMentions(await site.inCheckout('staging', 'compose run db', 1), '--end-isolation staging')
      assertMentions(await bench.expect('backup test staging', 1), 'has no backups')
      assertMentions(await bench.expect('clone staging other', 1), 'has no backups')
      assert.deepEqual(idsOf('staging'), ids)
    })

    it('gets no volume, network or container from up through the context', async () => {
      await prepare()
      const before = await site.tracesOf('staging')
      for (const db of [{}, { volumes: ['new:/new'] }, { network: 'front' }]) {
        bench.file = { db: { image: 'db:1', ...db } }
        assertMentions(await site.throughContext('staging', 'up -d'), '--end-isolation staging')
      }
      assert.deepEqual(await site.tracesOf('staging'), before)
    })

    it('keeps its data through stop and start in the checkout, protect and forget', async () => {
      await prepare({ ...shop, worker: { volumes: ['/srv/mail:/mail'] } })
      await site.inCheckout('staging', 'compose stop')
      await site.inCheckout('staging', 'compose start')
      await bench.expect('protect')
      await bench.expect('forget staging')
      assert.deepEqual(site.running('staging'), ['db', 'web', 'worker'])
      assert.equal(site.data('staging'), 'saved saved')
      assert.equal(site.read('staging', 'worker', '/mail/file'), 'saved')
      await bench.expect('compose -p staging down -v')
      assert.deepEqual(await site.tracesOf('staging'), [])
    })

    it('does not hinder up and down -v of production', async () => {
      await prepare()
      await bench.apply({ ...shop, db: { ...shop.db, image: 'db:2' } })
      assert.equal(await site.throughContext('shop', 'down --volumes'), '')
      assert.equal(site.data('staging'), 'saved saved')
    })

    it('gets new data from --replace, after a question, and keeps its old data until down -v', async () => {
      await prepare()
      const ids = idsOf('staging')
      site.store('staging', 'edited')
      assertMentions(await bench.expect('clone --replace shop staging', 1), '--yes')
      assert.equal(site.data('staging'), 'edited edited')
      matchSnapshot(shown(await bench.expect('clone --replace --yes shop staging')))
      assert.equal(site.data('staging'), 'later later')
      assert.deepEqual(idsOf('staging'), ids)
      assert.deepEqual(site.running('staging'), ['db', 'web'])
      assert.ok(bench.allContents('host1').includes('edited'))
      await bench.expect('compose -p staging down -v')
      assert.deepEqual(await site.tracesOf('staging'), [])
    })

    it('gets new data only for the named services, and only from its own source', async () => {
      await prepare()
      matchSnapshot(await bench.expect('clone --replace --yes blog staging', 1))
      assertMentions(await bench.expect('clone --replace --yes shop staging wbe', 1), '"wbe"', 'db', 'web')
      await bench.expect('clone --replace --yes shop staging db')
      assert.equal(site.data('staging'), 'later saved')
    })

    it('gets new data in a directory that only a service outside the clone writes', async () => {
      await site.deploy({ ...shop, front: { volumes: ['./uploads:/static:ro'] } })
      await bench.expect('clone shop staging front')
      assert.equal(site.read('staging', 'front', '/static/file'), 'saved')
      site.store('shop', 'later')
      await bench.expect('clone --replace --yes shop staging')
      assert.equal(site.read('staging', 'front', '/static/file'), 'later')
    })

    it('keeps its data after down, and gets containers again from --replace', async () => {
      await prepare()
      site.store('staging', 'edited')
      matchSnapshot(await bench.expect('compose -p staging down'))
      assert.deepEqual(idsOf('staging'), [])
      assert.ok(bench.allContents('host1').includes('edited'))
      await bench.expect('clone --replace --yes shop staging')
      assert.equal(site.data('staging'), 'later later')
      assert.deepEqual(site.running('staging'), ['db', 'web'])
    })

    it('cannot take data that was set aside on another host', async () => {
      await site.deploy({ db: { ...shop.db, host: 'host2' } })
      await bench.expect('clone shop staging --host host1')
      await bench.expect('restore --yes shop')
      assertMentions(await bench.expect('clone --replace --set-aside --yes shop staging', 1), 'host2', 'another host')
    })

    it('is not deleted while its host is down', async () => {
      await prepare()
      bench.cutPower('host1')
      assertMentions(await bench.expect('compose -p staging down -v', 1), 'host1')
      await bench.boot('host1')
      await bench.expect('compose -p staging down -v')
      assert.deepEqual(await site.tracesOf('staging'), [])
    })

    it('is deleted by down -v through the context, but not by down', async () => {
      await prepare()
      assert.equal(await site.throughContext('staging', 'down'), '')
      assert.ok(bench.allContents('host1').includes('saved'))
      assert.equal(await site.throughContext('staging', 'down --volumes'), '')
      assert.deepEqual(await site.tracesOf('staging'), [])
    })
  })

  describe("with a file that names production's volume, while production is down", () => {
    beforeEach(async () => {
      nameVolume('rows')
      await prepare()
      await bench.expect('compose down')
    })
    async function assertProductionHasData(): Promise<void> {
      await bench.expect('compose up -d')
      assert.equal(site.data('shop'), 'later later')
    }

    it('deletes only the isolated clone with down -v', async () => {
      await site.downWithFile('staging', '--volumes')
      assert.deepEqual(await site.tracesOf('staging'), [])
      await assertProductionHasData()
    })

    it('refuses down -v after the end of the isolation', async () => {
      await endIsolation()
      await assert.rejects(site.downWithFile('staging', '--volumes'), mentioning('the volume rows', 'shop'))
      await assertProductionHasData()
    })

    it('refuses down -v through the context', async () => {
      matchSnapshot(await site.throughContext('staging', 'down --volumes'))
      await assertProductionHasData()
    })
  })

  describe('after the end of its isolation', () => {
    it("keeps its data in up, gets the checkout's settings, and loses the isolated network", async () => {
      await prepare({ ...shop, worker: { volumes: ['/anonymous'] } })
      const [advice = ''] = advisedCommands(await up(1))
      matchSnapshot(await bench.expect(advice, 1))
      await up(1)
      await bench.expect(`${advice} --yes`)
      bench.file = { ...bench.file, db: { ...shop.db, image: 'db:2' } }
      assert.doesNotMatch(await up(), /Warning/)
      assert.equal(site.data('staging'), 'saved saved')
      assert.equal(site.read('staging', 'worker', '/anonymous/file'), 'saved')
      assert.equal(site.container('staging', 'db').Image, 'db:2')
      assert.deepEqual(await site.tracesOf('isolated-clone'), [])
      assert.equal(site.data('shop'), 'later later')
      assert.deepEqual(advisedCommands(await bench.expect('clone shop staging', 1)), ['clone --replace shop staging'])
    })

    it("refuses each mount of production's data, also through the context", async () => {
      const bound = { driver_opts: { type: 'none', o: 'bind', device: '/srv/mail' } }
      bench.share('films')
      await prepare({ db: { host: 'host1', volumes: ['rows:/rows', '/srv/mail:/mail', 'films:/films'] } })
      await endIsolation()
      const ids = idsOf('staging')
      const cases: [mount: string, volume?: object][] = [
        ['rows:/rows', { name: 'shop_rows' }],
        ['rows:/rows:ro', { name: 'shop_rows', external: true }],
        ['other:/films', { driver_opts: nfsOptions }],
        ['bound:/mail', bound],
        ['/srv/mail:/mail'],
        ['/srv/mail/inbox:/mail:ro'],
        ['/var/lib/rollcall-projects/shop/files:/files'],
        ['/var/lib/docker/volumes/shop_rows/_data:/rows'],
      ]
      bench.settings = undefined
      const refusals: Record<string, string[]> = {}
      for (const [mount, volume = {}] of cases) {
        bench.volumeKeys = { [mount.split(':')[0]!]: volume }
        bench.file = { db: { volumes: [mount] } }
        refusals[mount] = (await up(1)).split('\n').filter((line) => line.includes('would mount data of shop'))
        assertMentions(await site.throughContext('staging', 'up -d'), 'shop')
      }
      matchSnapshot(refusals)
      assert.deepEqual(idsOf('staging'), ids)
    })

    it('finds its copy of an absolute path where the refusal says', async () => {
      await prepare({ db: { volumes: ['/srv/mail:/mail'] } })
      await endIsolation()
      const [, path] = /mount (\.\S+) instead/.exec(await up(1)) ?? []
      bench.file = { db: { volumes: [`${path}:/mail`] } }
      await up()
      assert.equal(site.read('staging', 'db', '/mail/file'), 'saved')
    })

    it('gets only new data from --replace, with the risk in the question, and backs that data up', async () => {
      await prepare()
      await endIsolation()
      bench.file = { ...shop, db: { ...shop.db, image: 'db:2' } }
      await up()
      const ids = idsOf('staging')
      await bench.expect('backup now staging')
      assertMentions(await bench.expect('clone --replace shop staging', 1), 'not isolated', 'real customers', '--yes')
      await bench.expect('clone --replace --yes shop staging')
      assert.equal(site.data('staging'), 'later later')
      assert.deepEqual(idsOf('staging'), ids)
      await bench.expect('backup now staging')
      site.store('staging', 'damaged')
      await bench.expect('restore --yes staging')
      assert.equal(site.data('staging'), 'later later')
    })

    it('has the new data of --replace after a handover to its standby', async () => {
      await prepare({ db: { ...shop.db, network: undefined } as never })
      await endIsolation()
      bench.settings = { failover: true, 'takeover-after': '20s' }
      await up()
      await bench.advance(60_000)
      await bench.pass(20)
      await bench.during(bench.expect('clone --replace --yes shop staging'))
      await bench.advance(60_000)
      await bench.pass(20)
      await bench.during(bench.expect('failover --yes staging'))
      const [db] = site.containersOf('staging').filter(({ isRunning }) => isRunning)
      assert.notEqual(site.hostOf(db!), 'host1')
      await bench.advance(60_000)
      assert.equal(site.read('staging', 'db', '/rows/file'), 'later')
    })
  })
})
