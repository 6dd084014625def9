/** Configuration entries and intentions, with the answers that Consul 1.14.11 gave. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { StateReader } from '../../src/http/endpoints/snapshot/state-records.ts'
import { SingleNode, type SingleNodeOptions, settle } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const intentions = '/v1/connect/intentions'
const exact = (source: string, destination: string) => `${intentions}/exact?source=${source}&destination=${destination}`
const denying = { acl: { enabled: true, defaultPolicy: 'deny' } } as const
const proxyParts = { TransparentProxy: {}, MeshGateway: {}, Expose: {} }

function agent(options: SingleNodeOptions = {}) {
  const node = new SingleNode(options)
  const ask = async (method: string, path: string, body?: unknown, token = '') => {
    const sent = typeof body === 'string' ? body : JSON.stringify(body)
    const { status, text } = await node.request(method, path, sent, token ? { 'X-Consul-Token': token } : {})
    return `${status} ${text}`
  }
  /** Reads a path; the answer has no indexes. */
  const get = async (path: string, token = '') => {
    const answer = await ask('GET', path, undefined, token)
    assert.match(answer, /^200/)
    return JSON.parse(answer.slice(4), (name, value) => (/^(?:Create|Modify)Index$/.test(name) ? undefined : value))
  }
  const put = (entry: unknown, query = '', token = '') => ask('PUT', `/v1/config${query}`, entry, token)
  return { node, ask, get, put }
}

const pairs = (found: { SourceName: string; DestinationName: string }[]) =>
  found.map(({ SourceName, DestinationName }) => `${SourceName}>${DestinationName}`)

