/** What a new clone gets: its data, its versions, its services and its host. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:net'
import type { HostResources } from 'registry/resources'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { put } from '../file-site.ts'
import { target } from '../project-bench.ts'
import type { ProjectFile } from '../project-file.ts'
import { composeRequest } from '../proxy-bench.ts'
import { media, type ShareBench } from '../share-bench.ts'
import { CloneSite, shop, shown, useSite } from './clone-site.ts'

const hour = 3_600_000
const gib = 2 ** 30

describe('a clone', () => {
  let site: CloneSite
  let bench: ShareBench
  useSite((each) => {
    site = each
    bench = each.bench
  })

  /** Makes a backup, and lets an hour pass without another backup. @returns the time of the backup */
  async function backUp(): Promise<string> {
    await bench.expect('backup now shop')
    const at = new Date(bench.time + 1000).toISOString()
    bench.time += hour
    return at
  }
  const sourcesOf = (project: string): string[] =>
    site.containersOf(project).flatMap(({ Mounts }) => Mounts.flatMap(({ Source, RW }) => (RW ? Source : [])))
  function assertSeparateData(): void {
    const shared = sourcesOf('copy').filter((source) => sourcesOf('shop').includes(source))
    assert.deepEqual(shared, [])
  }

  it('starts from a new backup, leaves production alone, and is deleted without a trace', async () => {
    await site.deploy()
    matchSnapshot(shown(await bench.expect('clone shop copy')))
    assert.deepEqual(site.running('copy'), ['db', 'web'])
    assert.equal(site.data('copy'), 'saved saved')
    site.store('copy', 'changed')
    matchSnapshot(await bench.expect('compose -p copy down -v'))
    assert.deepEqual(await site.tracesOf('copy'), [])
    assert.equal(site.data('shop'), 'saved saved')
    assert.deepEqual(
      site.containersOf('shop').map(({ starts }) => starts),
      [1, 1],
    )
  })

  it('has only its own network, no ports, and none of the labels of sites and backups', async () => {
    const labels = { 'traefik.http.routers.shop.rule': 'Host(`shop.example.com`)', 'rollcall.backup': '1h' }
    await site.deploy({ ...shop, web: { ...shop.web, labels, keys: { ports: [{ target: 80, published: '8080' }] } } })
    await bench.expect('clone shop copy')
    const web = site.container('copy', 'web')
    assert.deepEqual(Object.keys(web.NetworkSettings.Networks), ['copy_isolated-clone'])
    assert.deepEqual(web.hostPorts, [])
    assert.deepEqual(
      Object.keys(labels).filter((label) => label in web.Labels),
      [],
    )
    await bench.advance(2 * hour)
    assert.deepEqual(
      (await bench.reports()).filter(({ project }) => project === 'copy'),
      [],
    )
  })

  it('gets an earlier backup, with a warning, if the new backup fails', async () => {
    await site.deploy()
    await backUp()
    site.store('shop', 'later')
    bench.restic.intercept = (call) => call.startsWith('upload') && Promise.reject(new Error('the disk has failed'))
    assertMentions(await bench.expect('clone shop copy'), 'Warning', 'the disk has failed')
    assert.equal(site.data('copy'), 'saved saved')
  })

  it('works in a new cluster that has only a further target', async () => {
    await bench.expect(`backup target ${target}`)
    await site.deploy()
    await backUp()
    const spare = new CloneSite(bench.world)
    try {
      await spare.bench.expect(`backup target ${target}`)
      await spare.bench.expect('clone shop copy')
      assert.equal(spare.data('copy'), 'saved saved')
      assert.deepEqual(spare.running('shop'), [])
    } finally {
      spare.bench.close()
    }
  })

  describe('of an earlier time', () => {
    const version = (number: number): ProjectFile => ({
      db: {
        image: `db:${number}`,
        host: 'host1',
        volumes: ['rows:/rows', './db.conf:/db.conf:ro'],
        secrets: ['token'],
      },
      front: { image: `front:${number}`, host: 'host3', volumes: ['./front.conf:/front.conf:ro'] },
    })
    function deployVersion(number: number): Promise<string> {
      put(bench.directory, { 'db.conf': `db ${number}`, 'front.conf': `front ${number}` })
      return bench.apply(version(number))
    }
    let at: string
    beforeEach(async () => {
      await deployVersion(1)
      site.store('shop', 'saved')
      at = await backUp()
      site.store('shop', 'later')
    })

    it('has the data, the images, the read-only files and the secrets of that time', async () => {
      await deployVersion(2)
      matchSnapshot(shown(await bench.expect(`clone shop copy --at ${at}`)))
      assert.equal(site.read('copy', 'db', '/rows/file'), 'saved')
      assert.equal(bench.stateOf('copy/db'), 'db:1 running')
      assert.equal(bench.stateOf('copy/front'), 'front:1 running')
      assert.equal(site.read('copy', 'db', '/db.conf'), 'db 1')
      assert.equal(site.read('copy', 'front', '/front.conf'), 'front 1')
      assert.equal(site.read('copy', 'db', '/run/secrets/token'), 'value of token')
      await bench.expect('compose -p copy down -v')
      assert.deepEqual(await site.tracesOf('copy'), [])
    })

    it('names the later revision that stands in for a revision that is gone', async () => {
      await bench.expect('compose down')
      await deployVersion(2)
      assertMentions(await bench.expect(`clone shop copy --at ${at}`), /front gets .* from the later revision/)
      assert.equal(bench.stateOf('copy/db'), 'db:1 running')
      assert.equal(bench.stateOf('copy/front'), 'front:2 running')
    })

    it('names the image that stands in for an image that is gone', async () => {
      await deployVersion(2)
      for (const engine of bench.engines) {
        engine.images?.prune()
        engine.failing = /POST \/images\/create/
      }
      assertMentions(await bench.expect(`clone shop copy db --at ${at}`), /db gets the image db:2 .*db:1/)
      assert.equal(bench.stateOf('copy/db'), 'db:2 running')
    })

    it('is refused before the oldest backup', async () => {
      matchSnapshot(shown(await bench.expect('clone shop copy --at 2020-01-01', 1)))
      assert.deepEqual(await site.tracesOf('copy'), [])
    })
  })

  describe('has its own copy', () => {
    it('of volumes with a name, without a name, and with a device', async () => {
      const driver_opts = { type: 'none', o: 'bind', device: '/srv/disk' }
      Object.assign(bench.volumeKeys, { named: { name: 'fixed-name' }, disk: { driver_opts } })
      for (const { name } of bench.engines) put(bench.rootOf(name), { 'srv/disk/file': 'on the device' })
      await site.deploy({ db: { host: 'host1', volumes: ['named:/named', '/anonymous', 'disk:/disk'] } })
      await bench.expect('clone shop copy --host host1')
      assert.equal(site.read('copy', 'db', '/named/file'), 'saved')
      assert.equal(site.read('copy', 'db', '/anonymous/file'), 'saved')
      assert.equal(site.read('copy', 'db', '/disk/file'), 'on the device')
      assert.equal(bench.engineOf('host1').volumes.get('copy_disk')?.DriverOpts, undefined)
      assertSeparateData()
      await bench.expect('compose -p copy down -v')
      assert.deepEqual(await site.tracesOf('copy'), [])
      assert.equal(site.read('shop', 'db', '/named/file'), 'saved')
    })

    it('of an external volume', async () => {
      bench.engineOf('host1').createVolume({ Name: 'company' })
      Object.assign(bench.volumeKeys, { rows: { name: 'company', external: true } })
      await site.deploy({ db: { volumes: ['rows:/rows'] } })
      await bench.expect('clone shop copy --host host1')
      assert.equal(site.read('copy', 'db', '/rows/file'), 'saved')
      assertSeparateData()
    })

    it('of absolute paths, also if they are nested, single files or links', async () => {
      put(bench.rootOf('host1'), { 'srv/one.db': '', 'data/real/': '', 'srv/link': '->../data/real' })
      const volumes = ['/srv/app:/app', '/srv/one.db:/one.db', '/srv/link:/linked']
      await site.deploy({ db: { host: 'host1', volumes }, web: { host: 'host1', volumes: ['/srv/app/media:/media'] } })
      await bench.expect('clone shop copy --host host1')
      for (const path of ['/app/file', '/app/media/file', '/one.db', '/linked/file'])
        assert.equal(site.read('copy', 'db', path), 'saved', path)
      site.store('copy', 'changed')
      assert.equal(site.read('copy', 'db', '/app/media/file'), 'changed')
      assert.equal(site.read('shop', 'db', '/linked/file'), 'saved')
      assertSeparateData()
    })

    it("of an absolute path beside a mount of the project's directory", async () => {
      put(bench.directory, { code: 'deployed' })
      await site.deploy({ web: { volumes: ['.:/app', '/srv/media:/media'] } })
      await bench.expect('clone shop copy')
      assert.equal(site.read('copy', 'web', '/app/code'), 'deployed')
      assert.equal(site.read('copy', 'web', '/media/file'), 'saved')
    })

    it("of data that a service only reads, but reads the host's other files in place", async () => {
      put(bench.rootOf('host1'), { 'srv/certs/key': 'of the host' })
      await site.deploy({
        db: { host: 'host1', volumes: ['/srv/rows:/rows'] },
        web: { host: 'host1', volumes: ['/srv/rows:/rows:ro', '/srv/certs:/certs:ro'] },
      })
      assertMentions(await bench.expect('clone shop copy --host host2', 1), 'host2', '/srv/certs')
      await bench.expect('clone shop copy')
      site.store('shop', 'later')
      assert.equal(site.read('copy', 'web', '/rows/file'), 'saved')
      assert.equal(site.read('copy', 'web', '/certs/key'), 'of the host')
    })

    it('of a read-only directory with the socket of another program', async () => {
      const root = bench.rootOf('host1')
      put(root, { 'srv/pg/lock': 'of the host' })
      await using server = createServer().listen(`${root}/srv/pg/s`)
      await once(server, 'listening')
      await site.deploy({ web: { host: 'host1', volumes: ['rows:/rows', '/srv/pg:/pg:ro'] } })
      await bench.expect('clone shop copy --host host1')
      assert.equal(site.read('copy', 'web', '/pg/lock'), undefined)
    })

    it("of an adopted project's directory", async () => {
      const engine = bench.engineOf('host1')
      const labels = { 'com.docker.compose.project': 'shop', 'rollcall.backup': '1h' }
      const settings = { directory: '/opt/shop', binds: ['/opt/shop/uploads:/uploads'], labels }
      engine.start(engine.create('shop-web-1', composeRequest('web', { ...settings, config: { Image: 'sha256:1' } })))
      engine.onChange()
      site.store('shop', 'saved')
      await bench.expect('compose -p shop restart')
      await bench.expect('clone shop copy --host host1')
      assert.equal(site.read('copy', 'web', '/uploads/file'), 'saved')
      assertSeparateData()
    })

    it("of one host's data, in one container, if each replica has separate data", async () => {
      const labels = { 'rollcall.data': 'per-host' }
      await bench.apply({ db: { labels, volumes: ['rows:/rows'], keys: { deploy: { replicas: 3 } } } })
      for (const host of ['host1', 'host2', 'host3'] as const) bench.write(host, host)
      assertMentions(await bench.expect('clone shop copy --host host2'), /separate data.*host2/)
      assert.deepEqual(site.running('copy'), ['db'])
      assert.equal(site.read('copy', 'db', '/rows/file'), 'host2')
    })
  })

  it('starts shares empty, and says so', async () => {
    bench.mountEverywhere()
    bench.share('films', media)
    await site.deploy({ web: { volumes: ['rows:/rows', 'films:/films', `${media}:/media`] } })
    const output = await bench.expect('clone shop copy')
    matchSnapshot(output.split('\n').filter((line) => line.includes('a share')))
    assert.equal(site.read('copy', 'web', '/films/file'), undefined)
    assert.equal(site.read('copy', 'web', '/media/file'), undefined)
    assertSeparateData()
  })

  describe('runs', () => {
    beforeEach(() =>
      site.deploy({
        db: { volumes: ['rows:/rows'] },
        migrate: { exitStatus: 0, dependencies: ['db'] },
        web: { dependencies: ['migrate'] },
        report: { labels: { 'rollcall.schedule': '0 3 * * *' }, keys: { restart: 'no' } },
        probe: { keys: { network_mode: 'host' } },
        watcher: { volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro'] },
        worker: { dependencies: ['watcher'] },
      }),
    )

    it('no job, and no service that needs its host', async () => {
      const output = await bench.expect('clone shop copy')
      matchSnapshot(output.split('\n').filter((line) => line.includes('Leave out')))
      assert.deepEqual(site.running('copy'), ['db', 'web', 'worker'])
      assert.equal(site.containersOf('copy').length, 3)
    })

    it('only the named services and their dependencies', async () => {
      matchSnapshot(await bench.expect('clone shop copy probe', 1))
      matchSnapshot(await bench.expect('clone shop copy wbe', 1))
      await bench.expect('clone shop copy web')
      assert.deepEqual(site.running('copy'), ['db', 'web'])
    })
  })

  it("joins the network of the clone's own container", async () => {
    await site.deploy({ db: { ...shop.db, host: 'host1' } })
    const network_mode = `container:${site.container('shop', 'db').Id}`
    await bench.apply({ ...bench.file, exporter: { host: 'host1', keys: { network_mode } } })
    await bench.expect('clone shop copy exporter --host host1')
    assert.deepEqual(site.running('copy'), ['db', 'exporter'])
    assert.equal(site.container('copy', 'exporter').hostConfig.NetworkMode, 'container:copy-db-1')
  })

  it('stays for its logs if a service does not start', async () => {
    await site.deploy()
    bench.program = (service, container) => void (service === 'db' && container.exit(1))
    assertMentions(await bench.expect('clone shop copy', 1), 'copy-db-1', 'docker rollcall compose -p copy logs')
    assert.equal(site.data('copy'), 'saved saved')
  })

  describe('needs a host', () => {
    beforeEach(() => site.deploy())

    it('with disk space', async () => {
      const at = await backUp()
      Object.assign(bench.space, { host1: 1, host2: 1, host3: 1 })
      matchSnapshot(shown(await bench.expect(`clone shop copy --at ${at}`, 1)))
      assert.deepEqual(await site.tracesOf('copy'), [])
      delete bench.space.host3
      await bench.expect(`clone shop copy --at ${at}`)
      assert.equal(site.hostOf(site.container('copy', 'db')), 'host3')
    })

    it('with as much free memory as production uses', async () => {
      const Containers = [{ Project: 'shop', Service: 'db', Running: true, Memory: 2 * gib, Volumes: [] }]
      bench.agent.node.api.resources.of = async (host) =>
        ({
          Memory: (host === 'host3' ? 1 : 7) * gib,
          MemoryTotal: 8 * gib,
          Disks: [],
          Containers,
        }) as never as HostResources
      matchSnapshot((await bench.expect('clone shop copy --host host2', 1)).replace(/^Backing up.*\n/gm, ''))
      assertMentions(await bench.expect('clone shop copy'), 'as copy on host3', /Memory: about 2\b.* 7\b/)
    })

    it('that has been upgraded', async () => {
      const helperOn = bench.helperOn.bind(bench)
      bench.helperOn = (host) => {
        const client = helperOn(host)
        const feed = client.feed.bind(client) as (...args: unknown[]) => Promise<never>
        client.feed = (frames, name, ...args) =>
          feed(frames, host !== 'host3' && /Clone|spareSpace/.test(name) ? `missing ${name}` : name, ...args)
        return client
      }
      assertMentions(await bench.expect('clone shop copy --host host2', 1), 'host2', 'docker rollcall host upgrade')
      await bench.expect('clone shop copy')
      assert.equal(site.hostOf(site.container('copy', 'db')), 'host3')
      assert.equal(site.data('copy'), 'saved saved')
    })
  })

  describe('refuses the name', () => {
    beforeEach(() => site.deploy())

    it('of another project, even after down', async () => {
      await site.inCheckout('blog', 'compose up -d')
      site.store('blog', 'posts')
      matchSnapshot(await bench.expect('clone shop blog', 1))
      await site.inCheckout('blog', 'compose down')
      assertMentions(await bench.expect('clone shop blog', 1), 'another project')
      matchSnapshot(await bench.expect('clone --replace --yes shop blog', 1))
      await site.inCheckout('blog', 'compose up -d')
      assert.equal(site.data('blog'), 'posts posts')
    })

    it('of a project of plain Compose, and does not adopt that project', async () => {
      const labels = { 'com.docker.compose.project': 'legacy' }
      bench.engineOf('host3').create('legacy-web-1', composeRequest('web', { labels }))
      await bench.expect('clone shop legacy', 1)
      assert.deepEqual(await site.tracesOf('legacy'), ['container legacy-web-1'])
    })

    it('of a clone', async () => {
      await bench.expect('clone shop copy')
      matchSnapshot(await bench.expect('clone shop copy', 1))
      assert.deepEqual(site.running('copy'), ['db', 'web'])
    })

    it('under which a host has a volume or a directory, and keeps that data', async () => {
      bench.engineOf('host3').createVolume({ Name: 'copy_rows' })
      assertMentions(await bench.expect('clone shop copy', 1), 'copy_rows')
      assert.ok(bench.engineOf('host3').volumes.has('copy_rows'))
      const directory = `${bench.rootOf('host2')}/var/lib/rollcall-projects/old`
      put(directory, { 'files/uploads/file': 'forgotten' })
      assertMentions(await bench.expect('clone shop old --host host2', 1), '/var/lib/rollcall-projects/old')
      assert.equal(fs.readFileSync(`${directory}/files/uploads/file`, 'utf8'), 'forgotten')
    })
  })

  it('explains bad input, and leaves nothing', async () => {
    bench.settings = undefined
    await site.deploy()
    const lines = [
      'clone shop',
      'clone shop shop',
      'clone shop ../copy',
      'clone shpo copy',
      'clone shop copy',
      'clone shop copy --at tuesday',
      'clone shop copy --host host9',
      'clone shop copy --publish web',
      'clone shop copy --publish web:70000',
      'clone shop copy --set-aside',
      'clone --replace --host host1 shop copy',
      'clone --end-isolation shop copy',
      'clone --end-isolation shop',
    ]
    const errors: Record<string, string> = {}
    for (const line of lines) errors[line] = await bench.expect(line, 1)
    matchSnapshot(errors)
    assert.deepEqual(await site.tracesOf('copy'), [])
  })

  describe('with --set-aside', () => {
    it('has the data that a restore has replaced, and leaves that data in place', async () => {
      await site.deploy()
      await backUp()
      site.store('shop', 'replaced')
      await bench.expect('restore --yes shop')
      matchSnapshot(shown(await bench.expect('clone shop copy --set-aside')))
      assert.equal(site.data('copy'), 'replaced replaced')
      site.store('copy', 'changed')
      await bench.expect('compose -p copy down -v')
      await bench.expect('clone shop copy --set-aside')
      assert.equal(site.data('copy'), 'replaced replaced')
      assert.equal(site.data('shop'), 'saved saved')
    })

    for (const isEmptied of [false, true])
      it(`has an absolute path beside the project's directory${isEmptied ? ' from a backup, if the path was empty' : ''}`, async () => {
        put(bench.directory, { code: 'deployed' })
        await site.deploy({ web: { volumes: ['.:/app', '/srv/media:/media'] } })
        await backUp()
        site.store('shop', 'replaced')
        if (isEmptied) fs.rmSync(bench.pathOf('web', '/media/file'))
        await bench.expect('restore --yes shop')
        await bench.expect('clone shop copy --set-aside')
        assert.equal(site.read('copy', 'web', '/app/file'), 'replaced')
        assert.equal(site.read('copy', 'web', '/media/file'), isEmptied ? 'saved' : 'replaced')
      })

    it('has the writes that a takeover has lost', async () => {
      bench.settings = { failover: true, 'takeover-after': '20s', backup: '2m' }
      await bench.protect()
      bench.cutPower('host1')
      await bench.untilRoles('host2 host1 unarmed')
      assertMentions(await bench.expect('clone shop copy --set-aside', 1), 'when it returns')
      await bench.boot('host1')
      await bench.pass(5)
      await bench.advance(60_000)
      await bench.expect('clone shop copy --set-aside')
      assert.equal(site.read('copy', 'db', '/rows/file'), 'later')
      assert.equal(site.read('copy', 'worker', '/files/file'), 'later')
      assert.equal(bench.stored, 'saved saved')
    })
  })
})
