import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ServiceEntryShape } from 'registry/client'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { roleOf } from './active-host.ts'
import { challengeRelay } from './challenge-relay.ts'
import { placeOf } from './floating/host-address.ts'
import { runHook } from './hook.ts'
import { checkSite } from './site-checks.ts'

describe('the entry point', () => {
  const servers: Server[] = []
  afterEach(() => {
    for (const server of servers.splice(0)) server.close().closeAllConnections()
  })
  async function listen(server: Server) {
    servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  }
  const proxy = (listener: RequestListener) => listen(createServer(listener))

  describe('relays an ACME challenge', () => {
    const path = '/.well-known/acme-challenge/abc'

    it('from the proxy that knows the token, without waiting for a dead proxy', async () => {
      const proxies = [
        await proxy(() => {}),
        await proxy((_, response) => response.writeHead(404).end('abc.not-found')),
        await proxy((_, response) => response.end('<h1>a site that answers every path</h1>')),
        await proxy(({ headers }, response) => response.end(`abc.${headers['x-rollcall-relayed']}`)),
      ]
      const { port } = await listen(challengeRelay(() => proxies))
      assert.equal(await (await fetch(`http://127.0.0.1:${port}${path}`)).text(), 'abc.yes')
    })

    it('from a proxy that is still starting', async () => {
      let requests = 0
      const proxies = [
        await proxy((_, response) => response.writeHead(404).end()),
        await proxy((_, response) =>
          ++requests < 3 ? response.writeHead(404).end('404 page not found') : response.end('abc.key'),
        ),
      ]
      const { port } = await listen(challengeRelay(() => proxies))
      assert.equal(await (await fetch(`http://127.0.0.1:${port}${path}`)).text(), 'abc.key')
      proxies.pop()
      assert.equal((await fetch(`http://127.0.0.1:${port}${path}`)).status, 404)
    })

    it('and no other request', async () => {
      const proxies = [await proxy(() => assert.fail('a request was relayed'))]
      const { port } = await listen(challengeRelay(() => proxies))
      for (const other of ['/admin', `${path}/more`, `${path}?query`])
        assert.equal((await fetch(`http://127.0.0.1:${port}${other}`)).status, 404, other)
    })
  })

  it('reports a site only for a server error or a missing response, at the path of its setting', async () => {
    const { host, port } = await proxy(({ url = '', headers, socket }, response) => {
      if (url === '/reset') return socket.destroy()
      return response.writeHead(headers.host === 'blog.example' ? Number(url.slice(1)) || 502 : 200).end()
    })
    const reasons = async (setting: string, path = '') => {
      const site = { url: `https://blog.example${path}`, service: 'blog', setting }
      return (await checkSite(site, { host, http: port, https: undefined }, 0)).map(
        ({ subject, reason }) => `${subject} ${reason}`,
      )
    }
    assert.deepEqual(await reasons(''), ['blog.example responds with status 502'])
    assert.deepEqual(await reasons('/reset'), ['blog.example fails with ECONNRESET'])
    assert.deepEqual(await reasons('/404'), ['blog.example responds with status 404'])
    assert.deepEqual(await reasons('', '/404'), [])
    for (const setting of ['/200', '/302', '/401', 'false', 'No']) assert.deepEqual(await reasons(setting), [], setting)
  })

  it("tells Traefik's response for a missing route from a site's own 404 page", async () => {
    const { host, port } = await proxy(({ url }, response) => {
      response.statusCode = 404
      return response.end(url === '/' ? '404 page not found\n' : 'No such blog post.\n')
    })
    const kinds = async (url: string) =>
      (await checkSite({ url, service: 'blog', setting: '' }, { host, http: port, https: undefined }, 0)).map(
        ({ kind }) => kind,
      )
    assert.deepEqual(
      [await kinds('http://blog.example'), await kinds('http://blog.example/post')],
      [['site-route'], []],
    )
  })

  it('chooses one host for the hook, and does not give the role back', () => {
    const roles = (...hosts: string[]) => {
      const instances = hosts.map((text, at) => {
        const [Status, since] = text.split(' ')
        const Meta = { hook: 'yes', ...(since && { 'active-since': since }) }
        return { Node: { Node: `host${at}` }, Service: { Meta }, Checks: [{ Status }] } as unknown as ServiceEntryShape
      })
      return hosts
        .map((_, at) => roleOf(`host${at}`, instances, 90))
        .map(({ claim, isActive }) => `${claim ?? ''}${isActive ? '!' : ''}`)
    }
    assert.deepEqual(roles('passing', 'passing'), ['90', ''])
    assert.deepEqual(roles('passing 10', 'passing'), ['10!', ''])
    assert.deepEqual(roles('critical 10', 'passing', 'passing'), ['', '90', ''])
    assert.deepEqual(roles('passing 10', 'passing 20'), ['', '20!'])
    assert.deepEqual(roles('critical 10'), [''])
  })

  describe('runs a hook', () => {
    let folder = ''
    before(() => {
      folder = mkdtempSync(join(tmpdir(), 'rollcall-hook-'))
    })
    after(() => rmSync(folder, { recursive: true }))
    const run = (text: string, timeout?: number) => {
      writeFileSync(`${folder}/hook`, text, { mode: 0o700 })
      return runHook(`${folder}/hook`, timeout)
    }

    it('and names its failure', async () => {
      assert.equal(await run('#!/bin/sh\n'), undefined)
      matchSnapshot([await run('#!/bin/sh\nexit 3'), await run('#!/usr/bin/no-such-interpreter\n')])
    })

    it('and ends all its processes when it hangs', async () => {
      assertMentions((await run('#!/bin/sh\nsleep 1000 & echo $! >"$0.pid"; wait', 2_000)) ?? '', '2 seconds')
      const status = `/proc/${readFileSync(`${folder}/hook.pid`, 'utf8').trim()}/status`
      await until('the child has ended', () => {
        try {
          return /^State:\s+Z/m.test(readFileSync(status, 'utf8'))
        } catch {
          return true
        }
      })
    })
  })

  describe('accepts a floating address', () => {
    const at = (...cidrs: string[]) => cidrs.map((cidr) => ({ address: cidr.split('/')[0] as string, cidr }))
    const interfaces = {
      ...{ lo: at('127.0.0.1/8'), docker0: at('172.17.0.1/16'), eth0: at('203.0.113.7/32', 'fe80::1/64') },
      br0: at('192.168.1.50/32', '192.168.1.7/24'),
    }

    it('in the subnet of an interface, also while this host holds it', () => {
      assert.deepEqual(placeOf('192.168.1.50', interfaces), {
        address: '192.168.1.50',
        device: 'br0',
        ownAddress: '192.168.1.7',
      })
    })

    it('and explains any other address', () => {
      for (const address of ['192.168.1.7', '192.168.1.255', '192.168.1.0', '172.17.0.9', '192.168.1.50/24'])
        assert.throws(() => placeOf(address, interfaces), matchSnapshot)
    })
  })
})
