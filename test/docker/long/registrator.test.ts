/**
 * End-to-end tests of the registrator: a real engine, with agent and registrator as processes on its host. All tests run with our
 * agent, and a few of them with a real Consul. Each test removes its containers.
 */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { AgentServiceShape, CheckShape } from 'registry/client'
import { connect } from 'registry/connect'
import { defaultCheckId, notAnsweredYetOutput } from 'registry/container-marks'
import { certificates } from '../../../registrator/test/daemon-double.ts'
import { traefikConfiguration } from '../../../registrator/test/traefik-double.ts'
import { until } from '../../until.ts'
import { address, DockerDaemon, type RunningProcess, stopProcess, untilServes } from '../docker-daemon.ts'
import { root } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'

const engine = new DockerDaemon('registrator', address, 'newest')
const httpSocket = join(engine.folder, 'run', 'http.sock')
const client = connect({ address: `unix://${httpSocket}`, token: 'root' }, {})
const docker = (...words: string[]) => engine.docker(...words)
/** Runs a container that publishes port 80 at `port`, with further options. */
const run = (name: string, port: number, ...words: string[]) =>
  docker('run', '-d', '--name', name, '-p', `${port}:80`, ...words, 'small')
const remove = (...names: string[]) => docker('rm', '-f', ...names)

/** Registered services by id, without the agent's own. */
async function services(): Promise<Record<string, AgentServiceShape>> {
  const { value } = await client.agent.services()
  return Object.fromEntries(Object.entries(value).filter(([, { Service }]) => Service !== 'consul'))
}
async function places(): Promise<Record<string, string>> {
  const all = Object.entries(await services())
  return Object.fromEntries(all.map(([id, { Address, Port }]) => [id, `${Address}:${Port}`]))
}
async function check(id: string): Promise<CheckShape | undefined> {
  return (await client.agent.checks()).value[id]
}
/** Status of the service's Docker check. */
async function condition(id: string): Promise<string | undefined> {
  return (await check(`service:${id}:docker`))?.Status
}
const registered = (id: string) => until(`${id} is registered`, async () => (await services())[id])
const gone = (id: string) => until(`${id} is gone`, async () => !(id in (await services())))
const becomes = (id: string, status: string | undefined) =>
  until(`${id} is ${status ?? 'without a word of Docker'}`, async () => (await condition(id)) === status)

/** An engine does not answer for a container while it starts it, and on a busy machine a swarm's may take half a minute. */
const patience = 90_000

/** Waits until exactly these services are registered, with their addresses by id. */
const exactly = (expected: Record<string, string>) =>
  until(
    `only ${JSON.stringify(expected)}`,
    async () => {
      assert.deepEqual(await places(), expected)
      return true
    },
    patience,
  )

async function startAgent(program: string, ...more: string[]): Promise<RunningProcess> {
  const file = join(engine.folder, 'agent.json')
  writeFileSync(file, JSON.stringify({ addresses: { http: `127.0.0.1 unix://${httpSocket}` } }))
  const words = ['-dev', '-node=host1', `-bind=${address}`, `-config-file=${file}`, '-enable-script-checks']
  const agent = engine.run(program, ['agent', ...words, ...more])
  await untilServes(agent, 'the agent leads', async () => (await client.status.leader()).value !== '')
  return agent
}

function startRegistrator(...words: string[]): RunningProcess {
  return engine.run(process.execPath, ['registrator/src/main.ts', '-hostname=host1', ...words])
}

/** Waits until the registrator logs the ID of the engine. */
function watchesEngine(registrator: RunningProcess): Promise<unknown> {
  const id = docker('info', '--format', '{{.ID}}')
  assert.notEqual(id, '')
  return until('the registrator watches the engine', () => registrator.output.includes(id))
}

