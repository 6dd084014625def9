/** Commands with access control on: their messages when a token lacks something, or is about to lose something. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { lineWith, matchOutput } from './output.ts'

describe('commands under access control', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  let management = ''
  const type = (words: readonly string[], token = management, answer?: string) => {
    const prompt = answer === undefined ? {} : { prompt: async () => answer }
    const environment = { environment: { CONSUL_HTTP_TOKEN: token } }
    return typed(words, `${host.address}:8500`, '', { ...prompt, ...environment })
  }
  before(async () => {
    host.start('-server', '-bootstrap', '-hcl=acl { enabled = true default_policy = "deny" }')
    await until('an answer', () => fetch(`http://${host.address}:8500/v1/status/leader`).catch(() => undefined))
    // It waits for a cluster that has just begun.
    const { code, output } = await type(['acl', 'bootstrap'], '')
    assert.equal(code, 0, output)
    management = /^SecretID: +(\S+)$/m.exec(output)?.[1] ?? assert.fail(output)
  })
  after(() => cluster.end())

  it('name the token, what it lacks, and the rule that allows it', async () => {
    const { code, output } = await type(['kv', 'get', 'a'], '')
    assert.equal(code, 1)
    const [refusal, ...advice] = output.trimEnd().split('\n')
    assert.equal(
      refusal,
      `Error querying Consul agent: Unexpected response code: 403 (Permission denied: anonymous token lacks permission 'key:read' on "a". The anonymous token is used implicitly when a request does not specify a token.)`,
    )
    assertMentions(advice, '-token-file', 'CONSUL_HTTP_TOKEN', 'key "a" { policy = "read" }')
  })

  it("name the line of a mistake in an auth method's configuration", async () => {
    for (const [config, fact] of [
      ['{\n"JWKSURL": "a",\n}', 'line 3'],
      ['{\n// keys\n}', 'line 2'],
      ['{"BoundAudiences": ["a"],\n"BoundAudiences": []}', 'line 2'],
      ['["a"]', 'object'],
    ] as const) {
      const { code, output } = await type(['acl', 'auth-method', 'create', '-type=jwt', '-name=a', `-config=${config}`])
      assert.equal(code, 1)
      assertMentions(output, /^Error parsing JSON.*\n$/, fact)
    }
  })

  it('say when a list is empty because rows were left out', async () => {
    const hidden = await type(['catalog', 'nodes', '-format=json'], '')
    assert.match(hidden.output, /^\[\]\n.*acl why "GET \/v1\/catalog\/nodes".*\n.*CONSUL_HTTP_TOKEN.*\n.+\n$/)
    for (const words of [['members'], ['catalog', 'nodes'], ['catalog', 'services'], ['status']]) {
      assert.match((await type(words, '')).output, /acl why/)
      assert.doesNotMatch((await type(words)).output, /acl why/)
    }
  })

  it('give a token a name and templates, and show all its rules', async () => {
    const said = async (line: string) => {
      const { code, output } = await type(`acl ${line}`.split(' '))
      assert.equal(code, 0, output)
      return output
    }
    const role = await said('role create -name=resolver -templated-policy=builtin/nomad-client')
    const replaced = await said(
      `role update -id=${/^ID: +(\S+)/.exec(role)?.[1]} -replace-templated-policy=builtin/dns`,
    )
    assert.match(replaced, /\nTemplated Policies:\n {3}builtin\/dns\n {6}Datacenters: all\n\n$/)
    const made = await said('token create -name=job -role-name=resolver -templated-policy=builtin/node -var=name:n1')
    const [, id, secret] = /^AccessorID: +(\S+)\nSecretID: +(\S+)\nName: +job\n/.exec(made) ?? assert.fail(made)
    await said(`token update -id=${id} -append-templated-policy=builtin/service -var=name:web`)
    assert.match(await said('token list'), new RegExp(`SecretID: +${secret}\nName: +job\n`))
    assert.match(
      await said(`token read -id=${id} -expanded`),
      /\n\t{3}node "n1" \{.*\n\t{3}service "web" \{.*\n\tRole Name: resolver\n.*\n\t{5}query_prefix "" \{.*\nDefault Policy: deny\n/s,
    )
    assert.match(await said('templated-policy list'), /^builtin\/api-gateway\nbuiltin\/dns\n/)
    assert.match(await said('templated-policy read -name=builtin/node'), /\tName: String - Required\n/)
    assert.match(await said('templated-policy read -meta -name=builtin/node'), /\n\tpolicy = "write"\n/)
    assert.match(await said('templated-policy preview -name=builtin/node -var=name:n2'), /\nnode "n2" \{/)
    matchOutput(await type(['acl', 'token', 'create', '-service-identity=web', '-var=name:web']), 1)
  })

  it('ask at a terminal before a token loses what was not mentioned, and warn a script', async () => {
    const made = await type(['acl', 'token', 'create', '-service-identity=web', '-format=json'])
    const { AccessorID } = JSON.parse(made.output)
    const update = ['acl', 'token', 'update', `-id=${AccessorID}`, '-description=new']
    assert.equal((await type(update, management, 'no')).code, 1)
    const appended = await type([...update, '-append-node-identity=host1:dc1'], management, 'no')
    assert.match(appended.output, /^ {3}web \(Datacenters: all\)\nNode Identities:\n {3}host1 \(Datacenter: dc1\)$/m)
    const scripted = await type(update)
    assert.equal(scripted.code, 0)
    matchSnapshot(lineWith(scripted.output, /^Warning: /, 'web', 'host1'))
    assert.doesNotMatch(scripted.output, /^Service Identities:/m)
  })

  it('say that a restored snapshot has replaced the token of the command', async () => {
    const file = `${cluster.folder}/backup.snap`
    await type(['snapshot', 'save', file])
    const made = await type(['acl', 'token', 'create', '-policy-name=global-management', '-format=json'])
    const { SecretID } = JSON.parse(made.output)
    const restored = await type(['snapshot', 'restore', file], SecretID)
    assert.match(restored.output, /^Restored snapshot\n./)
    matchOutput(restored, 0)
    assert.deepEqual(await type(['snapshot', 'restore', file]), { code: 0, output: 'Restored snapshot\n' })
  })

  it('explain a request before it is sent', async () => {
    const refused = await type(['acl', 'why', '-id=anonymous', 'PUT /v1/kv/a'])
    assertMentions(refused.output, 'PUT /v1/kv/a', 'key:write', '"a"')
    matchOutput(refused, 2)
    const unclear = await type(['acl', 'why', 'PUT /v1/agent/service/register'])
    assert.deepEqual([unclear.code, /-data/.test(unclear.output)], [1, true])
    const clear = await type(['acl', 'why', '-data={"Name":"web"}', 'PUT /v1/agent/service/register'])
    assert.equal(clear.code, 0, clear.output)
    matchSnapshot(lineWith(clear.output, 'service:write', '"web"'))
  })
})
