/** The most expensive requests that we know of, by the kind of work that they multiply. Each list runs on a new agent. */
import { repeated } from '../api/past-limits.ts'
import { exited, needs, reported } from '../reported-containers.ts'
import { changed, historyEntry, placed } from '../sample-deployments.ts'

export type CostlyRequest = [status: number, method: string, path: string, body?: unknown]

const list = <T>(count: number, each: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => each(at))
const get = (path: string, status = 200): CostlyRequest => [status, 'GET', path]
const put = (path: string, body: unknown, status = 200): CostlyRequest => [status, 'PUT', path, body]
const filter = (count: number, term: string): string =>
  `filter=${encodeURIComponent(repeated(count, () => term, ' or '))}`
const secret = (digit: number): string => `11111111-2222-3333-4444-55555555555${digit}`
const long = 'a'.repeat(250_000)
const tags = list(50_000, (at) => `t${at}`)

const intentions = (Name: string, count: number): CostlyRequest =>
  put('/v1/config', {
    Kind: 'service-intentions',
    Name,
    Sources: list(count, (at) => ({ Name: `s${at}`, Action: 'allow' })),
  })
const register = (Service: object, more: object = {}, status = 200): CostlyRequest =>
  put('/v1/catalog/register', { Node: 'n', Address: '10.0.0.1', Service, ...more }, status)
/** 64 hosts with one instance of `web` and one other service. */
const hosts = (batch: number): CostlyRequest[] =>
  ['Node', 'Service'].map((kind) =>
    put(
      '/v1/txn',
      list(64, (at) => `host-${batch}-${at}`).flatMap((Node): object[] =>
        kind === 'Node'
          ? [{ Node: { Verb: 'set', Node: { Node, Address: '10.0.0.1', Meta: { a: 'b' } } } }]
          : ['web', `app-${Node}`].map((Service) => ({
              Service: { Verb: 'set', Node, Service: { Service, Tags: ['a'] } },
            })),
      ),
    ),
  )
const keys = (batch: number): CostlyRequest =>
  put(
    '/v1/txn',
    list(128, (at) => ({ KV: { Verb: 'set', Key: `tree/${batch}/${at}` } })),
  )
const manyKeys = Object.fromEntries(list(35_000, (at) => [`k${at}`, '']))
/** Adds batches of 128 instances of `web` to the node `n`, and reads them in every way. */
const instances = (batches: number): CostlyRequest[] => [
  ...list(batches, (batch) =>
    put(
      '/v1/txn',
      list(128, (at) => ({ Service: { Verb: 'set', Node: 'n', Service: { Service: 'web', ID: `${batch}-${at}` } } })),
    ),
  ),
  ...[
    'catalog/service/web',
    'health/service/web',
    'health/service/web?index=1',
    'internal/ui/services',
    'rollcall/status',
  ].map((path) => get(`/v1/${path}`)),
  [200, 'POST', '/v1/query', { Name: 'q', Service: { Service: 'web' } }],
  get('/v1/query/q/execute'),
  get('/ui/services/web'),
]
const onKey = (count: number, Verb: string, Key: string): object[] => list(count, () => ({ KV: { Verb, Key } }))
/** 1,000 failed services with 64 dependencies each. */
const failedProject = (): CostlyRequest =>
  put('/v1/rollcall/container-report', {
    projects: ['p'],
    containers: list(1000, (at) =>
      reported(`s${at}`, {
        project: 'p',
        ...exited('crashed', 1),
        ...needs('started', ...list(64, (by) => `s${(at + by + 1) % 1000}`)),
      }),
    ),
  })
/** A history of 25 MB. */
const history = (): CostlyRequest[] =>
  list(50, (minute) => {
    const [key, value] = historyEntry('p', minute, {
      Changes: list(200, (at) =>
        changed(
          `s${at}`,
          list(10, () => placed('a', 'a', ...list(20, (host) => `h${host}`))),
        ),
      ),
    })
    return put(`/v1/kv/${key}`, value)
  })

