/** The commands that show multi-host projects, and their metrics, with a real agent that enforces ACLs. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import type { ReportedContainer } from '../../src/api/container-reports.ts'
import { dataUnit, type Ownership, ownershipKey, ownershipText } from '../../src/api/ownership.ts'
import type { ProjectShape } from '../../src/api/project-shapes.ts'
import { connect } from '../../src/client/node/connect.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { exited, mounted, needs, reported } from '../reported-containers.ts'
import { changed, historyEntry, placed } from '../sample-deployments.ts'
import { matchOutput } from './output.ts'

const token = 'ffffffff-aaaa-bbbb-cccc-000000000001'

describe('multi-host projects in commands', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const address = `${host.address}:8500`
  const client = connect({ address, token }, {})
  const typeAs = (secret: string, command: string, ...words: string[]) =>
    typed([command, `-token=${secret}`, ...words], address, '', { calledAs: 'registry' })
  const type = (command: string, ...words: string[]) => typeAs(token, command, ...words)
  const others = [
    reported('migrate', exited('finished')),
    reported('web', {
      ...needs('lookup', 'db'),
      urls: ['https://shop.example'],
      image: 'web\u001b[31m:1',
      restarts: 2,
    }),
  ]
  const report = async (db: Partial<ReportedContainer>, text: string) => {
    await client.agent.reportContainers({
      projects: ['my_shop'],
      containers: [reported('db', { ...mounted('my_shop_data'), ...db }), ...others],
    })
    await until(
      text,
      async () => (await client.operator.projects()).value[0]?.Services[0]?.Containers[0]?.Text === text,
    )
  }
  const metrics = async (secret: string) => {
    const response = await fetch(`http://${address}/metrics`, { headers: { 'X-Consul-Token': secret } })
    return (await response.text()).split('\n').filter((line) => line.startsWith('rollcall_project_'))
  }
  before(async () => {
    host.start(
      '-server',
      '-bootstrap',
      `-hcl=acl { enabled = true, default_policy = "deny", tokens { master = "${token}", agent = "${token}" } }`,
    )
    await until('the host', async () => (await client.catalog.nodes().catch(() => undefined))?.value.length === 1)
  })
  after(() => cluster.end())

  it('lists projects and their containers, and suggests a name', async () => {
    await report({}, 'healthy')
    matchOutput(await type('projects'), 0)
    matchOutput(await type('projects', 'My_Shop'), 0)
    matchOutput(await type('projects', 'my-shop'), 1)
    assertMentions((await type('services', 'my_shop-db')).output, 'registry projects my_shop')
    const { Services } = JSON.parse((await type('projects', '-format=json', 'my_shop')).output) as ProjectShape
    assert.deepEqual(
      Services.map(({ Containers }) => Containers[0]?.ExitCode),
      [null, 0, null],
    )
  })

  it('shows the age of a mirror', async () => {
    await report({}, 'healthy')
    const key = ownershipKey('my_shop', dataUnit)
    const ownership: Ownership = {
      ...{ serial: 1, plan: 'plan', epoch: 1, owner: host.name, standby: 'host9', members: ['db'] },
      ...{ isExclusive: true, isArmed: true, isSuspended: false, isStarting: false, isLossless: false },
      ...{ isReturn: false, reason: '', changedAt: 0, takeovers: [] },
      mirror: { epoch: 1, standby: 'host9', loss: 20_000 },
    }
    await client.kv.put(key, ownershipText(ownership, 0))
    const { output } = await type('projects', 'my_shop')
    await client.kv.delete(key)
    assert.match(output, /^db +host9 +up to 20 seconds$/m)
  })

  it('names a killed database in status, events and metrics', async () => {
    await report({}, 'healthy')
    await report(exited('killed', 137), 'killed')
    const status = await type('status')
    assert.equal(status.code, 2)
    for (const { output } of [status, await type('projects', 'my_shop')])
      assertMentions(output, 'my_shop-db is down', 'docker logs')
    assertMentions(await metrics(token), 'rollcall_project_problem{project="my_shop"} 1')
    assertMentions((await type('events', '-service=my_shop-db')).output, 'my_shop-db-1 on host1 was killed')
    assertMentions(await metrics(token), 'rollcall_project_service_problem{project="my_shop",service="db"} 1')
  })

  it('waits until a service is healthy or a job has finished', async () => {
    await report({ health: 'starting' }, 'starting')
    matchOutput(await type('wait', '-timeout=500ms', 'my_shop-db'), 2)
    await report({ isJob: true }, 'healthy')
    assert.equal((await type('wait', '-timeout=500ms', 'my_shop-db')).code, 2)
    const waiting = type('wait', 'my-shop-db', 'my_shop-migrate')
    await report({}, 'healthy')
    const { code, output } = await waiting
    assert.equal(code, 0)
    assertMentions(output, 'my-shop-db is healthy on host1', 'my_shop-migrate has finished on host1')
  })

  it('says how to pass a token when it shows nothing without one', async () => {
    await report({}, 'healthy')
    const { output } = await typed(['projects'], address, '', { calledAs: 'registry' })
    assertMentions(output, 'CONSUL_HTTP_TOKEN')
    assert.doesNotMatch(output, /my_shop/)
    assertMentions((await typed(['wait', '-timeout=500ms', 'my_shop-db'], address, '')).output, 'CONSUL_HTTP_TOKEN')
  })

  it('shows deployments, and only the changes that a token may read', async () => {
    await report({}, 'healthy')
    const Changes = [changed('db'), changed('web'), changed('worker', [placed('blog:1', 'a', 'host9')])]
    const [key, value] = historyEntry('my_shop', 1, { Result: 'failed', Reason: 'db is unhealthy', Changes })
    await client.kv.put(key, value)
    const Rules = `service_prefix "my_shop-w" { policy = "read" }\n${['host1', 'host2'].map((name) => `node "${name}" { policy = "read" }`).join('\n')}`
    const { ID } = await client.acl.policy.create({ Name: 'web', Rules })
    const { SecretID = '' } = await client.acl.token.create({ Policies: [{ ID }] })
    for (const [command, word] of [
      ['projects', 'my_shop'],
      ['events', '-kind=project-deployment'],
    ] as const) {
      assertMentions((await type(command, word)).output, 'ann@laptop', 'failed', 'db is unhealthy', 'host9')
      const { output } = await typeAs(SecretID, command, word)
      assertMentions(output, 'web: blog:1 (aaaaaaaaaaaa)', 'blog:2 (bbbbbbbbbbbb)')
      assert.doesNotMatch(output, /\bdb\b|host9/)
      assert.doesNotMatch((await typeAs('anonymous', command, word)).output, /ann@laptop/)
    }
    await client.kv.delete(key)
  })

  it('hides a service from a token that may not read it', async () => {
    await report(exited('killed', 137), 'killed')
    const Rules = ['node', 'service', 'agent'].map((each) => `${each}_prefix "" { policy = "read" }`).join('\n')
    const { ID } = await client.acl.policy.create({
      Name: 'no-db',
      Rules: `${Rules}\nservice "my_shop-db" { policy = "deny" }`,
    })
    const { SecretID = '' } = await client.acl.token.create({ Policies: [{ ID }] })
    const outputs = await Promise.all(
      ['projects', 'status', 'events', 'what-if'].map((command) => typeAs(SecretID, command, '-format=json')),
    )
    const text = [...outputs.map(({ output }) => output), ...(await metrics(SecretID))].join('\n')
    assertMentions(text, 'my_shop-web-1')
    assert.doesNotMatch(text, /[-"]db\b|my_shop_data/)
    assert.equal(JSON.parse(outputs[3]!.output.replace(/\n[^\s{}].*/g, '')).ResultsFilteredByACLs, true)
  })
})
