/**
 * What the plugin's tests assume about Docker's API. `engine-contract.test.ts` runs these tests on the engine double, and
 * `test/docker/deploy/engine-contract.ts` on Docker. They cover no images, logs, archives or attached streams, and no order of lists.
 */
import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import type { Engine } from 'rollcall-core/engine/engine'

const label = 'engine-contract'
const volume = 'contract-rows'
const network = 'contract-network'

class Client {
  engine!: Engine

  async status(method: string, path: string, body?: object): Promise<number | undefined> {
    const response = await this.engine.open({ method, path, body })
    await text(response)
    return response.statusCode
  }

  /** @returns the ID of a container that runs until it is killed */
  async create(name: string, HostConfig: object = {}, NetworkingConfig?: object): Promise<string> {
    const { Id } = await this.engine.call<{ Id: string }>('POST', `/containers/create?name=${name}`, {
      Image: 'rollcall/redis',
      Cmd: ['sleep', '1d'],
      Healthcheck: { Test: ['NONE'] },
      StopTimeout: 0,
      Labels: { [label]: name },
      HostConfig: { NetworkMode: 'none', ...HostConfig },
      NetworkingConfig,
    })
    return Id
  }

  async run(name: string, hostConfig?: object): Promise<void> {
    await this.engine.containers.start(await this.create(name, hostConfig))
  }

  async names(filters: Record<string, string[]> = {}, all = 1): Promise<string[]> {
    const query = encodeURIComponent(JSON.stringify({ label: [label], ...filters }))
    const list = await this.engine.call<{ Names: string[] }[]>('GET', `/containers/json?all=${all}&filters=${query}`)
    return list.flatMap(({ Names }) => Names).sort()
  }
}

/** @param connect returns a client of an engine that has the image rollcall/redis */
export function engineContract(connect: () => Engine): void {
  const client = new Client()
  beforeEach(() => {
    client.engine = connect()
  })
  afterEach(async () => {
    const { containers, volumes } = client.engine
    for (const { Id } of await containers.list({ label: [label] })) await containers.discard(Id)
    if (await volumes.find(volume)) await volumes.remove(volume)
    await client.status('DELETE', `/networks/${network}`)
    client.engine.disconnect()
  })

  nameTests(client)
  stateTests(client)
  volumeTests(client)
  networkTests(client)
}

function nameTests(client: Client): void {
  it('responds with 404 for a missing container, volume or network', async () => {
    for (const path of ['/containers/missing/json', '/volumes/missing', '/networks/missing'])
      assert.equal(await client.status('GET', path), 404, path)
    for (const path of ['/containers/missing?force=1', '/volumes/missing'])
      assert.equal(await client.status('DELETE', path), 404, path)
  })

  it('finds a container by its name, its ID and its short ID', async () => {
    const Id = await client.create('one')
    for (const reference of ['one', Id, Id.slice(0, 12)])
      assert.partialDeepStrictEqual(await client.engine.containers.inspect(reference), { Id, Name: '/one' })
  })

  it('gives a name to one container at a time', async () => {
    const { containers } = client.engine
    for (const name of ['one', 'two']) await client.create(name)
    await assert.rejects(client.create('one'), { status: 409 })
    await assert.rejects(containers.rename('two', 'one'), { status: 409 })
    await assert.rejects(containers.rename('two', 'two'), { status: 400 })
    await containers.rename('one', 'three')
    await containers.rename('two', 'one')
    assert.deepEqual(await client.names(), ['/one', '/three'])
  })

  it('filters containers by all labels, by any name, by volume and by state', async () => {
    await client.run('one')
    await client.create('two', { Binds: [`${volume}:/rows`] })
    assert.deepEqual(await client.names({ label: [label, `${label}=two`] }), ['/two'])
    assert.deepEqual(await client.names({ name: ['ne', '^two$'] }), ['/one', '/two'])
    assert.deepEqual(await client.names({ name: ['^/one$'] }), ['/one'])
    assert.deepEqual(await client.names({ volume: [volume] }), ['/two'])
    assert.deepEqual(await client.names({}, 0), ['/one'])
  })
}