export const costlyRequests: Readonly<Record<string, () => CostlyRequest[]>> = {
  intentions: () => [
    ...list(100, (at) => intentions(`d${at}`, 100)),
    get(`/v1/connect/intentions/match?by=destination&${repeated(999, (at) => `name=d${at}`)}`),
    get(`/v1/connect/intentions/match?by=source&${repeated(999, (at) => `name=s${at}`)}`),
    intentions('*', 7000),
    get(`/v1/connect/intentions/match?by=destination&${repeated(13, (at) => `name=x${at}`)}`),
    get(`/v1/connect/intentions/match?by=destination&${repeated(999, (at) => `name=x${at}`)}`, 400),
    get(`/v1/connect/intentions?${filter(100, 'Action == x')}`),
    put('/v1/connect/intentions/exact?source=a&destination=*', { Action: 'deny' }),
    get('/v1/config/?pretty'),
    get('/v1/snapshot'),
  ],
  'repeated parameters': () => [
    ...list(16, hosts).flat(),
    ...['health', 'catalog'].flatMap((part) => [
      get(`/v1/${part}/service/web?${repeated(1000, () => 'tag=a')}`),
      get(`/v1/${part}/service/web?${repeated(1000, () => 'node-meta=a:b')}`),
    ]),
    get(`/v1/rollcall/names/claims?${repeated(1000, () => 'name=web')}`),
    get(`/v1/rollcall/what-if?${repeated(1000, (at) => `host=host-${at}-x`)}`),
    get(`/v1/rollcall/what-if?${repeated(1000, (at) => `host=host-${at >> 6}-${at & 63}`)}`),
    get(`/v1/rollcall/events?kind=${repeated(60_000, (at) => `k${at}`, ',')}`, 400),
    get(`/v1/rollcall/instances?service=${long}`),
    get(`/v1/rollcall/acl/why?name=${'a.'.repeat(400_000)}consul`),
    ...['search', 'services', 'hosts', 'keys', 'events', 'sessions'].flatMap((page) => [
      get(`/ui/${page}?q=${'a+'.repeat(128)}`),
      get(`/ui/${page}?q=${'a+'.repeat(400_000)}`, 400),
    ]),
    ...[
      { Tags: tags.map((tag) => `!${tag}`) },
      { ServiceMeta: Object.fromEntries(tags.slice(20_000).map((tag) => [tag, ''])) },
    ].flatMap((wanted, at): CostlyRequest[] => [
      [200, 'POST', '/v1/query', { Name: `q${at}`, Service: { Service: 'web', ...wanted } }],
      get(`/v1/query/q${at}/execute`),
    ]),
    get(`/ui/dns?name=${'a.'.repeat(30_000)}`),
  ],
  filters: () => [
    register({ Service: 'tagged', Tags: tags }, { Check: { Name: 'c', Output: 'a'.repeat(4000) } }),
    ...list(40, (at) =>
      put('/v1/agent/service/register', { Name: `s${at}`, Tags: ['a'], Meta: { a: 'a'.repeat(500) } }),
    ),
    get(`/v1/catalog/service/tagged?${filter(3000, 'x in ServiceTags')}`, 500),
    get(`/v1/catalog/service/tagged?${filter(190, 'x in ServiceTags')}`),
    get(`/v1/catalog/nodes?${filter(1500, `Node matches "${'.{999}'.repeat(2)}"`)}`, 500),
    get(`/v1/health/node/n?${filter(20, 'Output matches "(a?){300}b"')}`, 500),
    get(`/v1/agent/services?${filter(10, 'Meta.a matches "(a?){200}b"')}`),
  ],
  'regular expressions': () =>
    [
      `(?i)${'[b-\\x{1e942}]'.repeat(3000)}`,
      `(?i)[${'\\pL\\PL'.repeat(8000)}]`,
      '\\pL'.repeat(9000),
      `(?i)${'[\\pL\\pN]'.repeat(5000)}`,
      '[[:'.repeat(20_000),
      '\\p{'.repeat(20_000),
    ].flatMap((pattern): CostlyRequest[] => [
      get(`/v1/catalog/nodes?${filter(1, `Node matches \`${pattern}\``)}`, 500),
      put(`/v1/event/fire/a?node=${encodeURIComponent(pattern.repeat(4))}`, '', 500),
    ]),
  'large regular expressions within the limits': () =>
    [`(?i)${'[b-\\x{1e942}]'.repeat(15)}`, '(a*)'.repeat(3000), `(?i)[${'\\W'.repeat(19_000)}]`].map((pattern) =>
      get(`/v1/catalog/nodes?${filter(1, `Node matches \`${pattern}\``)}`),
    ),
  transactions: () => [
    put('/v1/kv/large', 'x'.repeat(512 * 1024)),
    put('/v1/txn?pretty', onKey(128, 'get', 'large')),
    ...list(160, keys),
    put('/v1/txn', onKey(4, 'get-tree', 'tree/')),
    put('/v1/txn', onKey(128, 'get-tree', 'tree/'), 400),
    put('/v1/txn', [...onKey(4, 'get-tree', 'tree/'), ...onKey(1, 'set', 'a')], 409),
    register({ Service: 'tagged', Tags: tags }),
    put(
      '/v1/txn',
      list(128, () => ({ Service: { Verb: 'get', Node: 'n', Service: { ID: 'tagged' } } })),
    ),
    put('/v1/txn', onKey(128, 'delete-tree', 'tree/')),
  ],
  'lists of checks': () => [
    put('/v1/agent/service/register', { Name: 'a', Checks: list(170_000, () => ({})) }, 400),
    put('/v1/agent/service/register', { Name: 'a', Checks: list(35_000, () => ({ TTL: '1h' })) }, 400),
    put('/v1/agent/service/register', { Name: long, Checks: list(1000, () => ({ TTL: '1h' })) }, 400),
    put('/v1/agent/service/register', { Name: 'a', Checks: list(1000, () => ({ TTL: '1h' })) }),
    get('/v1/agent/health/service/name/a', 503),
    put('/v1/agent/service/deregister/a', ''),
    register({ Service: 'b' }, { Checks: list(25_000, (at) => ({ Name: `c${at}` })) }, 400),
    register({ Service: 'b', Tags: tags }, { Checks: list(1000, (at) => ({ Name: `c${at}`, ServiceID: 'b' })) }, 400),
    register({ Service: 'b' }, { Checks: list(1000, (at) => ({ Name: `c${at}`, ServiceID: 'b', Status: 'passing' })) }),
    register({ Service: 'b', Tags: tags }, {}, 400),
    register({ Service: 'b', Tags: tags.slice(0, 500) }),
    get('/v1/health/service/b'),
    get('/ui/services/b'),
    put('/v1/session/create', { Node: 'n', NodeChecks: [], Checks: list(100_000, () => 'c1') }),
  ],
  'lists of tags and ports': () => [
    put('/v1/agent/service/register', { Name: 'a', Tags: tags }),
    put('/v1/agent/service/register', { Name: 'a', Tags: list(120_000, () => '.') }),
    put('/v1/agent/service/register', { Name: 'a', Tags: tags }),
    get(`/v1/health/service/a?${repeated(1000, (at) => `tag=t${49_999 - at}`)}`),
    put('/v1/agent/service/register', {
      Name: 'b',
      Port: 1,
      Ports: list(15_000, (at) => ({ Name: `p${at}`, Port: 1 })),
    }),
    ...['/v1/catalog/services', '/v1/internal/ui/services', '/v1/rollcall/status'].map((path) => get(path)),
    ...['services', 'services/a', 'services/b', 'search?q=t'].map((page) => get(`/ui/${page}`)),
    [200, 'POST', '/v1/query', { Name: 'q', Service: { Service: 'a', Tags: tags } }],
    get('/v1/query/q/execute'),
  ],
  'a long value in the node of each instance': () => [
    register({ Service: 'web' }, { NodeMeta: { a: long } }),
    ...instances(3),
  ],
  'many keys in the node of each instance': () => [
    register({ Service: 'web' }, { NodeMeta: manyKeys }),
    ...instances(1),
  ],
  'many checks in the node of each instance': () => [
    register(
      { Service: 'web' },
      { Checks: list(1000, (at) => ({ Name: `c${at}`, Status: 'passing', Output: 'x'.repeat(400) })) },
    ),
    ...instances(3),
  ],
  'alias checks': () => [
    register({ Service: 'web' }, { Check: { Name: long, Output: long } }),
    ...[{ AliasService: 'a' }, { AliasService: 'b' }, { AliasNode: 'n' }].flatMap((check) => [
      ...['a', 'b'].map((Name) => put('/v1/agent/service/register', { Name, Checks: list(1000, () => check) })),
      // Waits while the agent updates the alias checks and copies them to the catalog.
      get('/v1/health/service/none?index=999999&stale&wait=2s'),
      get('/v1/agent/checks'),
      ...['a', 'b'].map((name) => put(`/v1/agent/service/deregister/${name}`, '')),
    ]),
  ],
  projects: () => [
    ...history(),
    failedProject(),
    // Waits while the agent copies the report to the store.
    get('/v1/health/service/none?index=999999&stale&wait=2s'),
    ...['status', 'projects', 'what-if', 'events'].map((path) => get(`/v1/rollcall/${path}`)),
    // A report expires after 20 seconds, which the requests can take on a busy machine.
    failedProject(),
    ...['', 'projects', 'projects/p', 'events', 'search?q=s'].map((page) => get(`/ui/${page}`)),
    get('/metrics'),
  ],
  'a page as the first reader of a large history': () => [...history(), get('/ui/events')],
  'long names': () => [
    put('/v1/agent/service/register', { Name: 'a', Address: `${':'.repeat(500_000)}x` }),
    register({ Service: long }, { Node: `${long}n` }),
    get(`/v1/rollcall/instances?service=${long}b`),
    get(`/v1/rollcall/what-if?host=${long}b`),
    get('/v1/rollcall/status'),
    get('/ui/'),
    put(`/v1/kv/${'a/'.repeat(400_000)}`, ''),
    get('/v1/kv/?keys&separator=/'),
    get('/ui/keys'),
    [
      200,
      'POST',
      '/v1/query',
      { Template: { Type: 'name_prefix_match' }, Service: { Service: `\${name.full}`.repeat(40_000) } },
    ],
    get(`/v1/query/${long}/execute`, 500),
  ],
  'access rules': () => [
    put('/v1/acl/policy', { Name: 'p', Rules: repeated(14_000, (at) => `key "${at}"{policy="read"}`, '\n') }),
    put('/v1/acl/policy', {
      Name: 'q',
      Rules: `{"key":{${repeated(14_000, (at) => `"${at}":{"policy":"read"}`, ',')}}}`,
    }),
    [200, 'POST', '/v1/acl/rules/translate', repeated(14_000, (at) => `key "${at}"{policy="read"}`, '\n')],
    ...[
      { Policies: list(35_000, () => ({ Name: 'p' })) },
      { ServiceIdentities: list(18_000, (at) => ({ ServiceName: `s${at}` })) },
      { ServiceIdentities: list(10_000, (at) => ({ ServiceName: 's', Datacenters: [`d${at}`] })) },
      { NodeIdentities: list(12_000, (at) => ({ NodeName: `n${at}`, Datacenter: 'dc1' })) },
    ].flatMap((grants, at) => {
      const SecretID = secret(at)
      return [put('/v1/acl/token', { SecretID, ...grants }), get(`/v1/catalog/nodes?token=${SecretID}`)]
    }),
    ...list(100, (at) => put('/v1/acl/role', { Name: `r${at}`, Policies: [{ Name: 'p' }, { Name: 'q' }] })),
    put('/v1/acl/token', { SecretID: secret(9), Roles: list(100, (at) => ({ Name: `r${at}` })) }),
    get(`/v1/catalog/nodes?token=${secret(9)}`),
    get('/v1/acl/tokens'),
  ],
  'many large policies': () => [
    ...list(12, (policy) =>
      put('/v1/acl/policy', {
        Name: `p${policy}`,
        Rules: repeated(17_000, (at) => `key "${policy.toString(36)}${at.toString(36)}"{policy="read"}`, ' '),
      }),
    ),
    put('/v1/acl/token', { SecretID: secret(0), Policies: list(12, (at) => ({ Name: `p${at}` })) }),
    get(`/v1/catalog/nodes?token=${secret(0)}`),
    put('/v1/acl/policy', { Name: 'other' }),
    get(`/v1/catalog/nodes?token=${secret(0)}`),
  ],
  'JSON and forms': () => [
    put('/v1/config', { Kind: 'mesh', ...Object.fromEntries(list(40_000, (at) => [`a${at}`, 1])) }),
    put('/v1/config', { Kind: 'mesh', Routes: list(170_000, () => ({})) }),
    put('/v1/config', `{"Kind":"mesh","a":${'['.repeat(30)}${repeated(250_000, () => '1', ',')}${']'.repeat(30)}}`),
    get('/v1/config/mesh/mesh?pretty'),
    put('/v1/agent/service/register', { Name: 'a', ...Object.fromEntries(list(40_000, (at) => [`_${at}`, 1])) }),
    put('/v1/rollcall/container-report', { projects: [], containers: list(1_000_000, () => ({})) }, 400),
    put(
      '/v1/rollcall/notices/a',
      list(10_000, () => ({ Kind: 'a', Since: '2026-01-01T00:00:00Z' })),
    ),
    put('/v1/txn', `[${repeated(30_000, () => '9999999999999999', ',')}]`, 413),
    put('/v1/kv/deep.json', `${'['.repeat(30_000)}${']'.repeat(30_000)}`),
    get('/ui/keys?key=deep.json'),
    put('/v1/kv/lines', '\n'.repeat(500_000)),
    get('/ui/keys?key=lines'),
    [400, 'POST', '/ui/sign-in', 'a&'.repeat(2_000_000)],
  ],
}
