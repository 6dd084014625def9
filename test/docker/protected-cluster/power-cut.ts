/** host2 loses its power, and comes back without a command. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { OutageProject } from '../deploy/outage-project.ts'
import { addresses, type HostName, until } from '../hosts.ts'
import { hosts, network, networkStatus, projects, redis, registry, untilDemoRuns, untilFailed } from './cluster.ts'
import { uiPage, withDeployToken } from './laptop-commands.ts'

export function powerCutTests(): void {
  const blogDatabase = async () => (await projects.reached('blog', ['db'])).join()
  const cluster = new DeployCluster(network)
  const deployed = new OutageProject(cluster)
  before(() => {
    cluster.useEngineSockets()
    return deployed.launch()
  })

  it('the other hosts go on, and leave the failed host out of DNS', async () => {
    hosts.hosts('kill', 'host2')
    await untilFailed('host2')
    await until(
      'the application on host1 alone',
      () => hosts.dig('host3', 'distributed_app.service.consul').join() === addresses.host1,
    )
    registry('host1', 'kv put power off')
    assert.equal(redis('host1', '-h redis get key'), 'private-value')
  })

  it('connections to the failed host are refused, also those of a project', async () => {
    const isRefused = (host: HostName, container: string, address: string) =>
      /refused/.test(hosts.try(host, `docker exec ${container} timeout 1 bash -c ': </dev/tcp/${address}/5432'`).output)
    const [, subnet] = /^host2 +(10\.210\.\d+)\./m.exec(networkStatus('host1').output) ?? []
    await until('the network rollcall refuses', () => isRefused('host3', 'redis.0', `${subnet}.2`))
    await until('the project refuses', () => isRefused('host1', 'blog-web-1', 'db'))
  })

  it("the addresses of the host's replicas lead to other replicas, and their waiting clients are reset", async () => {
    await deployed.untilDetoured()
    await until('the connections are reset', () =>
      ['far', 'near'].every((each) => deployed.logged('closed').includes(each)),
    )
  })

  it('docker rollcall status and ui work without the failed host', async () => {
    const { code, output } = await cluster.start(`${withDeployToken} docker rollcall status outage`).result
    assert.equal(code, 3, output)
    assertMentions(output, /^db +host2 +0 of 1 /m)
    assertMentions(await uiPage(cluster, 'projects/outage'), 'outage-db-1')
  })

  it('the host comes back with its vote, its tokens, its network and its projects', async () => {
    hosts.hosts('start', 'host2')
    hosts.untilVotingAndSaved()
    await untilDemoRuns()
    await until('host2 has the write that it missed', () => registry('host2', 'kv get -stale power') === 'off')
    await until('host2 reaches Redis', () => redis('host2', '-h redis get key') === 'private-value')
    await until('blog reaches its database on host2', async () => (await blogDatabase()) === 'blog/db,blog/db')
    await projects.untilAllAnswer('after the power cut')
    assert.deepEqual(
      (await projects.answers('ever')).answers.filter(({ isForeign }) => isForeign),
      [],
    )
  })

  it('the addresses lead to its replicas again', async () => {
    const own = deployed.nameOn('host2', 'near')
    await until('the replica on host2 answers', () => deployed.reach('near') === own)
    await deployed.compose('down --volumes')
  })
}
