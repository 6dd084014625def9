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
})
