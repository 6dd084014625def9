import assert from 'node:assert/strict'
import { blockSize } from '../trees/block-sums.ts'
import { FileSystemEvents } from './file-system-events.ts'
import { KernelWatch } from './kernel-watch.ts'

describe('a watch that nobody reads', () => {
  let events: FileSystemEvents
  let watch: KernelWatch
  beforeEach(() => {
    events = new FileSystemEvents()
    watch = new KernelWatch({
      device: 1,
      events,
      seesMappings: true,
      seesEndOfDirectWrites: true,
      seesInodesOfAttributes: true,
      obstacle: () => '',
      drain: () => watch.receive(events.endDrain()),
      probe: () => {},
      release: () => {},
    })
  })

  it('reports one loss instead of keeping too many inodes', () => {
    for (let inode = 0; inode <= 200_000; inode++) events.suspectBytes(inode, 0, 0)
    assert.equal(watch.take(), undefined)
    assert.equal(watch.take()?.size, 0)
  })

  it('reports one loss instead of keeping too many ranges', () => {
    for (let range = 0; range <= 1_000_000; range++) events.suspectBytes(12, 2 * range * blockSize, 1)
    assert.equal(watch.take(), undefined)
    assert.equal(watch.take()?.size, 0)
  })
})
