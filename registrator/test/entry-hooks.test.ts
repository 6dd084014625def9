/** The entry hooks that Rollcall ships, against doubles of the providers' APIs on loopback. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname } from 'node:path'
import { text } from 'node:stream/consumers'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'

type Variables = Record<string, string>
type Reply = [status: number, body: unknown]
type Respond = (route: string, query: URLSearchParams, body: Record<string, unknown>) => Reply | undefined

const root = `${import.meta.dirname}/../..`
const token = 'secret-token'

/** Also adds the tests that apply to every hook. */
function hookTests(
  file: string,
  variables: { url: string; token: string },
  settings: Variables,
  respond: Respond,
  errorOf: (message: string) => unknown,
) {
  const writes: string[] = []
  let fault: 'reset' | 'html' | undefined
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1')
    const { authorization, 'content-type': type } = request.headers
    const body = await text(request)
    if (fault === 'reset') return request.socket.destroy()
    if (fault === 'html') return response.writeHead(502).end('<html>')
    if (request.method !== 'GET') writes.push(pathname)
    const [status, reply] =
      authorization === `Bearer ${token}`
        ? (respond(
            `${request.method} ${pathname}`,
            searchParams,
            JSON.parse((type === 'application/json' && body) || '{}'),
          ) ?? [404, errorOf('not found')])
        : [401, errorOf(`invalid ${authorization}`)]
    return response.writeHead(status).end(JSON.stringify(reply))
  })
  before(() => once(server.listen(0, '127.0.0.1'), 'listening'))
  after(() => server.close().closeAllConnections())
  beforeEach(() => {
    writes.length = 0
    fault = undefined
  })

  /** Requires that exit status, and that the output lacks the token. */
  async function run(status: number, changes: Variables = {}, command = [file]): Promise<string> {
    const env = {
      ...{ PATH: dirname(process.execPath), ROLLCALL_HOST: 'host2', ROLLCALL_ADDRESS: '203.0.113.2' },
      ...{ [variables.token]: token, ...settings, ...changes },
      [variables.url]: `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`,
    }
    const child = spawn(command[0] as string, command.slice(1), { env })
    const [[code], ...streams] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)])
    const output = streams.join('').trim()
    assert.equal(code, status, output)
    assert.ok(!output.includes(token), output)
    return output
  }

  it("inherits its settings from Traefik's sidecar, and changes nothing when it is repeated", async () => {
    await run(0, { ENTRY_HOOK: file }, [process.execPath, `${root}/registrator/src/entry/main.ts`, 'try-hook'])
    assert.deepEqual([await run(0), writes.length], ['', 1])
  })

  it('does not show a wrong or malformed token', async () => {
    matchSnapshot([
      await run(1, { [variables.token]: `old-${token}` }),
      await run(1, { [variables.token]: `${token}\nx` }),
    ])
  })

  it('fails while the API is unavailable', async () => {
    fault = 'reset'
    assertMentions(await run(1), 'cannot reach', '127.0.0.1')
    fault = 'html'
    assertMentions(await run(1), 502)
  })

  return { run, writes }
}

describe('the entry hook for Hetzner Cloud', () => {
  const servers = [
    { id: 1, name: 'other', public_net: { ipv4: null }, private_net: [{ ip: '10.0.0.3' }] },
    { id: 2, name: 'web-2', public_net: { ipv4: { ip: '203.0.113.2' } }, private_net: [] },
    { id: 3, name: 'host3', public_net: { ipv4: { ip: '203.0.113.3' } }, private_net: [{ ip: '10.0.0.3' }] },
    { id: 4, name: 'web-4', public_net: { ipv4: { ip: '203.0.113.4' } }, private_net: [{ ip: '10.0.0.4' }] },
  ]
  const errorOf = (message: string) => ({ error: { code: 'error', message } })
  let holder: unknown
  let outcome: 'success' | 'late failure' | 'locked'
  beforeEach(() => {
    holder = null
    outcome = 'success'
  })
  const respond: Respond = (route, query, body) => {
    const page = Number(query.get('page'))
    const paged = (kind: string, items: unknown[]): Reply => [
      200,
      { [kind]: [items[page - 1]], meta: { pagination: { next_page: page < items.length ? page + 1 : null } } },
    ]
    if (route === 'GET /api/servers') return paged('servers', servers)
    if (route === 'GET /api/floating_ips')
      return paged('floating_ips', [
        { id: 7, ip: '203.0.113.5', server: 1 },
        { id: 8, ip: '203.0.113.50', server: holder },
      ])
    if (route === 'GET /api/actions/13')
      return [200, { action: { id: 13, status: 'error', ...errorOf('Action failed') } }]
    if (route !== 'POST /api/floating_ips/8/actions/assign') return undefined
    if (outcome === 'locked') return [423, errorOf('the floating IP is locked')]
    if (outcome === 'success') holder = body.server
    return [201, { action: { id: 13, status: outcome === 'success' ? 'success' : 'running', error: null } }]
  }
  const variables = { url: 'HCLOUD_ENDPOINT', token: 'HCLOUD_TOKEN' }
  const { run, writes } = hookTests(
    `${root}/compose/entry-hooks/hetzner`,
    variables,
    { FLOATING_IP: '203.0.113.50' },
    respond,
    errorOf,
  )

  for (const [how, ROLLCALL_ADDRESS, id] of [
    ['public address', '203.0.113.2', 2],
    ['private address', '10.0.0.4', 4],
    ['name, if two servers have the address', '10.0.0.3', 3],
    ['name, if no server has the address', '100.64.0.3', 3],
  ] as const)
    it(`finds the server by its ${how}`, async () => {
      await run(0, { ROLLCALL_HOST: 'host3', ROLLCALL_ADDRESS })
      assert.equal(holder, id)
    })

  it('fails if the assignment is refused, or fails later', async () => {
    outcome = 'locked'
    assertMentions(await run(1), 423, 'locked')
    outcome = 'late failure'
    assertMentions(await run(1), '203.0.113.50', 'web-2', 'Action failed')
  })

  it('changes nothing for a wrong floating IP or an ambiguous server', async () => {
    const cases = [{ FLOATING_IP: '2001:db8::/64' }, { FLOATING_IP: '203.0.113.51' }, { ROLLCALL_ADDRESS: '10.0.0.3' }]
    matchSnapshot(await Promise.all(cases.map((changes) => run(1, changes))))
    assert.deepEqual(writes, [])
  })
})

