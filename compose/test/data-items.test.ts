import assert from 'node:assert/strict'
import { dataItemsOf } from 'rollcall-recovery/data/data-items'
import { assertMentions } from '../../test/mentions.ts'
import { BackupBench } from './backup-bench.ts'

describe('the data of a container', () => {
  it('leaves out a volume on a block device, and names the device', async () => {
    const bench = new BackupBench()
    const volume = {
      Name: 'rows',
      Driver: 'local',
      Mountpoint: '/volumes/rows/_data',
      Options: { type: 'ext4', device: '/dev/sdb' },
    }
    const mounts = [{ Type: 'volume', Name: 'rows', Source: '', Destination: '/rows', RW: true }]
    const { items, skipped } = await dataItemsOf(bench.contextOf('host1'), [{ number: 1, mounts }], [volume]).finally(
      () => bench.close(),
    )
    assert.deepEqual(items, [])
    assertMentions(skipped, 'rows', '/dev/sdb')
  })
})
