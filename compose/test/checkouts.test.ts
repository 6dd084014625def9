import assert from 'node:assert/strict'
import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put } from './file-site.ts'
import { composeRequest, type ProxyBench, project, type Service, useBench } from './proxy-bench.ts'

describe('a project with several directories', () => {
  const hostData = `/var/lib/rollcall-projects/${project}/files/data`
  let bench: ProxyBench
  let base: string
  useBench((each) => {
    bench = each
  })
  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'checkouts-'))
    put(base, { 'shop/pw.txt': 'secret', 'other/': '' })
  })
  afterEach(() => rmSync(base, { recursive: true }))

  const shown = (text: unknown) => matchSnapshot(String(text).replaceAll(base, '/home'))
  /** Deploys a service from a directory, with mounts that are relative to the directory. */
  function up(
    folder: string,
    service: string,
    mounts: string[],
    { name = project, model, ...more }: Service & { name?: string; model?: Partial<ComposeProject> } = {},
  ) {
    const directory = join(base, folder)
    const labels = { 'com.docker.compose.project': name, ...more.labels }
    const settings = { ...more, directory, labels, binds: mounts.map((mount) => join(directory, mount)) }
    bench.log.length = bench.fileCalls.length = 0
    return bench.command((client, { deployments }) => {
      deployments.announcement = { project: { name, services: {}, ...model }, directory, hosts: {} }
      return client.up(service, settings, `${name}-${service}-${folder}`)
    })
  }

  it('refreshes only the files of the service that a command affects', async () => {
    await up('shop', 'app', ['pw.txt:/pw:ro'])
    await up('other', 'web', ['web.conf:/web.conf:ro'])
    assert.deepEqual(bench.fileCalls, ['copy to host1: web.conf'])
    assertMentions(bench.log.join(), 'web.conf', 'empty directory')
  })

  it('lists and removes a copy that the replacement of a container no longer mounts', async () => {
    await up('shop', 'app', ['pw.txt:/pw:ro'])
    await bench.command(async (client) => {
      await client.up('app', {}, 'replacement')
      await client.call('DELETE', `/containers/${project}-app-shop?force=1`)
    })
    assert.equal(bench.fileCalls.at(-1), 'clean host1')
    assertMentions(bench.log.join(), 'removed', 'host1', 'pw.txt')
  })

  for (const [folder, copies] of [
    ['shop', ['copy to host1: pw.txt']],
    ['other', []],
  ] as const)
    it(`makes ${copies.length} copies when a container of shop is started in the directory ${folder}`, async () => {
      await up('shop', 'app', ['pw.txt:/pw:ro'])
      bench.fileCalls.length = 0
      await bench.command((client, { deployments }) => {
        deployments.announcement!.directory = join(base, folder)
        return client.call('POST', `/containers/${project}-app-shop/start`)
      })
      assert.deepEqual(bench.fileCalls, copies)
    })

  it('refuses a missing source that Docker would not create', async () => {
    const Mounts = [{ Type: 'bind', Source: join(base, 'other/pw.txt'), Target: '/pw', ReadOnly: true }]
    await assert.rejects(up('other', 'app', [], { hostConfig: { Mounts } }), shown)
    assert.deepEqual([bench.fileCalls, bench.listing()], [[], []])
  })

  it('gives no host an empty directory for a missing source whose copy another host uses', async () => {
    await up('shop', 'app', ['pw.txt:/pw:ro'])
    bench.engines[0].paths.add(hostData.replace(/data$/, 'pw.txt'))
    put(base, { 'shop/pw.txt': null })
    await assert.rejects(up('shop', 'web', ['pw.txt:/pw:ro'], { host: 'host2' }), shown)
    await up('shop', 'web', ['pw.txt:/pw:ro'], { host: 'host1' })
  })

  it('does not replace the files of an adopted container with a missing source', async () => {
    bench.engines[1].create(
      'app',
      composeRequest('app', { directory: '/opt/shop', binds: ['/opt/shop/certs:/certs:ro'] }),
    )
    bench.engines[1].paths.add('/opt/shop/certs')
    await assert.rejects(up('other', 'app', ['certs:/certs:ro']), mentioning('/opt/shop/certs', 'host2'))
  })

  it('warns about a read-only source that has only a hidden file', async () => {
    put(base, { 'other/certs/.gitkeep': '' })
    await up('other', 'app', ['certs:/certs:ro'])
    shown(bench.log)
  })

  it('does not replace adopted data with an empty directory when its mount becomes read-only', async () => {
    const engine = bench.engines[1]
    engine.start(engine.create('db', composeRequest('db', { directory: '/opt/shop', binds: ['/opt/shop/data:/data'] })))
    await bench.down()
    await up('shop', 'db', ['data:/data'])
    await assert.rejects(up('other', 'db', ['data:/data:ro']), mentioning('/opt/shop/data', 'host2'))
  })

  it('keeps a deployed secret when another checkout runs a job with that secret', async () => {
    await up('shop', 'app', ['pw.txt:/pw:ro'])
    put(base, { 'other/pw.txt': 'test' })
    const model = {
      services: { app: {}, job: { secrets: [{ source: 'pw' }] } },
      secrets: { pw: { file: join(base, 'other/pw.txt') } },
    }
    await up('other', 'job', ['pw.txt:/pw:ro'], { model, labels: { 'com.docker.compose.oneoff': 'True' } })
    assert.deepEqual(bench.fileCalls, [])
  })

  for (const mount of ['certs', 'certs/key'])
    it(`keeps a deployed directory when another checkout runs a job that mounts ${mount}`, async () => {
      put(base, { 'shop/certs/key': 'real', 'other/certs/key': 'test', 'other/job.sh': '' })
      await up('shop', 'app', ['certs:/certs:ro'])
      bench.engines[0].paths.add(hostData.replace(/data$/, 'certs/key'))
      await up('other', 'job', [`${mount}:/in:ro`, 'job.sh:/job.sh:ro'], {
        model: { services: { app: {}, job: {} } },
        labels: { 'com.docker.compose.oneoff': 'True' },
      })
      assert.deepEqual(bench.fileCalls, ['copy to host1: job.sh'])
      shown(bench.log)
    })

  it('lists the copies that down removes', async () => {
    await up('shop', 'app', ['pw.txt:/pw:ro'])
    await bench.down()
    assertMentions(bench.log.join(), 'removed', 'host1', 'pw.txt')
  })

  for (const source of ['/opt/shop/data', '/srv/data'])
    it(`refuses to replace a running container whose ${source} was renamed`, async () => {
      const engine = bench.engines[0]
      const settings = { directory: '/opt/shop', binds: [`${source}:/data`] }
      engine.start(engine.create('db', composeRequest('db', settings)))
      engine.paths.delete(source)
      await assert.rejects(bench.up('db', settings), shown)
      assert.deepEqual([bench.fileCalls, bench.hostsOf('db')], [[], ['host1']])
    })

  it("protects the mounts of other services, but not a service's own former mounts", async () => {
    await up('shop', 'app', ['conf/app.yml:/app.yml:ro'])
    await up('shop', 'web', ['conf/web.yml:/web.yml:ro'])
    const protectedPaths: unknown[] = []
    await bench.command((client, { files }) => {
      files.synchronize = async (_host, { mountsInUse }) => {
        protectedPaths.push(mountsInUse?.map(({ path }) => path))
        return []
      }
      return client.up('app', { binds: ['/home/shop/conf:/conf:ro'] })
    })
    assert.deepEqual(protectedPaths, [['conf/web.yml']])
  })

  it('sends its warnings to a client of the context', async () => {
    const request = composeRequest('app', { directory: base, binds: [`${base}/certs:/certs:ro`] })
    const created = await bench.command(
      (client) => client.call<{ Warnings: string[] }>('POST', '/containers/create', request),
      { isAnnounced: false },
    )
    assertMentions(String(created.Warnings), `${base}/certs`)
  })

  it('refuses a container if only another host has its read-only path', async () => {
    bench.engines[0].paths.add('/srv/ca.pem')
    const creation = bench.up('web', { host: 'host2', binds: ['/srv/ca.pem:/ca.pem:ro'] })
    await assert.rejects(creation, mentioning('/srv/ca.pem', 'host2'))
  })

  it('says where a one-off container writes', async () => {
    await up('shop', 'db', ['backup:/backup'], { host: 'host2', labels: { 'com.docker.compose.oneoff': 'True' } })
    shown(bench.log)
  })

  describe('and ./data on host2', () => {
    beforeEach(() => up('shop', 'db', ['data:/data'], { host: 'host2' }))

    it('refuses to start empty after its directory was renamed, and starts under its old name', async () => {
      await bench.down()
      renameSync(join(base, 'shop'), join(base, 'store'))
      await assert.rejects(up('store', 'db', ['data:/data'], { name: 'store' }), shown)
      assert.deepEqual(bench.listing(), [])
      await up('store', 'db', ['data:/data'])
      assert.deepEqual([bench.hostsOf('db'), bench.log], [['host2'], []])
    })

    it('refuses after a rename also if a teammate has deployed last', async () => {
      await up('other', 'db', ['data:/data'])
      await bench.down()
      renameSync(join(base, 'shop'), join(base, 'store'))
      await assert.rejects(
        up('store', 'db', ['data:/data'], { name: 'store' }),
        mentioning(join(base, 'shop'), hostData),
      )
    })

    it('names every project that a new clone may belong to', async () => {
      put(base, { 'blog/': '' })
      await up('blog', 'db', ['data:/data'], { name: 'blog' })
      await bench.down()
      await up('other', 'db', ['data:/data'], { name: 'other' })
      assertMentions(bench.log.join(), hostData, '/var/lib/rollcall-projects/blog/files/data')
      shown(bench.log)
    })

    it('warns when it starts empty from a clone with another name', async () => {
      await bench.down()
      await up('other', 'db', ['data:/data'], { name: 'other' })
      shown(bench.log)
    })

    it('warns when the same services run under another name from a directory that is gone', async () => {
      put(base, { shop: null })
      await up('other', 'db', ['data:/data'], { name: 'other' })
      assertMentions(bench.log.join(), hostData, 'host2')
    })

    it('does not warn about an unrelated project while its containers exist', async () => {
      await up('other', 'db', ['data:/data'], { name: 'other' })
      assert.deepEqual(bench.log, [])
    })

    it('warns when its directory is deployed under a second name', async () => {
      await up('shop', 'db', ['data:/data'], { name: 'staging' })
      assertMentions(bench.log.join(), hostData, 'host2')
    })

    it('lets another project mount the data only by its path on the host', async () => {
      await assert.rejects(up('other', 'job', ['../shop/data:/data:ro'], { name: 'backup' }), shown)
      await up('other', 'job', [`${'../'.repeat(20)}${hostData}:/data:ro`], { name: 'backup', host: 'host2' })
      assert.deepEqual(bench.log, [])
    })

    it('does not share the data with another project of the same name', async () => {
      await assert.rejects(up('other', 'wiki', ['data:/data']), shown)
      const model = {
        services: { wiki: { volumes: [{ type: 'bind', source: join(base, 'other/data'), target: '/data' }] } },
      }
      await assert.rejects(up('other', 'cache', [], { model }), mentioning('wiki', hostData))
      assert.deepEqual(bench.fileCalls, [])
    })

    it('says where the data is when another directory deploys the same service', async () => {
      await up('other', 'db', ['data:/data'])
      shown(bench.log)
    })

    it('mounts no directory that only the record names', async () => {
      await bench.down()
      const key = `rollcall/deploy/projects/${project}`
      const record = await bench.agent.json<object>(`/v1/kv/${key}?raw`)
      await bench.agent.put(key, JSON.stringify({ ...record, adoptedDirectories: { host2: '/srv/other' } }))
      bench.engines[1].paths.add('/srv/other/data')
      await assert.rejects(up('shop', 'db', ['data:/data']), shown)
      assert.deepEqual([bench.fileCalls, bench.listing()], [[], []])
    })
  })

  it('keeps a database on an external disk on its host', async () => {
    const binds = ['/run/media/ann/disk/pg:/data']
    await bench.up('db', { binds, host: 'host2' })
    await bench.down()
    await assert.rejects(bench.up('db', { binds, host: 'host3' }), mentioning('/run/media/ann/disk/pg', 'host2'))
  })

  it('keeps the port of a renamed service on its host', async () => {
    const web = bench.engines[1].create('web', composeRequest('web', {}))
    web.Ports = [{ PrivatePort: 80, PublicPort: 8081, Type: 'tcp' }]
    await bench.down()
    await bench.up('proxy', { hostConfig: { PortBindings: { '80/tcp': [{ HostPort: '8081' }] } } })
    assert.deepEqual(bench.hostsOf('proxy'), ['host2'])
  })
})
