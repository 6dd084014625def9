/** Random histories of a project with clones. `scripts/soak.sh histories 1-50 --clones` runs more seeds. */
import assert from 'node:assert/strict'
import { BenchDriver } from './histories/bench-driver.ts'
import { FailoverDriver } from './histories/failover-driver.ts'
import { runCloneHistory, runFailoverCloneHistory } from './histories/history.ts'

describe('the clones in a random history', function () {
  this.timeout(180_000)

  for (const seed of [1, 2])
    it(`follow the model, and leave production as it is with seed ${seed}`, async () => {
      const counts = await runCloneHistory(new BenchDriver(false), seed, 8)
      assert.ok(counts['checked clones'])
      assert.ok(counts['checked deletions'])
    })

  it('have the writes that a takeover has lost', async () => {
    const names = ['clone', 'clone what a takeover has set aside']
    const counts = await runFailoverCloneHistory(new FailoverDriver(false), 1, names.length + 1, names)
    assert.equal(counts['clones of lost writes'], 1)
  })
})