function stateTests(client: Client): void {
  const post = (action: string, body?: object) => client.status('POST', `/containers/one/${action}`, body)
  const assertState = async (State: object) =>
    assert.partialDeepStrictEqual(await client.engine.containers.inspect('one'), { State })

  it('starts and stops a container, and responds with 304 to a repetition', async () => {
    await client.create('one')
    await assertState({ Status: 'created', Running: false, Pid: 0 })
    assert.deepEqual([await post('stop'), await post('start'), await post('start')], [304, 204, 304])
    await assertState({ Status: 'running', Running: true })
    assert.deepEqual([await post('stop'), await post('stop')], [204, 304])
    await assertState({ Status: 'exited', Running: false, Pid: 0 })
  })

  it('keeps the exit status of a killed container until its next start', async () => {
    await client.run('one')
    assert.equal(await post('kill'), 204)
    await assertState({ Status: 'exited', ExitCode: 137 })
    assert.equal(await post('start'), 204)
    await assertState({ Status: 'running', ExitCode: 0 })
  })

  it('refuses to kill or enter a container that does not run, or to share its network', async () => {
    await client.create('one')
    assert.deepEqual([await post('kill'), await post('exec', { Cmd: ['true'] })], [409, 409])
    await assert.rejects(client.run('two', { NetworkMode: 'container:one' }), { status: 409 })
  })

  it('changes the restart policy, and no other setting', async () => {
    const Binds = [`${volume}:/rows`]
    await client.create('one', { Binds, RestartPolicy: { Name: 'always' } })
    await client.engine.containers.setRestartPolicy('one', { Name: 'no' })
    const { HostConfig } = await client.engine.containers.inspect('one')
    assert.partialDeepStrictEqual(HostConfig, { Binds, RestartPolicy: { Name: 'no' } })
  })

  it('gives a published port to one running container at a time', async () => {
    const published = { NetworkMode: 'bridge', PortBindings: { '6379/tcp': [{ HostPort: '7379' }] } }
    await client.run('one', published)
    await assert.rejects(client.run('two', published), { status: 500, message: /port is already allocated/ })
    await client.engine.containers.stop('one')
    await client.engine.containers.start('two')
  })

  it('removes a running container only by force, and then ends a wait for the removal', async () => {
    await client.run('one')
    const wait = await client.engine.stream({ method: 'POST', path: '/containers/one/wait?condition=removed' })
    await assert.rejects(client.engine.containers.remove('one'), { status: 409 })
    await client.engine.containers.remove('one', { force: true })
    await text(wait)
    assert.deepEqual(await client.names(), [])
  })
}

function volumeTests(client: Client): void {
  it('keeps the labels of a volume that is created again', async () => {
    await client.engine.volumes.create({ Name: volume, Labels: { version: '1' } })
    const again = await client.engine.volumes.create({ Name: volume, Labels: { version: '2' } })
    assert.partialDeepStrictEqual(again, { Name: volume, Driver: 'local', Labels: { version: '1' } })
  })

  it('creates the missing volume of a container, and keeps the volume while the container exists', async () => {
    const { containers, volumes } = client.engine
    await client.create('one', { Binds: [`${volume}:/rows:ro`] })
    const { Mountpoint } = await volumes.inspect(volume)
    assert.partialDeepStrictEqual((await containers.inspect('one')).Mounts, [
      { Type: 'volume', Name: volume, Source: Mountpoint, Destination: '/rows', RW: false },
    ])
    await assert.rejects(volumes.remove(volume), { status: 409 })
    await containers.discard('one')
    await volumes.remove(volume)
    assert.equal(await volumes.find(volume), undefined)
  })

  async function createWithAnonymousVolume(): Promise<string> {
    await client.create('one', { Mounts: [{ Type: 'volume', Target: '/rows' }] })
    const { Mounts } = await client.engine.containers.inspect('one')
    return Mounts?.find(({ Destination }) => Destination === '/rows')?.Name ?? assert.fail('no volume')
  }

  it('removes an anonymous volume with its container on request', async () => {
    const name = await createWithAnonymousVolume()
    await client.engine.containers.discard('one')
    assert.equal(await client.engine.volumes.find(name), undefined)
  })

  it('keeps an anonymous volume that another container has inherited by its name', async () => {
    const Source = await createWithAnonymousVolume()
    await client.create('two', { Mounts: [{ Type: 'volume', Source, Target: '/rows' }] })
    for (const name of ['one', 'two']) await client.engine.containers.discard(name)
    assert.equal(await client.status('DELETE', `/volumes/${Source}`), 204)
  })
}

function networkTests(client: Client): void {
  async function createMember(): Promise<string> {
    assert.equal(await client.status('POST', '/networks/create', { Name: network }), 201)
    return client.create('one', { NetworkMode: network }, { EndpointsConfig: { [network]: {} } })
  }

  it('keeps a network that a running container uses', async () => {
    const id = await createMember()
    await client.engine.containers.start(id)
    const details = await client.engine.find(`/networks/${network}`)
    assert.partialDeepStrictEqual(details, { Containers: { [id]: { Name: 'one' } } })
    assert.equal(await client.status('DELETE', `/networks/${network}`), 403)
  })

  it('removes the network of an unstarted container, which then cannot start', async () => {
    const id = await createMember()
    assert.equal(await client.status('DELETE', `/networks/${network}`), 204)
    assert.equal(await client.status('POST', `/containers/${id}/start`), 404)
  })
}
