/** Real direct writes that are still in flight when their ctime is old, on loop devices. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { writersOf } from 'rollcall-recovery/data/writers'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { EarlyCopies } from 'rollcall-recovery/moves/early-copies'
import { DirectReadings } from 'rollcall-recovery/tasks/direct-readings'
import { TaskHistory } from 'rollcall-recovery/tasks/task-history'
import { findDirectWrites } from 'rollcall-recovery/trees/direct-writes'
import { put } from './file-site.ts'
import { listEntries } from './listed-entries.ts'
import { LoopDisk } from './mirrors/loop-disk.ts'
import { MirrorPair } from './mirrors/mirror-pair.ts'
import { SlowWriter, type WriteKind } from './slow-writes/slow-writer.ts'
import { StagingSite } from './staging-site.ts'

const pageSize = 4096
const pageCount = 128
const writtenPages: Record<WriteKind, number> = { synchronous: pageCount, asynchronous: pageCount / 2 }

const newPagesIn = (file: string): number => fs.readFileSync(file, 'latin1').replaceAll('o', '').length / pageSize

for (const fileSystem of ['ext4', 'xfs'] as const)
  describe(`a slow write on ${fileSystem}`, () => {
    let base: string
    let root: string
    let table: string
    let disk: LoopDisk
    let writer: SlowWriter
    before(function () {
      spawnSync('modprobe', [fileSystem])
      if (process.getuid?.() !== 0 || !fs.readFileSync('/proc/filesystems', 'utf8').includes(fileSystem)) this.skip()
      const install = 'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs python3'
      execFileSync('bash', ['-c', install], { cwd: join(import.meta.dirname, '../..') })
    })
    beforeEach(() => {
      base = fs.mkdtempSync('/var/tmp/slow-writes-')
      root = `${base}/owner`
      table = `${root}/srv/data/table`
      fs.mkdirSync(root)
      disk = new LoopDisk(`${base}/image`, root, fileSystem)
      put(root, { 'srv/data/table': 'o'.repeat(pageCount * pageSize) })
      execFileSync('sync', ['--file-system', root])
    })
    afterEach(async () => {
      await writer.stop()
      await disk.unmount()
      fs.rmSync(base, { recursive: true })
    })

    it('is expected only for the file that the container has opened for direct writes', async () => {
      put(root, { 'srv/data/upload': 'u'.repeat(pageSize) })
      writer = new SlowWriter(root, table, 'asynchronous')
      const site = new StagingSite(root)
      site.context.engine = engineWith(writer)
      await writer.untilWriting()
      const mayWriteDirectly = await findDirectWrites(writersOf(site.context, [site.source('data').item]))
      const files = (await listEntries(`${root}/srv/data`)).filter(mayWriteDirectly)
      assert.deepEqual(
        files.flatMap(({ paths }) => paths),
        ['/table'],
      )
    })

    for (const kind of ['synchronous', 'asynchronous'] as const) {
      it(`reaches the mirror if it is ${kind}, and then costs no further pause`, async () => {
        writer = new SlowWriter(root, table, kind)
        const pair = new MirrorPair(base, ['/srv/data'])
        pair.containerPid = writer.pid
        try {
          await pair.standBy()
          await writer.during(() => pair.round())
          const pauses = pair.pauses
          assert.ok((await pair.round()).confirmed)
          assert.equal(newPagesIn(`${pair.copyDirectory('/srv/data')}/tree/table`), writtenPages[kind])
          assert.equal(pair.pauses, pauses)
        } finally {
          await pair.close()
        }
      })

      it(`reaches the next backup if it is ${kind}`, async () => {
        writer = new SlowWriter(root, table, kind)
        const site = new StagingSite(root)
        site.context.engine = engineWith(writer)
        await writer.during(async () => (await site.upload()).release())
        const { path, release } = await site.upload()
        assert.equal(newPagesIn(`${path}/table`), writtenPages[kind])
        await release()
      })

      it(`has ended before restic reads the file directly, if it is ${kind}`, async () => {
        writer = new SlowWriter(root, table, kind)
        const site = new StagingSite(root)
        site.context.engine = engineWith(writer)
        const readings = new DirectReadings(site.context, new TaskHistory(site.context))
        const direct = [{ item: site.source('data').item, top: `${root}/srv/data`, excluded: [] }]
        const upload = async (): Promise<void> => assert.equal(newPagesIn(table), writtenPages[kind])
        await writer.during(() => readings.around({ repositoryKey: 'shop.db', interval: 60_000 }, direct, upload))
      })

      it(`has ended before a move copies the file early, if it is ${kind}`, async () => {
        writer = new SlowWriter(root, table, kind)
        const earlyCopies = new EarlyCopies()
        const { now } = Date
        await writer.during(async () => {
          Date.now = () => now() + 3_600_000
          await earlyCopies.note(`${root}/srv/data`).finally(() => {
            Date.now = now
          })
          assert.equal(newPagesIn(table), writtenPages[kind])
        })
        assert.deepEqual(earlyCopies.compare(`${root}/srv/data`).unchanged, ['./table'])
      })
    }
  })

function engineWith({ pid }: SlowWriter): RecoveryContext['engine'] {
  const containers = {
    list: async () => [{ Id: 'db', Labels: {}, Mounts: [{ Type: 'bind', Source: '/srv/data', RW: true }] }],
    find: async (Id: string) => ({ Id, State: { Status: 'running', Pid: pid } }),
  }
  return { containers } as unknown as RecoveryContext['engine']
}
