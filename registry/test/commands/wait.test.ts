/** `wait` beside agents that start, stop and refuse. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { containerMarks, defaultCheckId, dockerCheckId, unconfirmedOutput } from '../../src/api/container-meta.ts'
import type { Invocation } from '../../src/cli/command.ts'
import { runCommandLine } from '../../src/cli/command-line.ts'
import { abandonedText } from '../../src/cli/commands/shared/service-entries.ts'
import { wait } from '../../src/cli/commands/wait.ts'
import { Client } from '../../src/client/client.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { answered, parsedFlags } from './answered.ts'
import { lineWith } from './output.ts'

/** Runs `wait` until its timeout against an agent that does not have the service. */
async function waitForAbsent(name: string, NearNames: string[] = []) {
  const asked: string[] = []
  const client = new Client({
    base: 'http://agent',
    async fetch(url, { signal }) {
      asked.push(url)
      if (url.includes('index=7')) await once(signal as AbortSignal, 'abort').then(() => signal?.throwIfAborted())
      const body = url.includes('/health/') ? [] : { NearNames }
      return { status: 200, headers: { get: () => '7' }, text: async () => JSON.stringify(body) }
    },
  })
  const lines: string[] = []
  const call = { client, args: [name], ...parsedFlags(wait, ['-timeout=1ms']), err: lines.push.bind(lines) }
  return { code: await wait.run(call as unknown as Invocation), lines, asked }
}

const absenceLine = async (name: string) => (await waitForAbsent(name)).lines[0] as string

