/** What happens to open and new connections while host2 is suspected, away, and finally abandoned. */
import assert from 'node:assert/strict'
import { OutageProject } from '../deploy/outage-project.ts'
import { until } from '../hosts.ts'
import type { EntryCluster } from './entry-cluster.ts'

export function connectionTests(cluster: EntryCluster): void {
  const { hosts } = cluster
  const project = new OutageProject(cluster)
  const containerOf = (service: string) => `$(docker ps -q --filter label=com.docker.compose.service=${service})`
  before(() => project.launch())

  /** Waits until that many connections have carried data again. */
  async function untilEchoed(count: number): Promise<void> {
    const before = project.logged('echo').length
    hosts.type('host1', 'docker kill --signal HUP outage-client-1')
    await until(`${count} connections echo`, () => project.logged('echo').length === before + count)
  }

  it('keep working during a false suspicion', async () => {
    const inAgent = `nsenter -n -t $(docker inspect -f '{{.State.Pid}}' ${containerOf('registry')})`
    const filter = (action: string) =>
      hosts.type(
        'host2',
        `for port in --dport --sport; do ${inAgent} iptables -w ${action} INPUT -p tcp $port 8300 -j DROP; done`,
      )
    const [near, cache] = [project.nameOn('host1', 'near'), project.nameOn('host2', 'cache')]
    filter('--insert')
    await until('new connections are redirected', () => project.reach('near') === near)
    assert.equal(project.reach('cache'), cache)
    filter('--delete')
    await until('the redirection ends', () => project.reach('near') !== near)
    await untilEchoed(9)
    assert.deepEqual(project.logged('closed'), [])
  })

  it('are reset during a short outage only if another replica can serve them', async () => {
    hosts.hosts('cut', 'host2')
    const cutAt = performance.now()
    await project.untilDetoured()
    await until('the outage has lasted 20 seconds', () => performance.now() - cutAt > 20_000)
    hosts.hosts('heal', 'host2')
    await untilEchoed(7)
    assert.deepEqual(project.logged('closed'), ['far', 'near'])
  })

  it('are all reset after a minute, also those that send nothing', async () => {
    await cluster.untilRecovered()
    hosts.hosts('cut', 'host2')
    await until('all connections to host2 are reset', () => project.logged('closed').length === 5)
    assert.deepEqual(project.logged('closed'), ['cache', 'db', 'far', 'named', 'near'])
    hosts.hosts('heal', 'host2')
    await until('the pool has reconnected', () => project.logged('opened').length === 10)
  })

  it('lead to the successors after the host is abandoned, without a restart of the client', async () => {
    await cluster.untilRecovered()
    hosts.hosts('kill', 'host2')
    await until('host2 counts as failed', () => project.reach('db') === 'refused')
    assert.match(cluster.network.registry('host1', 'status').output, /rollcall\s+abandon\s+host2/)
    await cluster.type('docker rollcall abandon --yes host2')
    project.place({ db: 'host3' })
    await project.compose('up -d --no-deps db')
    const db = project.nameOn('host3', 'db') as string
    await until('the pool reaches the new database', () => project.logged('opened').includes(db))
    await until('the old address leads there too', () => project.reach('db') === db)
    assert.deepEqual([project.reach('far'), project.reach('cache')], [project.nameOn('host3', 'far'), 'refused'])
    assert.doesNotMatch(cluster.network.registry('host1', 'status').output, /separate\s+data/)
    await until('the site is served', () => cluster.serves())
  })
}
