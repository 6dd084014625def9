/** `scripts/soak.sh mirrors` runs more seeds. */
import { byEffort } from '../../test/effort.ts'
import { sourceWith } from './histories/planted-bugs.ts'
import { runMirrorHistory } from './mirrors/mirror-history.ts'
import { mirrorBugs } from './mirrors/planted-bugs.ts'
import { runUploadHistory } from './mirrors/upload-history.ts'

describe('a mirror under random changes, crashes and full disks', () => {
  for (let seed = 1; seed <= byEffort(2, 12); seed++)
    it(`always equals the moment of its record, with seed ${seed}`, () =>
      runMirrorHistory(seed, { rounds: byEffort(10, 20) }))

  for (let seed = 1; seed <= byEffort(1, 8); seed++)
    it(`treats write-once, disposable and shared data by their rules, with seed ${seed}`, () =>
      runUploadHistory(seed, { rounds: byEffort(12, 20) }))

  it('has planted bugs that fit the product', () => {
    for (const bug of Object.values(mirrorBugs)) sourceWith(bug)
  })
})
