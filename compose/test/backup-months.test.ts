/** 120 simulated days of backups for each seed. `scripts/soak.sh backup-months` runs more seeds. */
import assert from 'node:assert/strict'
import { byEffort } from '../../test/effort.ts'
import { incidents } from './backup-months/incidents.ts'
import { simulateMonths } from './backup-months/simulation.ts'

/** If a change of the simulation lets a situation vanish, choose other seeds. */
const seeds = byEffort([12, 23], [3, 5, 9, 12, 18, 20, 23])
const situations = [
  ...Object.keys(incidents),
  ...['hour', 'day', 'week', 'month'].map((period) => `kept: the first backup of its ${period}`),
  'kept: a backup of the last hour',
  'kept: a backup before an update',
  'kept: one of the newest three backups',
  'kept: the last verified backup',
  'kept: the last backup of former data',
  'kept: the reach',
  'checks of the limit',
  'checks after a lie',
  'checks with a wrong clock',
  'checks with thinned backups',
  'checks with an exposed history',
  'histories on another host again',
  'refused uploads',
  'uploads accepted again',
  'modest uploads beside a refused project',
]

describe('the backups of 120 days', function () {
  this.timeout(600_000)
  it('follow the rules in each situation, or status says which rule is broken', async () => {
    const seen = new Set<string>()
    for (const seed of seeds) for (const situation of Object.keys(await simulateMonths(seed))) seen.add(situation)
    assert.deepEqual(
      situations.filter((each) => !seen.has(each)),
      [],
    )
  })
})
