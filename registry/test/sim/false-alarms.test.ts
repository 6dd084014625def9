/** Fast failover must not turn a bad network or a short pause into a failure. `SEEDS=40` runs more seeds, for a closer bound. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { type Fault, latency, oneWayHosts, oneWayLinks, packetLoss, pauses } from './false-alarm-faults.ts'
import { countAlarms } from './false-alarm-run.ts'

const seeds = Number(process.env.SEEDS ?? byEffort(1, 4))

/** The elections in one run of commit 3dc12a5f, which has neither early elections nor suspected hosts. */
interface Baseline {
  runs: number
  mean: number
  deviation: number
}

/** A world without a baseline had no elections. No world lost a session or had an empty response. */
const worlds: readonly [title: string, faults: Fault[], baseline?: Baseline][] = [
  ['5 % packet loss', [packetLoss]],
  ['150 ms latency', [latency]],
  ['one-way partitions between two hosts', [oneWayLinks]],
  ['short one-way partitions of a whole host', [oneWayHosts], { runs: 20, mean: 4.35, deviation: 1.8 }],
  ['pauses of one second', [pauses], { runs: 19, mean: 0.74, deviation: 0.78 }],
  [
    'loss, latency, one-way partitions and pauses together',
    [packetLoss, latency, oneWayLinks, pauses],
    { runs: 19, mean: 1.53, deviation: 1.09 },
  ],
]

/**
 * Any change to the code gives a seed other random numbers, so the bound is statistical: the expected sum, plus four standard
 * deviations of the sum and of the baseline's estimate.
 */
function electionsMax({ runs, mean, deviation }: Baseline): number {
  return Math.ceil(seeds * mean + 4 * deviation * Math.sqrt(seeds + seeds ** 2 / runs))
}

describe('false alarms', () => {
  for (const [title, faults, baseline] of worlds) {
    it(`are no more frequent than in the baseline with ${title}`, async () => {
      const elections: number[] = []
      for (let seed = 1; seed <= seeds; seed++) {
        const counts = await countAlarms(seed, faults)
        const facts = `seed ${seed}: ${JSON.stringify(counts)}`
        assert.ok(counts.responses > 5000, facts)
        assert.deepEqual([counts.lostSessions, counts.emptyResponses], [0, 0], facts)
        elections.push(counts.elections)
      }
      const max = baseline === undefined ? 0 : electionsMax(baseline)
      const sum = elections.reduce((all, count) => all + count)
      assert.ok(sum <= max, `expected at most ${max} elections, counted ${elections.join(' + ')}`)
    })
  }

  it("would be counted, as the death of the leader's host shows", async () => {
    const counts = await countAlarms(1, [({ agents }) => agents.down(agents.leader()!.name, false)])
    assert.ok(counts.elections > 0 && counts.emptyResponses > 0, JSON.stringify(counts))
    assert.ok(counts.incompleteResponses > counts.emptyResponses, JSON.stringify(counts))
    assert.equal(counts.lostSessions, 2)
  })
})
