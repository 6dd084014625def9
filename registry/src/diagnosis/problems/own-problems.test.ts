import assert from 'node:assert/strict'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { BackupState, DiskSpace } from '../own-facts.ts'

const hour = 3_600_000
const giga = 1e9

describe('what an agent knows of itself', () => {
  const withDisk = (space: DiskSpace | undefined) => {
    const reader = new PageReader()
    reader.services = { disk: () => space }
    return reader.read('')
  }

  it('is a problem when its disk is nearly full, and a greater one when it is full', async () => {
    assert.doesNotMatch(await withDisk(undefined), /disk/)
    assert.doesNotMatch(await withDisk({ free: 3 * giga, size: 20 * giga }), /disk/)
    assert.doesNotMatch(await withDisk({ free: 6 * giga, size: 4_000 * giga }), /disk/)
    assert.match(
      await withDisk({ free: 1.55 * giga, size: 20 * giga }),
      /The disk of golden is nearly full 1\.5 GB of 20 GB are free where the agent keeps its data\. Make room there/,
    )
    assert.match(await withDisk({ free: 0, size: 20 * giga }), /✕ ?The disk of golden is full 0 kB of 20 GB are free/)
  })

  it('is a problem when a backup failed or did not come', async () => {
    const read = (state: Partial<BackupState>) => {
      const reader = new PageReader()
      reader.node.options.clock.wall = () => 100 * hour
      reader.services = {
        backup: () => ({ every: 24 * hour, last: undefined, since: 99 * hour, error: undefined, ...state }),
      }
      return reader.read('')
    }
    assert.doesNotMatch(await read({}), /backup/)
    assert.doesNotMatch(await read({ last: 76 * hour }), /backup/)
    assert.match(
      await read({ last: 90 * hour, error: 'no space left on device' }),
      /The backup of golden has failed The last attempt failed: no space left on device\. The last good one was made at 1970-01-04 18:00:00 UTC\./,
    )
    assert.match(await read({ last: 70 * hour }), /✕ ?The backup of golden is overdue The last good one was made at/)
    assert.match(await read({ since: 10 * hour }), /The backup of golden is overdue There is none yet\./)
  })

  it('is a problem when messages do not arrive', async () => {
    const read = (since: number) => {
      const reader = new PageReader()
      reader.node.options.clock.wall = () => 100 * hour
      reader.services = { undelivered: () => ({ since, reason: 'the receiver refuses connections' }) }
      return reader.read('')
    }
    assert.doesNotMatch(await read(100 * hour - 30_000), /Messages/)
    assert.match(
      await read(99 * hour),
      /Messages of golden about problems do not arrive They have waited since 1970-01-05 03:00:00 UTC: the receiver refuses connections\./,
    )
  })
})
