/** A server that may begin a cluster alone, as real processes: it never begins one beside that of others it was told of. */
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { Cluster, type Host, until } from './cluster.ts'

const leads = (host: Host) => until(`a leader at ${host.name}`, async () => (await host.leader()) !== '')
const votes = (host: Host, count: number) =>
  until(`${count} voters`, async () => (await host.json<string[]>('/v1/status/peers')).length === count)
const kill = (hosts: readonly Host[]) => Promise.all(hosts.map(({ process }) => process?.signal('SIGKILL')))
/** The log line of a server that waits for an answer from a join address. Lines about known servers have port 8300. */
const waitsFor = ({ address }: Host) => new RegExp(`\\] consul: .*${address}(?!\\d|:8300)`)

describe('beginning a cluster alone', () => {
  let cluster: Cluster
  let [one, two, three] = [] as unknown as [Host, Host, Host]
  beforeEach(() => {
    cluster = new Cluster(3)
    ;[one, two, three] = cluster.hosts as [Host, Host, Host]
  })
  afterEach(() => cluster.end())

  for (const flag of ['-bootstrap-expect=1', '-bootstrap']) {
    it(`a first server that lost its disk waits for the others, and comes into their cluster (${flag})`, async () => {
      const joins = [`-retry-join=${two.address}`, `-retry-join=${three.address}`, '-retry-interval=1s']
      one.start('-server', flag)
      await leads(one)
      for (const host of [two, three]) host.start('-server', `-retry-join=${one.address}`)
      await one.put('kept', 'yes')
      await kill(cluster.hosts)
      rmSync(one.dataDir, { recursive: true })
      const agent = one.start('-server', flag, ...joins)
      await agent.shows(waitsFor(two))
      for (const host of [two, three]) host.start('-server', `-retry-join=${one.address}`)
      await until('the key on the wiped host', async () => (await one.get('kept')) === 'yes')
      assert.doesNotMatch(agent.output, /Attempting bootstrap|\[(WARN|ERR)\] .*-bootstrap\b/)
    })
  }

  it('a first server that lost its disk and was told of nobody abandons the cluster that it began, for that of the others', async () => {
    one.start('-server', '-bootstrap-expect=1')
    await leads(one)
    for (const host of [two, three]) host.start('-server', `-retry-join=${one.address}`)
    await one.put('kept', 'yes')
    await kill(cluster.hosts)
    rmSync(one.dataDir, { recursive: true })
    const agent = one.start('-server', '-bootstrap-expect=1')
    await leads(one)
    await one.http('PUT', '/v1/agent/service/register', '{"Name":"web","Port":80}')
    for (const host of [two, three]) host.start('-server')
    await agent.showsLine('[WARN] consul:', 'abandoned=', 'joining=')
    await until('the key on the wiped host', async () => (await one.get('kept')) === 'yes')
    await until(
      'its service everywhere',
      async () => (await two.json<unknown[]>('/v1/catalog/service/web')).length === 1,
    )
    await votes(two, 3)
    assert.equal(agent.child.exitCode, null, 'the same process goes on')
  })

  it('an agent that becomes a server asks the members that it knew before', async () => {
    two.start('-server', '-bootstrap')
    await leads(two)
    one.start(`-join=${two.address}`)
    await leads(one)
    await two.put('kept', 'yes')
    await kill([one, two])
    const agent = one.start('-server', '-bootstrap-expect=1')
    await agent.shows(waitsFor(two))
    two.start('-server')
    await until('the key on the new server', async () => (await one.get('kept')) === 'yes')
  })

  it('begins at once when it was told of nobody but itself, or of another datacenter', async () => {
    const agent = one.start('-server', '-bootstrap-expect=1', `-retry-join=${one.address}`)
    await leads(one)
    const far = two.start('-server', '-bootstrap', '-datacenter=dc2', `-retry-join=${one.address}`)
    await leads(two)
    three.start(
      '-server',
      '-bootstrap',
      '-datacenter=dc3',
      `-retry-join-wan=${one.address}`,
      `-join-wan=${two.address}`,
    )
    await leads(three)
    for (const { output } of [agent, far]) assert.doesNotMatch(output, waitsFor(one))
  })
})