describe('configuration entries', () => {
  it("come back in Consul's spelling, with unknown fields, and with the keys that the user has chosen", async () => {
    const { put, get } = agent()
    await put({
      ...{ kind: 'service-defaults', name: 'web', external_sni: 'a', max_inbound_connections: '5' },
      ...{ mesh_gateway: [{ mode: 'local' }], meta: { owner_team: 'a' }, newer_list: [{ a_b: 1 }], CreateIndex: 0 },
      upstream_config: { overrides: { name: 'db', passive_health_check: { interval: '5s' } } },
    })
    await put({ Kind: 'proxy-defaults', Config: { a_b: { meta: [1], c_d: null } } })
    await put({
      Kind: 'service-resolver',
      Name: 'web',
      connect_timeout: 90e9,
      subsets: { v_1: { only_passing: true } },
    })
    await put({ Kind: 'mesh' })
    await put({ Kind: 'jwt-provider', Name: 'j', Locations: [{ Header: { Name: 'a' } }] })
    assert.deepEqual(await get('/v1/config/'), [
      { Kind: 'jwt-provider', Name: 'j', Locations: [{ Header: { Name: 'a' } }] },
      { Kind: 'mesh', TransparentProxy: { MeshDestinationsOnly: false } },
      { Kind: 'proxy-defaults', Name: 'global', Config: { a_b: { meta: [1], c_d: null } }, ...proxyParts },
      {
        ...{ Kind: 'service-defaults', Name: 'web', ExternalSNI: 'a', MaxInboundConnections: 5, ...proxyParts },
        ...{ MeshGateway: { Mode: 'local' }, Meta: { owner_team: 'a' }, NewerList: [{ AB: 1 }] },
        UpstreamConfig: { Overrides: [{ Name: 'db', PassiveHealthCheck: { Interval: 5e9 } }] },
      },
      { Kind: 'service-resolver', Name: 'web', ConnectTimeout: '1m30s', Subsets: { v_1: { OnlyPassing: true } } },
    ])
    assert.deepEqual(await get('/v1/config/mesh'), [await get('/v1/config/mesh/mesh')])
  })

  it('are refused with the cause, and nothing is stored', async () => {
    const { put, get, ask } = agent()
    const undecoded = '400 Request decoding failed: '
    const web = { Kind: 'service-defaults', Name: 'web' }
    const from = (...Sources: unknown[]) => ({ Kind: 'service-intentions', Name: 'db', Sources })
    const a = { Name: 'a', Action: 'allow' }
    const refused: [unknown, string][] = [
      ['', `${undecoded}EOF`],
      [{}, `${undecoded}Payload does not contain a kind/Kind key at the top level`],
      [{ Kind: 'bogus' }, `${undecoded}invalid config entry kind: bogus`],
      [{ Kind: 'service-defaults' }, '500 Name is required'],
      [{ Kind: 'proxy-defaults', Name: 'x' }, '500 invalid name ("x"), only "global" is supported'],
      [{ Kind: 'exported-services', Name: 'x' }, '500 exported-services Name must be "default"'],
      [from(), '500 At least one source is required'],
      [from({ Name: 'a' }), "500 Sources[0].Action must be set to 'allow' or 'deny'"],
      [from(a, a), '500 Sources[1] defines "a" more than once'],
      [from({ ...a, Name: 'a*' }), "500 Sources[0].Name: wildcard character '*' cannot be used with partial values"],
    ]
    for (const [entry, answer] of refused) assert.equal(await put(entry), answer)
    for (const [entry, start] of [
      [{ ...web, name: 'x' }, undecoded],
      [{ ...web, Expose: { Checks: 'yes' } }, undecoded],
      [{ ...web, Expose: [{}, {}] }, undecoded],
      [`{"a":${'['.repeat(40)}${']'.repeat(40)}}`, undecoded],
      [from(null), undecoded],
      [{ ...web, Namespace: 'a' }, '500 '],
    ] as const) {
      const answer = await put(entry)
      assert.ok(answer.startsWith(start), answer)
      matchSnapshot(answer)
    }
    assert.equal(await put(web, '?dc=other'), '500 No path to datacenter')
    assert.deepEqual(await get('/v1/config/'), [])
    assert.equal(await ask('GET', '/v1/config/mesh/none'), '404 Config entry not found for "mesh" / "none"')
  })

  it('are written and deleted with check-and-set, which ends a wait', async () => {
    const { node, put, ask } = agent()
    const path = '/v1/config/service-defaults/web'
    const web = (Protocol: string) => ({ Kind: 'service-defaults', Name: 'web', Protocol })
    assert.equal(await put(web('tcp'), '?cas=0'), '200 true')
    const { index } = node
    const waiting = ask('GET', `${path}?index=${index}`)
    await settle()
    assert.equal(await put(web('grpc'), '?cas=0'), '200 false')
    assert.equal(await put(web('http'), `?cas=${index}`), '200 true')
    assert.match(await waiting, /"Protocol":"http"/)
    assert.equal(await ask('DELETE', `${path}?cas=${index}`), '200 false')
    assert.equal(await ask('DELETE', path), '200 {}')
    assert.match(await ask('GET', path), /^404/)
    assert.equal(await ask('DELETE', `${path}?cas=${index}`), '200 true')
  })

  it('of the whole mesh take `mesh`, or `operator` where a token has no rule for that', async () => {
    const { node, put, ask } = agent(denying)
    const statuses: string[] = []
    for (const rules of ['mesh = "write"', 'operator = "write"', 'operator = "write"\nmesh = "read"', '']) {
      const token = `token-${statuses.length}`
      addToken(node, token, rules)
      const answers = [
        await put({ Kind: 'proxy-defaults' }, '', token),
        await ask('GET', '/v1/config/proxy-defaults/global', undefined, token),
        await ask('GET', '/v1/config/inline-certificate/a', undefined, token),
      ]
      statuses.push(answers.map((answer) => answer.slice(0, 3)).join(' '))
    }
    assert.deepEqual(statuses, ['200 200 404', '200 200 404', '403 200 404', '403 200 403'])
  })
})

