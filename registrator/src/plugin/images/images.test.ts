import assert from 'node:assert/strict'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { duplexPair } from 'node:stream'
import { text } from 'node:stream/consumers'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import type { Cluster } from '../engines/cluster.ts'
import { Engine } from '../engines/engine.ts'
import { type Host, Hosts } from '../engines/hosts.ts'
import { CopyProgress } from './copy-progress.ts'
import { Images } from './images.ts'
import type { ImageDetails } from './versions.ts'

const timeAt = (hour: number) => new Date(Date.UTC(2020, 0, 1, hour)).toISOString()

/** @param tagged undefined for an engine that has recorded no time */
function image(content: string, created: number, tagged?: number, rest: Partial<ImageDetails> = {}): ImageDetails {
  const Metadata = { LastTagTime: tagged === undefined ? '0001-01-01T00:00:00Z' : timeAt(tagged) }
  const details = { Architecture: 'amd64', Size: 1e6, RootFS: { Layers: [content] }, Config: { Cmd: ['run'] } }
  return { Id: `sha256:${content}`, RepoTags: ['app:latest'], Created: timeAt(created), Metadata, ...details, ...rest }
}

/** An engine with at most one tagged image. */
class FakeHost implements Host {
  readonly name: string
  readonly address = ''
  readonly engine: Engine
  image: ImageDetails | undefined
  untagged: ImageDetails[] = []
  architecture = 'amd64'
  hoursAhead = 0
  /** The image ID in the label of a Compose container. */
  usedId = 'none'
  /** Replaces the response to a pull or a load. */
  failure: [status: number, body: object] | undefined
  readonly changes: string[] = []

