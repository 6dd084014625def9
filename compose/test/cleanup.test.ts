/** Old images, old data and logs, on doubles. `scripts/soak.sh month` has real hosts and builds. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { text } from 'node:stream/consumers'
import { mock } from 'node:test'
import { assertMentions } from '../../test/mentions.ts'
import type { HostName } from './backup-bench.ts'
import { builtId } from './image-store.ts'
import { ProjectBench } from './project-bench.ts'
import type { ServiceEntry } from './project-file.ts'

describe('cleanup', function () {
  this.timeout(60_000)
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  const versions = (): string =>
    [1, 2, 3, 4, 5, 6, 7, 8, 9]
      .filter((each) => bench.engines.some(({ images }) => images?.find(`app:${each}`)))
      .join('')
  const pullOf = (version: number) => ({ method: 'POST', path: `/images/create?fromImage=app&tag=${version}` })

  async function deploy(first: number, last: number, web: ServiceEntry = {}): Promise<void> {
    for (let version = first; version <= last; version++)
      await bench.apply({ web: { image: `app:${version}`, ...web } })
  }

  it('removes old images, except those of the user, of a container and of the revisions', async () => {
    bench.settings = { 'prune-images': true }
    const engine = bench.engineOf('host1')
    await engine.engine(false).stream(pullOf(1)).then(text)
    for (const version of [1, 9]) await bench.command((client) => client.stream(pullOf(version)).then(text))
    await deploy(1, 3)
    engine.create('mine', { Image: 'app:2', Labels: {}, HostConfig: {} })
    await deploy(4, 8)
    assert.equal(versions(), '12456789')
    assert.equal(await bench.agent.client.kv.text('rollcall/deploy/images/app:3'), undefined)
  })

  it('keeps the image that has written the data of a backup, and all images while a host is down', async () => {
    bench.settings = { 'prune-images': true }
    await deploy(1, 1, { volumes: ['rows:/rows'], backup: '1h' })
    bench.writeFile('web', '/rows/file', 'row')
    await bench.expect('backup now shop')
    await deploy(2, 6, { backup: 'off' })
    bench.cutPower('host3')
    await deploy(7, 7)
    assert.equal(versions(), '1234567')
    await bench.boot('host3')
    await deploy(8, 8)
    assert.equal(versions(), '145678')
  })

  it('keeps the image of each service that shares the data of a backup', async () => {
    bench.settings = { 'prune-images': true, backup: '1h' }
    const shared = { volumes: ['rows:/rows'] }
    await bench.apply({ front: { image: 'app:9', ...shared }, web: { image: 'app:1', ...shared } })
    bench.writeFile('web', '/rows/file', 'row')
    await bench.expect('backup now shop')
    for (let version = 2; version <= 7; version++)
      await bench.apply({ ...bench.file, web: { image: `app:${version}`, ...shared } })
    assert.match(versions(), /^1/)
  })

  it('leaves images to `prune` without the setting, and keeps an image that another project has recorded', async () => {
    await deploy(1, 7)
    const key = 'rollcall/deploy/images/app:2'
    const record = JSON.parse((await bench.agent.client.kv.text(key))!)
    record.projects.push({ ...record.projects[0], name: 'staging' })
    await bench.agent.put(key, JSON.stringify(record))
    assertMentions(await bench.expect('prune --dry-run --yes shop'), 'app:1', 'host1', '0 kB')
    assert.equal(versions(), '1234567')
    await bench.expect('prune --yes shop')
    assert.equal(versions(), '234567')
    await bench.expect('prune --yes')
    assert.equal(versions(), '34567')
  })

  describe('of the versions of one name', () => {
    const buildOf = (version: number) => ({ method: 'POST', path: `/build?t=site:latest&remote=${version}` })
    const build = (version: number) => bench.command((client) => client.stream(buildOf(version)).then(text))
    const builtOn = (host: HostName): string =>
      [1, 2, 3, 4, 5, 6, 7, 8, 9].filter((each) => bench.engineOf(host).images?.find(builtId(`${each}`))).join('')

    /** host1 builds. */
    async function release(first: number, last: number, web: ServiceEntry = {}): Promise<void> {
      for (let version = first; version <= last; version++) {
        await build(version)
        await bench.apply({ web: { image: 'site:latest', host: 'host2', labels: { version: `${version}` }, ...web } })
      }
    }

    it('leaves the host that builds with the versions of the revisions', async () => {
      bench.settings = { 'prune-images': true }
      await release(1, 7)
      assert.equal(builtOn('host2'), '34567')
      assert.equal(builtOn('host1'), '34567')
    })

    it('leaves the versions to `prune` without the setting, including a build that was never deployed', async () => {
      await release(1, 6)
      for (const version of [7, 8]) await build(version)
      assertMentions(await bench.expect('prune --dry-run'), 'site:latest', builtId('1').slice(7, 19), 'host1')
      assert.equal(builtOn('host1'), '12345678')
      await bench.expect('prune --yes --images')
      assert.equal(builtOn('host1'), '234568')
      await bench.expect('compose down --volumes')
      await bench.expect('prune --yes')
      assert.deepEqual([builtOn('host1'), builtOn('host2')], ['', ''])
    })

    it("keeps the user's own build, and a version with a container or a second name", async () => {
      const engine = bench.engineOf('host1')
      await release(1, 8)
      await engine.engine(false).stream({ method: 'POST', path: '/build?t=other:1&remote=9' }).then(text)
      await engine.engine(false).call('POST', `/images/${builtId('2')}/tag?repo=other&tag=1`)
      engine.create('mine', { Image: builtId('1'), Labels: {}, HostConfig: {} })
      await bench.expect('prune --yes')
      assert.equal(builtOn('host1'), '12456789')
      await engine.engine(false).call('DELETE', '/containers/mine')
      await bench.expect('prune --yes')
      assert.equal(builtOn('host1'), '2456789')
    })

    it('keeps the version that has written the data of a backup', async () => {
      bench.settings = { 'prune-images': true }
      const data = { volumes: ['rows:/rows'], backup: '1h' }
      // The host that receives the backups follows the revisions.
      await bench.expect('drain host1')
      await release(1, 1, data)
      bench.writeFile('web', '/rows/file', 'row')
      await bench.expect('backup now shop')
      await release(2, 7, { backup: 'off' })
      assert.equal(builtOn('host1'), '134567')
    })

    it('keeps a former version that is also known by its digest', async () => {
      await bench.command((client) => client.stream(pullOf(1)).then(text))
      const [digest = ''] = bench.engineOf('host1').images!.find('app:1')!.RepoDigests
      const requests = [`/images/create?fromImage=${digest}`, '/build?t=app:1&remote=1', '/build?t=app:1&remote=2']
      for (const path of requests) await bench.command((client) => client.stream({ method: 'POST', path }).then(text))
      await bench.apply({ web: { host: 'host2' } })
      await bench.expect('prune --yes')
      assert.equal(builtOn('host1'), '2')
      assert.ok(bench.engineOf('host1').images?.find(digest))
    })

    it('clears a host that the service has left', async () => {
      bench.settings = { 'prune-images': true }
      await release(1, 1, { host: 'host3' })
      await release(2, 5)
      assert.equal(builtOn('host3'), '1')
      await release(6, 6)
      assert.equal(builtOn('host3'), '')
    })
  })

  it('deletes the data that a move has set aside, unless a container uses that data or a host is down', async () => {
    await bench.apply({ db: { volumes: ['rows:/rows', './data/pages:/pages', '/srv/mail:/mail'] } })
    bench.write('host1', 'row')
    await bench.expect('move --yes shop db host2')
    const oldCopies = (): string[] =>
      fs
        .readdirSync(bench.rootOf('host1'), { recursive: true, encoding: 'utf8' })
        .filter((path) => /rollcall-moved[^/]+$/.test(path))
    bench.cutPower('host2')
    assertMentions(await bench.expect('prune --yes', 1), 'host2')
    await bench.boot('host2')
    await bench.expect('prune --yes --images')
    assert.equal(oldCopies().length, 3)
    const mail = oldCopies().find((path) => path.startsWith('srv/'))
    bench
      .engineOf('host1')
      .create('rescue', { Image: 'app:1', Labels: {}, HostConfig: { Binds: [`/${mail}/file:/file`] } })
    await bench.expect('prune --yes')
    assert.deepEqual([oldCopies(), bench.contents('host2')], [[mail], ['row', 'row', 'row']])
  })

  it('names a volume that its service no longer mounts in a drain', async () => {
    await bench.apply({ db: { volumes: ['rows:/rows'] } })
    await bench.apply({ db: {} })
    for (const _ of ['moves the container', 'finds no container'])
      assertMentions(await bench.expect('drain host1', 3), 'volume rm shop_rows')
  })

  it('follows no link in /proc, which the helper may not read', async () => {
    await deploy(1, 1)
    fs.mkdirSync(`${bench.rootOf('host2')}/proc/1/ns`, { recursive: true })
    fs.symlinkSync('net:[1]', `${bench.rootOf('host2')}/proc/1/ns/net`)
    bench
      .engineOf('host2')
      .create('fence', { Image: 'app:1', Labels: {}, HostConfig: { Binds: ['/proc/1/ns/net:/net'] } })
    const { readlinkSync } = fs
    const denial = mock.method(fs, 'readlinkSync', (...args: Parameters<typeof readlinkSync>) => {
      if (`${args[0]}`.endsWith('/ns/net')) throw Object.assign(new Error('permission denied'), { code: 'EACCES' })
      return readlinkSync(...args)
    })
    syncBuiltinESMExports()
    await bench.expect('prune --yes').finally(() => {
      denial.mock.restore()
      syncBuiltinESMExports()
    })
  })

  it('deletes backups and the last image only after the project and its data have been removed', async () => {
    await bench.apply({ db: { volumes: ['rows:/rows'], backup: '1h' } })
    bench.write('host1', 'row')
    await bench.expect('backup now shop')
    await bench.expect('compose down')
    assertMentions(await bench.expect('prune --yes'), 'nothing')
    await bench.expect('compose down --volumes')
    assertMentions(await bench.expect('prune --yes'), 'shop.db', 'last copy', '--allow-data-loss')
    assert.deepEqual(fs.readdirSync(bench.contextOf('host2').files.repositories), ['shop.db'])
    await bench.expect('prune --yes --allow-data-loss')
    assert.deepEqual(fs.readdirSync(bench.contextOf('host2').files.repositories), [])
    await bench.expect('prune --yes')
    assert.equal(versions(), '')
  })

  it('rotates the logs of new containers, unless the daemon or the service has a setting', async () => {
    const daemons = [{ Type: 'json-file' }, { Type: 'json-file', Config: { 'max-size': '1g' } }, { Type: 'journald' }]
    await bench.apply({ old: { host: 'host1' } })
    for (const [at, engine] of bench.engines.entries()) engine.logging = daemons[at]
    await bench.apply({ ...bench.file, a: { host: 'host1' }, b: { host: 'host2' }, c: { host: 'host3' } })
    await bench.up('own', {
      host: 'host1',
      hostConfig: { LogConfig: { Type: 'json-file' } },
      config: { Image: 'app:1' },
    })
    assert.deepEqual(
      ['old', 'a', 'b', 'c', 'own'].map((service) => bench.find(service)!.container.hostConfig.LogConfig),
      [
        undefined,
        { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '3' } },
        daemons[1],
        daemons[2],
        { Type: 'json-file' },
      ],
    )
  })

  it('explains invalid settings', async () => {
    bench.settings = { 'prune-images': 'weekly', 'max-build-cache': 5 }
    assertMentions(await bench.apply({ web: {} }, 1), '"weekly"', '5GB')
  })
})
