/** Random histories of a project with backups. `scripts/soak.sh histories` runs more seeds, with the real restic or on Docker hosts. */
import { byEffort } from '../../test/effort.ts'
import { BenchDriver } from './histories/bench-driver.ts'
import { runHistory } from './histories/history.ts'
import { plantedBugs, sourceWith } from './histories/planted-bugs.ts'

describe('the restores in a random history', () => {
  for (let seed = 1; seed <= byEffort(2, 10); seed++)
    it(`follow the model with seed ${seed}`, () => runHistory(new BenchDriver(false), seed, byEffort(6, 10)))

  it('can get each planted bug', () => Object.values(plantedBugs).forEach(sourceWith))
})