  constructor(name: string, image: ImageDetails | undefined) {
    this.name = name
    this.image = image
    const server = createServer((request, response) => this.#respond(request, response))
    this.engine = new Engine(name, async () => {
      const socketMethods = { setKeepAlive() {}, setTimeout() {}, ref() {}, unref() {} }
      const [near, far] = duplexPair().map((side) => Object.assign(side, socketMethods))
      server.emit('connection', far)
      return near as NonNullable<typeof near>
    })
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const call = `${request.method} ${decodeURIComponent(request.url ?? '')}`
    const body = await text(request)
    const send = (status: number, value: unknown) => void response.writeHead(status).end(`${JSON.stringify(value)}\n`)
    const all = [...this.untagged, ...(this.image ? [this.image] : [])]
    if (request.method !== 'GET') this.changes.push(`${call} ${request.headers['x-registry-auth'] ?? ''}`.trim())
    if (this.failure && call.startsWith('POST /images/create')) return send(...this.failure)
    if (call.startsWith('POST /images/load')) {
      if (this.failure?.[0] === 200) return send(...this.failure)
      this.image = JSON.parse(body)
    }
    if (request.method !== 'GET') return send(200, request.method === 'DELETE' ? [{}] : { id: 'layer' })
    if (call.startsWith('GET /containers/')) return send(200, call.includes(this.usedId) ? [{}] : [])
    if (call === 'GET /images/json')
      return send(
        200,
        all.map((each) => ({ ...each, Created: Date.parse(each.Created ?? '') / 1000 })),
      )
    if (!call.startsWith('GET /images/'))
      return send(200, { Arch: this.architecture, SystemTime: new Date(Date.now() + this.hoursAhead * 3.6e6) })
    const found = all.find(({ Id }) => call.includes(Id)) ?? this.image
    send(found ? 200 : 404, found ?? { message: 'No such image' })
  }
}

describe('images of a cluster', () => {
  let hosts: Hosts
  let log: string[]
  afterEach(() => hosts.close())

  function clusterWith(...contents: (ImageDetails | undefined)[]): [Images, FakeHost, FakeHost, FakeHost] {
    const all = [0, 1, 2].map((at) => new FakeHost(`host${at + 1}`, contents[at])) as [FakeHost, FakeHost, FakeHost]
    hosts = new Hosts(all)
    log = []
    return [new Images({ hosts, log: (line) => void log.push(line) } as Cluster, { write() {} }), ...all]
  }
  const currentId = async (images: Images) => (await images.inspect('app'))?.value.Id.slice('sha256:'.length)
  const pulled = { RepoDigests: ['app@sha256:d1'] }
  const auth = btoa('{"username":"ann","password":"secret"}')

  const histories: [string, ImageDetails | undefined, ImageDetails, ImageDetails | undefined, string][] = [
    ['a build on another host', image('v1', 1, 1), image('v2', 2, 2), undefined, 'v2'],
    ['a rebuild from an older cache', image('v1', 1, 5), image('v2', 2, 3), image('v2', 2), 'v1'],
    ['a build, after an older image was copied', image('v2', 2, 2), image('v1', 1), image('v1', 1, 9), 'v2'],
    ['the later of two pulls', undefined, image('v2', 2, 3), image('v1', 1, 4), 'v1'],
    ['the later of two builds without a time of creation', image('v1', 0, 1), image('v2', 0, 2), undefined, 'v2'],
  ]
  for (const [title, first, second, third, expected] of histories) {
    it(`take as current ${title}`, async () => {
      assert.equal(await currentId(clusterWith(first, second, third)[0]), expected)
    })
  }

  it("allow for the hosts' clocks", async () => {
    const [images, , host2] = clusterWith(image('v1', 1, 5), image('v2', 2, 6))
    host2.hoursAhead = 3
    assert.equal(await currentId(images), 'v1')
  })

  it('recognize a rebuild from an older cache on an engine that records no time', async () => {
    const [images, host1] = clusterWith(image('v1', 1), image('v2', 2))
    assert.equal(await currentId(images), 'v2')
    host1.untagged = [image('v2', 2, undefined, { RepoTags: [] })]
    assert.equal(await currentId(images), 'v1')
  })

  it('keep the ID that containers use, and are not copied between stores again', async () => {
    const other = image('v1', 1, 9, { Id: 'sha256:index', Config: { Cmd: ['run'], Env: null, User: '', Image: 'x' } })
    const [images, host1, host2] = clusterWith(image('v1', 1, 1), other)
    assert.equal(await currentId(images), 'v1')
    host2.usedId = other.Id
    assert.equal(await currentId(images), 'index')
    for (const host of [host1, host2]) await images.provide(host, 'app')
    assert.deepEqual([...host1.changes, ...host2.changes], [])
  })

  it('differ if only their configuration differs, or if the engines cannot describe them', async () => {
    const blank = { Architecture: '', RootFS: {}, Config: {} }
    for (const [first, second] of [
      [{}, { Id: 'sha256:v2', Config: { Cmd: ['other'] } }],
      [blank, { ...blank, Id: 'sha256:v2' }],
    ]) {
      assert.equal(await currentId(clusterWith(image('v1', 1, 1, first), image('v1', 1, 2, second))[0]), 'v2')
      hosts.close()
    }
  })

  it('are one version in several architectures', async () => {
    const arm = image('arm', 1, 5, { ...pulled, Architecture: 'arm64' })
    const [images, host1] = clusterWith(image('v1', 1), arm, image('v1', 1, 2, pulled))
    await images.provide(host1, 'app')
    assert.deepEqual([await currentId(images), host1.changes], ['v1', []])
  })

  it('are listed once, in the current version', async () => {
    const [images] = clusterWith(image('v2', 2, 2), image('v1', 1), image('v2', 2))
    assert.deepEqual(
      ((await images.list('')) as ImageDetails[]).map(({ Id }) => Id),
      ['sha256:v2'],
    )
  })

  it('are copied once for concurrent and later calls', async () => {
    const [images, , host2] = clusterWith(image('v2', 2, 2), image('v1', 1))
    await Promise.all(['app', 'app:latest'].map((name) => images.provide(host2, name)))
    await images.provide(host2, 'app')
    assert.deepEqual([host2.image?.Id, host2.changes.length], ['sha256:v2', 1])
    matchSnapshot(log)
  })

  it('report a load that fails, and try again', async () => {
    const [images, , host2] = clusterWith(image('v1', 1, 1))
    host2.failure = [200, { errorDetail: { message: 'no space' } }]
    await assert.rejects(images.provide(host2, 'app'), /host2: no space/)
    host2.failure = undefined
    await images.provide(host2, 'app')
    assert.equal(host2.image?.Id, 'sha256:v1')
  })

  it('are not copied to another architecture', async () => {
    const [images, , host2] = clusterWith(image('v1', 1, 1))
    host2.architecture = 'arm64'
    await assert.rejects(images.provide(host2, 'app'), matchSnapshot)
    assert.deepEqual([host2.changes, await images.architecturesOf('app')], [[], ['amd64']])
  })

  it("are pulled in the same version with the client's credentials, and copied if that fails", async () => {
    const [images, host1, host2, host3] = clusterWith(image('v1', 1, 1, pulled))
    for await (const _ of images.pull([host1], '?fromImage=docker.io/library/app&tag=latest', auth));
    await images.provide(host2, 'app')
    assert.deepEqual(host2.changes, [
      `POST /images/create?fromImage=app@sha256:d1&platform= ${auth}`,
      'POST /images/app@sha256:d1/tag?repo=app&tag=latest',
    ])
    host3.failure = [500, { message: 'no route to the registry' }]
    await images.provide(host3, 'app')
    assert.equal(host3.image?.Id, 'sha256:v1')
    matchSnapshot(log)
  })

  it('report the progress and the failure of a pull by host', async () => {
    const [images, , host2, host3] = clusterWith()
    const pull = async () => {
      const messages: { id?: string; error?: string }[] = []
      for await (const line of images.pull([host2, host3], '?fromImage=app&tag=1', auth))
        messages.push(JSON.parse(line))
      return messages
    }
    assert.deepEqual((await pull()).map(({ id }) => id).sort(), ['host2 layer', 'host3 layer'])
    host3.failure = [200, { error: 'no space' }]
    assert.equal((await pull()).at(-1)?.error, 'host3: no space')
    host3.failure = [404, { message: 'access denied' }]
    await assert.rejects(pull(), { status: 404, message: 'host3: access denied' })
  })

  it("are removed from each host, unless they are Rollcall's own", async () => {
    const own = image('abc', 1, 1, { RepoTags: ['app:latest', 'rollcall/registry:latest'] })
    const [images, ...all] = clusterWith(own, undefined, own)
    await assert.rejects(images.remove('sha256:ab', '?force=1'), matchSnapshot)
    for (const name of ['ab', 'docker.io/rollcall/registry'])
      await assert.rejects(images.remove(name, ''), { status: 409 })
    await images.remove('app', '')
    assert.deepEqual(
      all.map(({ changes }) => changes),
      [['DELETE /images/app'], [], ['DELETE /images/app']],
    )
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