describe('the entry hook for Cloudflare', () => {
  const zone = '0123456789abcdef'.repeat(2)
  const initial = [
    { name: 'example.com', ttl: 3600 },
    { name: '*.example.com', proxied: true },
    { name: 'xn--bcher-kva.example.com' },
    { name: 'example.com', type: 'TXT' },
    { name: 'two.example.com' },
    { name: 'two.example.com', content: '203.0.113.3' },
  ].map((record, at) => ({ id: `id${at}`, type: 'A', content: '203.0.113.1', ttl: 1, proxied: false, ...record }))
  const errorOf = (message: string) => ({ success: false, errors: [{ code: 10000, message }], result: null })
  let records = initial
  beforeEach(() => {
    records = structuredClone(initial)
  })
  const respond: Respond = (route, query, body) => {
    const path = `/api/zones/${zone}/dns_records`
    const found = records.filter((record) =>
      (['name', 'type'] as const).every((key) => [null, record[key]].includes(query.get(key))),
    )
    if (route === `GET ${path}`) return [200, { success: true, result: found }]
    const record = records.find(({ id }) => route === `PATCH ${path}/${id}`)
    return record && [200, { success: true, result: Object.assign(record, body) }]
  }
  const variables = { url: 'CLOUDFLARE_BASE_URL', token: 'CLOUDFLARE_API_TOKEN' }
  const settings = { CLOUDFLARE_ZONE_ID: zone, CLOUDFLARE_NAMES: 'example.com' }
  const { run, writes } = hookTests(`${root}/compose/entry-hooks/cloudflare`, variables, settings, respond, errorOf)

  it('changes only the A records of the names, and shortens the TTL of those that are not proxied', async () => {
    await run(0, { CLOUDFLARE_NAMES: 'Example.com., *.example.com bücher.example.com' })
    const changed = [60, 1, 60].map((ttl, at) => ({ ...initial[at], content: '203.0.113.2', ttl }))
    assert.deepEqual(records, [...changed, ...initial.slice(3)])
  })

  it('uses the configured address of a host in a private network', async () => {
    await run(0, { ROLLCALL_ADDRESS: '10.0.0.2', CLOUDFLARE_ADDRESSES: 'host1=198.51.100.1,host2=198.51.100.2' })
    assert.equal(records[0]?.content, '198.51.100.2')
  })

  it('changes the other names if a name has no record, or several', async () => {
    const output = await run(1, { CLOUDFLARE_NAMES: 'none.example.com,two.example.com,example.com' })
    matchSnapshot(output.split('\n').sort())
    assert.deepEqual([records[0]?.content, writes.length], ['203.0.113.2', 1])
  })

  it('changes nothing for a private address or a wrong setting', async () => {
    const cases = [
      { ROLLCALL_ADDRESS: '10.0.0.2' },
      { ROLLCALL_ADDRESS: 'host2' },
      { CLOUDFLARE_ADDRESSES: '198.51.100.2' },
      { CLOUDFLARE_ZONE_ID: token },
      { CLOUDFLARE_NAMES: '' },
      { CLOUDFLARE_NAMES: 'example.com,https://blog.example.com' },
    ]
    matchSnapshot(await Promise.all(cases.map((changes) => run(1, changes))))
    assert.deepEqual(writes, [])
  })
})
