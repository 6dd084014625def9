import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import { byEffort } from '../../../test/effort.ts'
import { SimulatedDisk } from '../../test/sim/disk.ts'
import { TooNew } from '../errors.ts'
import { Random } from '../io/random.ts'
import { CommitFile, commitFilePath } from './commit-file.ts'

const at = ({ index, term }: CommitFile) => [index, term]

describe('the file with the commit index', () => {
  it('is empty at first, and is read again after a restart', async () => {
    const disk = new SimulatedDisk(new Random(1))
    const first = await CommitFile.open(disk.open())
    assert.deepEqual([...at(first), first.damaged], [0, 0, false])
    for (const index of [5, 9, 12]) await first.write(index, 2)
    assert.deepEqual(at(await CommitFile.open(disk.open())), [12, 2])
  })

  it('with any bit flipped has the previous index or none, never another', async () => {
    const disk = new SimulatedDisk(new Random(1))
    const first = await CommitFile.open(disk.open())
    await first.write(5, 1)
    await first.write(9, 2)
    const whole = Uint8Array.from(disk.peek(commitFilePath)!)
    for (let bit = 0; bit < whole.length * 8; bit++) {
      const damaged = Uint8Array.from(whole)
      damaged[bit >> 3]! ^= 1 << (bit & 7)
      disk.poke(commitFilePath, damaged)
      const { index, term } = await CommitFile.open(disk.open())
      assert.ok((index === 9 && term === 2) || (index === 5 && term === 1), `bit ${bit}: ${index} of ${term}`)
    }
    disk.poke(commitFilePath, new Uint8Array(100).fill(7))
    const none = await CommitFile.open(disk.open())
    assert.deepEqual([...at(none), none.damaged], [0, 0, true])
    await none.write(20, 3)
    assert.deepEqual(at(await CommitFile.open(disk.open())), [20, 3])
  })

  it('truncated anywhere has the previous index or none', async () => {
    const disk = new SimulatedDisk(new Random(1))
    const first = await CommitFile.open(disk.open())
    await first.write(5, 1)
    await first.write(9, 2)
    const whole = Uint8Array.from(disk.peek(commitFilePath)!)
    for (let length = 0; length < whole.length; length += 7) {
      disk.poke(commitFilePath, whole.subarray(0, length))
      assert.ok([0, 5, 9].includes((await CommitFile.open(disk.open())).index), `${length} bytes`)
    }
  })

  it('survives a crash at any moment, with the previous index or the new one', async () => {
    for (let seed = 1; seed <= byEffort(60, 300); seed++) {
      const random = new Random(seed)
      const disk = new SimulatedDisk(new Random(seed))
      let commitFile = await CommitFile.open(disk.open())
      let kept = 0
      let next = 0
      for (let life = 0; life < 4; life++) {
        for (let times = random.between(0, 3); times > 0; times--) {
          await commitFile.write(++next, 1)
          kept = next
        }
        if (random.chance(0.7)) {
          commitFile.write(++next, 1).catch(() => {})
          for (let turns = random.between(0, 6); turns > 0; turns--) await Promise.resolve()
          disk.crash()
        } else disk.crash()
        commitFile = await CommitFile.open(disk.open())
        assert.ok(
          commitFile.index >= kept && commitFile.index <= next,
          `seed ${seed}: ${commitFile.index}, kept ${kept}`,
        )
        kept = commitFile.index
      }
    }
  })

  it('of a newer version is left as it is', async () => {
    const disk = new SimulatedDisk(new Random(1))
    await (await CommitFile.open(disk.open())).write(5, 1)
    const bytes = Buffer.from(disk.peek(commitFilePath)!)
    const slot = bytes.subarray(4096)
    slot.write('7', 6, 'latin1')
    slot.writeUInt32BE(crc32(slot.subarray(0, 26)), 26)
    disk.poke(commitFilePath, bytes)
    await assert.rejects(CommitFile.open(disk.open()), TooNew)
  })
})
