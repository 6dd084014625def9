/**
 * The histories of a mirror on loop devices, with power cuts, slow writes and a lack of room. On XFS and btrfs, a pause clones the large
 * files. `scripts/soak.sh mirrors` runs more seeds.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { byEffort } from '../../test/effort.ts'
import { isInKernel } from './mirrors/loop-disk.ts'
import { runMirrorHistory } from './mirrors/mirror-history.ts'
import { runUploadHistory } from './mirrors/upload-history.ts'

/** How many seeds each kind of history gets. */
const seedCounts = [
  { fileSystem: 'ext4', ordinary: byEffort(1, 3), modes: byEffort(0, 2) },
  { fileSystem: 'xfs', ordinary: byEffort(0, 2), modes: byEffort(1, 2) },
  { fileSystem: 'mixed', ordinary: byEffort(1, 4), modes: byEffort(0, 1) },
] as const

for (const { fileSystem, ordinary, modes } of seedCounts)
  describe(`a mirror on ${fileSystem === 'mixed' ? 'two file systems' : fileSystem} that loses its power`, () => {
    before(function () {
      if (process.getuid?.() !== 0 || !isInKernel(fileSystem === 'mixed' ? 'xfs' : fileSystem)) this.skip()
      const programs = 'mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs mkfs.btrfs:btrfs-progs'
      const install = `source scripts/tools/debian.sh && debian_need yes ${programs}`
      execFileSync('bash', ['-c', install], { cwd: join(import.meta.dirname, '../..') })
    })

    for (let seed = 1; seed <= ordinary; seed++)
      it(`always equals the moment of its record, as each backup does, with seed ${seed}`, () =>
        runMirrorHistory(seed, { rounds: 12, fileSystem }))

    for (let seed = 1; seed <= modes; seed++)
      it(`has the file of each row in write-once data, with seed ${seed}`, () =>
        runUploadHistory(seed, { rounds: 15, fileSystem }))
  })