/** Tests that both registries must pass. */
function basics(): void {
  it('a container that starts is a service, and none when it ends, however it does', async () => {
    for (const end of [['kill'], ['stop', '-t', '0'], ['rm', '-f']]) {
      run('web', 8000)
      const { Service, Address, Port } = await registered('host1:web:80')
      assert.deepEqual([Service, Address, Port], ['small', address, 8000])
      docker(...end, 'web')
      await gone('host1:web:80')
      engine.try('rm', '-f', 'web')
    }
  })

  it('a renamed one is never without an instance', async () => {
    run('old', 8000, '-e', 'SERVICE_NAME=web')
    await registered('host1:old:80')
    docker('rename', 'old', 'new')
    let least = Number.POSITIVE_INFINITY
    await until('only the new name is there', async () => {
      const ids = Object.keys(await services())
      least = Math.min(least, ids.length)
      return ids.length === 1 && ids[0] === 'host1:new:80'
    })
    assert.ok(least >= 1)
    remove('new')
    await gone('host1:new:80')
  })

  it("Docker's HEALTHCHECK is the service's health, with the words of its probe", async () => {
    const probe = 'test ! -e /tmp/bad || { echo out of order; false; }'
    run('web', 8000, '--health-cmd', probe, '--health-interval=1s', '--health-retries=1')
    await registered('host1:web:80')
    await becomes('host1:web:80', 'passing')
    docker('exec', 'web', 'touch', '/tmp/bad')
    await becomes('host1:web:80', 'critical')
    assert.equal((await check('service:host1:web:80:docker'))?.Output, 'out of order')
    remove('web')
    await gone('host1:web:80')
  })

  it('a paused container answers nobody, and is no instance meanwhile', async () => {
    run('web', 8000)
    await registered('host1:web:80')
    docker('pause', 'web')
    await becomes('host1:web:80', 'critical')
    docker('unpause', 'web')
    await becomes('host1:web:80', undefined)
    remove('web')
    await gone('host1:web:80')
  })

  it('one that is told to stop is out before its time is over; a HUP is nothing', async () => {
    run('web', 8000)
    await registered('host1:web:80')
    // The container's process ignores all signals except the last.
    docker('kill', '-s', 'HUP', 'web')
    run('later', 8001)
    await registered('host1:later:80')
    assert.equal(await condition('host1:web:80'), undefined)
    const stopping = engine.run('docker', ['stop', '-t', '20', 'web'])
    await becomes('host1:web:80', 'critical')
    assert.equal(docker('inspect', '-f', '{{.State.Running}}', 'web'), 'true')
    docker('kill', 'web')
    await stopping.ended
    await gone('host1:web:80')
    remove('web', 'later')
    await gone('host1:later:80')
  })
}

