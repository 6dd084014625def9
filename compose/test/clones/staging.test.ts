/** The life of a clone after its start: other commands, new data, the end of its isolation, and its deletion. */
import assert from 'node:assert/strict'
import { symlinkSync } from 'node:fs'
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

  /** The clone `preview` has "saved", and production has "later". */
  async function prepare(file: ProjectFile = shop): Promise<void> {
    await site.deploy(file)
    await bench.expect('clone shop preview --host host1')
    site.store('shop', 'later')
  }
  const endIsolation = (): Promise<string> => bench.expect('clone --end-isolation --yes preview')
  const up = (status = 0): Promise<string> => site.inCheckout('preview', 'compose up -d', status)
  const idsOf = (project: string): string[] => site.containersOf(project).map(({ Id }) => Id)
  const nameVolume = (name: string): unknown => Object.assign(bench.volumeKeys, { rows: { name } })

  describe('while it is isolated', () => {
    it('refuses each command that would create a container', async () => {
      await prepare()
      const ids = idsOf('preview')
      matchSnapshot({
        up: await up(1),
        move: await bench.expect('move --yes preview db host3', 1),
        restore: await bench.expect('restore --yes preview', 1),
        rollback: await bench.expect('rollback --yes preview', 1),
      })
      assertMentions(await site.inCheckout('preview', 'compose run db', 1), '--end-isolation preview')
      assertMentions(await bench.expect('backup test preview', 1), 'has no backups')
      assertMentions(await bench.expect('clone preview other', 1), 'has no backups')
      assert.deepEqual(idsOf('preview'), ids)
    })

    it('gets no volume, network or container from up through the context', async () => {
      await prepare()
      const resources = async (): Promise<string[]> =>
        (await site.tracesOf('preview')).filter((trace) => /^(container|network|volume|key \S+\/volumes\/)/.test(trace))
      const before = await resources()
      for (const db of [{}, { volumes: ['new:/new'] }, { network: 'front' }]) {
        bench.file = { db: { image: 'db:1', ...db } }
        assertMentions(await site.throughContext('preview', 'up -d'), '--end-isolation preview')
      }
      assert.deepEqual(await resources(), before)
    })

    it('keeps its data through stop and start in the checkout, protect and forget', async () => {
      await prepare({ ...shop, worker: { volumes: ['/srv/mail:/mail'] } })
      await site.inCheckout('preview', 'compose stop')
      await site.inCheckout('preview', 'compose start')
      await bench.expect('protect')
      await bench.expect('forget preview')
      assert.deepEqual(site.running('preview'), ['db', 'web', 'worker'])
      assert.equal(site.data('preview'), 'saved saved')
      assert.equal(site.read('preview', 'worker', '/mail/file'), 'saved')
      await bench.expect('compose -p preview down -v')
      assert.deepEqual(await site.tracesOf('preview'), [])
    })

    it('does not hinder up and down -v of production', async () => {
      await prepare()
      await bench.apply({ ...shop, db: { ...shop.db, image: 'db:2' } })
      assert.equal(await site.throughContext('shop', 'down --volumes'), '')
      assert.equal(site.data('preview'), 'saved saved')
    })

    it('gets new data from --replace, after a question, and keeps its old data until down -v', async () => {
      await prepare()
      const ids = idsOf('preview')
      site.store('preview', 'edited')
      assertMentions(await bench.expect('clone --replace shop preview', 1), '--yes')
      assert.equal(site.data('preview'), 'edited edited')
      matchSnapshot(shown(await bench.expect('clone --replace --yes shop preview')))
      assert.equal(site.data('preview'), 'later later')
      assert.deepEqual(idsOf('preview'), ids)
      assert.deepEqual(site.running('preview'), ['db', 'web'])
      assert.ok(bench.allContents('host1').includes('edited'))
      await bench.expect('compose -p preview down -v')
      assert.deepEqual(await site.tracesOf('preview'), [])
    })

    it('gets new data only for the named services, and only from its own source', async () => {
      await prepare()
      matchSnapshot(await bench.expect('clone --replace --yes blog preview', 1))
      assertMentions(await bench.expect('clone --replace --yes shop preview wbe', 1), '"wbe"', 'db', 'web')
      await bench.expect('clone --replace --yes shop preview db')
      assert.equal(site.data('preview'), 'later saved')
    })

    it('gets new data in a directory that only a service outside the clone writes', async () => {
      await site.deploy({ ...shop, front: { volumes: ['./uploads:/static:ro'] } })
      await bench.expect('clone shop preview front')
      assert.equal(site.read('preview', 'front', '/static/file'), 'saved')
      site.store('shop', 'later')
      await bench.expect('clone --replace --yes shop preview')
      assert.equal(site.read('preview', 'front', '/static/file'), 'later')
    })

    it('keeps its data after down, and gets containers again from --replace', async () => {
      await prepare()
      site.store('preview', 'edited')
      matchSnapshot(await bench.expect('compose -p preview down'))
      assert.deepEqual(idsOf('preview'), [])
      assert.ok(bench.allContents('host1').includes('edited'))
      await bench.expect('clone --replace --yes shop preview')
      assert.equal(site.data('preview'), 'later later')
      assert.deepEqual(site.running('preview'), ['db', 'web'])
    })

    it('cannot take data that was set aside on another host', async () => {
      await site.deploy({ db: { ...shop.db, host: 'host2' } })
      await bench.expect('clone shop preview --host host1')
      await bench.expect('restore --yes shop')
      assertMentions(await bench.expect('clone --replace --set-aside --yes shop preview', 1), 'host2', 'another host')
    })

    it('is not deleted while its host is down', async () => {
      await prepare()
      bench.cutPower('host1')
      assertMentions(await bench.expect('compose -p preview down -v', 1), 'host1')
      await bench.boot('host1')
      await bench.expect('compose -p preview down -v')
      assert.deepEqual(await site.tracesOf('preview'), [])
    })

    it('is deleted by down -v through the context, but not by down', async () => {
      await prepare()
      assert.equal(await site.throughContext('preview', 'down'), '')
      assert.ok(bench.allContents('host1').includes('saved'))
      assert.equal(await site.throughContext('preview', 'down --volumes'), '')
      assert.deepEqual(await site.tracesOf('preview'), [])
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
      await site.downWithFile('preview', '--volumes')
      assert.deepEqual(await site.tracesOf('preview'), [])
      await assertProductionHasData()
    })

    it('refuses a second down -v, when the clone is gone', async () => {
      await site.downWithFile('preview', '--volumes')
      await assert.rejects(site.downWithFile('preview', '--volumes'), mentioning('the volume rows', 'shop'))
      await assertProductionHasData()
    })

    it('has a record that the plugin of 0.9.0 refuses', async () => {
      const formatOf = async (project: string): Promise<unknown> =>
        JSON.parse((await bench.agent.client.kv.text(`rollcall/deploy/projects/${project}`)) ?? '').format
      assert.deepEqual([await formatOf('shop'), await formatOf('preview')], [3, 4])
    })

    it('refuses down -v after the end of the isolation', async () => {
      await endIsolation()
      await assert.rejects(site.downWithFile('preview', '--volumes'), mentioning('the volume rows', 'shop'))
      await assertProductionHasData()
    })

    it('refuses down -v through the context', async () => {
      matchSnapshot(await site.throughContext('preview', 'down --volumes'))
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
      assert.equal(site.data('preview'), 'saved saved')
      assert.equal(site.read('preview', 'worker', '/anonymous/file'), 'saved')
      assert.equal(site.container('preview', 'db').Image, 'db:2')
      assert.deepEqual(await site.tracesOf('isolated-clone'), [])
      assert.equal(site.data('shop'), 'later later')
      assert.deepEqual(advisedCommands(await bench.expect('clone shop preview', 1)), ['clone --replace shop preview'])
    })

    it("refuses each mount of production's data, also through the context", async () => {
      const bound = { driver_opts: { type: 'none', o: 'bind', device: '/srv/mail' } }
      bench.share('films')
      await prepare({ db: { host: 'host1', volumes: ['rows:/rows', '/srv/mail:/mail', 'films:/films'] } })
      await endIsolation()
      const ids = idsOf('preview')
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
        assertMentions(await site.throughContext('preview', 'up -d'), 'shop')
      }
      matchSnapshot(refusals)
      assert.deepEqual(idsOf('preview'), ids)
    })

    it("refuses a path that leads to production's data through a symbolic link", async () => {
      await prepare({ db: { host: 'host1', volumes: ['/srv/mail:/mail'] } })
      await endIsolation()
      symlinkSync('mail', `${bench.rootOf('host1')}/srv/staging`)
      bench.file = { other: { host: 'host1', volumes: ['/srv/staging:/mail'] } }
      assertMentions(await up(1), 'would mount data of shop', '/srv/staging')
    })

    it('finds its copy of an absolute path where the refusal says', async () => {
      await prepare({ db: { volumes: ['/srv/mail:/mail'] } })
      await endIsolation()
      const [, path] = /mount (\.\S+) instead/.exec(await up(1)) ?? []
      bench.file = { db: { volumes: [`${path}:/mail`] } }
      await up()
      assert.equal(site.read('preview', 'db', '/mail/file'), 'saved')
    })

    it('finds its copy of an external volume where the refusal says', async () => {
      bench.engineOf('host1').createVolume({ Name: 'company' })
      Object.assign(bench.volumeKeys, { rows: { name: 'company', external: true } })
      await prepare()
      await endIsolation()
      nameVolume(/"name: (\S+)"/.exec(await up(1))?.[1] ?? '')
      await up()
      assert.equal(site.data('preview'), 'saved saved')
    })

    it('gets only new data from --replace, with the risk in the question, and backs that data up', async () => {
      await prepare()
      await endIsolation()
      bench.file = { ...shop, db: { ...shop.db, image: 'db:2' } }
      await up()
      const ids = idsOf('preview')
      await bench.expect('backup now preview')
      assertMentions(await bench.expect('clone --replace shop preview', 1), 'not isolated', 'real customers', '--yes')
      await bench.expect('clone --replace --yes shop preview')
      assert.equal(site.data('preview'), 'later later')
      assert.deepEqual(idsOf('preview'), ids)
      await bench.expect('backup now preview')
      site.store('preview', 'damaged')
      await bench.expect('restore --yes preview')
      assert.equal(site.data('preview'), 'later later')
    })

    it('has the new data of --replace after a handover to its standby', async () => {
      await prepare({ db: { volumes: ['rows:/rows'] } })
      await endIsolation()
      bench.settings = { failover: true, 'takeover-after': '20s' }
      await up()
      await bench.advance(60_000)
      await bench.pass(20)
      await bench.during(bench.expect('clone --replace --yes shop preview'))
      await bench.advance(60_000)
      await bench.pass(20)
      await bench.during(bench.expect('failover --yes preview'))
      const [db] = site.containersOf('preview').filter(({ isRunning }) => isRunning)
      assert.notEqual(site.hostOf(db!), 'host1')
      await bench.advance(60_000)
      assert.equal(site.read('preview', 'db', '/rows/file'), 'later')
    })
  })
})
