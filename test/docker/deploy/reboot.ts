/** All hosts lose their power. Nobody runs the plugin afterwards. */
import assert from 'node:assert/strict'
import { names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Ledger } from './ledger.ts'

export function rebootTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const ledger = new Ledger(cluster, 'after_a-reboot')
  const blockRaft = (verb: string) =>
    hosts.type(
      'host1',
      `for chain in FORWARD INPUT OUTPUT; do iptables -t mangle ${verb} $chain -p tcp --dport 8300 -j DROP; done`,
    )
  const untilRowsAreRead = (...args: Parameters<Ledger['assertRows']>) =>
    until('each web reads all rows', () => {
      ledger.assertRows(...args)
      return true
    })

  it('brings the project back on two hosts that have no leader', async () => {
    await ledger.define({ replicas: 3 }).startOn('host2')
    hosts.hosts('kill', ...names)
    cluster.boot('host1')
    blockRaft('-I')
    cluster.boot('host2')
    await untilRowsAreRead(['host1', 'host2'])
    for (const host of ['host1', 'host2'] as const) assert.equal(hosts.leader(host), undefined)
  })

  it('includes the third host when it returns, and leaves nothing for up to do', async () => {
    blockRaft('-D')
    cluster.boot('host3')
    await untilRowsAreRead()
    await cluster.untilRecovered()
    const before = ledger.containers()
    ledger.place({ db: 'host2' })
    await ledger.compose('up -d')
    assert.deepEqual(ledger.containers(), before)
    await ledger.compose('down --volumes')
  })
}
