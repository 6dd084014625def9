import assert from 'node:assert/strict'
import { dataKindOf, mayHoldData } from './data-kinds.ts'

describe('the kind of data', () => {
  it('is local on a FUSE file system that uses the disks of the host', () => {
    const all = ['ext4', 'fuseblk', 'fuse.mergerfs', 'fuse.sshfs', 'fuse', 'nfs4']
    assert.deepEqual(
      all.filter((fileSystem) => dataKindOf({ fileSystem }) === 'local'),
      all.slice(0, 3),
    )
  })

  it('follows the options of a volume', () => {
    const kindOf = (Options: Record<string, string>) =>
      dataKindOf({ volume: { Name: 'rows', Driver: 'local', Mountpoint: '', Options }, paths: ['/run/rows'] })
    assert.deepEqual(
      ['ext4', 'nfs', 'tmpfs'].map((type) => kindOf({ type })),
      ['device-volume', 'network-volume', 'memory-volume'],
    )
    assert.deepEqual([kindOf({}), kindOf({ type: 'none', o: 'bind', device: '/run/rows' })], ['local', 'system-path'])
  })

  it('matters only for writable volumes, and writable paths that are not of the system', () => {
    const holds = (Type: string, Source: string, RW = true) => mayHoldData({ Type, Source, RW, Destination: '/data' })
    assert.deepEqual([holds('volume', ''), holds('bind', '/srv/rows')], [true, true])
    assert.deepEqual([holds('volume', '', false), holds('bind', '/run'), holds('tmpfs', '')], [false, false, false])
  })
})
