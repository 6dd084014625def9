/** Rollcall's own endpoints and pages reveal nothing about rows that the token may not read, not even that they exist. */
import assert from 'node:assert/strict'
import { endpointSections } from '../../src/http/endpoints.ts'
import { pages } from '../../src/web/pages.ts'
import { ids, managementSecret, marker, markers, plantedNode } from '../planted-node.ts'
import { PageClient } from '../web/page-client.ts'
import { addToken } from './token-with-rules.ts'

const reads = (...resources: string[]): string => resources.map((each) => `${each} { policy = "read" }`).join('\n')
const exceptHidden = (resource: string): string =>
  `${reads(`${resource}_prefix ""`)}\n${resource}_prefix "${marker.slice(0, 2)}" { policy = "deny" }`

/** The Meta of this service, and these keys, describe the projects and networks. */
const withoutNetwork = '\nservice "rollcall-network" { policy = "deny" }\nkey_prefix "rollcall/" { policy = "deny" }'

/** Rules by the secret of their token. */
const callers: Readonly<Record<string, string>> = {
  '': '',
  'one service': reads('service "consul"', 'node "golden"', 'agent "golden"'),
  'all other rows':
    ['service', 'node', 'key', 'session', 'query', 'agent'].map(exceptHidden).join('\n') + withoutNetwork,
}

/** Each hidden name, with a similar name that does not exist. */
const names: (readonly [hidden: string, missing: string])[] = [
  ...['service', 'node', 'idle', 'project', 'key', 'query', 'policy'].map(
    (kind) => [marker + kind, marker + kind.replace(/.$/, 'z')] as const,
  ),
  [`${marker}web.${marker}project`, `${marker}wez.${marker}projecz`],
  ...Object.values(ids).map((id) => [id, id.replace(/.$/, '9')] as const),
]

/** Every way in which a query names a row. */
function queriesAbout(name: string): string[] {
  const requests = ['health/service', 'health/checks', 'health/node', 'catalog/service', 'catalog/node', 'kv']
  return [
    ...['service', 'host', 'node', 'name', 'id', 'key', 'q'].map((parameter) => ({ [parameter]: name })),
    ...['service', 'node', 'query'].map((kind) => ({ name: `${name}.${kind}.consul` })),
    ...requests.map((path) => ({ request: `GET /v1/${path}/${name}` })),
    { request: `GET /v1/rollcall/instances?service=${name}` },
    { request: `GET /v1/catalog/services?guess=${name}` },
  ].map((query) => `?${new URLSearchParams(query)}`)
}

const ownPaths = endpointSections
  .flatMap(({ endpoints }) => endpoints.flatMap((each) => Object.keys(each)))
  .flatMap((request) => /^GET (\/v1\/(?:rollcall|internal\/ui)\/.*|\/metrics)$/.exec(request)?.[1] ?? [])

describe('rows that the token may not read', () => {
  const node = plantedNode(markers)
  for (const [secret, rules] of Object.entries(callers)) if (secret !== '') addToken(node, secret, rules)
  // DNS has a token that reads the whole catalog.
  const { agentAccess } = node.acl
  node.acl.agentAccess = (kind) =>
    kind === 'dns' ? { ...node.acl.access('secret 1'), origin: 'dns' } : agentAccess.call(node.acl, kind)

  type Read = (address: string) => Promise<string>
  const api =
    (secret: string): Read =>
    async (address) => {
      const { status, headers, text } = await node.request('GET', address, undefined, { 'X-Consul-Token': secret })
      return `${status} ${headers.get('X-Consul-Results-Filtered-By-ACLs')} ${text}`
    }
  async function ui(secret: string): Promise<Read> {
    const client = new PageClient({}, node)
    if (secret !== '') await client.submit(await client.open('sign-in'), { secret })
    assert.equal(client.cookies.size, secret === '' ? 0 : 1)
    // The frame around the content repeats the address.
    return async (address) => /<main.*<\/main>/s.exec(await client.document(address))?.[0] ?? ''
  }

  async function assertNothingRevealed(path: string, readAs: (secret: string) => Read | Promise<Read>): Promise<void> {
    const addresses = (name: string) =>
      path.includes(':') ? [path.replace(/:\w+/, name)] : queriesAbout(name).map((query) => path + query)
    // To save time, skips the queries that make no difference to the management token.
    const readAll = await readAs(managementSecret)
    const plain = await readAll(path)
    const responses = await Promise.all(addresses(`${marker}service`).map(readAll))
    const used = responses.flatMap((text, at) => (path.includes(':') || text !== plain ? at : []))
    for (const secret of Object.keys(callers)) {
      const read = await readAs(secret)
      const pieces = async (address = '', name = 'NAME') => {
        const text = (await read(address)).replaceAll(new RegExp(`${name}|${name.split('.').at(-1)}`, 'g'), 'NAME')
        const at = text.indexOf(marker)
        assert.equal(at, -1, `${secret}: ${address}: ${text.slice(Math.max(0, at - 80), at + 30)}`)
        return text.split(/(?=<|,")/)
      }
      await pieces(path)
      for (const [hidden, missing] of names) {
        const [ofHidden, ofMissing] = [addresses(hidden), addresses(missing)]
        for (const at of used) {
          const title = `${secret}: ${ofHidden[at]}`
          assert.deepEqual(
            [title, ...(await pieces(ofHidden[at], hidden))],
            [title, ...(await pieces(ofMissing[at], missing))],
          )
        }
      }
    }
  }

  it('are shown to the management token', async () => {
    const [read, open] = [api(managementSecret), await ui(managementSecret)]
    for (const path of [
      'status',
      'projects',
      'network/peers',
      'events',
      'what-if',
      `acl/why?name=${marker}query.query.consul`,
    ])
      assert.match(await read(`/v1/rollcall/${path}`), new RegExp(`^200 .*${marker}`, 's'), path)
    for (const path of ['', 'services', 'hosts', 'projects', 'keys', 'sessions', 'access', 'events'])
      assert.match(await open(path), new RegExp(marker), path)
  })

  for (const path of ownPaths) it(`are not revealed by ${path}`, () => assertNothingRevealed(path, api))
  for (const { path } of pages) it(`are not revealed by /ui/${path}`, () => assertNothingRevealed(path, ui))
})