describe('wait', () => {
  let cluster: Cluster
  let host: Host
  beforeEach(() => {
    cluster = new Cluster(1)
    host = cluster.host(1)
  })
  afterEach(() => cluster.end())

  async function begin(...options: string[]) {
    const agent = host.start('-server', '-bootstrap', ...options)
    await until('a leader', async () => (await host.leader()) !== '')
    return agent
  }
  const put = async (path: string, body: object = {}) => {
    const response = await host.http('PUT', `/v1/${path}`, JSON.stringify(body))
    assert.equal(response.status, 200, await response.text())
  }
  const register = (service: object) => put('agent/service/register', service)
  const type = (...words: string[]) => typed(['wait', ...words], `${host.address}:8500`, '', { calledAs: 'registry' })

  function waiting(...words: string[]) {
    const lines: string[] = []
    const say = (line: string) => void lines.push(line)
    const ended = runCommandLine(['wait', '-timeout=100s', ...words], {
      ...{ calledAs: 'registry', environment: { CONSUL_HTTP_ADDR: `${host.address}:8500` }, out: say, err: say },
      ...{ readBytes: async () => assert.fail('reads no file'), writeBytes: () => assert.fail('writes lines') },
    })
    const says = (...facts: [string, ...string[]]) => until(`${facts}`, () => lineWith(lines, ...facts))
    return { lines, says, ended }
  }

  it('outlasts an agent that is not up yet and one that restarts, and says each reason once', async () => {
    const { lines, says, ended } = waiting('blog-db.service.consul', 'web')
    await says('web', 'connection refused')
    const agent = await begin()
    await says(await absenceLine('blog-db.service.consul'))
    await register({ Name: 'web' })
    await says('web', 'host1')
    await agent.signal('SIGKILL')
    await begin()
    await register({ Name: 'blog-db', Check: { TTL: '1h' } })
    matchSnapshot(await says('blog-db.service.consul', 'host1', 'service:blog-db', 'critical'))
    await put('agent/check/pass/service:blog-db')
    assert.equal(await ended, 0)
    matchSnapshot(lineWith(lines.at(-1), 'blog-db.service.consul', 'host1'))
    assert.equal(new Set(lines).size, lines.length, lines.join('\n'))
  })

  it('waits for a leader', async () => {
    host.start('-server', '-bootstrap-expect=2')
    const { says, ended } = waiting('consul')
    await says('consul', 'No cluster leader')
    const other = new Cluster(1)
    try {
      other.host(1).start('-server', '-bootstrap-expect=2', '-node=host2', `-retry-join=${host.address}`)
      assert.equal(await ended, 0)
    } finally {
      await other.end()
    }
  })

  it('takes no container that is unconfirmed, or whose port has not answered yet', async () => {
    await begin()
    const Checks = [
      { CheckID: defaultCheckId('db'), TCP: `${host.address}:5432`, Interval: '30s' },
      { CheckID: dockerCheckId('db'), TTL: '1h' },
    ]
    await register({ Name: 'db', Checks })
    await put(`agent/check/update/${dockerCheckId('db')}`, { Status: 'critical', Output: unconfirmedOutput })
    await until('the mark', async () =>
      JSON.stringify(await host.json('/v1/health/checks/db')).includes(unconfirmedOutput),
    )
    const { lines, says, ended } = waiting('db')
    await says('critical', unconfirmedOutput)
    await put(`agent/check/pass/${dockerCheckId('db')}`)
    matchSnapshot(await until('the second reason', () => lines[1]))
    const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(5432, host.address)
    try {
      await once(server, 'listening')
      assert.equal(await ended, 0)
    } finally {
      server.close()
    }
  })

  it('takes no instance without the tag, and no copy of an agent that is not there', async () => {
    await begin()
    const Check = { CheckID: 'serfHealth', Name: 'Serf', Status: 'passing' }
    await put('catalog/register', {
      Node: 'former',
      Address: '127.0.0.9',
      Service: { Service: 'db', Tags: ['main'] },
      Check,
    })
    await register({ Name: 'db' })
    const { says, ended, lines } = waiting('main.db.service.dc1.consul')
    await says(abandonedText('former'))
    await register({ Name: 'db', Tags: ['main'] })
    assert.equal(await ended, 0)
    assertMentions(lines.at(-1), 'main.db.service.dc1.consul', 'host1')
  })

  it('says that the token may not see the service, and ends at once for a token that does not exist', async () => {
    await begin('-hcl=acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }')
    await until('the token', async () => (await host.http('GET', '/v1/acl/token/self?token=root')).ok)
    await put('agent/service/register?token=root', { Name: 'db' })
    const { says, ended } = waiting('-timeout=50s', 'db')
    matchSnapshot(await says('service:read', '"db"'))
    await put('acl/policy?token=root', {
      Name: 'db',
      Rules: 'service "db" { policy = "read" } node "host1" { policy = "read" }',
    })
    await put('acl/token/00000000-0000-0000-0000-000000000002?token=root', { Policies: [{ Name: 'db' }] })
    // The change of the permissions moves no index, and a blocking query of a minute would outlast the timeout.
    assert.equal(await ended, 0)
    const { code, output } = await type('-token=gone', 'db', 'web')
    assert.equal(code, 1)
    assertMentions(output, 'ACL not found', '-token')
  })

  it('succeeds only when DNS resolves the name to an address', async () => {
    await begin(
      '-hcl=dns_config { only_passing = true }',
      '-hcl=acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }',
    )
    await until('the token', async () => (await host.http('GET', '/v1/acl/token/self?token=root')).ok)
    const Rules = `service_prefix "" { policy = "read" } node_prefix "" { policy = "read" } service "hidden" { policy = "deny" }`
    await put('acl/policy?token=root', { Name: 'dns', Rules })
    await put('acl/token/00000000-0000-0000-0000-000000000002?token=root', { Policies: [{ Name: 'dns' }] })
    const add = (Name: string, Address = '', Status = 'passing') =>
      put('catalog/register?token=root', {
        ...{ Node: 'other', Address: '127.0.0.9', Service: { Service: Name, Address } },
        Check: { Name, ServiceID: Name, Status },
      })
    await Promise.all([add('web'), add('six', '::1'), add('no.label'), add('hidden'), add('slow', '', 'warning')])
    await Promise.all([add('url', 'http://web/'), add('alias', 'web.service.consul'), add('lost', 'no.node.consul')])
    for (const name of ['web', 'web.service.dc1.consul', '_web._tcp.service.consul', 'six', 'alias', 'no.label']) {
      const { code, output } = await type('-token=root', '-timeout=50s', name)
      assert.equal(code, 0, output)
      assert.equal(output.includes('has no DNS name'), name === 'no.label', output)
    }
    const reader = { AccessorID: crypto.randomUUID(), SecretID: crypto.randomUUID() }
    await put('acl/token?token=root', { ...reader, Policies: [{ Name: 'global-management' }] })
    const waits = ['hidden', 'slow', 'url', 'lost', 'web.service.example'].map((name) =>
      waiting(`-token=${reader.SecretID}`, name),
    )
    matchSnapshot(await Promise.all(waits.map(({ lines }) => until('a reason', () => lines[0]))))
    await assert.rejects(host.http('GET', '/v1/rollcall/resolution?service=hidden'), /403/)
    // A token that no longer exists ends the commands with status 1.
    await host.http('DELETE', `/v1/acl/token/${reader.AccessorID}?token=root`)
    assert.deepEqual(await Promise.all(waits.map(({ ended }) => ended)), [1, 1, 1, 1, 1])
  })

  it('needs no permission for DNS at an agent that serves no DNS', async () => {
    await begin(
      '-dns-port=-1',
      '-hcl=acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }',
    )
    await until('the token', async () => (await host.http('GET', '/v1/acl/token/self?token=root')).ok)
    await put('catalog/register?token=root', { Node: 'other', Address: '127.0.0.9', Service: { Service: 'web' } })
    const { lines, says, ended } = waiting('-token=root', 'web')
    await says('web')
    assert.deepEqual([lines, await ended], [['web is running (no health check) on other'], 0])
  })

  it('follows only_passing at an agent of Consul', async () => {
    const Checks = [{ CheckID: 'c', Status: 'warning', ServiceID: 'db', Output: '' }]
    const entries = [{ Node: { Node: 'host2', Address: '10.0.0.2' }, Service: { ID: 'db' }, Checks }]
    const codes = [false, true].map(async (DNSOnlyPassing) => {
      let reads = 0
      const answers = {
        // The second read ends the command with an error.
        get '/v1/health/service/db'() {
          return reads++ === 0 ? entries : 403
        },
        '/v1/agent/self': { DebugConfig: { DNSOnlyPassing } },
      }
      return answered(wait, answers, { args: ['db'] }).then(
        ({ code }) => code,
        () => 'waited',
      )
    })
    assert.deepEqual(await Promise.all(codes), [0, 'waited'])
  })

  it('blocks at the index of its last answer, and gives up with 2, the reason and the name that was probably meant', async () => {
    const { code, lines, asked } = await waitForAbsent('blgo-db', ['blog-db'])
    assert.deepEqual([code, lines.length, asked.length], [2, 2, 3])
    for (const line of lines) assertMentions(line, 'blgo-db', 'blog-db')
    matchSnapshot(lines)
  })

  it('takes no container of a host that has restarted, while the catalog may have it from before', async () => {
    const entry = {
      Node: { Node: 'host2', Address: '10.0.0.2', Datacenter: 'dc1' },
      Service: { ID: 'db', Meta: { [containerMarks.container]: '0123' } },
      Checks: [{ CheckID: 'serfHealth', Status: 'passing', ServiceID: '' }],
    }
    const asked: string[] = []
    const client = new Client({
      base: 'http://agent',
      async fetch(url) {
        const isHealth = url.includes('/health/')
        if (isHealth) asked.push(url)
        const Tags = { dc: 'dc1', ...(asked.length === 1 && { unconfirmed: '1' }) }
        const body = [isHealth ? entry : { Name: 'host2', Status: 1, Tags }]
        return { status: 200, headers: { get: () => '7' }, text: async () => JSON.stringify(body) }
      },
    })
    const lines: string[] = []
    const say = lines.push.bind(lines)
    const call = { client, args: ['db'], ...parsedFlags(wait), out: say, err: say }
    assert.equal(await wait.run(call as unknown as Invocation), 0)
    assert.equal(lines.length, 2)
    matchSnapshot(lines)
    // The end of the tag changes no index.
    assert.match(asked[1] ?? '', /wait=2(000m)?s/)
  })

  it('refuses what is no name of a service, and no duration', async () => {
    for (const name of ['', 'host1.node.consul', 'db:5432', 'service.consul']) {
      const { code, output } = await type(name)
      assert.equal(code, 1)
      assertMentions(output, `"${name}"`)
    }
    for (const words of [[], ['db:5432'], ['-timeout=soon', 'db']]) {
      const { code, output } = await type(...words)
      assert.equal(code, 1)
      matchSnapshot(output.split('\n')[0])
    }
  })
})
