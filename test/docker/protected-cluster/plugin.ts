/** A deployment and rolling updates with `docker rollcall`, as in a pipeline: with variables instead of `connect`. The files deploy*.test.ts have the rest. */
import assert from 'node:assert/strict'
import { DeployCluster } from '../deploy/cluster.ts'
import { Ledger } from '../deploy/ledger.ts'
import { ProxiedSite } from '../deploy/proxied-site.ts'
import { sequenceTests } from '../deploy/sequences.ts'
import { uninterruptedTests } from '../deploy/uninterrupted.ts'
import { network } from './cluster.ts'

export function pluginTests(): void {
  const cluster = new DeployCluster(network)
  before(() => {
    cluster.installCompose()
    ProxiedSite.importNginx(cluster)
    cluster.useEngineSockets()
  })

  it('deploys a project on three hosts, and removes it', async () => {
    const ledger = new Ledger(cluster, 'pipeline').define({ replicas: 3 })
    ledger.place({ db: 'host2' })
    await ledger.compose('up -d --wait')
    assert.deepEqual(ledger.layout(), { db: 'host2', web: 'host1 host2 host3' })
    ledger.addRow()
    ledger.assertRows()
    await ledger.compose('down --volumes')
    assert.deepEqual([ledger.containers(), ledger.resources('volume'), ledger.resources('network')], [[], [], []])
  })

  describe('a random sequence of commands', () => sequenceTests(cluster, [6]))
  describe('one replica behind nginx', () => uninterruptedTests(cluster, { replicas: 1, updates: 10 }))
}
