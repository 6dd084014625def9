import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { ListenerProbe } from './listener-probe.ts'

function probeOf(attempt: () => Promise<boolean | undefined>) {
  const seen = { now: 0, attempts: 0, changes: 0, warnings: [] as string[] }
  const probe = new ListenerProbe({
    attempt() {
      seen.attempts++
      return attempt()
    },
    ...{ onChange: () => seen.changes++, log: (_level, text) => seen.warnings.push(text), now: () => seen.now },
  })
  return { probe, seen }
}

describe('the probe of the DNS listener', () => {
  it('takes two misses in a row for a firewall, and ignores attempts that no container could make', async () => {
    const outcomes = [false, true, false, true, false, undefined, new Error('not running'), false, false, true]
    const { probe, seen } = probeOf(async () => {
      const outcome = outcomes.shift()
      if (outcome instanceof Error) throw outcome
      return outcome
    })
    const verdicts = []
    for (; outcomes.length > 0; seen.now += 30_000) verdicts.push(await probe.run().then(() => probe.verdict))
    assert.deepEqual(verdicts, [undefined, ...Array(6).fill('reachable'), 'blocked', 'blocked', 'reachable'])
    assert.equal(seen.changes, 3)
    matchSnapshot(seen.warnings)
  })

  it('makes one attempt at a time: 30 s after a reply, and 5 s after a miss', async () => {
    for (const [hasReplied, pause] of [
      [true, 30_000],
      [false, 5_000],
    ] as const) {
      const { probe, seen } = probeOf(async () => hasReplied)
      const attempts = []
      for (seen.now of [0, pause - 1, pause]) {
        await Promise.all([probe.run(), probe.run()])
        attempts.push(seen.attempts)
      }
      assert.deepEqual(attempts, [1, 1, 2])
    }
  })
})
