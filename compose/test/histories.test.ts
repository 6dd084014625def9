/** Random histories of a project with backups. `scripts/soak.sh histories` runs more seeds, with the real restic or on Docker hosts. */
import { byEffort } from '../../test/effort.ts'
import { BenchDriver } from './histories/bench-driver.ts'
import { runHistory, runSettingsHistory } from './histories/history.ts'
import { plantedBugs, sourceWith } from './histories/planted-bugs.ts'
import { SettingsDriver } from './histories/settings-driver.ts'

describe('the restores in a random history', () => {
  for (let seed = 1; seed <= byEffort(2, 10); seed++)
    it(`follow the model with seed ${seed}`, () => runHistory(new BenchDriver(false), seed, byEffort(6, 10)))

  it('can get each planted bug', () => Object.values(plantedBugs).forEach(sourceWith))
})

describe('the protection in a random history of settings', () => {
  // Seeds 3, 5 and 29 each find a planted bug.
  for (const seed of byEffort([3], [1, 2, 3, 4, 5, 29]))
    it(`falls only after an explicit value with seed ${seed}`, () =>
      runSettingsHistory(new SettingsDriver(false), seed))
})
