/** Projects with a database in write-once data. `edited-backups.test.ts` has the details of the copies. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { listedDataPaths } from 'rollcall-recovery/data/edited-files'
import { Freezer } from 'rollcall-recovery/data/freezer'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { ProjectBench } from './project-bench.ts'
import type { ProjectFile } from './project-file.ts'
import { addOrder, readOrders } from './sqlite-files.ts'

const file: ProjectFile = {
  db: { host: 'host2', backup: '5m', volumes: ['rows:/rows'] },
  web: { host: 'host2', backup: '5m', volumes: ['uploads:/uploads'] },
  thumbnails: { host: 'host2', volumes: ['uploads:/uploads'] },
  proxy: { host: 'host2', volumes: ['uploads:/uploads:ro'] },
}

describe('a project with a database in write-once data', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
    bench.settings = { data: { uploads: 'write-once' } }
  })
  afterEach(() => {
    mock.restoreAll()
    bench.close()
  })

  const database = (): string => bench.pathOf('web', '/uploads/state/index')
  async function deploy(services: ProjectFile): Promise<void> {
    await bench.apply(services)
    addOrder(database(), 'saved')
  }
  async function listsAfterTrimming(): Promise<number> {
    await bench.processes.get('host2')?.worker.trimEditedFiles()
    return listedDataPaths(new RecoveryFiles(bench.rootOf('host2'))).length
  }

  it('freezes the writers of that data together with the other writers, and restores the database of the pause', async () => {
    await deploy(file)
    const freezes = mock.method(Freezer.prototype, 'whileFrozen')
    bench.restic.intercept = (call) => call.startsWith('upload') && addOrder(database(), 'later')
    await bench.expect('backup now shop')
    const frozen = freezes.mock.calls.map((call) => call.arguments[0].containers.map(({ Name }) => Name).sort())
    assert.deepEqual(frozen, [['/shop-db-1', '/shop-thumbnails-1', '/shop-web-1']])
    bench.restic.intercept = () => {}
    await bench.expect('restore --yes shop')
    assert.deepEqual(readOrders(database()), ['saved'])
  })

  it('freezes a service without ordinary data, within the limit of that service', async () => {
    await deploy({ web: file.web! })
    const freezes = mock.method(Freezer.prototype, 'whileFrozen')
    await bench.expect('backup now shop')
    const [job] = new RecoveryFiles(bench.rootOf('host2')).plan('shop')!.jobs
    assert.deepEqual(
      freezes.mock.calls.map((call) => call.arguments[0].limit),
      [job!.pauseMax],
    )
  })

  it('repeats the copy if a writer has restarted meanwhile', async () => {
    await deploy({ web: file.web! })
    const freezes = mock.method(Freezer.prototype, 'whileFrozen')
    freezes.mock.mockImplementationOnce(async (_freeze, work) => {
      await work(new AbortController().signal)
      bench.find('web')!.container.start(bench.clock, () => {})
      return 0
    })
    await bench.expect('backup now shop')
    assert.equal(freezes.mock.callCount(), 2)
  })

  const movable = { db: file.db!, web: { backup: '5m', volumes: ['uploads:/uploads'] } }
  const endings: Record<string, () => Promise<unknown>> = {
    'the mode is removed': () => {
      bench.settings = {}
      return bench.apply({ db: file.db!, web: file.web! })
    },
    'the data moves': async () => {
      await bench.apply(movable)
      await bench.expect('move --yes shop web host3')
      assert.deepEqual(readOrders(database()), ['saved'])
    },
    'the data is deleted': async () => fs.rmSync(bench.pathOf('web', '/uploads'), { recursive: true }),
    'the project goes down': () => bench.expect('compose down'),
  }
  for (const [ending, cause] of Object.entries(endings))
    it(`keeps the list of the edited files through a restart, until ${ending}`, async () => {
      await deploy({ db: file.db!, web: file.web! })
      await bench.expect('backup now shop')
      await bench.startProcess('host2')
      assert.equal(await listsAfterTrimming(), 1)
      await cause()
      assert.equal(await listsAfterTrimming(), 0)
    })
})
