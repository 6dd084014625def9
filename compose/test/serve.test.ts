import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { contextSocket, systemdUnits } from '../deploy/src/cli/access/context.ts'
import type { OpenedCluster } from '../deploy/src/cli/access/open-cluster.ts'
import { Proxies } from '../deploy/src/cli/access/serve.ts'
import type { DockerProxy } from '../deploy/src/proxy/proxy.ts'

const main = join(import.meta.dirname, '../deploy/src/main.ts')

async function get(socketPath: string, path = '/'): Promise<http.IncomingMessage> {
  return (await once(http.get({ socketPath, path, agent: false }), 'response'))[0]
}

describe('the context', () => {
  let directory = ''
  let env: NodeJS.ProcessEnv
  const cleanUps: (() => unknown)[] = []
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'rollcall-serve-'))
    const { PATH, NODE_COMPILE_CACHE } = process.env
    env = { PATH, NODE_COMPILE_CACHE, DOCKER_CONFIG: directory, DOCKER_HOST: `unix://${directory}/none` }
  })
  afterEach(() => {
    for (const cleanUp of cleanUps.splice(0)) cleanUp()
    rmSync(directory, { recursive: true })
  })

  function start(program: string, args: string[]) {
    const child = spawn(program, args, { env })
    cleanUps.push(() => child.kill())
    return child
  }

  it('stops when Docker closes the socket by which it passes on a signal', async () => {
    const docker = net.createServer().listen(join(directory, 'cli'))
    cleanUps.push(() => docker.close())
    const connection = once(docker, 'connection')
    env.DOCKER_CLI_PLUGIN_SOCKET = join(directory, 'cli')
    const child = start(process.execPath, [main, 'serve'])
    const [[socket]] = await Promise.all([connection, once(child.stdout, 'data')])
    socket.destroy()
    assert.deepEqual(await once(child, 'exit'), [0, null])
  })

  it('gives new connections a new proxy after a host has joined, and lets the former proxy finish', async () => {
    let [now, hosts] = [0, 1]
    const closed: number[] = []
    const open = async () => {
      const count = hosts
      const cluster = { count, isOutdated: async () => count !== hosts, close: () => closed.push(count) }
      return cluster as unknown as OpenedCluster
    }
    const create = (cluster: object) => {
      const server = http.createServer((request, response) => {
        response.write(`${(cluster as { count: number }).count}`)
        if (request.url !== '/events') response.end()
      })
      return { server, close: async () => {} } as DockerProxy
    }
    const proxies = new Proxies(open, create, () => now)
    const socket = join(directory, 'socket')
    const server = net.createServer({ pauseOnConnect: true }, (client) => proxies.accept(client)).listen(socket)
    cleanUps.push(() => server.close())
    const events = await get(socket, '/events')
    hosts = 2
    now += 2000
    assert.equal(await text(await get(socket)), '2')
    assert.deepEqual(closed, [])
    events.on('error', () => {}).destroy()
    await until('the former proxy is closed', () => closed.length > 0)
    assert.deepEqual(closed, [1])
  })

  it('is served in the foreground, once, on a socket that only its user can open', async () => {
    const child = start(process.execPath, [main, 'serve'])
    await once(child.stdout, 'data')
    assert.equal(statSync(contextSocket(env)).mode & 0o777, 0o600)
    assertMentions(spawnSync(process.execPath, [main, 'serve'], { env }).stderr, 'already served')
    assertMentions(await text(await get(contextSocket(env), '/_ping')), 'docker rollcall connect')
    child.kill()
    assert.deepEqual(await once(child, 'exit'), [0, null])
    assert.equal(existsSync(contextSocket(env)), false)
  })

  describe('with systemd', () => {
    before(function () {
      if (spawnSync('systemd-socket-activate', ['--version']).error) this.skip()
    })

    it('starts on the first connection, and exits when it is idle', async () => {
      const socket = join(directory, 'socket')
      const variables = ['DOCKER_CONFIG', 'DOCKER_HOST', 'NODE_COMPILE_CACHE', 'ROLLCALL_IDLE_SECONDS=0.5'].flatMap(
        (each) => ['-E', each],
      )
      const child = start('systemd-socket-activate', ['-l', socket, ...variables, process.execPath, main, 'serve'])
      await once(child.stderr, 'data')
      assertMentions(await text(await get(socket)), 'docker rollcall connect')
      assert.deepEqual(await once(child, 'exit'), [0, null])
    })

    it('has valid units, also for unusual paths', () => {
      const plugin = join(directory, 'my 100% plugin')
      writeFileSync(plugin, '', { mode: 0o755 })
      const units = Object.entries(
        systemdUnits({ ...env, DOCKER_CONFIG: `${directory}/a %b`, ROLLCALL_PLUGIN: plugin }),
      )
      for (const [type, content] of units) writeFileSync(join(directory, `docker-rollcall.${type}`), content)
      const files = units.map(([type]) => join(directory, `docker-rollcall.${type}`))
      const { status, stderr } = spawnSync('systemd-analyze', ['verify', ...files], { encoding: 'utf8' })
      assert.equal(status, 0, stderr)
      assert.doesNotMatch(stderr, /docker-rollcall/)
    })
  })
})
