/** Stored data is exact in a pipe and harmless at a terminal, and every key that can be written can be read, deleted and imported. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { managementPolicyId } from '../../src/acl/model.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { SingleNode } from '../api/single-node.ts'
import { addToken } from '../api/token-with-rules.ts'
import { typed } from '../processes/typed.ts'

describe('stored data on the command line', () => {
  let node: SingleNode
  let listener: HttpListener
  beforeEach(async () => {
    node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    addToken(node, 'root', '', { policies: [managementPolicyId] })
    listener = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
  })
  afterEach(() => listener.close())

  const type = (words: string[], { isTerminal = false, input = '', token = 'root' } = {}) =>
    typed(words, `127.0.0.1:${listener.port}`, input, { isTerminal, environment: { CONSUL_HTTP_TOKEN: token } })
  const printed = async (...words: string[]) => {
    const { code, output } = await type(words)
    assert.equal(code, 0, output)
    return output
  }
  const request = async (method: string, path: string, body?: object) => {
    const { status, text } = await node.request(method, `/v1/${path}`, JSON.stringify(body), {
      'X-Consul-Token': 'root',
    })
    assert.equal(status, 200, text)
    return JSON.parse(text)
  }
  /** Each key has its name as its value. */
  const set = (...keys: string[]) =>
    request(
      'PUT',
      'txn',
      keys.map((Key) => ({ KV: { Verb: 'set', Key, Value: Buffer.from(Key).toString('base64') } })),
    )
  const keys = () => request('GET', 'kv/?keys')

  it('can be copied back into a command', async () => {
    const url = 'http://u:p@h/jwks?key=abc'
    await request('PUT', 'acl/auth-method', { Name: 'm', Type: 'kubernetes', Config: { Host: url } })
    assertMentions(await printed('acl', 'auth-method', 'read', '-name=m'), url)
    const Rules = `key "${url}" { policy = "read" }\r\n# \u202e\n`
    await request('PUT', 'acl/policy', { Name: 'p', Description: url, Rules })
    assert.ok(
      (await printed('acl', 'policy', 'read', '-name=p')).endsWith(`${url}\nDatacenters:  \nRules:\n${Rules}\n`),
    )
    await printed('intention', 'create', `-meta=a=${url}`, 'a', 'b')
    assertMentions(await printed('intention', 'get', 'a', 'b'), url)
    await request('PUT', 'catalog/register', { Node: 'n', Address: '::1', Service: { Service: 's', Tags: [url] } })
    assertMentions(await printed('catalog', 'services', '-tags'), url)
  })

  it('has no control characters at a terminal, and none in JSON', async () => {
    const key = 'c/\u001b[2J\r\u009b\u202e'
    await set(key)
    const controls = /(?![\t\n])[\p{Cc}\u202e]/u
    for (const flags of [['-keys'], ['-recurse'], ['-recurse', '-detailed']]) {
      const words = ['kv', 'get', ...flags, 'c/']
      assert.ok((await printed(...words)).includes(key))
      const { output } = await type(words, { isTerminal: true })
      assert.ok(output.includes('c/\\u001b[2J\\u000d\\u009b\\u202e') && !controls.test(output), output)
    }
    assert.doesNotMatch((await type(['kv', 'export'], { isTerminal: true })).output, controls)
    const json = await printed('kv', 'get', '-keys', '-format=json', 'c/')
    assert.doesNotMatch(json, controls)
    assert.deepEqual(JSON.parse(json), [key])
  })

  it('a key that starts with a slash is preferred to the key without it', async () => {
    await set('/lead', 'lead', '/dir/a', 'dir/a', 'z')
    assert.match(await printed('kv', 'get', '/lead'), /^\/lead$/m)
    assertMentions(await printed('kv', 'get', '-recurse', '/'), '/lead:/lead', 'z:z')
    matchSnapshot(await printed('kv', 'delete', '/lead'))
    await printed('kv', 'delete', '-recurse', '/dir/')
    assert.deepEqual(await keys(), ['dir/a', 'lead', 'z'])
    addToken(node, 'narrow', 'key "lead" { policy = "write" } key_prefix "dir/" { policy = "write" }')
    for (const words of [['/lead'], ['-recurse', '/dir/']]) {
      assert.equal((await type(['kv', 'delete', ...words], { token: 'narrow' })).code, 0)
    }
    assert.deepEqual(await keys(), ['z'])
  })

  it('a prefix that no path can name is listed and deleted', async () => {
    await set('p//a', 'p//b/c', 'p//b/d', 'p/e')
    assert.equal(await printed('kv', 'get', '-recurse', 'p//b'), 'p//b/c:p//b/c\np//b/d:p//b/d\n')
    assert.equal(await printed('kv', 'get', '-keys', 'p//'), 'p//a\np//b/\n')
    assert.equal(JSON.parse(await printed('kv', 'export', 'p//')).length, 3)
    addToken(node, 'reader', 'key_prefix "" { policy = "read" }')
    for (const words of [['p//a'], ['-recurse', 'p//']]) {
      assertMentions((await type(['kv', 'delete', ...words], { token: 'reader' })).output, 'Permission denied')
    }
    await printed('kv', 'delete', '-recurse', 'p//')
    assert.deepEqual(await keys(), ['p/e'])
  })

  it('every export can be imported', async () => {
    const names = ['/lead', '/lead//a']
    for (const format of ['json', 'text']) {
      await set(...names)
      const input = await printed('kv', 'export', `-format=${format}`)
      await printed('kv', 'delete', '-recurse', '-yes')
      for (const flags of [['-dry-run'], []])
        assert.equal((await type(['kv', 'import', ...flags, '-'], { input })).code, 0)
      assert.deepEqual(await keys(), names)
    }
  })

  it('a missing key with an unprintable character is called missing', async () => {
    for (const command of ['get', 'delete']) {
      const { code, output } = await type(['kv', command, 'a\u00a0'])
      assert.equal(code, 1)
      assertMentions(output, 'No key exists', 'U+00A0')
    }
  })

  it('acl why advises changing a rule that an added rule cannot override', async () => {
    const cases = [
      ['key "a" { policy = "deny" }', 'PUT /v1/kv/a', 'change'],
      ['key_prefix "a/" { policy = "deny" }', 'DELETE /v1/kv/a/?recurse', 'change'],
      ['key_prefix "" { policy = "write" } key "a/b" { policy = "read" }', 'DELETE /v1/kv/a/?recurse', 'change'],
      ['operator = "deny"', 'GET /v1/operator/raft/configuration', 'change'],
      ['key_prefix "a" { policy = "deny" }', 'PUT /v1/kv/a', 'add'],
      ['key "a" { policy = "read" }', 'PUT /v1/kv/a', 'add'],
    ] as const
    for (const [at, [rules, asked, advice]] of cases.entries()) {
      addToken(node, `t${at}`, rules)
      assertMentions((await type(['acl', 'why', asked], { token: `t${at}` })).output, `To allow it, ${advice}`)
    }
  })
})
