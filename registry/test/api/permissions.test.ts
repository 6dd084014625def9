/**
 * The permissions that each request needs. `permissions.json` was recorded from Consul 1.8.7 under `default_policy: deny`: the weakest
 * rules that get the whole answer, each tried as a token of its own, and the answers without a token, with a narrow token and with a
 * management token. Each request is made here with no token, with every rule that does not suffice, and with the least that does.
 */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { byEffort } from '../../../test/effort.ts'
import { managementPolicyId } from '../../src/acl/model.ts'
import { Telemetry } from '../../src/agent/metrics/telemetry.ts'
import { formerText, shortenedText } from '../conformance/later/later-answers.ts'
import { resourceSample } from '../resource-samples.ts'
import { wireGuardKey } from '../store/network-samples.ts'
import { SingleNode, settle } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

interface Row {
  request: string
  note?: string
  body?: unknown
  /** Alternatives; `node:read+service:read` needs both. */
  needs: string[]
  /** Tokens that get a part of the answer. */
  partialFor?: string[]
  anonymous: string
  narrow?: string
  management: string
}

const recorded: { narrow: string[]; setup: { request: string; body: unknown; id?: string }[]; rows: Row[] } =
  JSON.parse(readFileSync(new URL('../data/golden-acl/permissions.json', import.meta.url), 'utf8'))

const clock = { now: () => 0, wall: () => 0 }
const host = async () => ({
  hostname: 'h',
  kernel: { name: 'Linux', release: '6', architecture: 'x86_64' },
  files: {},
  processes: 1,
  disk: undefined,
  errors: [],
})
/** A log that ends at once. */
const logs = {
  subscribe(subscriber: { ended(): void }) {
    setImmediate(() => subscriber.ended())
    return () => {}
  },
  latest: () => [],
}
const managementSecret = 'ffffffff-aaaa-bbbb-cccc-000000000001'
const nameless = ['acl', 'keyring', 'operator']

function rulesOf(permissions: string): string {
  return permissions
    .split('+')
    .map((permission) => {
      const [resource = '', access = ''] = permission.split(':')
      if (resource === 'intentions') return `service_prefix "" { policy = "deny" intentions = "${access}" }`
      return nameless.includes(resource)
        ? `${resource} = "${access}"`
        : `${resource}_prefix "" { policy = "${access}" }`
    })
    .join('\n')
}

const resources = [
  'acl',
  'agent',
  'event',
  'intentions',
  'key',
  'keyring',
  'node',
  'operator',
  'query',
  'service',
  'session',
]
const single = resources.flatMap((resource) => [`${resource}:read`, `${resource}:write`])
/** Whether a token with these permissions has all of those. */
function includes(token: string, needed: string): boolean {
  const own = token.split('+')
  return needed.split('+').every((each) => own.includes(each) || own.includes(each.replace(':read', ':write')))
}

const intention = (SourceName: string) => ({ SourceName, DestinationName: 'web', Action: 'allow' })
/** The recorded node had these, too. */
const meshSetup: typeof recorded.setup = [
  { request: 'PUT /v1/config', body: { Kind: 'service-defaults', Name: 'web', Protocol: 'http' } },
  { request: 'POST /v1/connect/intentions', body: intention('db'), id: 'intention' },
]

/** The node of the recording, in the state that it had. */
async function recordedNode(permissions = tokens) {
  const options = { telemetry: new Telemetry({ clock, prefix: 'consul', hostname: undefined }), logs, host }
  const acl = { enabled: true, defaultPolicy: 'deny' } as const
  const node = new SingleNode({ acl, key: Buffer.alloc(16).toString('base64'), reload: async () => {}, ...options })
  const names = new Map<string, string>()
  const named = (text: string) => text.replace(/\{\{(\w+)\}\}/g, (_, name) => names.get(name) ?? assert.fail(name))
  const ask = async ({ request, body }: { request: string; body?: unknown }, secret = '') => {
    const [method = '', path = ''] = request.split(' ')
    const sent = body === undefined || typeof body === 'string' ? body : named(JSON.stringify(body))
    const headers: Record<string, string> = secret === '' ? {} : { 'X-Consul-Token': secret }
    if (path.endsWith('/metrics/stream')) {
      // It has no end.
      const response = await node.fetch(path, { headers })
      if (response.ok) return response.body!.cancel().then(() => '200 ')
    }
    const { status, text } = await node.request(method, named(path), sent, headers)
    // Only their secrets tell the tokens that a reader gets from those that a writer gets.
    return `${status} ${(path === '/v1/acl/tokens' && status === 200 ? text : formerText(path, text)).trimEnd()}`
  }
  assert.match(await ask({ request: 'PUT /v1/acl/bootstrap', body: { BootstrapSecret: managementSecret } }), /^200/)
  for (const step of [...recorded.setup, ...meshSetup]) {
    const done = await ask(step, managementSecret)
    assert.match(done, /^200/, step.request)
    if (step.id !== undefined) names.set(step.id, JSON.parse(done.slice(4)).ID)
  }
  addToken(node, 'narrow', recorded.narrow.join('\n'))
  for (const token of permissions) addToken(node, token, rulesOf(token))
  await settle()
  return { node, ask }
}

