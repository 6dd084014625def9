/** Errors name their cause. The texts are those that Consul 1.14.11 answered; those for the anonymous token are what the Go library expects. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { secretName } from '../../src/acl/refusal-message.ts'
import { checkCommand } from '../../src/agent/acl/command-check.ts'
import { serve } from '../../src/http/server/listener.ts'
import type { Command } from '../../src/store/command.ts'
import { SingleNode, type SingleNodeOptions } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const denying = { enabled: true, defaultPolicy: 'deny' } as const

function asked(options: SingleNodeOptions = {}) {
  const node = new SingleNode(options)
  const send = (request: string, body?: unknown, secret = '') => {
    const [method = '', path = ''] = request.split(' ')
    return node.request(method, path, body === undefined ? undefined : JSON.stringify(body), {
      'X-Consul-Token': secret,
    })
  }
  const said = async (...given: Parameters<typeof send>) => {
    const { status, text } = await send(...given)
    return `${status} ${text}`
  }
  return { node, send, said }
}

describe('a refusal', () => {
  const implicit = 'The anonymous token is used implicitly when a request does not specify a token.'

  /** The tokens `weak`, with these rules, and `root`. */
  function guarded(rules = '') {
    const made = asked({ acl: denying })
    const all = ['service', 'node', 'session', 'query'].map((each) => `${each}_prefix "" { policy = "write" }`)
    addToken(made.node, 'root', all.join('\n'))
    const lacks = `Permission denied: token with AccessorID '${addToken(made.node, 'weak', rules)}' lacks permission`
    return { ...made, lacks }
  }

  it('names the token and the permission that it lacks', async () => {
    const { said, lacks } = guarded()
    for (const [request, missing, body] of [
      ['GET /v1/kv/a', `'key:read' on "a"`],
      ['PUT /v1/kv/a%22b', `'key:write' on "a\\"b"`],
      ['DELETE /v1/kv/?recurse', `'key:write'`],
      ['GET /v1/operator/keyring', `'keyring:read'`],
      ['POST /v1/operator/keyring', `'keyring:write'`],
      ['GET /v1/agent/self', `'agent:read' on "golden"`],
      ['PUT /v1/session/create', `'session:write' on "golden"`],
      ['PUT /v1/agent/service/register', `'service:write' on "web"`, { Name: 'web' }],
      ['POST /v1/query', `'query:write' on "q"`, { Name: 'q', Service: { Service: 'web' } }],
    ] as const) {
      assert.equal(await said(request, body, 'weak'), `403 ${lacks} ${missing}`)
    }
  })

  it('says that there was no token', async () => {
    const { said } = guarded()
    const lacks = '403 Permission denied: anonymous token lacks permission'
    assert.equal(await said('GET /v1/acl/tokens'), `${lacks} 'acl:read'. ${implicit}`)
    assert.equal(await said('GET /v1/kv/a'), `${lacks} 'key:read' on "a". ${implicit}`)
  })

  it('says that no token was made yet, but not to other agents, which compare the words', async () => {
    const { node, said } = asked({ acl: denying })
    assert.equal(
      await said('GET /v1/acl/tokens', undefined, 'root'),
      '403 ACL system must be bootstrapped before making any requests that require authorization: ACL not found',
    )
    const request = { method: 'GET', path: '/v1/acl/tokens', query: '', body: Buffer.of(), pretty: false, node: 'b' }
    const forwarded = { ...request, headers: { 'x-consul-token': 'root' } }
    assert.equal(
      String((await node.dispatcher.dispatchForwarded(forwarded, new AbortController().signal)).body),
      'ACL not found',
    )
    await said('PUT /v1/acl/bootstrap')
    assert.equal(await said('GET /v1/acl/tokens', undefined, 'root'), '403 ACL not found')
  })

  it('has the same words in a transaction, for each operation', async () => {
    const { send, lacks } = guarded('key "ok" { policy = "write" }')
    const operations = [
      { Verb: 'set', Key: 'a' },
      { Verb: 'set', Key: 'ok' },
      { Verb: 'check-not-exists', Key: 'b' },
    ]
    assert.deepEqual(
      (
        await send(
          'PUT /v1/txn',
          operations.map((KV) => ({ KV })),
          'weak',
        )
      ).json().Errors,
      [
        { OpIndex: 0, What: `${lacks} 'key:write' on "a"` },
        { OpIndex: 2, What: `${lacks} 'key:read' on "b"` },
      ],
    )
  })

  it('has the same words from the leader, and from another datacenter', async () => {
    const { node, lacks } = guarded()
    const message = `${lacks} 'key:write' on "a"`
    const set = { type: 'kv.set', key: 'a', value: Buffer.of(), flags: '0' } as const
    const key = node.acl.signInKey('weak')
    for (const command of [set, { type: 'txn', operations: [set] }] satisfies Command[]) {
      assert.throws(() => checkCommand(command, key, node.acl, node.store), { name: 'PermissionDenied', message })
    }
    const { said } = asked({
      identity: { id: node.node.id, name: 'far', datacenter: 'dc2', host: '127.0.0.2', port: 8300 },
      remote: {
        knows: () => true,
        http: (_, request) => node.dispatcher.dispatchForwarded(request, new AbortController().signal),
      },
    })
    assert.equal(await said('PUT /v1/kv/a?dc=dc1', 1, 'weak'), `403 ${message}`)
  })

  it('has the same words in the fast lane, and the default policy in a header', async () => {
    const { node, lacks } = guarded()
    const listener = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
    try {
      const answer = await fetch(`http://127.0.0.1:${listener.port}/v1/kv/a`, { headers: { 'X-Consul-Token': 'weak' } })
      assert.equal(await answer.text(), `${lacks} 'key:read' on "a"`)
      assert.equal(answer.headers.get('X-Consul-Default-Acl-Policy'), 'deny')
    } finally {
      await listener.close()
    }
  })

  describe('about something that was found by its id', () => {
    /** Requests that lead to a name with "payroll" in it, and do not have it. */
    async function requests(rules: string) {
      const made = guarded(rules)
      const create = async (request: string, body: object) => {
        const { status, text } = await made.send(request, body, 'root')
        assert.equal(status, 200, text)
        return /"ID":"(.*)"/.exec(text)?.[1]
      }
      await create('PUT /v1/agent/service/register', { ID: 's1', Name: 'payroll', Check: { CheckID: 'c1', TTL: '1h' } })
      await create('PUT /v1/catalog/register', { Node: 'payroll', Address: '10.0.0.9' })
      const session = await create('PUT /v1/session/create', { Node: 'payroll', Checks: [] })
      const query = await create('POST /v1/query', { Name: 'payroll', Service: { Service: 'web' } })
      const onNode = { Node: 'golden', SkipNodeUpdate: true }
      const list: [request: string, body?: unknown][] = [
        ['PUT /v1/agent/service/deregister/s1'],
        ['PUT /v1/agent/service/maintenance/s1?enable=true'],
        ['PUT /v1/agent/service/register', { ID: 's1', Name: 'own' }],
        ['PUT /v1/agent/check/pass/c1'],
        ['PUT /v1/agent/check/deregister/c1'],
        ['PUT /v1/agent/check/register', { Name: 'c2', ServiceID: 's1', TTL: '1h' }],
        ['PUT /v1/catalog/deregister', { Node: 'golden', ServiceID: 's1' }],
        ['PUT /v1/catalog/deregister', { Node: 'golden', CheckID: 'c1' }],
        ['PUT /v1/catalog/register', { ...onNode, Service: { ID: 's1', Service: 'own' } }],
        ['PUT /v1/catalog/register', { ...onNode, Check: { CheckID: 'c2', ServiceID: 's1' } }],
        [
          'PUT /v1/catalog/register',
          { ...onNode, Service: { Service: 'own' }, Check: { CheckID: 'c1', ServiceID: 'own' } },
        ],
        ['PUT /v1/txn', [{ Service: { Verb: 'delete', Node: 'golden', Service: { ID: 's1', Service: 'own' } } }]],
        [`PUT /v1/session/destroy/${session}`],
        [`PUT /v1/session/renew/${session}`],
        ['POST /v1/query', { Session: session, Service: { Service: 'web' } }],
        [`DELETE /v1/query/${query}`],
      ]
      return { ...made, list, query }
    }
    const own = 'service "own" { policy = "write" }\n'

    it('keeps the name from a token that may not read it; the log has it', async () => {
      const { node, send, list, query } = await requests(own)
      for (const [request, body] of [
        ...list,
        ['GET /v1/agent/service/s1'],
        [`GET /v1/query/${query}`],
      ] as typeof list) {
        const { text, headers } = await send(request, body, 'weak')
        assertMentions(text, /lacks permission '\w+:\w+' /, secretName)
        const why = await send(`POST /v1/rollcall/acl/why?request=${encodeURIComponent(request)}`, body, 'weak')
        assert.equal(why.json().Allowed, false, request)
        assert.doesNotMatch(`${text} ${[...headers]} ${why.text}`, /payroll/, request)
      }
      assert.equal(node.logged.at(-1)?.fields?.needs, 'query:read on "payroll"')
    })

    it('tells the name to a token that may read it', async () => {
      const reads = ['service', 'session', 'query'].map((each) => `${each} "payroll" { policy = "read" }`)
      const { said, list } = await requests(own + reads.join('\n'))
      for (const [request, body] of list) {
        assert.match(await said(request, body, 'weak'), /:write' on \\?"payroll/, request)
        const why = await said(`POST /v1/rollcall/acl/why?request=${encodeURIComponent(request)}`, body, 'weak')
        // A transaction is not refused as a whole.
        if (request !== 'PUT /v1/txn') assert.match(why, /"Access":"write","Name":"payroll"/, request)
      }
    })

    it('tells the name that the id itself has', async () => {
      const { said, lacks } = guarded()
      await said('PUT /v1/agent/service/register', { Name: 'web', Check: { TTL: '1h' } }, 'root')
      assert.equal(
        await said('PUT /v1/agent/check/pass/service:web', undefined, 'weak'),
        `403 ${lacks} 'service:write' on "web"`,
      )
    })
  })
})

