import assert from 'node:assert/strict'
import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { join } from 'node:path'
import { earlyPassCommand } from 'registry/container-marks'
import { mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { certificates, DaemonDouble } from '../../test/daemon-double.ts'
import { dockerEngine, isStaleSocket, withAdvice } from './docker.ts'
import { type Engine, InspectError, type Subscription } from './engine.ts'

/** O_PATH, which Node has no name for. */
const pathOnly = 0o10000000

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 5000
  while (!condition()) {
    assert.ok(performance.now() < deadline, 'the state was never reached')
    await new Promise((resolve) => setImmediate(resolve))
  }
}

const matchSnapshotWithout = (path: string) => (error: Error) => matchSnapshot(error.message.replaceAll(path, 'PATH'))

describe('dockerEngine', () => {
  let daemon: DaemonDouble
  let engine: Engine
  const dockerHost = process.env.DOCKER_HOST

  beforeEach(async () => {
    daemon = new DaemonDouble()
    await daemon.start()
    // The argument must override the environment: one registrator may watch several engines.
    process.env.DOCKER_HOST = 'unix:///elsewhere/docker.sock'
    engine = dockerEngine(daemon.host)
  })
  afterEach(async () => {
    await daemon.stop()
    if (dockerHost === undefined) delete process.env.DOCKER_HOST
    else process.env.DOCKER_HOST = dockerHost
  })

  it('knows which networks of a deployed site span hosts', async () => {
    const { Id, Config, NetworkSettings } = daemon.container
    Config.Labels = { 'traefik.enable': 'true', 'rollcall.dns': '' }
    NetworkSettings.Networks = {
      back: { NetworkID: 'removed', IPAddress: '172.20.0.2' },
      front: { NetworkID: 'spanning', IPAddress: '10.216.8.2' },
    }
    const networks = (await engine.inspect(Id))?.networks ?? []
    assert.deepEqual(
      networks.filter(({ spansHosts }) => spansHosts).map(({ name }) => name),
      ['front'],
    )
  })

  it('knows the engine, its containers, and that one is gone', async () => {
    assert.deepEqual(await engine.identity(), { id: 'ENGINE', name: 'host3' })
    const listed = await engine.list()
    assert.equal(listed.get(daemon.container.Id)?.name, 'redis.0')
    daemon.container.State.Running = false
    assert.notDeepEqual(await engine.list(), listed)
    assert.equal((await engine.inspect(daemon.container.Id))?.name, 'redis.0')
    assert.equal(await engine.inspect('gone'), undefined)
    await assert.rejects(engine.inspect('broken'), /no space left on device/)
    await assert.rejects(engine.service('broken'), InspectError)
    assert.equal(await engine.service('gone'), 'gone')
    assert.equal(await engine.service('worker'), undefined)
    await assert.rejects(engine.service('preparing'), InspectError, 'a manager that has just started will know')
  })

  it('takes the name of its host for an engine that has another id with each answer, as Podman', async () => {
    let answers = 0
    daemon.id = () => String(answers++)
    assert.deepEqual(await engine.identity(), { id: 'host3', name: 'host3' })
  })

  it('an engine that hangs, at once or in the middle of an answer, is given up, and its connection closed', async () => {
    const hasty = dockerEngine(daemon.host, 50)
    for (const answers of ['none', 'half'] as const) {
      daemon.answers = answers
      await assert.rejects(hasty.list(), matchSnapshot)
      await assert.rejects(hasty.identity(), mentioning(50))
      await assert.rejects(hasty.inspect(daemon.container.Id), InspectError)
      await until(() => daemon.connections === 0)
    }
  })

  it('speaks TLS as the docker command does, with the files of DOCKER_CERT_PATH', async () => {
    const secure = new DaemonDouble()
    await secure.start({ secure: true })
    const at = (environment: Record<string, string>) => {
      Object.assign(process.env, environment)
      try {
        return dockerEngine(secure.host)
      } finally {
        for (const name of Object.keys(environment)) delete process.env[name]
      }
    }
    try {
      const verified = at({ DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: certificates })
      assert.deepEqual(await verified.identity(), { id: 'ENGINE', name: 'host3' })
      const subscription = await verified.subscribe(
        () => {},
        () => {},
      )
      subscription.close()
      await assert.rejects(at({ DOCKER_TLS_VERIFY: '1' }).list(), mentioning('ca.pem', 'DOCKER_CERT_PATH'))
      assert.throws(() => at({ DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/nowhere' }), matchSnapshot)
    } finally {
      await secure.stop()
    }
  })

  describe('after a takeover has seen a health check pass', () => {
    let changes: string[]
    let subscription: Subscription
    const status = async () => (await engine.inspect(daemon.container.Id))?.health?.status

    async function announce(lifetime: number): Promise<void> {
      const { Id, State } = daemon.container
      const Action = `exec_create: ${earlyPassCommand} ${State.StartedAt} ${lifetime}`
      daemon.events?.write(`${JSON.stringify({ Type: 'container', Action, Actor: { ID: Id } })}\n`)
      await until(() => changes.includes(Id))
    }

    beforeEach(async () => {
      changes = []
      daemon.container.State.StartedAt = '2027-01-01T00:00:00.5Z'
      daemon.container.State.Health = { Status: 'starting' }
      subscription = await engine.subscribe(
        (id) => changes.push(id),
        () => {},
      )
    })
    afterEach(() => subscription.close())

    it('counts the container as healthy, until Docker has a verdict', async () => {
      assert.equal(await status(), 'starting')
      await announce(60_000)
      assert.equal(await status(), 'healthy')
      daemon.container.State.Health = { Status: 'unhealthy' }
      assert.equal(await status(), 'unhealthy')
    })

    it('does not trust that result after a restart of the container', async () => {
      await announce(60_000)
      daemon.container.State.StartedAt = '2030-01-01T00:00:00Z'
      assert.equal(await status(), 'starting')
    })

    it("reports a change when Docker's own check has not confirmed that result in time", async () => {
      await announce(1)
      await until(() => changes.length === 2)
      assert.equal(await status(), 'starting')
    })
  })

  it('refuses what is no place of an engine', () => {
    for (const host of ['ssh://me@host', 'host3:2375', 'tcp://']) {
      assert.throws(() => dockerEngine(host), matchSnapshot, host)
    }
  })

  it('says what to do where there is no socket, where it is a folder, and where this user may not use it', async () => {
    const socket = '/nowhere/docker.sock'
    await assert.rejects(dockerEngine(`unix://${socket}`).list(), matchSnapshot)
    await assert.rejects(dockerEngine(`unix://${daemon.folder}`).list(), matchSnapshotWithout(daemon.folder))
    const dead = join(daemon.folder, 'dead.sock')
    writeFileSync(dead, '')
    await assert.rejects(dockerEngine(`unix://${dead}`).list(), matchSnapshotWithout(dead))
    const denied = Object.assign(new Error(`connect EACCES ${socket}`), { code: 'EACCES', address: socket })
    matchSnapshot(withAdvice(denied).message)
    const refused = Object.assign(new Error('connect ECONNREFUSED 10.0.0.1:2375'), {
      code: 'ECONNREFUSED',
      address: '10.0.0.1',
    })
    assert.equal(withAdvice(refused), refused)
  })

  it('knows a mounted socket whose engine has made another one since', async () => {
    // As a mount does, an open file leads to the socket itself, whatever has its path by now.
    const [, socket] = daemon.host.split('unix://') as [string, string]
    const mount = openSync(socket, pathOnly)
    const mounted = `/proc/self/fd/${mount}`
    const list = () => dockerEngine(`unix://${mounted}`).list()
    try {
      assert.equal((await list()).size, 1)
      assert.equal(await isStaleSocket(mounted), false)
      rmSync(socket)
      assert.equal(await isStaleSocket(mounted), false, 'only its name is gone, and the engine answers')
      await daemon.stop()
      assert.equal(await isStaleSocket(mounted), true)
      // The first goes out on the connection from before.
      await assert.rejects(list())
      await assert.rejects(list(), matchSnapshotWithout(mounted))
      assert.equal(await isStaleSocket(socket), false, 'none is there')
      assert.equal(await isStaleSocket(`/${'x'.repeat(300)}`), false, 'none can be there')
    } finally {
      closeSync(mount)
      daemon = new DaemonDouble()
      await daemon.start()
    }
  })

  it('tells of containers, however their events are cut into pieces', async () => {
    const changed: string[] = []
    const subscription = await engine.subscribe(
      (id) => changed.push(id),
      () => {},
    )
    const container = (id: string) => `${JSON.stringify({ Type: 'container', Action: 'start', Actor: { ID: id } })}\n`
    const network = { Type: 'network', Action: 'connect', Actor: { ID: 'net', Attributes: { container: 'c3' } } }
    const [whole, split, umlaut] = [container('c1'), container('c2'), container('c4-ü')]
    daemon.events?.write(whole + split.slice(0, 20))
    await until(() => changed.length === 1)
    daemon.events?.write(`${split.slice(20)}not json\n\n${JSON.stringify(network)}\n`)
    const bytes = Buffer.from(umlaut)
    const middle = bytes.indexOf(0xc3) + 1
    daemon.events?.write(bytes.subarray(0, middle))
    await until(() => changed.length === 3)
    daemon.events?.write(bytes.subarray(middle))
    await until(() => changed.length === 4)
    assert.deepEqual(changed, ['c1', 'c2', 'c3', 'c4-ü'])
    subscription.close()
  })

  for (const [how, end] of [
    ['ends', (response: ServerResponse) => response.end()],
    ['breaks off', (response: ServerResponse) => response.destroy()],
  ] as const) {
    it(`says once that the stream is over when it ${how}`, async () => {
      const reasons: Error[] = []
      await engine.subscribe(
        () => {},
        (reason) => reasons.push(reason),
      )
      end(daemon.events!)
      await until(() => reasons.length > 0)
      await until(() => daemon.events!.closed)
      assert.equal(reasons.length, 1)
    })
  }

  it('a stream it closed itself is no loss', async () => {
    const reasons: Error[] = []
    const subscription = await engine.subscribe(
      () => {},
      (reason) => reasons.push(reason),
    )
    subscription.close()
    await until(() => daemon.events!.closed)
    assert.deepEqual(reasons, [])
  })

  it('rejects when there is no engine', async () => {
    await daemon.stop()
    try {
      await assert.rejects(engine.list(), /ENOENT|ECONNREFUSED/)
      await assert.rejects(
        engine.subscribe(
          () => {},
          () => {},
        ),
        /ENOENT|ECONNREFUSED/,
      )
    } finally {
      daemon = new DaemonDouble()
      await daemon.start()
    }
  })
})