/** The answer without the parts that differ between two nodes: ids, indexes, and arbitrary orders. */
function plain(answer: string): string {
  const named = withoutIds(answer)
  const [start] = /[[{]/.exec(named.slice(0, 5)) ?? []
  return start === undefined ? named : named.slice(0, 4) + JSON.stringify(inOrder(JSON.parse(named.slice(4))))
}

function withoutIds(answer: string): string {
  return answer
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<id>')
    .replace(':18300', ':8300')
    .replace(/(Index"?: ?)\d+/gi, '$10')
    .trim()
}

function inOrder(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => JSON.stringify(inOrder(each))).sort()
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, inOrder(each)]))
}

/** The part that is compared with the recording: the status, and the text of a refusal. */
const outline = (answer: string) => (/^[45].. [^[{]/.test(answer) ? withoutIds(answer) : answer.slice(0, 3))

const refused = '403 Permission denied'
const sameForAll = (answer: string) => ({ anonymous: answer, narrow: answer, management: answer })
const refusedToBoth = { anonymous: refused, narrow: refused }

/** Long answers were cut when they were recorded. */
function isWhole(answer: string): boolean {
  try {
    JSON.parse(answer.slice(4))
    return true
  } catch {
    return false
  }
}

/** Answers that differ from Consul's on purpose, in place of the recorded fields. docs/compatibility/http.md has the reasons. */
const differences: Record<string, Partial<Row>> = {
  'PUT /v1/agent/service/deregister/unknown': { anonymous: '200', narrow: '200', management: '200' },
  'PUT /v1/agent/check/pass/unknown': sameForAll('500 CheckID "unknown" does not have associated TTL'),
  // The list has secrets, as in later Consuls.
  'GET /v1/acl/tokens': { needs: ['acl:write'], partialFor: ['acl:read'] },
  // A query without a name belongs to its session.
  'GET /v1/query/{{q3}}': { needs: ['session:read', 'acl:write'], anonymous: refused },
  'POST /v1/query (without a name)': { needs: ['session:write'], anonymous: refused },
  'PUT /v1/query/{{q3}}': { needs: ['session:write'], anonymous: refused },
  // The service of the check is found by its id, so that the permission on it suffices.
  'PUT /v1/txn (service check set)': { narrow: '200' },
  'GET /v1/operator/keyring': refusedToBoth,
  'POST /v1/operator/keyring': refusedToBoth,
  'PUT /v1/operator/keyring': refusedToBoth,
  'DELETE /v1/operator/keyring': { ...refusedToBoth, management: '500' },
  // Auth methods have the type jwt alone.
  'PUT /v1/acl/auth-method': { management: '500' },
  // The refusal names the method, as in later Consuls.
  'POST /v1/acl/login': sameForAll('403 ACL not found: auth method "none" not found'),
  'GET /debug/pprof/cmdline': { anonymous: refused, narrow: refused, management: '404' },
  // Its body was not recorded.
  'POST /v1/connect/intentions': { body: intention('other') },
  // There are no gateways, and so no part of their list.
  'GET /v1/catalog/gateway-services/gw': { narrow: '200 null' },
  'GET /v1/internal/ui/gateway-services-nodes/gw': { needs: ['service:read'] },
}

/** An endpoint of the service mesh, which we do not have. */
const absent = /^\S+ \/v1\/agent\/connect\/authorize/

function expectedHere(row: Row): Row {
  return { ...row, ...(differences[`${row.request} (${row.note})`] ?? differences[row.request]) }
}

const everyone = (request: string, answer: string) => ({ request, needs: ['anyone'], ...sameForAll(answer) })
const guarded = (request: string, needs: string, management = '200', body?: unknown) => ({
  ...{ request, needs: [needs], anonymous: refused, management },
  ...(body !== undefined && { body }),
})

/** Endpoints that only newer Consuls or we have, or that have no recording. */
const others: Row[] = [
  guarded('GET /metrics', 'agent:read'),
  guarded('GET /v1/agent/metrics/stream', 'agent:read'),
  guarded('GET /v1/agent/version', 'agent:read'),
  guarded('PUT /v1/agent/leave', 'agent:write'),
  guarded('POST /v1/operator/raft/transfer-leader', 'operator:write', '500'),
  guarded('GET /v1/operator/autopilot/state', 'operator:read'),
  guarded('GET /v1/operator/usage', 'operator:read'),
  guarded('GET /v1/rollcall/levels', 'operator:read'),
  everyone('GET /v1/rollcall/names', '200'),
  everyone('GET /v1/rollcall/names/claims?name=web', '200'),
  guarded('PUT /v1/rollcall/names?scheme=project', 'operator:write'),
  everyone('GET /v1/rollcall/default-checks', '200'),
  guarded('PUT /v1/rollcall/default-checks?enable=true', 'operator:write'),
  { ...guarded('PUT /v1/rollcall/notices/registrator', '', '200', []), needs: ['agent:write', 'service:write'] },
  everyone('GET /v1/rollcall/notices/registrator', '200'),
  {
    ...guarded('PUT /v1/rollcall/container-report', '', '200', { projects: [], containers: [] }),
    needs: ['agent:write', 'service:write'],
  },
  { ...guarded('GET /v1/rollcall/container-report', '', '200'), needs: ['agent:write', 'service:write'] },
  {
    ...guarded('PUT /v1/rollcall/resource-sample', '', '200', resourceSample()),
    needs: ['agent:write', 'service:write'],
  },
  everyone('GET /v1/rollcall/resources/nowhere', '404'),
  everyone('GET /v1/rollcall/projects', '200'),
  everyone('GET /v1/rollcall/network/peers', '200'),
  everyone('GET /v1/rollcall/suspected-hosts', '200'),
  guarded('PUT /v1/rollcall/network/host/nas', 'node:write', '200', { PublicKey: wireGuardKey(1), Port: 51820 }),
  guarded('DELETE /v1/rollcall/network/host/nas', 'node:write'),
  guarded('PUT /v1/rollcall/network/device/laptop', 'operator:write', '500', {
    PublicKey: wireGuardKey(2),
    Host: 'nas',
  }),
  guarded('DELETE /v1/rollcall/network/device/laptop', 'operator:write'),
  guarded('GET /v1/rollcall/refusal?id=web', 'agent:read'),
  guarded('GET /v1/rollcall/clocks', 'operator:read'),
  guarded('PUT /v1/rollcall/levels/raise', 'operator:write'),
  {
    ...{ request: 'GET /v1/rollcall/events', needs: ['node:read+service:read+acl:read'] },
    ...{ partialFor: ['node:read', 'acl:read'], anonymous: '200', management: '200' },
  },
  {
    ...{ request: 'GET /v1/rollcall/status', needs: ['node:read+service:read+acl:read'] },
    ...{ partialFor: ['node:read', 'acl:read'], anonymous: '200', management: '200' },
  },
  {
    ...{ request: 'GET /v1/rollcall/what-if', needs: ['node:read+service:read'] },
    ...{ partialFor: ['node:read'], anonymous: '200', management: '200' },
  },
  guarded('GET /v1/rollcall/resolution?service=web', 'service:read', '500'),
  guarded('PUT /v1/rollcall/notify/test', 'operator:write', '500'),
  {
    ...{ request: 'GET /v1/rollcall/instances?service=web', needs: ['node:read+service:read'] },
    ...{ partialFor: ['node:read'], anonymous: '200', management: '200' },
  },
  ...['PUT', 'POST', 'DELETE'].map((verb) => guarded(`${verb} /debug/pprof/x`, 'operator:read', '404')),
  guarded('GET /v1/rollcall/security', 'operator:read'),
  guarded('PUT /v1/rollcall/security', 'acl:write', '500', { Target: 5 }),
  guarded('PUT /v1/rollcall/security/join-token', 'acl:write', '500'),
  everyone('GET /v1/rollcall/security/rotation', '200'),
  guarded('PUT /v1/rollcall/security/rotation', 'acl:write', '500'),
  guarded('PUT /v1/rollcall/security/rotation/retire', 'acl:write', '500'),
  everyone('POST /v1/rollcall/security/join', '400'),
  everyone('POST /v1/rollcall/security/join-tunnel', '400'),
  guarded('GET /v1/rollcall/people', 'acl:write'),
  guarded('PUT /v1/rollcall/people', 'acl:write', '400'),
  guarded('DELETE /v1/rollcall/people/nobody', 'acl:write', '404'),
  guarded('PUT /v1/snapshot/part', 'acl:write', '404'),
  ...['exact?source=db&destination=web', '{{intention}}'].flatMap((which) => [
    { ...guarded(`GET /v1/connect/intentions/${which}`, ''), needs: ['service:read', 'intentions:read'] },
    guarded(`PUT /v1/connect/intentions/${which}`, 'intentions:write', '200', intention('db')),
    guarded(`DELETE /v1/connect/intentions/${which}`, 'intentions:write'),
  ]),
  everyone('GET /v1/catalog/connect/web', '200'),
  everyone('GET /v1/health/connect/web', '200'),
  everyone('GET /v1/health/ingress/web', '200'),
  guarded('GET /v1/discovery-chain/web', 'service:read', '500'),
  guarded('POST /v1/discovery-chain/web', 'service:read', '500'),
  everyone('GET /v1/agent/connect/ca/roots', '500'),
  everyone('GET /v1/connect/ca/roots', '500'),
  everyone('GET /v1/connect/ca/configuration', '500'),
  guarded('PUT /v1/acl/policy/00000000-0000-0000-0000-000000000009', 'acl:write', '500', { Name: 'x' }),
  guarded('GET /v1/acl/role/00000000-0000-0000-0000-000000000009', 'acl:read', '404'),
  guarded('PUT /v1/acl/role/00000000-0000-0000-0000-000000000009', 'acl:write', '500', { Name: 'x' }),
  guarded('GET /v1/acl/templated-policies', 'acl:read'),
  guarded('GET /v1/acl/templated-policy/name/builtin/dns', 'acl:read'),
  guarded('POST /v1/acl/templated-policy/preview/builtin/dns', 'acl:read'),
  guarded('GET /v1/acl/rules/translate/00000000-0000-0000-0000-000000000002', 'acl:read'),
  guarded('PUT /v1/acl/update', 'acl:write', '200', { ID: 'x' }),
  guarded('PUT /v1/acl/destroy/x', 'acl:write'),
  guarded('PUT /v1/acl/clone/x', 'acl:write', '403'),
  everyone('GET /v1/acl/info/x', '200'),
  guarded('PUT /v1/acl/auth-method/x', 'acl:write', '500', {}),
  guarded('DELETE /v1/acl/auth-method/x', 'acl:write'),
  guarded('PUT /v1/acl/binding-rule/x', 'acl:write', '500', {}),
  guarded('DELETE /v1/acl/binding-rule/00000000-0000-0000-0000-000000000009', 'acl:write'),
  { ...everyone('POST /v1/acl/logout', '403'), needs: ['anyone, answered for the token that asks'] },
  everyone('POST /v1/acl/oidc/auth-url', '403'),
  ...['GET', 'POST'].map((verb) => ({
    ...{ request: `${verb} /v1/rollcall/acl/why?request=GET%20/v1/status/leader`, ...sameForAll('200') },
    needs: ['anyone, answered for the token that asks'],
  })),
]

/** Each permission alone, and the combinations that the rows name. */
const tokens = [
  ...new Set([
    ...single,
    ...[...recorded.rows, ...others].flatMap(({ needs, partialFor = [] }) => [...needs, ...partialFor]),
  ]),
].filter((each) => /^\w+:\w+/.test(each))

const here = recorded.rows.filter(({ request }) => !absent.test(request)).map(expectedHere)

describe('what each request needs of a token', () => {
  /** Reads and refused requests share this node. Any other request gets a new node for each token that may change the node. */
  let sharedNode: Awaited<ReturnType<typeof recordedNode>>
  before(async () => {
    sharedNode = await recordedNode()
  })

  for (const row of [...here, ...others]) {
    const { request, note = '', needs, partialFor = [] } = row
    it(`${request}${note && ` (${note})`}: ${needs.join(' or ')}`, async () => {
      const nodeForRow: typeof recordedNode = request.startsWith('GET ') ? async () => sharedNode : recordedNode
      const fresh = async (secret: string) => {
        const { ask } = await nodeForRow(tokens.filter((token) => token === secret))
        return plain(await ask(row, secret))
      }
      const { ask } = row.anonymous === refused && partialFor.length === 0 ? sharedNode : await nodeForRow()
      const sharedIndex = sharedNode.node.index
      const whole = await fresh(managementSecret)
      const without = plain(await ask(row))
      const problems: string[] = []
      const expect = (token: string, found: string, expected: string) => {
        if (found === expected) return
        let at = 0
        while (found[at] === expected[at]) at++
        const part = (text: string) => JSON.stringify(text.slice(Math.max(0, at - 40), at + 60))
        problems.push(`${token}: expected ${part(expected)}, received ${part(found)}`)
      }
      const expectOutline = (token: string, found: string, former: string) => {
        const expected = former.slice(0, 4) + shortenedText(request.split(' ')[1]!, former.slice(4))
        if (/^... [[{n]/.test(expected) && isWhole(expected)) return expect(token, found, plain(expected))
        return expect(token, outline(found).slice(0, /^...$/.test(expected) ? 3 : undefined), outline(expected))
      }
      expectOutline('anonymous', without, row.anonymous)
      expectOutline('management', whole, row.management)
      if (row.narrow === refused) expectOutline('narrow', plain(await sharedNode.ask(row, 'narrow')), refused)
      else if (row.narrow !== undefined) expectOutline('narrow', await fresh('narrow'), row.narrow)
      // The answer is about the token itself.
      const anyToken = needs[0] === 'any valid token' || needs[0] === 'anyone, answered for the token that asks'
      for (const token of tokens.filter((each) => !needs.some((needed) => anyToken || includes(each, needed)))) {
        const found = plain(await ask(row, token))
        if (!partialFor.some((part) => includes(token, part))) expect(token, found, without)
        else if (found === whole || found === without) problems.push(`${token}: expected a part, received ${found}`)
      }
      for (const needed of needs) if (/^\w+:/.test(needed)) expect(needed, await fresh(needed), whole)
      assert.deepEqual(problems, [])
      assert.equal(sharedNode.node.index, sharedIndex, 'a GET request or a refused request changed the shared node')
    })
  }
})

describe('an agent whose copy of the state lags behind', () => {
  /** These lists come from the agent's copy, without the leader: a token with new permissions briefly sees its former part. */
  const localLists =
    /^GET \/v1\/(agent\/(members|services|checks)|event\/list|rollcall\/(events|status|what-if|instances))/

  const rows = [...here, ...others].filter(({ needs }) => /^\w+:/.test(needs[0]!))
  for (const row of rows.filter((_, at) => at % byEffort(4, 1) === 0)) {
    it(`honours a token that was just created or widened: ${row.request} ${row.note ?? ''}`, async () => {
      const answerAfter = async (change: 'confirmed' | 'created' | 'widened') => {
        const { node, ask } = await recordedNode([])
        const token = node.store.acl.token(addToken(node, 'late', ''))!
        if (change === 'created') node.apply({ type: 'acl.token.delete', accessor: token.accessor })
        const definition = { ...token, hash: node.acl.digest('late'), policies: [managementPolicyId] }
        node.lagging = () => node.apply({ type: 'acl.token.set', create: change === 'created', token: definition })
        if (change === 'confirmed') await node.acl.catchUp()
        const answer = await ask(row, 'late')
        // An archive contains random ids.
        return row.request === 'GET /v1/snapshot' ? outline(answer) : plain(answer)
      }
      const expected = await answerAfter('confirmed')
      assert.equal(outline(await answerAfter('created')), outline(expected))
      if (!localLists.test(row.request)) assert.equal(await answerAfter('widened'), expected)
    })
  }
})

describe('every endpoint', () => {
  it('has a row among the permissions', async () => {
    const { node } = await recordedNode()
    const rows = [...recorded.rows, ...others].map(({ request }) => request.replace(/\?.*/, '').split(' '))
    const { router } = node.dispatcher.context
    const missing = router.routes.flatMap((endpoint) =>
      [...endpoint.verbs.keys()]
        .filter((verb) => !rows.some(([method, path = '']) => method === verb && router.find(path) === endpoint))
        .map((verb) => `${verb} ${endpoint.path}`),
    )
    assert.deepEqual(missing, [])
  })
})
