import assert from 'node:assert/strict'
import type { AddressInfo } from 'node:net'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { DaemonDouble } from '../../test/daemon-double.ts'
import { dockerEngine } from './docker.ts'
import { isAllowed, socketProxy } from './socket-proxy.ts'

describe('the socket that only shows', () => {
  it('shows what the registrator reads, and nothing else', () => {
    const table: [request: string, shown: boolean][] = [
      ['GET /containers/json?all=true', true],
      ['GET /v1.41/containers/redis.0/json', true],
      ['GET /events?filters=%7B%7D', true],
      ['GET /v1.41/networks/inner', true],
      ['GET /services', true],
      ['GET /info', true],
      ['HEAD /_ping', true],
      ['POST /containers/create', false],
      ['DELETE /containers/redis.0', false],
      ['GET /containers/redis.0/archive?path=/etc/shadow', false],
      ['GET /containers/redis.0/logs', false],
      ['GET /containers/redis.0/attach/ws', false],
      ['GET /containers/../json', false],
      ['GET /containers/a%2f..%2fb/json', false],
      ['GET /secrets', false],
      ['GET /v1.41/v1.41/info', false],
      ['GET /', false],
    ]
    for (const [request, expected] of table) {
      const [method = '', url = ''] = request.split(' ')
      assert.equal(isAllowed(method, url), expected, request)
    }
  })

  it('is an engine to the registrator, events included; the rest is refused and said', async () => {
    const daemon = new DaemonDouble()
    await daemon.start()
    const refused: string[] = []
    const proxy = socketProxy(daemon.host.slice('unix://'.length), (request) => refused.push(request))
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
    const { port } = proxy.address() as AddressInfo
    try {
      const engine = dockerEngine(`tcp://127.0.0.1:${port}`)
      assert.deepEqual([...(await engine.list()).keys()], [daemon.container.Id])
      const seen: string[] = []
      const subscription = await engine.subscribe(
        (id) => seen.push(id),
        () => {},
      )
      daemon.events?.write(`${JSON.stringify({ Type: 'container', Action: 'die', Actor: { ID: 'one' } })}\n`)
      await until('the event arrives', () => seen.length === 1)
      subscription.close()
      const answer = await fetch(`http://127.0.0.1:${port}/containers/one/kill`, { method: 'POST' })
      assert.equal(answer.status, 403)
      matchSnapshot(await answer.text())
      assert.deepEqual(refused, ['POST /containers/one/kill'])
    } finally {
      proxy.closeAllConnections()
      await new Promise((resolve) => proxy.close(resolve))
      await daemon.stop()
    }
  })
})
