import assert from 'node:assert/strict'
import { isData } from './container-conditions.ts'

describe('a writable bind mount below /run', () => {
  it('is data only on an external disk', () => {
    const disks = ['/run/media/ana/disk/pg', '/run/mount/disk', '/var/run/mnt/disk']
    const others = ['/run', '/run/mediamtx', '/var/run/dbus', '/run/media/ana/disk/pg.sock']
    const holdsData = (source: string) => isData({ type: 'bind', source, target: '/data', isWritable: true })
    assert.deepEqual([...disks, ...others].filter(holdsData), disks)
  })
})
