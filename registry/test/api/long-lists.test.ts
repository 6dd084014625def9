/** Lists that take long to produce must not delay other requests. */
import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { setImmediate as turn } from 'node:timers/promises'
import { gunzipSync } from 'node:zlib'
import { byEffort } from '../../../test/effort.ts'
import { serve } from '../../src/http/server/listener.ts'
import { encodeCommand } from '../../src/store/command.ts'
import { type Registration, register } from './catalog-store.ts'
import { SingleNode, settle } from './single-node.ts'

const nodes = byEffort(20, 40)
const services = byEffort(15, 25)
/** The length of values and check names: their lists must exceed the 512 KiB from which a response is streamed. */
const rowLength = byEffort(2100, 600)

function registration(node: number, service: number, output: string): Registration {
  const id = `s${service}`
  return {
    Node: `n${node}`,
    Address: `10.0.0.${node}`,
    NodeMeta: { rack: String(node % 3) },
    Service: { Service: id, Tags: [`v${node % 2}`], Port: 1 + service },
    Check: { CheckID: id, Name: output, Status: node % 5 === 0 ? 'warning' : 'passing', ServiceID: id },
  }
}

function put({ store }: SingleNode, key: string, value: string): void {
  store.apply(store.index + 1, encodeCommand({ type: 'kv.set', key, value: Buffer.from(value), flags: '0' }))
}

/** @param options `clock` and `pause` decide how often it pauses */
function filled(options: ConstructorParameters<typeof SingleNode>[0] = {}): SingleNode {
  const single = new SingleNode(options)
  for (let at = 0; at < nodes * services; at++) {
    register(single.store, registration(at % nodes, Math.floor(at / nodes), 'a'.repeat(rowLength + 40)))
    put(single, `a/${at}`, 'a'.repeat(rowLength))
  }
  return single
}

const paths = [
  '/v1/kv/?recurse',
  '/v1/kv/a/?keys',
  '/v1/catalog/nodes',
  '/v1/catalog/nodes?filter=Meta.rack==1',
  '/v1/catalog/services',
  '/v1/catalog/services?node-meta=rack:1',
  '/v1/catalog/service/s3?node-meta=rack:1',
  '/v1/catalog/node/n3',
  '/v1/catalog/node-services/n3?filter=Service==s3',
  '/v1/health/service/s3?passing&near=n3',
  '/v1/health/service/s3?filter=Node.Node==n3',
  '/v1/health/state/any',
  '/v1/health/state/any?pretty',
  '/v1/health/state/passing?node-meta=rack:1&near=n3',
  '/v1/health/state/warning?filter=ServiceName==s3',
  '/v1/internal/ui/nodes',
  '/v1/internal/ui/nodes?filter=Meta.rack==1&pretty',
  '/v1/internal/ui/services',
  '/v1/internal/ui/services?filter=Node.Node==n3',
]

describe('long lists', () => {
  let pauses = 0
  let meanwhile: () => void | Promise<void> = () => {}
  let busy: SingleNode

  before(() => {
    let clock = 0
    busy = filled({
      // Each read of the clock takes a millisecond.
      clock: { now: () => clock++, wall: () => 0 },
      sliceTurn: async () => {
        pauses++
        await meanwhile()
      },
    })
  })

  const get = async (single: SingleNode, path: string, headers = {}) => {
    const answer = await single.fetch(path, { headers })
    assert.equal(answer.status, 200, path)
    return Buffer.from(await answer.arrayBuffer())
  }

  it('let others go first again and again, and say the same', async () => {
    const idle = filled()
    for (const path of paths) {
      pauses = 0
      assert.equal(String(await get(busy, path)), String(await get(idle, path)), path)
      assert.ok(pauses > 2, `${path} was made in ${pauses + 1} pieces`)
    }
  })

  it('show one state, whatever changes while they are made', async () => {
    let changes = 0
    for (const path of paths) {
      const before = await get(busy, path)
      let left = 5
      meanwhile = () => {
        if (left-- <= 0) return
        const at = changes++
        register(busy.store, registration(at % nodes, at % services, `change ${at}`))
        register(busy.store, { ...registration(at % nodes, at % services, 'new'), Node: `m${at}` })
        put(busy, `a/${(at * 7) % (nodes * services)}`, 'AAAA')
        put(busy, `a/${at}/new`, 'AAAA')
      }
      assert.equal(String(await get(busy, path)), String(before), path)
      meanwhile = () => {}
    }
  })

  it('are compressed as they come', async () => {
    const packed = await get(busy, '/v1/internal/ui/nodes', { 'Accept-Encoding': 'gzip' })
    assert.equal(String(gunzipSync(packed)), String(await get(busy, '/v1/internal/ui/nodes')))
  })

  it('come whole to a client that sends no more', async () => {
    meanwhile = () => turn()
    const listening = await serve(busy.dispatcher, { host: '127.0.0.1', port: 0 })
    for (const path of ['/v1/kv/?recurse', '/v1/health/state/any', '/v1/internal/ui/services?filter=Node.Node==n3']) {
      const socket = connect({ port: listening.port, host: listening.host, allowHalfOpen: true })
      // In HTTP/1.0 only the end of the connection marks the end of an answer.
      socket.end(`GET ${path} HTTP/1.0\r\n\r\n`)
      const answer = await buffer(socket)
      const body = answer.subarray(answer.indexOf('\r\n\r\n') + 4)
      assert.equal(String(body), String(await get(busy, path)), path)
    }
    await listening.close()
    meanwhile = () => {}
  })

  it('leave as they are made, from the fast lane, too', async () => {
    meanwhile = () => turn()
    const listening = await serve(busy.dispatcher, { host: '127.0.0.1', port: 0 })
    for (const path of ['/v1/kv/?recurse', '/v1/health/state/any'])
      for (const headers of [{ 'Accept-Encoding': 'identity' }, { 'Accept-Encoding': 'gzip' }]) {
        const answer = await fetch(`http://127.0.0.1:${listening.port}${path}`, { headers })
        pauses = 0
        const body = Buffer.from(await answer.arrayBuffer())
        assert.ok(pauses > 10, `${path} was made before it left`)
        assert.equal(String(body), String(await get(busy, path)), path)
      }
    await listening.close()
    meanwhile = () => {}
  })

  it('end with the client that asked for them', async () => {
    const answer = await busy.fetch('/v1/internal/ui/nodes')
    const reader = answer.body?.getReader()
    await reader?.read()
    await reader?.cancel()
    pauses = 0
    await settle()
    assert.equal(pauses, 0)
  })
})
