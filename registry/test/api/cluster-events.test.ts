/** `/v1/rollcall/events`: what happened in the cluster, for people who look back and programs that follow. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterEventShape } from '../../src/api/shapes.ts'
import type { Command } from '../../src/store/command.ts'
import { check, node, service } from '../store/samples.ts'
import { SingleNode } from './single-node.ts'

const hour = 3_600_000

/** A node whose wall clock shows when each event is to have been. */
function clockedNode(options = {}) {
  const clock = { now: () => single.now, wall: () => clock.at, at: Date.UTC(2026, 0, 31, 3) }
  const single: SingleNode = new SingleNode({ clock, ...options })
  return { single, clock }
}

const register = (host: string, name: string, status = 'passing'): Command => ({
  type: 'catalog.register',
  node: node(host),
  service: service(name),
  checks: [check(`${name} up`, { serviceId: name, status, output: `${name} says ${status}` })],
})

async function read(single: SingleNode, query = ''): Promise<ClusterEventShape[]> {
  const { status, text } = await single.request('GET', `/v1/rollcall/events${query}`)
  assert.equal(status, 200, text)
  return JSON.parse(text)
}

const told = (events: ClusterEventShape[]) =>
  events.map(({ Kind, Node, ServiceName }) => `${Kind} ${Node} ${ServiceName}`)

describe('/v1/rollcall/events', () => {
  it('shows events with the newest last, in the spelling of the API', async () => {
    const { single } = clockedNode()
    single.apply(register('host1', 'web'))
    const { index } = single.apply(register('host1', 'web', 'critical'))
    const events = await read(single)
    assert.deepEqual(told(events), ['member-joined golden ', 'service-registered host1 web', 'check-changed host1 web'])
    assert.deepEqual(events.at(-1), {
      ID: 3,
      Index: index,
      Time: '2026-01-31T03:00:00.000Z',
      Kind: 'check-changed',
      Node: 'host1',
      ServiceName: 'web',
      ServiceID: 'web',
      CheckID: 'web up',
      CheckName: 'web up',
      Key: '',
      Status: 'critical',
      Cause: 'web says critical',
      Count: 1,
      Since: '2026-01-31T03:00:00.000Z',
      By: '',
      ACLID: '',
      ACLName: '',
    })
  })

  it('selects by service, host, kind, time, number and expression', async () => {
    const { single, clock } = clockedNode()
    single.apply(register('host1', 'web'))
    clock.at += hour
    single.apply(register('host2', 'web'))
    clock.at += hour
    single.apply(register('host2', 'db'))
    single.apply(register('host2', 'db', 'critical'))
    const web = ['service-registered host1 web', 'service-registered host2 web']
    const db = ['service-registered host2 db', 'check-changed host2 db']
    const expected: [string, string[]][] = [
      ['?service=WEB', web],
      ['?node=Host2', [web[1]!, ...db]],
      ['?node=host2&service=web', [web[1]!]],
      ['?kind=check-changed', [db[1]!]],
      ['?kind=check-changed,member-joined&kind=draining', ['member-joined golden ', db[1]!]],
      ['?since=1h', [web[1]!, ...db]],
      ['?since=2026-01-31T06:00:00%2B01:00', db],
      ['?limit=2', db],
      ['?limit=1&service=web', [web[1]!]],
      ['?limit=1&filter=ServiceName==web', [web[1]!]],
      ['?service=none', []],
    ]
    for (const [query, events] of expected) assert.deepEqual(told(await read(single, query)), events, query)
  })

  it('says what is wrong with a value', async () => {
    const { single } = clockedNode()
    for (const [name, value] of [
      ['since', 'yesterday'],
      ['since', ''],
      ['kind', 'nothing'],
      ['limit', '0'],
      ['limit', '-1'],
    ] as const) {
      const { status, text } = await single.request('GET', `/v1/rollcall/events?${name}=${value}`)
      assert.equal(status, 400, text)
      assertMentions(text, name, `"${value}"`)
      matchSnapshot(text)
    }
    assert.equal((await single.request('GET', '/v1/rollcall/events?filter=Nothing==1')).status, 500)
  })

  it('gives a client that passes the index on each event once, and does not wake it for others', async () => {
    const { single } = clockedNode()
    single.apply(register('host1', 'web'))
    const ask = (query: string) => single.request('GET', `/v1/rollcall/events?service=web${query}`)
    const first = await ask('')
    const seen = Number(first.headers.get('X-Consul-Index'))
    let isOver = false
    const waiting = ask(`&index=${seen}&wait=1m`).finally(() => {
      isOver = true
    })
    await single.advance(0)
    single.apply(register('host1', 'db'))
    await single.advance(0)
    assert.equal(isOver, false)
    const { index } = single.apply(register('host1', 'web', 'critical'))
    const news = await waiting
    assert.deepEqual(told(news.json()), ['check-changed host1 web'])
    assert.equal(news.headers.get('X-Consul-Index'), String(index))

    const quiet = ask(`&index=${index}&wait=1m`)
    await single.advance(0)
    await single.advance(2 * 60_000)
    const nothing = await quiet
    assert.deepEqual([nothing.text, nothing.headers.get('X-Consul-Index')], ['[]', String(index)])
  })

  it('answers at once with a lower index when the cluster is another one than before', async () => {
    const { single } = clockedNode()
    const { headers } = await single.request('GET', '/v1/rollcall/events?index=1000&wait=1m')
    assert.ok(Number(headers.get('X-Consul-Index')) < 1000)
  })

  it('tells which call changed the catalog, from where, or what the client gave as its reason, and no token', async () => {
    const { single } = clockedNode()
    const web = JSON.stringify({ Name: 'web', Port: 80 })
    const outside = JSON.stringify({ Node: 'outside', Address: '10.0.0.9', Service: { Service: 'db' } })
    const call = async (path: string, body = '') => {
      const { status, text } = await single.request('PUT', path, body, {}, '10.0.0.7')
      assert.equal(status, 200, text)
      const [event] = await read(single, '?limit=1')
      return `${event?.Kind}: ${event?.Cause}`
    }
    const secret = 'token=secret'
    for (const [path, body, told] of [
      ['/v1/agent/service/register', web, 'service-registered: PUT /v1/agent/service/register from 10.0.0.7'],
      ['/v1/agent/service/maintenance/web?enable=true&reason=new%20disk', '', 'maintenance: new disk'],
      [
        '/v1/agent/service/maintenance/web?enable=false',
        '',
        'maintenance-ended: PUT /v1/agent/service/maintenance/web from 10.0.0.7',
      ],
      ['/v1/agent/service/deregister/web?reason=moved', '', 'service-deregistered: moved'],
      ['/v1/catalog/register', outside, 'service-registered: PUT /v1/catalog/register from 10.0.0.7'],
      [
        '/v1/txn',
        JSON.stringify([{ Service: { Verb: 'delete', Node: 'outside', Service: { ID: 'db', Service: 'db' } } }]),
        'service-deregistered: PUT /v1/txn from 10.0.0.7',
      ],
    ] as const) {
      assert.equal(await call(`${path}${path.includes('?') ? '&' : '?'}${secret}`, body), told)
    }
  })
})