describe('intentions', () => {
  it('keep their id when their entry is written again, and give it to no other', async () => {
    const { ask, get, put } = agent()
    await ask('POST', intentions, { SourceName: 'web', DestinationName: 'db', Action: 'deny' })
    const entry = await get('/v1/config/service-intentions/db')
    assert.equal(await put(entry), '200 true')
    assertMentions(await put({ ...entry, Name: 'app' }), /^500 /, 'LegacyID', entry.Sources[0].LegacyID)
  })

  it('by names and by id are sources of one entry, which goes with the last of them', async () => {
    const { node, ask, get } = agent()
    assert.equal(await ask('PUT', exact('*', 'db'), { Action: 'deny' }), '200 true')
    const web = { SourceName: 'web', DestinationName: 'db', Action: 'allow', Meta: { k: 'v' } }
    const { ID } = JSON.parse((await ask('POST', intentions, web)).slice(4))
    assert.equal(await ask('POST', intentions, web), '500 Sources[2] defines "web" more than once')
    assert.match(
      await ask('PUT', `${intentions}/${ID}`, { ...web, DestinationName: 'x' }),
      /^500 Cannot modify Destination/,
    )
    assert.equal(await ask('PUT', `${intentions}/${ID}`, { ...web, Action: 'deny' }), `200 {"ID":"${ID}"}`)
    const { Hash, CreatedAt, UpdatedAt, ...found } = await get(`${intentions}/${ID}`)
    const common = { SourceNS: 'default', DestinationNS: 'default', SourceType: 'consul', Action: 'deny' }
    assert.deepEqual(found, { ...web, ...common, ID, Precedence: 9 })
    assert.deepEqual(await get(exact('default/*', 'db')), {
      ...common,
      SourceName: '*',
      DestinationName: 'db',
      Precedence: 8,
    })
    assert.deepEqual((await get('/v1/config/service-intentions/db')).Sources, [
      {
        ...{ Name: 'web', Action: 'deny', Precedence: 9, Type: 'consul' },
        ...{ LegacyID: ID, LegacyMeta: web.Meta, LegacyCreateTime: CreatedAt, LegacyUpdateTime: UpdatedAt },
      },
      { Name: '*', Action: 'deny', Precedence: 8, Type: 'consul' },
    ])
    assert.deepEqual(pairs(await get(`${intentions}?filter=Meta.k==v`)), ['web>db'])
    assert.equal(await ask('DELETE', `${intentions}/${ID}`), '200 true')
    assert.equal(await ask('GET', `${intentions}/${ID}`), '404 Intention not found')
    assert.equal(await ask('DELETE', `${intentions}/${ID}`), `500 Cannot delete non-existent intention: '${ID}'`)
    for (const _ of ['there', 'gone']) assert.equal(await ask('DELETE', exact('*', 'db')), '200 true')
    assert.deepEqual(await get('/v1/config/'), [])
    const warnings = node.logged.filter(({ level }) => level === 'warn')
    assert.equal(warnings.length, 1)
    matchSnapshot(warnings[0]?.message)
  })

  it('of writers to one destination at the same time are all kept', async () => {
    const { node, ask, get } = agent()
    const write = node.api.write.bind(node.api)
    // As in a cluster, all have read before the first write is applied.
    node.api.write = (command) => settle().then(() => write(command))
    const names = [...'abcdefgh']
    await ask('PUT', exact('old', 'db'), { Action: 'deny' })
    await Promise.all([
      ...names.map((name) => ask('PUT', exact(name, 'db'), { Action: 'allow' })),
      ask('DELETE', exact('old', 'db')),
    ])
    assert.deepEqual(
      pairs(await get(intentions)),
      names.map((name) => `${name}>db`),
    )
  })

  it('count by their precedence, and then the default policy does', async () => {
    const { ask, get, put } = agent()
    const isAllowed = async () => (await get(`${intentions}/check?source=a&destination=b`)).Allowed
    const outcomes = [await isAllowed()]
    for (const [source, destination, Action] of ['* * deny', 'a * allow', '* b deny', 'a b allow', 'a c deny'].map(
      (each) => each.split(' '),
    )) {
      await ask('PUT', exact(source!, destination!), { Action })
      outcomes.push(await isAllowed())
    }
    assert.deepEqual(outcomes, [true, false, true, false, true, true])
    assert.deepEqual(pairs((await get(`${intentions}/match?by=destination&name=b`)).b), ['a>b', '*>b', 'a>*', '*>*'])
    assert.deepEqual(pairs((await get(`${intentions}/match?by=source&name=x`)).x), ['*>b', '*>*'])
    for (const source of [{ Peer: 'p', Action: 'deny' }, { Permissions: [{ Action: 'allow' }] }]) {
      await put({ Kind: 'service-intentions', Name: 'b', Sources: [{ Name: 'a', ...source }] })
      assert.equal(await isAllowed(), 'Peer' in source)
    }
    const defaults = []
    for (const options of [
      denying,
      { ...denying, defaultIntentionPolicy: 'allow' },
      { defaultIntentionPolicy: 'deny' },
    ] as const) {
      const other = agent(options)
      addToken(other.node, 'b', 'service "b" { policy = "read" }')
      defaults.push((await other.get(`${intentions}/check?source=a&destination=b`, 'b')).Allowed)
    }
    assert.deepEqual(defaults, [false, true, false])
  })

  it('are shown with the permission on either end, and written with that on the destination', async () => {
    const { node, ask, get } = agent(denying)
    const all = 'service_prefix "" { policy = "read" intentions = "write" }'
    addToken(node, 'all', all)
    addToken(node, 'most', `${all}\nservice "db" { policy = "write" }`)
    addToken(node, 'web', 'service "web" { policy = "read" intentions = "write" }')
    const allow = async (source: string, destination: string, token: string) =>
      (await ask('PUT', exact(source, destination), { Action: 'allow' }, token)).slice(0, 3)
    assert.deepEqual(
      [await allow('web', 'db', 'web'), await allow('a', 'db', 'most'), await allow('*', '*', 'most')],
      ['403', '403', '403'],
    )
    assert.deepEqual(
      [await allow('web', 'db', 'all'), await allow('a', 'web', 'web'), await allow('*', '*', 'all')],
      ['200', '200', '200'],
    )
    const made = await ask('POST', intentions, { SourceName: 'a', DestinationName: 'db', Action: 'deny' }, 'all')
    assert.deepEqual(pairs(await get(intentions, 'web')), ['a>web', 'web>db'])
    assert.deepEqual(await get(`${intentions}/check?source=x&destination=web`, 'web'), { Allowed: true })
    const other = { SourceName: 'a', DestinationName: 'db', Action: 'allow' }
    assert.match(await ask('POST', intentions, other, 'web'), /^403 .*'intention:write' on "db"$/)
    // 404 would tell Terraform that it is gone.
    const hidden = [
      `${intentions}/${JSON.parse(made.slice(4)).ID}`,
      exact('a', 'db'),
      `${intentions}/match?by=source&name=a`,
    ]
    assert.doesNotMatch(await ask('GET', hidden[0]!, undefined, 'web'), /"db"/)
    for (const path of hidden) assert.match(await ask('GET', path, undefined, 'web'), /^403/)
  })
})

