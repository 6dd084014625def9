/** A deployment and a move with `docker rollcall`, as in a pipeline: with variables instead of `connect`. */
import assert from 'node:assert/strict'
import { DeployCluster } from '../deploy/cluster.ts'
import { Ledger } from '../deploy/ledger.ts'
import { network } from './cluster.ts'

export function pluginTests(): void {
  const ledger = pipelineProject()
  deploymentTests(ledger)
  removalTests(ledger)
}

/** Also prepares the user's Compose and variables before the tests of the present suite. */
export function pipelineProject(): Ledger {
  const cluster = new DeployCluster(network)
  before(() => {
    cluster.installCompose()
    cluster.useEngineSockets()
  })
  return new Ledger(cluster, 'pipeline')
}

/** Leaves the database on host1. */
export function deploymentTests(ledger: Ledger): void {
  it('deploys a project on three hosts', async () => {
    ledger.define({ replicas: 3 })
    ledger.place({ db: 'host2' })
    await ledger.compose('up -d --wait')
    assert.deepEqual(ledger.layout(), { db: 'host2', web: 'host1 host2 host3' })
    ledger.addRow()
    ledger.assertRows()
  })

  it('moves the database with its rows', async () => {
    ledger.place({})
    await ledger.compose('up -d --wait')
    await ledger.cluster.type('docker rollcall move --yes pipeline db host1')
    assert.equal(ledger.layout().db, 'host1')
    ledger.assertRows()
  })
}

export function removalTests(ledger: Ledger): void {
  it('removes the project', async () => {
    await ledger.compose('down --volumes')
    assert.deepEqual([ledger.containers(), ledger.resources('volume'), ledger.resources('network')], [[], [], []])
  })
}
