/** Long requests let other work run. The clock advances with each read, so every step ends a time slice. */
import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { RuleAuthorizer } from '../../src/acl/rule-authorizer.ts'
import { exited, needs, reported } from '../reported-containers.ts'
import { historyEntry } from '../sample-deployments.ts'
import { PageReader } from '../web/page-reader.ts'
import { SingleNode } from './single-node.ts'

const count = 30
const numbers = Array.from({ length: count }, (_, at) => at)
const management = { 'X-Consul-Token': 'ffffffff-aaaa-bbbb-cccc-000000000001' }

class SlowAgent {
  pauses = 0
  duringPause: () => unknown = () => {}
  readonly node: SingleNode
  readonly reader: PageReader

  constructor(hasAcl = false) {
    let now = 0
    const clock = { now: () => (now += 10), wall: () => 0 }
    const sliceTurn = async (): Promise<void> => {
      this.pauses++
      await this.duringPause()
    }
    this.node = new SingleNode({ clock, sliceTurn, acl: { enabled: hasAcl, defaultPolicy: 'deny' } })
    this.reader = new PageReader(this.node)
    this.reader.services = { sliceTurn }
  }

  /** Reads an endpoint, or a page of the web UI. */
  async read(path: string): Promise<void> {
    const { status } = await (path.startsWith('/ui/')
      ? this.reader.render(path.slice(4))
      : this.node.request('GET', path))
    assert.ok(status === 200 || status === 404, `${path}: ${status}`)
  }
}

describe('a project with many failed services', () => {
  const pages = ['', 'projects', 'projects/my_shop', 'hosts', 'hosts/golden', 'services/none', 'dns', 'search?q=s']
  const endpoints = ['status', 'projects', 'what-if', 'instances?service=none']
  for (const path of [...pages.map((each) => `/ui/${each}`), ...endpoints.map((each) => `/v1/rollcall/${each}`)]) {
    it(`pauses between its services in ${path}`, async () => {
      const agent = new SlowAgent()
      const containers = numbers.map((at) => reported(`s${at}`, { ...exited('crashed', 1), ...needs('started', 's0') }))
      const report = { node: 'golden', projects: ['my_shop'], isConfirmed: true, containers, removed: [] }
      agent.node.apply({ type: 'containers.update', ...report })
      await agent.read(path)
      assert.ok(agent.pauses >= count, `${agent.pauses} pauses`)
    })
  }
})

describe('the first reader of the history', () => {
  afterEach(() => mock.restoreAll())

  for (const path of ['/ui/', '/ui/events', '/ui/projects', '/ui/projects/blog', '/v1/rollcall/events']) {
    it(`parses one entry between two pauses in ${path}`, async () => {
      const agent = new SlowAgent()
      for (const [key, value] of numbers.map((minute) => historyEntry('blog', minute, {})))
        await agent.node.request('PUT', `/v1/kv/${key}`, value)
      const parse = mock.method(JSON, 'parse')
      const parsed: number[] = []
      agent.duringPause = () => parsed.push(parse.mock.callCount())
      await agent.read(path)
      assert.deepEqual(
        parsed.slice(0, count),
        numbers.map((at) => at + 1),
      )
    })
  }
})

describe('the first request of a token with many policies', () => {
  afterEach(() => mock.restoreAll())

  const secret = '11111111-2222-3333-4444-555555555550'
  let agent: SlowAgent
  const put = async (path: string, body: object): Promise<void> => {
    const { status, text } = await agent.node.request('PUT', path, JSON.stringify(body), management)
    assert.equal(status, 200, text)
  }
  const statusOf = async (key: string): Promise<number> =>
    (await agent.node.request('GET', `/v1/kv/${key}?token=${secret}`)).status
  const denyInFirstPolicy = (): void => {
    const policy = { ...agent.node.store.acl.policyByName('p0')!, rules: 'key_prefix "" { policy = "deny" }' }
    agent.node.apply({ type: 'acl.policy.set', policy, create: false })
  }
  const atPause = (pause: number, act: () => unknown): void => {
    agent.duringPause = () => agent.pauses === pause && act()
  }

  // The first policy allows all keys, and the last policy denies `private`.
  beforeEach(async () => {
    agent = new SlowAgent(true)
    await put('/v1/acl/bootstrap', { BootstrapSecret: management['X-Consul-Token'] })
    for (const at of numbers) {
      const Rules = at < count - 1 ? 'key_prefix "" { policy = "read" }' : 'key "private" { policy = "deny" }'
      await put('/v1/acl/policy', { Name: `p${at}`, Rules })
    }
    await put('/v1/acl/token', { SecretID: secret, Policies: numbers.map((at) => ({ Name: `p${at}` })) })
    agent.pauses = 0
  })

  it('pauses between the policies, and later requests do not, even after another policy has changed', async () => {
    assert.equal(await statusOf('public'), 404)
    assert.ok(agent.pauses >= count, `${agent.pauses} pauses`)
    await put('/v1/acl/policy', { Name: 'other' })
    const add = mock.method(RuleAuthorizer.prototype, 'add')
    assert.equal(await statusOf('private'), 403)
    assert.equal(add.mock.callCount(), 0)
  })

  it('pauses between the policies in the web UI', async () => {
    agent.reader.client.signInKey = agent.node.acl.signInKey(secret)
    await agent.read('/ui/keys')
    assert.ok(agent.pauses >= count, `${agent.pauses} pauses`)
  })

  it('shares the work with concurrent requests', async () => {
    const add = mock.method(RuleAuthorizer.prototype, 'add')
    assert.deepEqual(await Promise.all(['public', 'private', 'private'].map(statusOf)), [404, 403, 403])
    assert.equal(add.mock.calls.flatMap((call) => call.arguments[0]).length, count)
  })

  it('gives all rules to a caller that cannot wait', async () => {
    let allows: boolean | undefined
    atPause(2, () => {
      allows = agent.node.acl.access(secret).authorizer.allows('key', 'read', 'private')
    })
    await statusOf('public')
    assert.equal(allows, false)
  })

  it('follows a change to a policy that it has already read', async () => {
    atPause(2, denyInFirstPolicy)
    assert.equal(await statusOf('public'), 403)
  })

  it('is refused if the token is deleted meanwhile', async () => {
    const { accessor } = agent.node.acl.access(secret)
    atPause(2, () => agent.node.apply({ type: 'acl.token.delete', accessor }))
    assert.equal(await statusOf('public'), 403)
  })
})
