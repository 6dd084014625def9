/** Random sequences for a project with scheduled jobs. `scripts/soak.sh job-sequences` runs more seeds, and `history-bugs` plants bugs. */
import { byEffort } from '../../test/effort.ts'
import { runOnDoubles } from './jobs/bench-driver.ts'

describe('a random sequence for scheduled jobs', function () {
  this.timeout(120_000)
  for (let seed = 1; seed <= byEffort(4, 40); seed++)
    it(`has the runs of the model with seed ${seed}`, () => runOnDoubles(seed))
})
