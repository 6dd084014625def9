/**
 * Random sequences of calls to a real Consul and to ours side by side: every answer is the same. A sequence that is
 * answered in two ways is made as short as it can be, and shown with the seed that makes it again.
 * `CALLS=10000 PROPERTIES=7` makes more of them, or others; `scripts/soak.sh peer` does.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { Cluster, until } from '../processes/cluster.ts'
import { Alike, type Side } from './alike.ts'
import { sequences } from './calls.ts'
import { consulBinary, PeerConsul } from './consul.ts'
import { get, type Made, put } from './words.ts'

const calls = Number(process.env.CALLS ?? 400)
/** The mean number of calls in a sequence. */
const usual = 40
const node = 'golden'
const nodeId = 'c7ae8d2f-6635-46e7-e511-60dc18502a87'

const usuallyDone = [
  'PUT kv 200',
  'GET kv 200',
  'PUT session 200',
  'PUT txn 200',
  'PUT catalog 200',
  'GET catalog 200',
  'GET health 200',
  'PUT agent 200',
  'GET agent 200',
]

type Ask = (made: Made) => Promise<Side>

describe('beside a real Consul', () => {
  const cluster = new Cluster(1)
  const host = cluster.host(1)
  let peer: PeerConsul | undefined

  before(async function () {
    const binary = consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    host.start('-server', '-bootstrap-expect=1', `-node=${node}`, `-node-id=${nodeId}`)
    peer = await PeerConsul.start(binary, node, [`-node-id=${nodeId}`])
    for (const address of [peer.host, host.address]) {
      await until('both to be in their catalogs', () => ready(ask(address)))
    }
  })
  after(async () => {
    await peer?.stop()
    await cluster.end()
  })

  it(`about ${calls} random calls are answered the same`, async () => {
    const sides = [ask(peer!.host), ask(host.address)] as const
    const both = <T>(act: (ask: Ask, side: 0 | 1) => Promise<T>) => Promise.all([act(sides[0], 0), act(sides[1], 1)])
    const answers = new Map<string, number>()
    let number = 0
    const property = fc.property(fc.noBias(sequences(2 * usual)), async (sequence) => {
      await both(clean)
      const prefix = `k${++number}`
      const first = await both((ask) => begin(ask, prefix))
      const alike = new Alike([peer!.host, host.address], first, { '<k>': prefix, '<own>': node })
      const story: string[] = []
      for (const call of sequence) {
        const [theirs, ours] = await both((ask, side) => ask(alike.worded(call, side)))
        const what = `${call.method} ${call.path.split(/[/?]/, 3)[2]} ${theirs.status}`
        answers.set(what, (answers.get(what) ?? 0) + 1)
        story.push(`${call.method} ${call.path} ${call.body ?? ''} => ${theirs.status} ${theirs.text}`)
        const difference = alike.difference(call, theirs, ours)
        if (difference !== undefined)
          assert.fail([difference, ...story, `ours: ${ours.status} ${ours.text}`].join('\n'))
        if (call.method === 'PUT' && call.path.startsWith('/v1/agent/')) await both(synced)
      }
    })
    await fc.assert(property, { numRuns: Math.ceil(calls / usual) })
    if (process.env.CALLS !== undefined)
      console.log([...answers].map(([what, count]) => `${what}: ${count}`).join(', '))
    // Calls that are all refused are alike, too.
    for (const what of usuallyDone) assert.ok((answers.get(what) ?? 0) > calls / 400, `${what}: ${[...answers]}`)
  })
})

function ask(address: string): Ask {
  return async ({ method, path, body }) => {
    const signal = AbortSignal.timeout(30_000)
    const response = await fetch(`http://${address}:8500${path}`, {
      method,
      signal,
      ...(body !== undefined && { body }),
    })
    return { status: response.status, headers: response.headers, text: await response.text() }
  }
}

async function json<T>(ask: Ask, path: string): Promise<T> {
  const { status, text } = await ask(get(path))
  if (status !== 200) throw new Error(`${path}: ${status} ${text}`)
  return JSON.parse(text) as T
}

/** Nothing is left of a sequence that the next one would meet, but keys that are called otherwise. */
async function clean(ask: Ask): Promise<void> {
  await ask(put('/v1/agent/maintenance?enable=false'))
  for (const id of Object.keys(await json<object>(ask, '/v1/agent/services')))
    await ask(put(`/v1/agent/service/deregister/${id}`))
  for (const id of Object.keys(await json<object>(ask, '/v1/agent/checks')))
    await ask(put(`/v1/agent/check/deregister/${id}`))
  for (const { Node } of await json<{ Node: string }[]>(ask, '/v1/catalog/nodes')) {
    if (Node !== node) await ask(put('/v1/catalog/deregister', JSON.stringify({ Node })))
  }
  for (const { ID } of await json<{ ID: string }[]>(ask, '/v1/session/list'))
    await ask(put(`/v1/session/destroy/${ID}`))
  await synced(ask)
}

/** One entry of each kind, so that from here on every index is of the sequence. Gives the last. */
async function begin(ask: Ask, prefix: string): Promise<number> {
  const Service = { Service: 'first' }
  const body = {
    Node: 'n0',
    Address: '10.0.0.9',
    Service,
    Check: { CheckID: 'first', Name: 'first', Status: 'passing' },
  }
  const session = await ask(put('/v1/session/create', '{"LockDelay":"0s"}'))
  await ask(put(`/v1/session/destroy/${JSON.parse(session.text).ID}`))
  await ask(put('/v1/catalog/register', JSON.stringify(body)))
  await ask(put(`/v1/kv/${prefix}/first`))
  return Number((await ask(get(`/v1/kv/${prefix}/first`))).headers.get('X-Consul-Index'))
}

type Rows = Record<string, Record<string, unknown>>

/** Waits until the catalog has exactly the agent's registrations; tags may be the catalog's own. */
async function synced(ask: Ask): Promise<void> {
  await until('the catalog to have what the agent has', async () => {
    const services = await json<Rows>(ask, '/v1/agent/services')
    const checks = await json<Rows>(ask, '/v1/agent/checks')
    const known = (await json<{ Services: Rows }>(ask, `/v1/catalog/node/${node}`)).Services
    const results = await json<Record<string, unknown>[]>(ask, `/v1/health/node/${node}`)
    const same = (one: Record<string, unknown> | undefined, other: Record<string, unknown>, ...fields: string[]) =>
      one !== undefined && fields.every((field) => JSON.stringify(one[field]) === JSON.stringify(other[field]))
    return (
      Object.keys(known).length === Object.keys(services).length + 1 &&
      results.length === Object.keys(checks).length + 1 &&
      Object.entries(services).every(([id, each]) =>
        same(known[id], each, 'Service', 'Port', 'Address', 'Weights', 'EnableTagOverride'),
      ) &&
      results.every(
        (each) => each.CheckID === 'serfHealth' || same(checks[String(each.CheckID)], each, 'Name', 'Status', 'Notes'),
      )
    )
  })
}

/** Leads, and has told the catalog all about its node. */
async function ready(ask: Ask): Promise<boolean> {
  const { status, text } = await ask(get(`/v1/catalog/node/${node}`))
  return status === 200 && text.includes('"lan_ipv4"') && text.includes('"consul"')
}