describe('configuration entries in archives', () => {
  it('come back whole, with a warning that they have no effect', async () => {
    const { node, put, get } = agent()
    await put({ Kind: 'mesh', Newer: [{ A: 1 }] })
    await put({ Kind: 'proxy-defaults', Config: { a: null } })
    await put({ Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'a', Permissions: [{ Action: 'allow' }] }] })
    const archive = new Uint8Array(await (await node.fetch('/v1/snapshot')).arrayBuffer())
    const restored = agent()
    assert.equal((await restored.node.request('PUT', '/v1/snapshot', archive)).status, 200)
    assert.deepEqual(await restored.get('/v1/config/'), await get('/v1/config/'))
    matchSnapshot(restored.node.logged.find(({ level }) => level === 'warn')?.message)
  })

  it('of Consul 1.14.11 are read without the fields that nobody has set', () => {
    const reader = new StateReader('dc1', String)
    // The header, and the records of kind 22, of its `state.bin`.
    const parts = [
      ...reader.add(readFileSync(new URL('../data/entries-of-consul-1.14.11.bin', import.meta.url))),
      reader.finish(),
    ]
    const entries = parts.flatMap(({ rows }) => rows).flatMap((row) => (row.type === 'config.set' ? row.entry : []))
    const of = (kind: string) => JSON.parse(entries.find((entry) => entry.kind === kind)!.json)
    assert.deepEqual([entries.length, reader.skipped.size], [12, 0])
    assert.deepEqual(of('proxy-defaults').Config, { protocol: 'http', a_b: { c: [1, 2.5] } })
    assert.deepEqual(of('service-splitter').Splits[0], { Service: 'a', Weight: 33.33 })
    assert.deepEqual(of('service-router').Routes, [
      { Destination: { RequestTimeout: '1m30s' }, Match: { HTTP: { Methods: ['GET'], PathPrefix: '/a' } } },
    ])
    assert.deepEqual(of('service-intentions').Sources[0], {
      ...{ Name: 'a', Action: 'deny', Precedence: 9, Type: 'consul', LegacyID: '58c06bcd-2333-52f4-64ef-2db82c9b1830' },
      ...{
        LegacyMeta: { k: 'v' },
        LegacyCreateTime: '2026-12-26T10:50:48.037Z',
        LegacyUpdateTime: '2026-12-26T10:50:48.037Z',
      },
    })
  })
})
