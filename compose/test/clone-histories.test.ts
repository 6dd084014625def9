/** Random histories of a project with clones. `scripts/soak.sh histories 1-50 --clones` runs more seeds. */
import assert from 'node:assert/strict'
import { byEffort } from '../../test/effort.ts'
import { BenchDriver } from './histories/bench-driver.ts'
import { FailoverDriver } from './histories/failover-driver.ts'
import { runCloneHistory, runFailoverCloneHistory } from './histories/history.ts'

describe('the clones in a random history', function () {
  this.timeout(180_000)

  for (const seed of byEffort([1], [1, 2, 3, 4]))
    it(`follow the model, and leave production as it is with seed ${seed}`, async () => {
      const counts = await runCloneHistory(new BenchDriver(false), seed, 8)
      assert.ok(counts['checked clones'])
      assert.ok(counts['checked deletions'])
    })

  it('follow the model in the steps that a few seeds may miss', async () => {
    const names = [
      'clone what a restore has set aside',
      'replace the data of a clone',
      'clone an earlier backup',
      'replace the data after down',
      'lost host',
      'test the backup',
      'abort a clone',
    ]
    const counts = await runCloneHistory(new BenchDriver(false), 1, names.length + 1, names)
    assert.equal(counts['clones of old data'], 1)
    assert.ok(counts['checked clones']! >= 3)
  })

  it('have the writes that a takeover has lost', async () => {
    const names = ['clone', 'clone what a takeover has set aside']
    const counts = await runFailoverCloneHistory(new FailoverDriver(false), 1, names.length + 1, names)
    assert.equal(counts['clones of lost writes'], 1)
  })
})
