/** `scripts/soak.sh tracking` runs more seeds, and `scripts/soak.sh tracking-bugs` leaves out each part of the tracking. */
import assert from 'node:assert/strict'
import { completeRule } from 'rollcall-recovery/tracking/rule'
import { sourceWith } from './histories/planted-bugs.ts'
import { readerBugs } from './tracking/omissions.ts'
import { completeRounds, MissedChange, runTrackingHistory } from './tracking/tracking-history.ts'

describe('a tracked mirror of a container that keeps writing', function () {
  this.timeout(300_000)
  before(function () {
    if (process.getuid?.() !== 0) this.skip()
  })

  it('equals the frozen original after each round, for each way to write and each fault', () =>
    runTrackingHistory(1, { rounds: completeRounds, hasDirectWrites: true }))

  it('repairs and reports a miss that has passed the self-test, and ends the tracking', async () => {
    const cachedWrite = { ...completeRule.cachedWrite, condition: '(pos < 5000000 || pos > 8000000)' }
    const opening = { operations: ['write_archive'] } as const
    const settings = { rounds: 1, hasDirectWrites: false, rule: { ...completeRule, cachedWrite }, opening }
    const failure = await runTrackingHistory(1, settings).catch((error: Error) => error)
    assert.ok(failure?.cause instanceof MissedChange, failure?.message)
    assert.equal(failure.cause.aftermath, 'repaired and reported', failure.message)
  })

  it('has planted bugs that fit the product', () => {
    for (const bug of Object.values(readerBugs)) sourceWith(bug)
  })
})
