/** Random histories of a project with failover. `scripts/soak.sh histories 1-50 --failover` runs more seeds. */
import { FailoverDriver } from './histories/failover-driver.ts'
import { runFailoverHistory } from './histories/history.ts'

describe('the power cuts in a random history', function () {
  this.timeout(180_000)
  for (const seed of [1, 2])
    it(`have the effects that status promises with seed ${seed}`, () =>
      runFailoverHistory(new FailoverDriver(false), seed, 6))
})
