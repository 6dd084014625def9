/** The histories of a mirror on loop devices. On XFS, a pause clones the large files. `scripts/soak.sh mirrors` runs more seeds. */
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { byEffort } from '../../../test/effort.ts'
import { runMirrorHistory } from './mirrors/mirror-history.ts'
import { runUploadHistory } from './mirrors/upload-history.ts'

for (const fileSystem of ['ext4', 'xfs'] as const)
  describe(`a mirror on ${fileSystem} that loses its power`, () => {
    before(function () {
      spawnSync('modprobe', [fileSystem])
      if (process.getuid?.() !== 0 || !fs.readFileSync('/proc/filesystems', 'utf8').includes(fileSystem)) this.skip()
      const install = 'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs'
      execFileSync('bash', ['-c', install], { cwd: join(import.meta.dirname, '../../..') })
    })

    for (let seed = 1; seed <= byEffort(1, 5); seed++)
      it(`always equals the moment of its record, with seed ${seed}`, () =>
        runMirrorHistory(seed, { rounds: 15, fileSystem }))

    for (let seed = 1; seed <= byEffort(1, 3); seed++)
      it(`has the file of each row in write-once data, with seed ${seed}`, () =>
        runUploadHistory(seed, { rounds: 15, fileSystem }))
  })
