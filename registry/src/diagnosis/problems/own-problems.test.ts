import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { BackupState, DiskSpace } from '../own-facts.ts'

const hour = 3_600_000
const giga = 1e9

describe('what an agent knows of itself', () => {
  const withDisk = (space: DiskSpace | undefined) => {
    const reader = new PageReader()
    reader.services = { disk: () => space }
    return reader.open('')
  }

  it('is a problem when its disk is nearly full, and a greater one when it is full', async () => {
    assert.deepEqual((await withDisk(undefined)).problemIds, [])
    assert.deepEqual((await withDisk({ free: 3 * giga, size: 20 * giga })).problemIds, [])
    assert.deepEqual((await withDisk({ free: 6 * giga, size: 4_000 * giga })).problemIds, [])
    matchSnapshot((await withDisk({ free: 1.55 * giga, size: 20 * giga })).lead)
    matchSnapshot((await withDisk({ free: 0, size: 20 * giga })).lead)
  })

  it('is a problem when a backup failed or did not come', async () => {
    const read = (state: Partial<BackupState>) => {
      const reader = new PageReader()
      reader.node.options.clock.wall = () => 100 * hour
      reader.services = {
        backup: () => ({ every: 24 * hour, last: undefined, since: 99 * hour, error: undefined, ...state }),
      }
      return reader.open('')
    }
    assert.deepEqual((await read({})).problemIds, [])
    assert.deepEqual((await read({ last: 76 * hour })).problemIds, [])
    matchSnapshot((await read({ last: 90 * hour, error: 'no space left on device' })).lead)
    matchSnapshot((await read({ last: 70 * hour })).lead)
    matchSnapshot((await read({ since: 10 * hour })).lead)
  })

  it('is a problem when messages do not arrive', async () => {
    const read = (since: number) => {
      const reader = new PageReader()
      reader.node.options.clock.wall = () => 100 * hour
      reader.services = { undelivered: () => ({ since, reason: 'the receiver refused the connection' }) }
      return reader.open('')
    }
    assert.deepEqual((await read(100 * hour - 30_000)).problemIds, [])
    matchSnapshot((await read(99 * hour)).lead)
  })
})
