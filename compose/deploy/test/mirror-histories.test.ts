/** `scripts/soak.sh mirrors` runs more seeds. */
import { byEffort } from '../../../test/effort.ts'
import { sourceWith } from './histories/planted-bugs.ts'
import { runMirrorHistory } from './mirrors/mirror-history.ts'
import { mirrorBugs } from './mirrors/planted-bugs.ts'

describe('a mirror under random changes, crashes and full disks', () => {
  for (let seed = 1; seed <= byEffort(3, 20); seed++)
    it(`always equals the moment of its record, with seed ${seed}`, () =>
      runMirrorHistory(seed, { rounds: byEffort(10, 20) }))

  it('has planted bugs that fit the product', () => {
    for (const bug of Object.values(mirrorBugs)) sourceWith(bug)
  })
})
