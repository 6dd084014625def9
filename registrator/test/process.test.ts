/** The program as its user starts it, between a Docker daemon and an agent that are doubles of the real ones. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer as createSecureServer } from 'node:https'
import { createServer } from 'node:net'
import { tmpdir, uptime } from 'node:os'
import { join } from 'node:path'
import { type ServerType, serve } from '@hono/node-server'
import { registratorProgram as program } from '../../registry/test/processes/program.ts'
import { AgentDouble } from '../../test/double/agent.ts'
import { assertMentions, mentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { until } from '../../test/until.ts'
import { certificates, DaemonDouble } from './daemon-double.ts'

function start(args: string[], env: Record<string, string> = {}) {
  const child = spawn(process.execPath, [program, ...args], { env: { ...process.env, ...env } })
  const running = { child, output: '', ended: new Promise<number | null>((resolve) => child.on('close', resolve)) }
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      running.output += text
    })
  }
  return running
}

describe('the registrator as a process', () => {
  const agent = new AgentDouble()
  const daemon = new DaemonDouble()
  let server: ServerType
  let registry: string

  before(async () => {
    await daemon.start()
    server = serve({ fetch: agent.app.fetch, port: 0, hostname: '127.0.0.1' })
    await new Promise<void>((resolve) => server.once('listening', resolve))
    registry = `consul://127.0.0.1:${(server.address() as { port: number }).port}`
  })
  after(async () => {
    await daemon.stop()
    await new Promise((resolve) => server.close(resolve))
  })

  it('registers what runs, removes what ends, and stops cleanly with its services left in place', async () => {
    const registrator = start(['-hostname=host3', '-ip=10.0.77.17', registry], { DOCKER_HOST: daemon.host })
    const ids = () => Object.keys(agent.services)
    await until('it is registered', () => ids().length === 1)
    const { ID, Service, Address, Port } = Object.values(agent.services)[0]!
    assert.deepEqual([ID, Service, Address, Port], ['host3:redis.0:6379', 'api', '10.0.77.17', 10_000])
    const event = `${JSON.stringify({ Type: 'container', Action: 'die', Actor: { ID: daemon.container.Id } })}\n`
    daemon.container.State.Running = false
    daemon.events?.write(event)
    await until('it is removed', () => ids().length === 0)
    daemon.container.State.Running = true
    daemon.events?.write(event)
    await until('it is back', () => ids().length === 1)
    registrator.child.kill('SIGTERM')
    assert.equal(await registrator.ended, 0)
    assert.deepEqual(ids(), ['host3:redis.0:6379'])
  })

  it('takes its services out when it stops, if told to', async () => {
    const registrator = start(['-hostname=host3', '-ip=10.0.77.17', '-deregister-on-exit', registry], {
      DOCKER_HOST: daemon.host,
    })
    await until('it watches', () => mentions(registrator.output, 'ENGINE'))
    await until('it is registered', () => 'host3:redis.0:6379' in agent.services)
    registrator.child.kill('SIGINT')
    assert.equal(await registrator.ended, 0)
    assert.deepEqual(agent.services, {})
  })

  it('explains a container, and says what it would do, without doing it', async () => {
    const env = { DOCKER_HOST: daemon.host }
    const explained = start(['explain', '-hostname=host3', '-ip=10.0.77.17', 'redis.0', registry], env)
    assert.equal(await explained.ended, 0)
    const [heading, port, ...details] = explained.output.split('\n')
    assertMentions(heading, /^redis\.0 \(\w{12}\)/, 'running', 'bridge')
    assertMentions(port, '6379/tcp', 'api', '10.0.77.17:10000', 'host3:redis.0:6379')
    matchSnapshot(details.slice(0, 2))
    assert.equal(await start(['explain', 'nobody', registry], env).ended, 1)
    const dry = ['-hostname=host3', '-ip=10.0.77.17', '-dry-run', '-once', '-log-format=json', registry]
    const due = start(dry, env)
    assert.equal(await due.ended, 3)
    const lines = due.output
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { step?: { kind: string; service: { ID: string } } })
    assert.deepEqual(
      lines.flatMap(({ step }) => (step ? `${step.kind} ${step.service.ID}` : [])),
      ['register host3:redis.0:6379'],
      due.output,
    )
    assert.deepEqual(agent.services, {})
  })

  it('registers over TLS, with a certificate of its own; with -once of every engine that answers', async () => {
    const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => join(certificates, name)) as [
      string,
      string,
      string,
    ]
    const files = { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) }
    const serverOptions = { ...files, requestCert: true, rejectUnauthorized: true }
    const options = {
      fetch: agent.app.fetch,
      port: 0,
      hostname: '127.0.0.1',
      createServer: createSecureServer,
      serverOptions,
    }
    const secure = serve(options)
    await new Promise<void>((resolve) => secure.once('listening', resolve))
    const place = `consul-tls://127.0.0.1:${(secure.address() as { port: number }).port}`
    const env = { CONSUL_CACERT: ca, CONSUL_CLIENT_CERT: cert, CONSUL_CLIENT_KEY: key }
    const registrator = start(['-once', `-docker=away=unix:///nowhere,there=${daemon.host}`, place], env)
    assert.equal(await registrator.ended, 1, registrator.output)
    assert.match(registrator.output, /\[ERROR] away: .*ENOENT/)
    assert.deepEqual(Object.keys(agent.services), ['there:redis.0:6379'])
    agent.loseState()
    await new Promise((resolve) => secure.close(resolve))
  })

  it('serves its metrics, and whether engine and registry are there', async () => {
    const later = new DaemonDouble()
    const registrator = start(['-listen=127.0.0.1:0', '-hostname=host3', '-deregister-on-exit', registry], {
      DOCKER_HOST: later.host,
    })
    // The other address in the log is the registry's URL.
    const place = () => /(?<!\/)127\.0\.0\.1:\d+/.exec(registrator.output)?.[0]
    await until('it listens', () => place() !== undefined)
    const status = async (path: string) => (await fetch(`http://${place()}${path}`)).status
    assert.deepEqual([await status('/healthz'), await status('/readyz')], [200, 503])
    await later.start()
    await until('it is ready', async () => (await status('/readyz')) === 200)
    const text = await (await fetch(`http://${place()}/metrics`)).text()
    assert.match(text, /^registrator_services 1$/m)
    registrator.child.kill('SIGTERM')
    await registrator.ended
    await later.stop()
  })

  it("spares the image's health check the start of Node while engine and registry answer", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-health-'))
    const env = { REGISTRATOR_HEALTH_FILE: join(folder, 'until'), DOCKER_HOST: daemon.host }
    // In place of the image's init, which would start Node.
    writeFileSync(join(folder, 'init'), '#!/bin/sh\nshift $(($# - 1)); echo "$1"', { mode: 0o755 })
    copyFileSync(new URL('../../compose/image/registrator', import.meta.url), join(folder, 'registrator'))
    const check = () =>
      execFileSync('sh', [join(folder, 'registrator'), 'healthcheck'], {
        env: { ...process.env, ...env },
        encoding: 'utf8',
      })
    assert.equal(check(), 'ready\n')
    const registrator = start(['-hostname=host3', '-ip=10.0.77.17', '-deregister-on-exit', registry], env)
    await until('the file is enough', () => check() === '')
    registrator.child.kill('SIGTERM')
    await registrator.ended
    for (const text of [`${Math.floor(uptime())}\n`, '', 'damaged\n']) {
      writeFileSync(env.REGISTRATOR_HEALTH_FILE, text)
      assert.equal(check(), 'ready\n')
    }
    rmSync(folder, { recursive: true })
  })

  it('waits for a registry that is away; with -retry-attempts not for ever', async () => {
    const refusing = createServer((socket) => socket.once('data', () => socket.destroy()))
    await new Promise<void>((resolve) => refusing.listen(0, '127.0.0.1', resolve))
    const place = `127.0.0.1:${(refusing.address() as { port: number }).port}`
    const registrator = start(['-retry-attempts=2', '-retry-interval=10', `consul://${place}`])
    assert.equal(await registrator.ended.finally(() => refusing.close()), 1)
    assert.equal(registrator.output.split('\n').filter((line) => mentions(line, '[ERROR]', place)).length, 3)
  })

  it('waiting for ever, says once why', async () => {
    let asked = 0
    const busy = createServer((socket) => {
      socket.once('data', () => {
        asked++
        socket.destroy()
      })
    })
    await new Promise<void>((resolve) => busy.listen(0, '127.0.0.1', resolve))
    const place = `consul://127.0.0.1:${(busy.address() as { port: number }).port}`
    const registrator = start(['-retry-interval=1', place])
    await until('it has asked often', () => asked > 5)
    registrator.child.kill('SIGTERM')
    assert.equal(await registrator.ended, 0)
    busy.close()
    assert.equal(
      registrator.output.match(/ECONNRESET|socket hang up|other side closed/g)?.length,
      1,
      registrator.output,
    )
  })

  it('in the private network, ends to be started again when it gets its first token', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-token-'))
    const refusing = createServer((socket) => socket.destroy())
    await new Promise<void>((resolve) => refusing.listen(0, '127.0.0.1', resolve))
    const place = `consul://127.0.0.1:${(refusing.address() as { port: number }).port}`
    const network = start(['network', `-token-file=${folder}/token`, place], { DOCKER_HOST: daemon.host })
    await until('it tries again', () => network.output.includes('[ERROR]'))
    writeFileSync(join(folder, 'token'), 'secret\n')
    assert.equal(await network.ended, 1)
    const last = network.output.trim().split('\n').at(-1)
    assertMentions(last, `${folder}/token`)
    matchSnapshot(last?.replace(/^\S+ /, '').replace(folder, ''))
    refusing.close()
    rmSync(folder, { recursive: true })
  })

  it('in the private network, also notices its first token while no request fails', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-token-'))
    let requests = ''
    // Like an agent during a blocking query.
    const waiting = createServer((socket) => {
      socket.on('error', () => {}).on('data', (data) => (requests += data))
    })
    await new Promise<void>((resolve) => waiting.listen(0, '127.0.0.1', resolve))
    const place = `consul://127.0.0.1:${(waiting.address() as { port: number }).port}`
    const network = start(['network', `-token-file=${folder}/token`, place], { DOCKER_HOST: daemon.host })
    try {
      await until('the first round waits', () => requests.includes('GET /v1/catalog/service/'))
      writeFileSync(join(folder, 'token'), 'secret\n')
      assert.equal(await network.ended, 1)
      assertMentions(network.output, `${folder}/token`)
      assert.doesNotMatch(network.output, /cannot update the private network/)
    } finally {
      network.child.kill('SIGKILL')
      waiting.close()
      rmSync(folder, { recursive: true })
    }
  })

  it('says what it was not told, or told wrongly, with the statuses of the original', async () => {
    const table: [string[], number, RegExp][] = [
      [[], 2, /consul:\/\/.*\n\nUsage: /],
      [['consul://a', 'consul://b'], 2, /consul:\/\/.*\n\nUsage: /],
      [['-ttl=5', '-bogus', 'consul://a'], 1, /-bogus.*-ttl-refresh/],
      [['--version'], 0, /^\d+\.\d+\.\d+\n$/],
      [['-help'], 0, /^Usage: registrator /],
    ]
    const runs = table.map(([args, status, output]) => ({ registrator: start(args), status, output }))
    for (const { registrator, status, output } of runs) {
      assert.equal(await registrator.ended, status)
      assert.match(registrator.output, output)
    }
  })
})