describe('the default policy', () => {
  it('is a header of every answer of an endpoint, and follows a change also where answers are cached', async () => {
    const acl: SingleNodeOptions['acl'] = { enabled: false, defaultPolicy: 'allow' }
    const { node, send } = asked({ acl })
    addToken(node, 'reader', 'key "a" { policy = "read" }')
    const policy = async (request: string) =>
      (await send(request, undefined, 'reader')).headers.get('X-Consul-Default-Acl-Policy')
    for (const request of ['PUT /v1/kv/a', 'GET /v1/kv/a', 'POST /v1/kv/a'])
      assert.equal(await policy(request), 'allow')
    assert.equal(await policy('GET /v1/none'), null)
    acl.enabled = true
    assert.equal(await policy('GET /v1/kv/a'), 'allow')
    acl.defaultPolicy = 'deny'
    assert.equal(await policy('GET /v1/kv/a'), 'deny')
  })
})

describe('an answer about something that is not there', () => {
  const unknown = '404 Invalid URL path: not a recognized HTTP API endpoint'
  const node = { Node: 'x', Address: '10.0.0.9' }
  const warning = "400 Invalid check: FailuresBeforeWarning can't be higher than FailuresBeforeCritical"
  const rows: [request: string, answer: string, body?: unknown][] = [
    ['GET /v1/none', unknown],
    ['GET /consul/v1/kv/a', unknown],
    ['GET /v1', "404 Invalid URL path: if attempting to use the HTTP API, ensure the path starts with '/v1/'"],
    [
      'GET /',
      '200 Consul Agent: UI disabled. To enable, set ui_config.enabled=true in the agent configuration and restart.',
    ],
    ['GET /v1/catalog/gateway-services/g', '200 []'],
    ['GET /v1/kv/a?ns=x', '400 Invalid query parameter: "ns" - Namespaces are a Consul Enterprise feature'],
    ['PUT /v1/agent/check/pass/x', '500 CheckID "x" does not have associated TTL'],
    [
      'PUT /v1/agent/service/maintenance/x?enable=true',
      '404 Unknown service ID "x". Ensure that the service ID is passed, not the service name.',
    ],
    ['GET /v1/session/info/abc', '200 []'],
    ['PUT /v1/session/renew/abc', "404 Session id 'abc' not found"],
    ['PUT /v1/session/destroy/abc', '200 true'],
    [
      'PUT /v1/catalog/register',
      "500 Unknown service ID 'none' for check ID 'c'",
      {
        ...node,
        Service: { Service: 'web' },
        Checks: [{ CheckID: 'a' }, { CheckID: 'b', ServiceID: 'web' }, { CheckID: 'c', ServiceID: 'none' }],
      },
    ],
    [
      'PUT /v1/catalog/register',
      '500 Must provide service name (Service.Service) when service ID is provided',
      { ...node, Service: { ID: 'a' } },
    ],
    [
      'PUT /v1/agent/check/register',
      warning,
      { Name: 'a', TTL: '1h', FailuresBeforeWarning: 3, FailuresBeforeCritical: 2 },
    ],
    ['PUT /v1/agent/service/register', warning, { Name: 'a', Check: { TTL: '1h', FailuresBeforeWarning: 1 } }],
  ]
  for (const [request, answer, body] of rows) {
    it(`${request}: ${answer}`, async () => assert.equal(await asked().said(request, body), answer))
  }

  for (const request of [
    'GET /v1/peerings',
    'GET /v1/agent/connect/ca/leaf/web',
    'GET /v1/operator/license',
    'PUT /v1/namespace/a',
  ]) {
    it(`${request}: 404 with the missing feature`, async () => {
      const answer = await asked().said(request)
      assert.ok(answer.startsWith(`${unknown}. `), answer)
      matchSnapshot(answer)
    })
  }

  it('GET /debug/pprof/heap: 404 with the reason', async () => {
    const answer = await asked().said('GET /debug/pprof/heap')
    assertMentions(answer, /^404 /, '/debug/pprof/')
    matchSnapshot(answer)
  })

  it('a report with the name of a check, or the id of its service, is told what to send', async () => {
    const { said } = asked()
    await said('PUT /v1/agent/service/register', { Name: 'web', Check: { Name: 'alive', TTL: '1h' } })
    for (const id of ['alive', 'web']) {
      assert.equal(
        await said(`PUT /v1/agent/check/pass/${id}`),
        `500 CheckID "${id}" does not have associated TTL. Unknown check ID "${id}". Ensure that the check ID is passed, not the check name.`,
      )
    }
  })

  it('in the result of a prepared query, the check of a node has no list of tags', async () => {
    const { send } = asked()
    await send('POST /v1/query', { Name: 'q', Service: { Service: 'consul' } })
    assert.equal((await send('GET /v1/query/q/execute')).json().Nodes[0].Checks[0].ServiceTags, null)
  })
})
