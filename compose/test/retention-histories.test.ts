/** The steps of the random histories that endanger the earlier backups, which the few random seeds of other files may miss. */
import assert from 'node:assert/strict'
import { BenchDriver } from './histories/bench-driver.ts'
import { FailoverDriver } from './histories/failover-driver.ts'
import { runFailoverHistory, runHistory } from './histories/history.ts'
import { retentionSteps } from './histories/retention-steps.ts'

describe('the earlier backups in a history', function () {
  this.timeout(180_000)

  it('survive an earlier disk, a full receiver, a move and prunes', async () => {
    const names = Object.keys(retentionSteps)
    const counts = await runHistory(new BenchDriver(false), 1, names.length + 1, names)
    for (const result of ['refused backups', 'exposed histories', 'fetched backups']) assert.ok(counts[result], result)
  })

  it('survive the loss of a new owner, unless status has said otherwise', async () => {
    const names = Array<string>(3).fill('handover and loss of the new owner')
    const counts = await runFailoverHistory(new FailoverDriver(false), 2, names.length + 1, names)
    for (const way of ['not yet', 'waiting']) assert.ok(counts[`histories passed on: ${way}`], way)
  })
})
