import assert from 'node:assert/strict'
import { retireContainers } from 'rollcall-recovery/data/old-data'
import { BackupBench, database } from './backup-bench.ts'

describe('the removal of replaced containers', () => {
  let bench: BackupBench
  let ids: string[]
  beforeEach(async () => {
    bench = new BackupBench()
    assert.equal(await bench.deploy({ db: database() }), 0, bench.report())
    bench.write('host2', 'old')
    ids = [bench.containerOn('host2')!.Id]
  })
  afterEach(() => bench.close())

  const retire = () => retireContainers(bench.contextOf('host2'), 'shop', ids)
  const files = () => bench.contextOf('host2').files
  const assertFinished = () =>
    assert.deepEqual(
      [files().isSwapping('shop'), files().plan('shop')?.jobs ?? [], bench.hostsOf('db'), bench.allContents('host2')],
      [false, [], [], ['old', 'old']],
    )

  for (const moment of ['before', 'after'])
    it(`is finished by any later call if it was interrupted ${moment} the last removal`, async () => {
      const context = bench.contextOf('host2')
      context.engine.containers.remove = async (id) => {
        if (moment === 'after') await bench.contextOf('host2').engine.containers.remove(id)
        throw new Error('killed')
      }
      await assert.rejects(retireContainers(context, 'shop', ids), /killed/)
      assert.ok(files().isSwapping('shop'))
      ids = []
      await retire()
      assertFinished()
    })

  it('can have two callers at once', async () => {
    await Promise.all([retire(), retire()])
    assertFinished()
  })

  it('does not allow backups of an unfinished restore', async () => {
    files().setSwapping('shop', true)
    await retire()
    assert.ok(files().isSwapping('shop'))
  })
})
