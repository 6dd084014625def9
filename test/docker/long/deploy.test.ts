/** From three bare Docker hosts to HTTPS with three commands: join.sh, `docker rollcall connect` and `docker rollcall compose up`. */
import assert from 'node:assert/strict'
import { DeployCluster } from '../deploy/cluster.ts'
import { contextTests } from '../deploy/context.ts'
import { differentialTests } from '../deploy/differential.ts'
import { groupsOn } from '../deploy/groups.ts'
import { siteTests } from '../deploy/site.ts'
import { names } from '../hosts.ts'

describe('docker rollcall', () => {
  const cluster = new DeployCluster('deploy')
  const { hosts, network } = cluster
  const group = groupsOn(cluster)
  after(() => cluster.stop())

  before('join.sh installs the plugin without a restart of Docker, and the plugin finds all hosts', async () => {
    await cluster.startHosts()
    const engines = () =>
      names.map((host) => hosts.type(host, `cat ${hosts.disk(host)}/dockerd.pid /etc/docker/daemon.json`))
    const before = engines()
    // The hosts share this machine's files.
    for (const host of ['host2', 'host3'] as const) hosts.type(host, 'mount -t tmpfs none /opt')
    const output = await cluster.type(
      `${network.script('host1', 'join.sh')} --secure --network root@host2 root@host3 2>&1`,
    )
    network.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    assert.deepEqual(engines(), before)
    assert.deepEqual((await cluster.type('docker rollcall connect')).match(/^host\d/gm), names)
  })

  group('a web site', siteTests)
  group('the context', contextTests)
  group('a generated Compose project', differentialTests)
})
