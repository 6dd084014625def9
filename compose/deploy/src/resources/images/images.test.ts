import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import type { Engine } from 'rollcall-core/engine/engine'
import { Hosts } from 'rollcall-core/engine/hosts'
import { emptyProjectRecord } from 'rollcall-core/model/project-record'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { engineFor, ImageHost, image } from '../../../../test/image-host.ts'
import { memoryKeys } from '../../../../test/memory-keys.ts'
import { createProxy } from '../../proxy/proxy.ts'
import type { Records } from '../../store/records.ts'
import { CopyProgress } from '../copy-progress.ts'
import { composeImageLabel, type ImageUse } from './image-uses.ts'
import { Images } from './images.ts'
import { disagreementOf, plannedVersion } from './project-images.ts'
import { hostsWithOwnImage } from './version-choice.ts'
import type { ImageDetails } from './versions.ts'

describe('images of a cluster', () => {
  let host1: ImageHost, host2: ImageHost, host3: ImageHost
  let hosts: Hosts
  let images: Images
  let client: Engine
  let log: string[]
  let keys: Map<string, string>
  const key = 'rollcall/deploy/images/app:latest'
  const auth = btoa('{"username":"ann","password":"secret"}')
  const pulled = (version: number) => image(version, { RepoDigests: [`app@sha256:d${version}`] })

  beforeEach(() => {
    ;[host1, host2, host3] = [new ImageHost('host1'), new ImageHost('host2'), new ImageHost('host3')]
    hosts = new Hosts([host1, host2, host3])
    log = []
    keys = new Map()
    const cluster = { hosts, registry: memoryKeys(keys), log: (line: string) => void log.push(line), close() {} }
    const { server, context } = createProxy(cluster)
    images = context.images = new Images(cluster, { write() {} })
    client = engineFor('proxy', server)
  })
  afterEach(() => {
    client.disconnect()
    hosts.close()
  })

  const post = async (path: string, body?: object) =>
    text(await client.stream({ method: 'POST', path, body, headers: { 'x-registry-auth': auth } }))

  /** Returns the version that the new container runs. */
  async function up(host: ImageHost, project = 'shop'): Promise<number> {
    await images.versions.recordProject(project)
    await images.provide(host, 'app', { project, hosts: [host.name] })
    host.run(project)
    return Number(host.find()?.RootFS.Layers?.[0])
  }

  function runPlain(host: ImageHost, details: ImageDetails, project = 'shop'): void {
    host.store(details)
    host.run(project)
  }

  async function planned(record = emptyProjectRecord()) {
    const records = { projects: async () => new Map([['shop', record]]) } as Records
    const facts = await images.versions.facts('app')
    const project = { name: 'shop', services: { db: { image: 'app' } } }
    return disagreementOf(facts, await plannedVersion(records, facts, { project, hosts: { db: ['host2'] } }), 'shop')
  }

  it('keep their version on adoption, and after a pull on an unrelated host', async () => {
    runPlain(host2, pulled(15))
    host1.store(pulled(15))
    assert.equal(await planned(), undefined)
    host3.store(pulled(17))
    matchSnapshot(await planned())
    assert.equal(await up(host2), 15)
    host1.store(pulled(18))
    assert.equal(await up(host2), 15)
  })

  it('say that containers change their version after a build', async () => {
    runPlain(host2, image(2))
    await post('/build?t=app')
    matchSnapshot(await planned())
  })

  it('are missing if only a leftover remains after down and a prune', async () => {
    runPlain(host2, image(2))
    host1.store(image(1))
    await images.versions.recordProject('shop')
    Object.assign(host2, { containers: [], images: [] })
    assert.equal(await images.inspect('app'), undefined)
    await assert.rejects(up(host2), matchSnapshot)
  })

  it('are not taken from another host for a project that went down without a record of its version', async () => {
    host1.store(pulled(1))
    assert.equal(await planned(), undefined)
    matchSnapshot(
      await planned({
        ...emptyProjectRecord(),
        services: { db: { replicas: { 1: 'host2' }, volumes: [], paths: {} } },
      }),
    )
  })

  for (const isRecorded of [true, false]) {
    it(`follow an update on one of the project's hosts, ${isRecorded ? 'with' : 'without'} a record`, async () => {
      for (const host of [host2, host3]) runPlain(host, image(2))
      if (isRecorded) await images.versions.recordProject('shop')
      runPlain(host2, image(1))
      assert.deepEqual([await up(host3), await up(host2)], [1, 1])
    })
  }

  it('follow a build on the connected host', async () => {
    for (const version of [1, 2, 1]) {
      host1.store(image(version))
      assert.equal(await up(host2), version)
    }
  })

  for (const path of [
    '/build?t=app',
    '/images/create?fromImage=app&tag=latest',
    '/images/sha256:v1/tag?repo=app&tag=latest',
    '/images/load',
  ]) {
    it(`return to an older version after ${path}`, async () => {
      host1.store(image(1))
      runPlain(host2, image(2))
      await post(path, path.endsWith('load') ? host1.find() : undefined)
      assert.equal(await up(host2), 1)
    })
  }

  for (const path of ['/build?t=app', '/images/load'])
    for (const isOwn of [true, false])
      it(`${isOwn ? 'stay with the user who had made them before' : 'count as brought after'} ${path}`, async () => {
        if (isOwn) host1.store(image(1))
        for (const _ of ['first', 'unchanged']) {
          await post(path, image(1, { RepoTags: ['app:latest'] }))
          assert.equal(hostsWithOwnImage(await images.versions.facts('app')).includes(host1), isOwn)
        }
      })

  it('keep their version after a failed build', async () => {
    host1.store(image(1))
    runPlain(host2, image(2))
    host1.failure = [200, { error: 'syntax error' }]
    assert.match(await post('/build?t=app'), /syntax error/)
    assert.equal(await up(host2), 2)
  })

  it("keep a project's version when another project brings another version to its host", async () => {
    runPlain(host2, image(15))
    runPlain(host3, image(17), 'wiki')
    await images.versions.recordProject('shop')
    host2.containers = []
    host3.store(image(18))
    await images.versions.assign('app', [host3], 'wiki')
    assert.deepEqual([await up(host2, 'wiki'), await up(host2), await up(host2, 'wiki')], [18, 15, 18])
  })

  it('leave the name to a project of plain Compose on the target host', async () => {
    runPlain(host2, image(15))
    runPlain(host3, image(17), 'wiki')
    for (const _ of ['move', 'up']) {
      await images.versions.recordProject('shop')
      const { name } = await images.provide(host3, 'app', { project: 'shop', hosts: ['host3'] })
      assert.deepEqual([host3.find(name)?.Id, host3.find()?.Id], ['sha256:v15', 'sha256:v17'])
    }
  })

  it("move in the container's version while an update is pending", async () => {
    runPlain(host2, image(2))
    await post('/build?t=app')
    const { name } = await images.provideVersion(host3, (await images.versions.facts('app')).uses[0] as ImageUse)
    assert.deepEqual([host3.find(name)?.Id, await up(host3)], ['sha256:v2', 1])
  })

  it('drop a pending update if its only host returns to the running version', async () => {
    runPlain(host2, image(1))
    host2.store(image(2))
    await images.versions.recordProject('shop')
    host2.containers = []
    host3.store(image(1), '')
    host3.run('shop', 'sha256:v1')
    host2.store(image(1))
    assert.equal(await up(host3), 1)
  })

  it('are not replaced by another image that a record names', async () => {
    runPlain(host2, pulled(1))
    host2.store(image(9), 'other')
    await up(host2)
    const record = JSON.parse(keys.get(key) ?? '')
    record.projects[0].version = ['sha256:v9']
    keys.set(key, JSON.stringify(record))
    await assert.rejects(up(host2), { status: 404 })
    assert.deepEqual(host2.changes, [])
  })

  it('refuse a damaged or newer record', async () => {
    for (const stored of ['{"format":1,"projects":[{}],"hosts":[]}', '{"format":2}']) {
      keys.set(key, stored)
      await assert.rejects(images.inspect('app'), matchSnapshot)
    }
  })

  for (const release of ['2.26.1', 'v5.5.1']) {
    it(`make Compose ${release} recreate only outdated containers, whatever their IDs`, async () => {
      const headers = { 'user-agent': `compose/${release}` }
      const call = {
        isFromCompose: true,
        query: '?filters={"label":["com.docker.compose.project=shop"]}',
        request: { headers },
      }
      const label = () => images.composeLabels.present(call, host2.containers)[0]?.Labels[composeImageLabel]
      const recreates = async () => {
        const earlyLabel = release === '2.26.1' ? label() : undefined
        const path = `/v1.51/images/app/json?future=1${earlyLabel ? '' : '&manifests=1'}`
        const { Id, Manifests } = JSON.parse(await text(await client.stream({ method: 'GET', path, headers })))
        assert.ok([...host1.paths, ...host2.paths].includes(path))
        return (Manifests?.[0].ID ?? Id) !== (earlyLabel ?? label())
      }
      const Manifests = [{ ID: 'sha256:manifest', Available: true, ImageData: { Platform: { architecture: 'amd64' } } }]
      host1.store(
        image(2, { Id: 'sha256:index', Manifests, Config: { Cmd: ['run'], Env: null, User: '', Image: 'x' } }),
      )
      runPlain(host2, image(2))
      for (const id of ['sha256:index', 'sha256:v2', 'sha256:lost', 'sha256:v1']) {
        Object.assign(host2.containers[0]?.Labels ?? {}, { [composeImageLabel]: id })
        assert.equal(await recreates(), false, id)
      }
      await post('/build?t=app')
      assert.equal(await recreates(), true)
    })
  }

  const blank = { Architecture: '', RootFS: {}, Config: {} }
  for (const [reason, first, second] of [
    ['only their configuration differs', {}, { Config: { Cmd: ['other'] } }],
    ['the engines cannot describe them', blank, blank],
  ] as const) {
    it(`differ if ${reason}`, async () => {
      host1.store(image(1, first))
      runPlain(host2, image(1, { ...second, Id: 'sha256:other' }))
      assert.equal((await images.inspect('app'))?.host, host2)
    })
  }

  it('are one version in several architectures', async () => {
    host1.store(image(1))
    runPlain(host2, { ...pulled(1), Id: 'sha256:arm', Architecture: 'arm64' })
    host3.store(pulled(1))
    await up(host1)
    assert.deepEqual(host1.changes, [])
  })

  it('are listed once, in the current version', async () => {
    for (const host of [host1, host2, host3]) host.store(image(host === host2 ? 1 : 2))
    assert.deepEqual(
      (await client.call<ImageDetails[]>('GET', '/images/json')).map(({ Id }) => Id),
      ['sha256:v2'],
    )
  })

  it('are copied once for concurrent and later calls', async () => {
    // The containerd store lists a digest for a built image.
    host1.store(image(2, { RepoDigests: ['app@sha256:v2'] }))
    host2.store(image(1))
    await Promise.all(['app', 'app:latest'].map((name) => images.provide(host2, name)))
    await images.provide(host2, 'app')
    assert.deepEqual(host2.changes, ['POST /images/load?quiet=1', 'POST /images/sha256:v2/tag?repo=app&tag=latest'])
    matchSnapshot(log)
  })

  it('report a load that fails, and try again', async () => {
    host1.store(image(1))
    host2.failure = [200, { errorDetail: { message: 'no space' } }]
    await assert.rejects(up(host2), /host2: no space/)
    host2.failure = undefined
    assert.equal(await up(host2), 1)
  })

  it('are not copied to another architecture', async () => {
    host1.store(image(1))
    host2.architecture = 'arm64'
    await assert.rejects(images.provide(host2, 'app'), matchSnapshot)
    assert.deepEqual([host2.changes, await images.architecturesOf('app')], [[], ['amd64']])
  })

  it("are pulled in the same version with the client's credentials, and copied if that fails", async () => {
    host1.next = host2.next = pulled(1)
    await post('/images/create?fromImage=docker.io/library/app&tag=latest')
    await images.provide(host2, 'app')
    assert.deepEqual(host2.changes, [
      `POST /images/create?fromImage=app@sha256:d1&platform= ${auth}`,
      'POST /images/app@sha256:d1/tag?repo=app&tag=latest',
    ])
    host3.failure = [500, { message: 'no route to the registry' }]
    for (const name of ['app@sha256:d1', 'app'])
      assert.equal(host3.find((await images.provide(host3, name)).name)?.Id, 'sha256:v1')
    matchSnapshot(log)
  })

  it('report the progress and the failure of a pull by host', async () => {
    const ids: unknown[] = []
    const request = { path: '/images/create?fromImage=app', headers: {} }
    const pull = () => images.delivery.pull([host2, host3], 'app', request, ({ id }) => ids.push(id))
    await pull()
    assert.deepEqual(ids.sort(), ['host2 layer', 'host3 layer'])
    host3.failure = [200, { error: 'no space' }]
    await assert.rejects(pull(), { message: 'host3: no space' })
    host3.failure = [404, { message: 'access denied' }]
    await assert.rejects(pull(), { status: 404, message: 'host3: access denied' })
  })

  it("are removed from each host, unless they are Rollcall's own", async () => {
    for (const host of [host1, host3]) for (const name of ['app', 'rollcall/registry']) host.store(image(1), name)
    await assert.rejects(images.remove('sha256:v', '', { project: '' }), matchSnapshot)
    for (const name of ['v1', 'docker.io/rollcall/registry'])
      await assert.rejects(client.call('DELETE', `/images/${name}`), { status: 409 })
    await client.call('DELETE', '/images/app')
    assert.deepEqual(
      [host1.changes, host2.changes, host3.changes, keys.has(key)],
      [['DELETE /images/app'], [], ['DELETE /images/app'], false],
    )
  })

  it('are removed nowhere while in use, and never in an unrelated version', async () => {
    host1.store(image(1))
    runPlain(host2, image(1))
    host3.store(image(2))
    await up(host2)
    await assert.rejects(client.call('DELETE', '/images/app'), { status: 409 })
    assert.deepEqual(host1.changes, [])
    host2.containers = []
    await client.call('DELETE', '/images/app')
    assert.deepEqual([host1.find(), host2.find(), host3.changes], [undefined, undefined, []])
    matchSnapshot(log)
  })

  it("are removed for a project only from that project's hosts", async () => {
    for (const host of [host1, host2]) host.store(image(1))
    await up(host2)
    host2.containers = []
    await images.remove('app', '/images/app', { project: 'shop' })
    assert.deepEqual([host1.changes, host2.find()], [[], undefined])
  })
})

describe('the progress of a copy', () => {
  for (const isTTY of [true, false]) {
    it(`is shown ${isTTY ? 'as a bar on a terminal' : 'as lines elsewhere'}`, async () => {
      const output: string[] = []
      const progress = new CopyProgress({ isTTY, write: (text) => output.push(text) }, (line) => output.push(line))
      await progress.track('app to host2', 1e9, async (advance) => [1e8, 5e8, 6e8].forEach(advance))
      matchSnapshot(output)
    })
  }
})
