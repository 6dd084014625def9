/** Counts the bytes that rounds and backups read without tracking, on loop devices. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { type FileSystem, fileSystems, isInKernel, LoopDisk } from './mirrors/loop-disk.ts'
import { type BackupCopy, MirrorPair } from './mirrors/mirror-pair.ts'

const tableSize = 2 ** 25

/** `rchar` counts all reads of this process and of its ended children, and `read_bytes` the reads from a disk. */
async function bytesRead(counter: 'rchar' | 'read_bytes', work: () => Promise<unknown>): Promise<number> {
  const count = (): number => Number(fs.readFileSync('/proc/self/io', 'utf8').split(`${counter}: `)[1]?.split('\n')[0])
  const before = count()
  await work()
  return count() - before
}

function assertBelow(bytes: number, limit: number): void {
  assert.ok(bytes < limit, `${bytes} bytes were read; expected fewer than ${limit}`)
}

for (const fileSystem of fileSystems)
  describe(`the reads on ${fileSystem}`, () => {
    const { now } = Date
    const monotonicNow = performance.now
    let base: string
    let table: string
    let disk: LoopDisk
    let pair: MirrorPair
    before(function () {
      if (process.getuid?.() !== 0 || !isInKernel(fileSystem)) this.skip()
      const install =
        'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs mkfs.btrfs:btrfs-progs'
      execFileSync('bash', ['-c', install], { cwd: join(import.meta.dirname, '../..') })
    })
    beforeEach(async () => {
      base = fs.mkdtempSync('/var/tmp/needless-reads-')
      fs.mkdirSync(`${base}/owner`)
      disk = new LoopDisk(`${base}/image`, `${base}/owner`, fileSystem)
      pair = new MirrorPair(base, ['/srv/data'])
      table = `${pair.owner.root}/srv/data/table`
      fs.mkdirSync(`${pair.owner.root}/srv/data`)
      await pair.standBy()
    })
    afterEach(async () => {
      Date.now = now
      performance.now = monotonicNow
      await pair.close()
      await disk.unmount()
      fs.rmSync(base, { recursive: true })
    })

    const on = (...wanted: FileSystem[]): boolean => wanted.includes(fileSystem)
    const assertSame = (one: string, other: string): void => void execFileSync('cmp', [one, other])
    const mirrored = (): string => `${pair.copyDirectory('/srv/data')}/tree/table`
    const round = async (): Promise<void> => assert.equal((await pair.round()).problem, undefined)

    /** Also fills the page cache. @returns the bytes that the round has read */
    async function checkedRound(): Promise<number> {
      const bytes = await bytesRead('rchar', round)
      assertSame(table, mirrored())
      return bytes
    }

    /** Like `checkedRound`. */
    async function checkedBackup(): Promise<number> {
      let copy!: BackupCopy
      const bytes = await bytesRead('rchar', async () => {
        copy = await pair.backUp()
      })
      assertSame(table, `${copy.placeOf('/srv/data')}/table`)
      await copy.release()
      return bytes
    }

    function writeAt(position: number, bytes: Buffer = randomBytes(4096)): void {
      const file = fs.openSync(table, 'r+')
      fs.writeSync(file, bytes, 0, bytes.length, position)
      fs.closeSync(file)
    }

    for (const [name, copy] of [
      ['a round', checkedRound],
      ['a backup', checkedBackup],
    ] as const) {
      it(`of ${name} skip reserved blocks, also if their zeros are in the page cache`, async () => {
        execFileSync('fallocate', ['--length=100M', table])
        await copy()
        for (const position of [0, 50e6, 50e6 + 8192]) {
          writeAt(position)
          assertBelow(await copy(), 20e6)
        }
      })

      if (on('ext4'))
        it(`of ${name} skip an unchanged file whose ctime is in the future, and find its next change`, async () => {
          fs.writeFileSync(table, randomBytes(4e6))
          Date.now = () => now() - 3_600_000
          await copy()
          performance.now = () => monotonicNow.call(performance) + 5000
          await copy()
          assertBelow(await copy(), 1e6)
          writeAt(0)
          await copy()
        })
    }

    if (on('xfs', 'btrfs'))
      describe('of a clone', () => {
        beforeEach(async () => {
          fs.writeFileSync(table, randomBytes(tableSize))
          await round()
        })

        it('take only the changed parts of a cached file from the disk', async () => {
          writeAt(10e6)
          assertBelow(await bytesRead('read_bytes', round), tableSize / 8)
          assertSame(table, mirrored())
        })

        it('do not rely on the page cache of a file that may have direct writes', async () => {
          // The owner cannot examine the descriptors of this container.
          pair.containerPid = 1
          writeAt(10e6)
          assert.ok((await bytesRead('read_bytes', round)) >= tableSize)
          assertSame(table, mirrored())
        })

        it('give the mirror the moment of the pause, although later writes undo or add changes', async () => {
          const former = fs.readFileSync(table).subarray(8192, 12_288)
          writeAt(8192)
          const expected = fs.readFileSync(table)
          pair.onPause = (phase) => {
            if (phase === 'begins') return
            writeAt(8192, former)
            writeAt(10e6)
            fs.truncateSync(table, 30e6)
          }
          await round()
          assert.ok(fs.readFileSync(mirrored()).equals(expected))
        })
      })
  })
