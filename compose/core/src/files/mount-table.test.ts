import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { MountTable } from './mount-table.ts'

describe('the table of mounts', () => {
  let root: string
  beforeEach(() => {
    root = fs.realpathSync(fs.mkdtempSync(`${tmpdir()}/mounts-`))
    fs.mkdirSync(`${root}/mnt/pool`, { recursive: true })
    fs.symlinkSync('/ssd/app', `${root}/mnt/pool/app`)
  })
  afterEach(() => fs.rmSync(root, { recursive: true }))

  const tableWith = (...types: string[]) =>
    new MountTable(root, types.map((type) => `2 1 0:2 / ${root}/mnt/pool rw - ${type} source rw\n`).join(''))

  for (const type of ['ext4', 'fuseblk', 'fuse.mergerfs', 'fuse.gocryptfs'])
    it(`follows a link on ${type}, and counts the mount as local`, () => {
      const table = tableWith('autofs', type)
      assert.deepEqual([table.resolve('/mnt/pool/app'), table.networkPointsBelow('/mnt')], ['/ssd/app', []])
    })

  for (const type of ['nfs4', 'cifs', 'autofs', 'fuse.sshfs'])
    it(`reads no link on ${type}`, () => {
      const table = tableWith(type)
      assert.deepEqual(
        [table.resolve('/mnt/pool/app'), table.networkPointsBelow('/mnt')],
        ['/mnt/pool/app', ['/mnt/pool']],
      )
    })

  function mountOnHost(line: string): void {
    fs.mkdirSync(`${root}/proc/1`, { recursive: true })
    fs.writeFileSync(`${root}/proc/1/mountinfo`, `1 0 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n${line}`)
  }

  it('knows a share that has not propagated into the container', () => {
    mountOnHost('2 1 0:2 /my\\040films /mnt/pool rw shared:2 - nfs4 nas:/export rw\n')
    const table = tableWith()
    assert.deepEqual(table.shareOf('/mnt/pool/app'), { fileSystem: 'nfs4', source: 'nas:/export/my films/app' })
    assert.equal(table.resolve('/mnt/pool/app'), '/mnt/pool/app')
    assert.deepEqual(table.networkPointsBelow('/mnt'), ['/mnt/pool'])
  })

  it('avoids a share that only the container still has, but does not count it as mounted', () => {
    mountOnHost('')
    const table = tableWith('nfs4')
    assert.equal(table.isOnNetwork('/mnt/pool/app'), true)
    assert.equal(table.shareOf('/mnt/pool/app'), undefined)
  })
})
