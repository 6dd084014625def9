/** The reverse proxies of compose/examples, as they are there: from a page of theirs to instances that come and go. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { Cluster, Process } from '../../registry/test/processes/cluster.ts'
import { root } from '../architecture/source.ts'
import { until } from '../until.ts'

interface Proxy {
  name: string
  program: string
  check: string[]
  run: string[]
  /** The proxy's listen settings, from a host and a port. */
  listen: (host: string, port: number) => Record<string, string>
}

const folder = join(root, 'compose/examples')
const proxies: Proxy[] = [
  {
    name: 'HAProxy',
    program: '/usr/sbin/haproxy',
    check: ['-c', '-f', `${folder}/haproxy/haproxy.cfg`],
    run: ['-db', '-f', `${folder}/haproxy/haproxy.cfg`],
    listen: (host, port) => ({ LISTEN: `${host}:${port}` }),
  },
  {
    name: 'Caddy',
    program: '/usr/bin/caddy',
    check: ['validate', '--adapter=caddyfile', `--config=${folder}/caddy/Caddyfile`],
    run: ['run', '--adapter=caddyfile', `--config=${folder}/caddy/Caddyfile`],
    listen: (host, port) => ({ SITE: `http://${host}:${port}`, ADMIN: `${host}:2019` }),
  },
]

describe('examples of reverse proxies', () => {
  const cluster = new Cluster(1)
  const host = cluster.host(1)
  const servers = new Map<string, Server>()

  /** An instance of the service `web` that answers with its name. */
  const start = async (name: string) => {
    const server = createServer((_, response) => response.end(name))
    servers.set(name, server)
    await new Promise<void>((resolve) => server.listen(0, host.address, resolve))
    const { port: Port } = server.address() as AddressInfo
    const service = { ID: name, Name: 'web', Address: host.address, Port }
    await host.http('PUT', '/v1/agent/service/register', JSON.stringify(service))
  }
  const stop = async (name: string) => {
    await host.http('PUT', `/v1/agent/service/deregister/${name}`)
    servers.get(name)?.closeAllConnections()
    servers.get(name)?.close()
    servers.delete(name)
  }

  before(() => cluster.begin())
  after(async () => {
    for (const name of servers.keys()) await stop(name)
    await cluster.end()
  })

  for (const { name, program, check, run, listen } of proxies) {
    it(`${name} serves the instances that are there`, async function () {
      const place = `http://${host.address}:8080`
      const variables = { DNS: `${host.address}:8600`, HOME: cluster.folder, ...listen(host.address, 8080) }
      const checked = spawnSync(program, check, { env: { ...process.env, ...variables }, encoding: 'utf8' })
      if (checked.error !== undefined) return this.skip()
      assert.equal(checked.status, 0, `${checked.stdout}${checked.stderr}`)
      await start('first')
      const proxy = new Process(run, program, variables)
      const answer = async () => {
        const response = await fetch(place).catch(() => undefined)
        return response?.ok ? response.text() : undefined
      }
      const answers = (expected: string) => until(`${expected} answers`, async () => (await answer()) === expected)
      try {
        await answers('first')
        await start('second')
        await answers('second')
        // As many instances as HAProxy has room for, at one address, as the containers of one host are.
        const more = Array.from({ length: 18 }, (_, at) => `more${at}`)
        for (const each of more) await start(each)
        const idle = new Set(servers.keys())
        await until('a request for each instance', async () => {
          for (const _ of servers) idle.delete((await answer()) ?? '')
          assert.deepEqual([...idle], [])
          return true
        })
        for (const each of more) await stop(each)
        await stop('first')
        await answers('second')
        await stop('second')
        await until('nobody answers', async () => (await answer()) === undefined)
      } catch (error) {
        throw new Error(`${(error as Error).message}; ${name} says:\n${proxy.output}`)
      } finally {
        await proxy.signal('SIGKILL')
      }
    })
  }
})
