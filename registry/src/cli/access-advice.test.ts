import assert from 'node:assert/strict'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Client, UnexpectedAnswer } from '../client/client.ts'
import type { ConnectOptions } from '../client/node/connect-options.ts'
import { filteredAdvice, refusalAdvice } from './access-advice.ts'
import { AccessNotes } from './access-notes.ts'

const url = 'http://registry:8500/v1/kv/a?recurse'

function notesOf(headers: Record<string, string>, asked = url, status = 200): AccessNotes {
  const notes = new AccessNotes()
  notes.observe('GET', asked, { status, headers: { get: (name) => headers[name] ?? null } })
  return notes
}

describe('advice on refusals', () => {
  /** `self`: what the agent answers to further questions, such as the token of the command; null: a refusal. */
  const advice = (
    text: string,
    {
      status = 403,
      missing = '',
      given = {},
      environment = {},
      self = { AccessorID: '4be5', Description: 'web' },
      path = '/v1/kv/a',
    }: {
      status?: number
      missing?: string
      given?: ConnectOptions
      environment?: Record<string, string>
      self?: { AccessorID: string; Description: string } | string | null
      path?: string
    } = {},
  ) =>
    refusalAdvice(
      new UnexpectedAnswer(status, text),
      notesOf(missing === '' ? {} : { 'X-Rollcall-Missing': missing }, `http://registry:8500${path}`, status),
      {
        client: () =>
          new Client({
            base: 'http://registry:8500',
            fetch: () => ({
              status: self === null ? 403 : 200,
              headers: { get: () => null },
              text: async () => JSON.stringify(self),
            }),
          }),
        connection: given,
        environment,
      },
    )

  it('add to the message where the token is from and the rule that it needs, and repeat nothing', async () => {
    const text = `Permission denied: token with AccessorID '4be5' lacks permission 'key:write' on "a"`
    for (const [given, source] of [
      [{ token: 'x' }, '-token'],
      [{}, 'CONSUL_HTTP_TOKEN'],
    ] as const) {
      const lines = await advice(text, { given })
      assertMentions(lines, source, 'web', 'key "a" { policy = "write" }')
      assert.ok(!mentions(lines, /4be5|key:write/), `${lines}`)
      matchSnapshot(lines)
    }
  })

  it('suggest no rule for all names where the one name is kept back', async () => {
    const text = `Permission denied: token with AccessorID '4be5' lacks permission 'service:write' for a name that it may not read`
    const lines = await advice(text)
    assert.ok(!mentions(lines, '{ policy ='), `${lines}`)
    matchSnapshot(lines)
  })

  it('name the token and what it lacks where the message does not', async () => {
    const lines = await advice('Permission denied', {
      missing: 'key:write:app%2Fa%3Ab',
      environment: { CONSUL_HTTP_TOKEN: 'x' },
    })
    assertMentions(lines, 'CONSUL_HTTP_TOKEN', '4be5', 'key:write', 'key "app/a:b" { policy = "write" }')
    matchSnapshot(lines)
  })

  it('are about the request that failed, not about those that cleaned up behind it', () => {
    const notes = notesOf({ 'X-Rollcall-Missing': 'key:write:a' }, url, 403)
    notes.observe('PUT', 'http://registry:8500/v1/session/destroy/x', { status: 200, headers: { get: () => null } })
    assert.deepEqual([notes.missing, notes.path], ['key:write:a', '/v1/kv/a'])
  })

  it('read what is missing out of the messages of other Consuls', async () => {
    for (const [text, rule] of [
      [
        `Permission denied: token with AccessorID 'x' lacks permission 'session:write' on "n1"`,
        'session "n1" { policy = "write" }',
      ],
      ['Permission denied: Missing service:write on web', 'service "web" { policy = "write" }'],
      [`rpc error making call: Permission denied: anonymous token lacks permission 'acl:read'`, 'acl = "read"'],
    ]) {
      assertMentions((await advice(text!))?.[1], rule!)
    }
  })

  it('name the source of the token that counted', async () => {
    const file = { CONSUL_HTTP_TOKEN_FILE: '/run/token' }
    for (const [given, environment, source] of [
      [{ token: 'x' }, {}, '-token'],
      [{ token: 'x' }, file, 'CONSUL_HTTP_TOKEN_FILE /run/token'],
      [{ token: 'x', tokenFile: '/a' }, file, '-token-file /a'],
      [{}, { CONSUL_HTTP_TOKEN: 'x' }, 'CONSUL_HTTP_TOKEN'],
    ] as const) {
      const lines = await advice('ACL not found', { given, environment, self: null })
      assertMentions(lines, source)
      matchSnapshot(lines)
    }
  })

  it('say whose token counted when none was given', async () => {
    const anonymous = { AccessorID: '00000000-0000-0000-0000-000000000002', Description: 'Anonymous Token' }
    matchSnapshot(await advice('Permission denied', { self: anonymous }))
    const withDefault = await advice('Permission denied')
    assertMentions(withDefault, '4be5', 'web')
    matchSnapshot(withDefault)
    assert.match((await advice('ACL not found', { self: null }))?.[0] ?? '', /acl\.tokens\.default/)
    const own = await advice('ACL not found', { self: null, path: '/v1/acl/token/self' })
    matchSnapshot(own)
  })

  it('tell a token that does not exist from a request for something that does not', async () => {
    const lines = await advice('ACL not found', { path: '/v1/acl/policy/9999' })
    assertMentions(lines, 'acl policy list')
    matchSnapshot(lines)
  })

  it('say how access control is switched on', async () => {
    const lines = await advice('ACL support disabled', { status: 401 })
    assertMentions(lines, 'registry secure')
    matchSnapshot(lines)
  })

  it('say how to get in when the management token is lost', async () => {
    const text = 'Permission denied: ACL bootstrap no longer allowed (reset index: 12)'
    const [line = '', ...more] = (await advice(text, { self: '10.0.0.1:8300' })) ?? []
    assertMentions(line, 12, 'acl-bootstrap-reset', '10.0.0.1:8300')
    matchSnapshot(line)
    assert.deepEqual(more, [])
    matchSnapshot(await advice(text, { self: null }))
  })

  it('do not call a token unknown while the agent knows none', async () => {
    const text = 'No cluster leader: this agent has not reached a server yet [no-server]'
    matchSnapshot(await advice(text, { status: 500, self: null }))
  })

  it('are for refusals alone', async () => {
    assert.equal(await advice('No cluster leader', { status: 500 }), undefined)
    assert.equal(await advice('<html>Forbidden</html>'), undefined)
    assert.notEqual(
      await advice('Reading keyring denied by ACLs', { status: 500, missing: 'keyring:read:' }),
      undefined,
    )
  })
})

describe('advice on lists without the rows that a token may not read', () => {
  const filtered = () => notesOf({ 'X-Consul-Results-Filtered-By-ACLs': 'true' })

  it('is for lists that show nothing', () => {
    const hidden = filtered()
    for (const nothing of ['', '[]', '{}']) hidden.printed(nothing)
    assert.equal(hidden.hidden, 'GET /v1/kv/a?recurse')
    const shown = filtered()
    shown.printed('a')
    assert.equal(shown.hidden, undefined)
    assert.equal(notesOf({}).hidden, undefined)
  })

  it('says how to pass a token if none was given', () => {
    const advice = filteredAdvice('GET /v1/catalog/nodes', { connection: {}, environment: {} })
    assertMentions(advice, 'CONSUL_HTTP_TOKEN', '-token', 'management token')
    matchSnapshot(advice)
  })

  it('names the token and the command that says more', () => {
    const line = filteredAdvice('GET /v1/catalog/nodes', { connection: { token: 'x' }, environment: {} })
    assertMentions(line, '-token', 'acl why "GET /v1/catalog/nodes"')
    matchSnapshot(line)
  })
})
