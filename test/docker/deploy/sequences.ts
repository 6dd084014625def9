/** Random command sequences from two checkouts. `scripts/soak.sh sequences` runs more seeds. */
import { byEffort } from '../../effort.ts'
import { compareSequence } from '../sequences/comparison.ts'
import { SequenceLab } from '../sequences/lab.ts'
import type { DeployCluster } from './cluster.ts'

export function sequenceTests(cluster: DeployCluster, seeds: number[]): void {
  let lab: SequenceLab
  before(() => {
    lab = new SequenceLab(cluster)
    return lab.start()
  })
  after(() => lab.stop())

  for (const seed of process.env.ROLLCALL_TEST_SEEDS?.split(',').map(Number) ?? seeds)
    it(`has the exit statuses, versions, recreations and files of plain Compose, seed ${seed}`, () =>
      compareSequence(lab, seed, byEffort(5, undefined)))
}