describe('the registrator on a real engine', () => {
  let agent: RunningProcess
  let registrator: RunningProcess

  before(async () => {
    await engine.up()
    engine.image()
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    // Leftover containers would make the next test fail, too.
    console.log(registrator.output.slice(-3000))
    engine.try('swarm', 'leave', '--force')
    const left = docker('ps', '-aq')
    if (left !== '') await engine.run('docker', ['rm', '-f', ...left.split('\n')]).ended
  })
  after(async () => {
    await engine.down()
  })

  describe('with our agent', () => {
    const many = (count: number, first: number) => Array.from({ length: count }, (_, index) => first + index)
    /** Runs the containers at the same time. @param words the arguments of `docker run` for a port */
    const runAll = async (ports: readonly number[], words: (port: number) => readonly string[]) => {
      const runs = ports.map((port) => engine.run('docker', ['run', ...words(port)]))
      for (const each of runs) assert.equal(await each.ended, 0, each.output)
    }
    /** Containers in the host's network: a network of their own takes an engine ten times as long. */
    const onHost = (port: number) => ['-d', '--network=host', `--expose=${port}`, 'small']
    const fetched = async (url: string) => {
      const program = 'fetch(process.argv[1]).then(async (r) => console.log(await r.text()))'
      const page = engine.run(process.execPath, ['-e', program, url])
      await page.ended
      return page.output
    }
    const metric = async (name: string) => {
      const lines = (await fetched('http://127.0.0.1:9000/metrics')).split('\n').filter((line) => line.startsWith(name))
      return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
    }
    const start = () => {
      registrator = startRegistrator('-listen=127.0.0.1:9000', '-labels=traefik', 'consul://')
    }

    before(async () => {
      agent = await startAgent('registry/bin/registry')
      start()
    })
    after(async () => {
      await stopProcess(registrator)
      await stopProcess(agent)
    })

    basics()

    it("a crash is a problem and a stop is none; a port behind Docker's proxy counts only if a program listens", async () => {
      const problems = async () => {
        const status = JSON.parse(await fetched('http://127.0.0.1:8500/v1/rollcall/status'))
        return (status.Problems as { ID: string }[]).map(({ ID }) => ID).sort()
      }
      const reported = (...expected: string[]) =>
        until(`the problems ${expected}`, async () => {
          assert.deepEqual(await problems(), expected)
          return true
        })
      const named = (name: string, port: number, script: string) => {
        // Docker's proxy serves the connections to loopback.
        const settings = ['-e', `SERVICE_NAME=${name}`, '-e', 'SERVICE_IP=127.0.0.1']
        docker('run', '-d', '--name', name, '-p', `${port}:80`, ...settings, 'small', 'sh', '-c', script)
      }
      const output = async (name: string) => (await check(defaultCheckId(`host1:${name}:80`)))?.Output ?? ''
      named('silent', 8000, 'sleep 600')
      named('stopped', 8001, 'sleep 600')
      named('killed', 8002, 'httpd -f')
      await until('the web server answers', async () => /Success/.test(await output('killed')))
      docker('stop', '-t', '0', 'stopped')
      docker('kill', 'killed')
      named('failed', 8003, 'exit 1')
      await reported('crashed/services/failed', 'crashed/services/killed')
      assert.equal(await output('silent'), notAnsweredYetOutput)
      await stopProcess(registrator)
      remove('killed')
      start()
      await reported('crashed/services/failed')
      remove('silent', 'stopped', 'failed')
      await reported()
      await exactly({})
    })

    it('what ran before it and what starts while it begins is there, each once', async () => {
      await stopProcess(registrator)
      await runAll(many(10, 8100), onHost)
      start()
      await runAll(many(10, 8110), onHost)
      await until('all twenty are there', async () => Object.keys(await services()).length === 20)
      const ports = Object.values(await services()).map(({ Port }) => Port)
      assert.deepEqual(ports.sort(), many(20, 8100))
      await engine.run('docker', ['rm', '-f', ...docker('ps', '-q').split('\n')]).ended
      await exactly({})
    })

    it('what ends at once leaves nothing, and what fails again and again is never at a port nobody has', async () => {
      docker('run', '-d', '--name', 'failing', '--restart=always', '-p', '8000:80', 'small', 'false')
      await runAll(many(10, 8100), (port) => ['--rm', '-p', `${port}:80`, 'small', 'true'])
      run('later', 8001)
      await registered('host1:later:80')
      remove('failing', 'later')
      await exactly({})
      assert.deepEqual(linesMentioning(registrator.output, 'host1:failing:80', /(?<!host1:failing):80\b/), [])
    })

    it('follows networks, both families of addresses, several bindings and ranges of ports', async () => {
      docker('network', 'create', '--subnet=172.30.0.0/24', 'inner')
      docker('network', 'create', '--ipv6', '--subnet=172.31.0.0/24', '--subnet=fd00:77::/64', 'both')
      run('inner', 8000, '-e', 'SERVICE_NETWORK=inner')
      run('both', 8001, '--network=both', '-l', 'SERVICE_NETWORK=both')
      run(
        'ports',
        8005,
        '-p',
        '8006:80',
        '-e',
        'SERVICE_80_ALL_BINDINGS=1',
        '-p',
        '[::1]:8031:81',
        '-p',
        '9000-9002:9000-9002/udp',
        '-e',
        'SERVICE_9001-9002_UDP_IGNORE=1',
      )
      const fixed = {
        'host1:both:80': '172.31.0.2:80',
        'host1:ports:80': `${address}:8005`,
        'host1:ports:80:8006': `${address}:8006`,
        'host1:ports:9000:udp': `${address}:9000`,
      }
      await exactly(fixed)
      assert.deepEqual((await services())['host1:both:80']?.TaggedAddresses?.lan_ipv6, {
        Address: 'fd00:77::2',
        Port: 80,
      })
      docker('network', 'connect', 'inner', 'inner')
      await exactly({ ...fixed, 'host1:inner:80': '172.30.0.2:80' })
      docker('network', 'disconnect', 'inner', 'inner')
      await exactly(fixed)
      remove('inner', 'both', 'ports')
      docker('network', 'rm', 'inner', 'both')
      await exactly({})
    })

    it('a container with three labels has a route at Traefik, to the port that it was given, until it stops', async () => {
      const routes = async () => {
        const get = async (path: string) => JSON.parse(await fetched(`http://127.0.0.1:8500${path}`))
        return (await traefikConfiguration(get)).http
      }
      const labels = [
        'traefik.enable=true',
        'traefik.http.routers.shop.rule=Host(`shop.example.com`, `www.example.com`)',
        'traefik.http.services.shop.loadbalancer.server.port=80',
      ]
      docker('run', '-d', '--name', 'shop', '-p', '80', ...labels.flatMap((label) => ['--label', label]), 'small')
      await registered('host1:shop:80')
      const port = docker('port', 'shop', '80').split('\n')[0]?.split(':').at(-1)
      assert.deepEqual(await routes(), {
        routers: { shop: { rule: 'Host(`shop.example.com`, `www.example.com`)', service: 'shop' } },
        servers: { shop: [`http://${address}:${port}`] },
      })
      docker('stop', '-t', '0', 'shop')
      await gone('host1:shop:80')
      assert.deepEqual(await routes(), { routers: {}, servers: {} })
      remove('shop')
    })

    it('the agent checks what variables say, at the address that was registered', async () => {
      const server = ['small', 'httpd', '-f', '-p', '80']
      docker(
        'run',
        '-d',
        '--name',
        'web',
        '-p',
        '8000:80',
        '-e',
        'SERVICE_CHECK_HTTP=/none',
        '-e',
        'SERVICE_CHECK_INTERVAL=1s',
        '-e',
        'SERVICE_CHECK_INITIAL_STATUS=passing',
        ...server,
      )
      docker(
        'run',
        '-d',
        '--name',
        'script',
        '-p',
        '8001:80',
        '-e',
        'SERVICE_CHECK_SCRIPT=echo $SERVICE_PORT | grep 8001',
        '-e',
        'SERVICE_CHECK_INTERVAL=1s',
        ...server,
      )
      // The server lacks this page; its error response proves that the check reached it.
      await until('it was asked', async () => (await check('service:host1:web:80'))?.Output.includes('404'))
      await until('the script ran', async () => (await check('service:host1:script:80'))?.Status === 'passing')
      remove('web', 'script')
      await exactly({})
    })

    it('nothing is written while nothing happens', async () => {
      run('web', 8000)
      await registered('host1:web:80')
      const looks = async () => (await metric('registrator_reconcile_total')) as number
      const looksMore = async (times: number) => {
        const before = await looks()
        await until(`it looked ${times} times more`, async () => (await looks()) >= before + times)
      }
      // The reconciliation that registered the service has ended.
      await looksMore(1)
      const writes = await metric('registrator_registry_writes_total')
      const lines = registrator.output
      await looksMore(2)
      assert.equal(await metric('registrator_registry_writes_total'), writes)
      assert.equal(registrator.output, lines)
    })

    it('an agent that lost everything gets it back', async () => {
      await stopProcess(agent, 'SIGKILL')
      agent = await startAgent('registry/bin/registry')
      await exactly({ 'host1:web:80': `${address}:8000` })
    })

    it('what the registry lost or was told by others is set right, and what is of others is left alone', async () => {
      await client.agent.registerService({ ID: 'host1:mine:80', Name: 'mine', Port: 80 })
      await client.agent.deregisterService('host1:web:80')
      await exactly({ 'host1:mine:80': ':80', 'host1:web:80': `${address}:8000` })
      await client.agent.deregisterService('host1:mine:80')
    })

    it('a registrator that was killed finds what changed without it', async () => {
      await stopProcess(registrator, 'SIGKILL')
      remove('web')
      run('other', 8001, '--restart=always', '--stop-signal=SIGKILL')
      assert.deepEqual(await places(), { 'host1:web:80': `${address}:8000` })
      start()
      await exactly({ 'host1:other:80': `${address}:8001` })
    })

    it('outlives the engine, and finds what it has when it is back, over TLS as well', async () => {
      await engine.stop()
      const files = ['tlscacert=ca', 'tlscert=cert', 'tlskey=key'].map(
        (file) => `--${file.replace('=', `=${certificates}`)}.pem`,
      )
      await engine.start('--live-restore', '--tlsverify', ...files, '-H', 'tcp://127.0.0.1:2376')
      run('web', 8000)
      await exactly({ 'host1:other:80': `${address}:8001`, 'host1:web:80': `${address}:8000` })
      assert.equal(registrator.child.exitCode, null)
      const asked = engine.run(process.execPath, ['registrator/src/main.ts', 'explain', 'web'], {
        DOCKER_HOST: 'tcp://127.0.0.1:2376',
        DOCKER_TLS_VERIFY: '1',
        DOCKER_CERT_PATH: certificates,
      })
      assert.equal(await asked.ended, 0, asked.output)
      assert.match(asked.output, /^ {2}80\/tcp {2}small at /m)
    })

    it('what ends while the engine is away, of which there is no event, goes when it is back, and nothing before', async () => {
      const pid = docker('inspect', '-f', '{{.State.Pid}}', 'web')
      const before = registrator.output.length
      await engine.stop()
      await engine.run('kill', ['-9', pid]).ended
      await until('it noticed', () => /\[ERROR\].*Docker/.test(registrator.output.slice(before)))
      assert.equal(Object.keys(await services()).length, 2)
      await engine.start('--live-restore')
      await exactly({ 'host1:other:80': `${address}:8001` })
      remove('web', 'other')
      await exactly({})
    })

    it('a registrator with the socket alone mounted gets the new one from its restart policy', async () => {
      const socket = join(engine.folder, 'mounted.sock')
      const mounts = ['-v', '/:/host', '-v', `/run/docker.sock:/host${socket}`]
      const policy = [
        '--name=mounted',
        '--network=host',
        '--restart=unless-stopped',
        '-e',
        `DOCKER_HOST=unix://${socket}`,
      ]
      const program = [process.execPath, join(root, 'registrator/src/main.ts')]
      const own = ['-hostname=mounted', '-id=mounted', 'consul://']
      docker('run', '-d', ...policy, ...mounts, 'small', 'busybox', 'chroot', '/host', ...program, ...own)
      run('before', 8000)
      await registered('mounted:before:80')
      await engine.stop()
      await engine.start('--live-restore')
      remove('before')
      run('after', 8001)
      const all = { 'host1:after:80': `${address}:8001`, 'mounted:after:80': `${address}:8001` }
      await until('it sees what is new', async () => JSON.stringify(await places()) === JSON.stringify(all), 120_000)
      remove('mounted', 'after')
      await gone('host1:after:80')
      await client.agent.deregisterService('mounted:after:80')
    })

    it('two engines with registrators of one name at one agent leave each other alone', async () => {
      const second = new DockerDaemon('registrator-second')
      let other: RunningProcess | undefined
      try {
        await second.up()
        second.image()
        second.docker('run', '-d', '--name', 'there', '-p', '8001:80', 'small')
        run('here', 8000)
        other = engine.run(process.execPath, ['registrator/src/main.ts', '-hostname=host1', 'consul://'], {
          DOCKER_HOST: second.host,
        })
        const both = { 'host1:here:80': `${address}:8000`, 'host1:there:80': `${address}:8001` }
        await exactly(both)
        await stopProcess(registrator)
        start()
        await watchesEngine(registrator)
        remove('here')
        await exactly({ 'host1:there:80': `${address}:8001` })
        second.docker('rm', '-f', 'there')
        await exactly({})
      } finally {
        if (other !== undefined) await stopProcess(other)
        await second.down()
      }
    })

    it('what a swarm publishes is one instance, with the labels of its service', async () => {
      // An engine in a swarm cannot have --live-restore.
      await engine.stop()
      await engine.start()
      docker('swarm', 'init', `--advertise-addr=${address}`)
      // The host reaches no image registry, and trying takes 20 s.
      const atOnce = ['--detach', '--stop-signal=SIGKILL', '--no-resolve-image']
      const words = [...atOnce, '--name=web', '--replicas=2', '--publish=8080:80', '--label=SERVICE_NAME=shop']
      docker('service', 'create', ...words, 'small')
      await exactly({ 'host1:web:80': `${address}:8080` })
      assert.equal((await services())['host1:web:80']?.Service, 'shop')
      docker('service', 'update', '--detach', '--no-resolve-image', '--publish-add=8081:81', 'web')
      await exactly({ 'host1:web:80': `${address}:8080`, 'host1:web:81': `${address}:8081` })
      docker('service', 'scale', '--detach', 'web=1')
      await until('one task ends', () => docker('ps', '-q').split('\n').length === 1)
      await exactly({ 'host1:web:80': `${address}:8080`, 'host1:web:81': `${address}:8081` })
      docker('service', 'rm', 'web')
      await exactly({})
      // Each task publishes its own port on its host.
      const own = ['--replicas=2', '--publish=mode=host,target=80', '--label=SERVICE_NAME=shop']
      docker('service', 'create', ...atOnce, '--name=own', ...own, 'small')
      const instances = async () => Object.values(await services()).filter(({ Service }) => Service === 'shop')
      await until(
        'both tasks are instances',
        async () => new Set((await instances()).map(({ Port }) => Port)).size === 2,
      )
      docker('service', 'scale', '--detach', 'own=1')
      await until('one is left', async () => (await instances()).length === 1)
      docker('service', 'rm', 'own')
      await exactly({})
      docker('swarm', 'leave', '--force')
    })

    it('what is wrong with a container costs nobody else anything, and is said with its name', async () => {
      await stopProcess(registrator)
      registrator = startRegistrator('-tags={{nothing}}', 'consul://')
      const expose = (name: string, ports: string, ...words: string[]) =>
        docker('run', '-d', '--network=host', '--name', name, `--expose=${ports}`, ...words, 'small')
      expose('many', '8000-8199', '-e', 'SERVICE_8000-8199_TAGS=wanted')
      expose('first', '8200', '-e', 'SERVICE_ID=one', '-l', 'SERVICE_a.b/ü=1')
      expose('second', '8201', '-e', 'SERVICE_ID=one')
      expose('zero', '8202', '-e', 'SERVICE_CHECK_TCP=1', '-e', 'SERVICE_CHECK_INTERVAL=0s')
      expose('good', '8203')
      await until('all but one are there', async () => Object.keys(await services()).length === 203, patience)
      const ids = Object.keys(await services()).filter((id) => !id.startsWith('host1:many:'))
      assert.deepEqual(ids.sort(), ['host1:good:8203', 'host1:second:8201', 'one'])
      // Rejected services are logged at the end of a reconciliation, after the others are registered.
      for (const [level, ...facts] of [
        ['[WARN]', 'good', '-tags', '"nothing"'],
        ['[WARN]', 'first', 'a.b/ü', 'a_b__'],
        ['[WARN]', '8201/tcp', /\bone\b/, 'host1:second:8201'],
        ['[ERROR]', 'host1:zero:8202', 400, 'Interval must be > 0'],
      ] as const)
        await until(`a line with ${facts}`, () => linesMentioning(registrator.output, level, ...facts).length > 0)
      remove('many', 'first', 'second', 'zero', 'good')
      await exactly({})
    })

    it('with on-success what failed stays until it is removed, also for the next registrator', async () => {
      await stopProcess(registrator)
      const words = ['-deregister=on-success', 'consul://']
      registrator = startRegistrator(...words)
      const life = ['small', 'sh', '-c', 'while [ ! -e /tmp/end ]; do sleep 0.1; done; exit $(cat /tmp/end)']
      for (const [name, port] of [
        ['good', 8000],
        ['bad', 8001],
      ])
        docker('run', '-d', '--name', `${name}`, '-p', `${port}:80`, ...life)
      await exactly({ 'host1:bad:80': `${address}:8001`, 'host1:good:80': `${address}:8000` })
      docker('exec', 'bad', 'sh', '-c', 'echo 1 >/tmp/end')
      docker('exec', 'good', 'sh', '-c', 'echo 0 >/tmp/end')
      await exactly({ 'host1:bad:80': `${address}:8001` })
      await stopProcess(registrator)
      registrator = startRegistrator(...words)
      await watchesEngine(registrator)
      run('later', 8002)
      await exactly({ 'host1:bad:80': `${address}:8001`, 'host1:later:80': `${address}:8002` })
      remove('bad', 'good', 'later')
      await exactly({})
    })
  })

  describe('with a real Consul 1.8.7 that demands a token', () => {
    before(async () => {
      const consul = spawnSync('scripts/peer-consul.sh', { cwd: root, encoding: 'utf8' }).stdout.trim()
      const tokens = 'tokens { master = "root", agent = "root" }'
      agent = await startAgent(consul, `-hcl=acl { enabled = true, default_policy = "deny", ${tokens} }`)
      const acl = async (...words: string[]) => {
        const made = engine.run(consul, ['acl', ...words], { CONSUL_HTTP_TOKEN: 'root' })
        return (await made.ended) === 0
      }
      // As docs/guides/security.md has it.
      const rules = 'service_prefix "" { policy = "write" } agent_prefix "" { policy = "read" }'
      await until('it makes policies', () => acl('policy', 'create', '-name=registrator', `-rules=${rules}`))
      const CONSUL_HTTP_TOKEN = '6b3b1a9e-6d0c-4b0c-9d4f-0d1b5a2f7c11'
      assert.ok(await acl('token', 'create', '-policy-name=registrator', `-secret=${CONSUL_HTTP_TOKEN}`))
      registrator = engine.run(process.execPath, ['registrator/src/main.ts', '-hostname=host1', 'consul://'], {
        CONSUL_HTTP_TOKEN,
      })
    })
    after(async () => {
      await stopProcess(registrator)
      await stopProcess(agent)
    })
    basics()
  })
})
