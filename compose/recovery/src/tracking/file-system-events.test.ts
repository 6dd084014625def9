import assert from 'node:assert/strict'
import type { BlockRange } from '../trees/block-ranges.ts'
import { blockSize } from '../trees/block-sums.ts'
import { FileSystemEvents } from './file-system-events.ts'

const inode = 12

describe('the events of a file system, which arrive in no order', () => {
  let events: FileSystemEvents
  beforeEach(() => {
    events = new FileSystemEvents()
  })
  const drainedBlocks = (): BlockRange[] => events.endDrain().suspects.get(inode)?.blocks.below(Infinity) ?? []

  it('name a direct write at position 0 whose length has come many drains before', () => {
    events.noteAccessAtStart(inode, 3 * blockSize)
    for (let drain = 0; drain < 5; drain++) events.endDrain()
    events.noteAccessAtStart(inode, blockSize)
    events.noteDirectWrite(inode, 0, 0)
    assert.deepEqual(drainedBlocks(), [[0, 3]])
  })

  it('name a direct write at position 0 whose length comes in the next drain', () => {
    events.noteDirectWrite(inode, 0, 0)
    events.endDrain()
    events.noteAccessAtStart(inode, 3 * blockSize)
    assert.deepEqual(drainedBlocks(), [[0, 3]])
  })

  it('do not take a later direct read for a write', () => {
    events.noteDirectWrite(inode, 0, 0)
    events.endDrain()
    events.endDrain()
    events.noteAccessAtStart(inode, 3 * blockSize)
    assert.deepEqual(drainedBlocks(), [])
  })

  it('make a whole file hot if its dirty page comes before its mapping', () => {
    events.noteDirty(inode, 7, 8)
    events.endDrain()
    events.markMapped(inode)
    assert.deepEqual(events.endDrain().suspects.get(inode)?.hotBlocks.below(100), [[0, 100]])
  })

  for (const { drains, isKept } of [
    { drains: 0, isKept: true },
    { drains: 1, isKept: true },
    { drains: 2, isKept: false },
  ])
    it(`${isKept ? 'keep' : 'forget'} the marks of an inode whose deletion comes ${drains} drains later`, () => {
      events.markMapped(inode)
      events.noteDirectWrite(inode, blockSize, blockSize)
      for (let drain = 0; drain < drains; drain++) events.endDrain()
      events.forget(inode)
      assert.equal(events.isMapped(inode), isKept)
      assert.equal(events.isDirect(inode), isKept)
    })
})
