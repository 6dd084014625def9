/** The copies for backups on real XFS and btrfs, on loop devices that have no room for a second copy of the data. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { NoRoomForCopy } from 'rollcall-recovery/staging/staging'
import { usableSpace } from 'rollcall-recovery/system/programs'
import { StagingSite } from '../staging-site.ts'

for (const fileSystem of ['xfs', 'btrfs'])
  describe(`a copy on ${fileSystem}`, () => {
    let base: string
    let site: StagingSite
    const { PATH } = process.env
    const shell = (script: string) => execFileSync('bash', ['-ec', script], { cwd: base, stdio: 'pipe' })
    before(function () {
      spawnSync('modprobe', [fileSystem])
      if (process.getuid?.() !== 0 || !fs.readFileSync('/proc/filesystems', 'utf8').includes(fileSystem)) this.skip()
      const install =
        'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs mkfs.btrfs:btrfs-progs chattr:e2fsprogs'
      execFileSync('bash', ['-c', install], { cwd: join(import.meta.dirname, '../../..') })
    })
    beforeEach(() => {
      base = fs.mkdtempSync('/var/tmp/reflinks-')
      shell(
        `truncate -s 320M image; mkfs.${fileSystem} -q image; mkdir disk; mount -o loop image disk; mkdir -p disk/srv/data/db`,
      )
      if (fileSystem === 'btrfs') shell('chattr +C disk/srv/data/db')
      shell('cd disk/srv/data; yes | head -c 150M >db/table; seq 100000 >log; sync -f .')
      site = new StagingSite(`${base}/disk`)
      site.context.usableSpace = usableSpace
    })
    afterEach(() => {
      process.env.PATH = PATH
      shell('umount disk')
      fs.rmSync(base, { recursive: true })
    })

    it('takes almost no space, also for files without copy-on-write, and follows changes', async () => {
      const before = usableSpace(site.root)
      site.context.usableSpace = () => 1e12
      for (const text of ['first', 'second']) {
        shell(`echo ${text} | dd of=disk/srv/data/db/table conv=notrunc`)
        const { path, release } = await site.upload()
        shell(`diff -r disk/srv/data ${path}; sync -f disk`)
        assert.ok(before - usableSpace(site.root) < 10e6)
        await release()
      }
    })

    if (fileSystem === 'btrfs')
      it('fails before it fills the disk with a file that cannot be cloned', async () => {
        fs.symlinkSync('/bin/false', `${base}/chattr`)
        process.env.PATH = `${base}:${PATH}`
        await assert.rejects(site.upload(), (error) => error instanceof NoRoomForCopy && /158 MB/.test(error.message))
        assert.deepEqual(site.copies(), [])
      })
  })
