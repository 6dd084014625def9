/** `/v1/rollcall/network`: the table of network peers. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { addDevice, setHost, tunnelHost, wireGuardKey } from '../store/network-samples.ts'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const path = '/v1/rollcall/network'

describe('the endpoints of network peers', () => {
  it('return the assigned subnet and address, and wake a blocking query', async () => {
    const node = new SingleNode()
    const put = async (target: string, body: object) =>
      (await node.request('PUT', path + target, JSON.stringify(body))).json()
    const host = await put('/host/vps', { ...tunnelHost(1), Avoid: ['10.210.1.0/24'], Secret: 'unknown field' })
    assert.deepEqual(host, { Name: 'vps', Subnet: '10.210.2.0/24', ...tunnelHost(1) })
    const index = (await node.request('GET', `${path}/peers`)).headers.get('X-Consul-Index')
    const waiting = node.request('GET', `${path}/peers?index=${index}&wait=1m`)
    await node.advance(0)
    const device = await put('/device/laptop', { PublicKey: wireGuardKey(2), Host: 'VPS' })
    assert.deepEqual(device, { Name: 'laptop', PublicKey: wireGuardKey(2), Address: '10.210.0.2', Host: 'vps' })
    assert.deepEqual((await waiting).json(), { Hosts: [host], Devices: [device] })
    for (const target of ['/device/laptop', '/host/vps']) {
      for (const expected of [true, false]) assert.equal((await node.request('DELETE', path + target)).json(), expected)
    }
  })

  it('reject an invalid request with status 400', async () => {
    const node = new SingleNode()
    const requests: [string, string, object?][] = [
      ['PUT', '/host/', tunnelHost(1)],
      ['PUT', '/host/vps', {}],
      ['PUT', '/host/vps', { ...tunnelHost(1), Port: '51820' }],
      ['PUT', '/host/vps', tunnelHost(1, { Endpoint: 'vps.example.com:51820' })],
      ['PUT', '/host/vps', tunnelHost(1, { Subnet: '10.210.0.0/24' })],
      ['PUT', '/device/my%20laptop', { PublicKey: wireGuardKey(2), Host: 'vps' }],
      ['PUT', '/device/laptop', { PublicKey: wireGuardKey(2) }],
      ['DELETE', '/device/'],
    ]
    const messages: string[] = []
    for (const [method, target, body] of requests) {
      const { status, text } = await node.request(method, path + target, JSON.stringify(body))
      assert.equal(status, 400, text)
      messages.push(text)
    }
    matchSnapshot(messages)
  })

  it("do not let a token change another host's row through another spelling of the name", async () => {
    const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    node.apply(setHost('nas', 1))
    node.apply(addDevice('laptop', 2, 'nas'))
    addToken(node, 'secret', 'node "NAS" { policy = "write" }')
    for (const method of ['PUT', 'DELETE']) {
      const { status } = await node.request(method, `${path}/host/NAS?token=secret`, JSON.stringify(tunnelHost(3)))
      assert.equal(status, 403, method)
    }
  })
})
