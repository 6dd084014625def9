/** Random histories of several projects. `scripts/soak.sh balance` runs more seeds, with up to 20 projects. */
import { byEffort } from '../../../test/effort.ts'
import { runBalanceHistory } from './balance-history.ts'

describe('a cluster with random projects, losses and reboots', () => {
  for (let seed = 1; seed <= byEffort(1, 8); seed++)
    it(`is even after the advice of status with seed ${seed}`, () =>
      runBalanceHistory(seed, byEffort({ projectsMax: 8, events: 2 }, { projectsMax: 20, events: 4 })))
})
