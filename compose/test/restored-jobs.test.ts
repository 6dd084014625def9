/** A one-time job without a label in restores, moves and takeovers, on doubles. */
import assert from 'node:assert/strict'
import { finishedLabel } from 'registry/container-reports'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import type { ProjectFile, ServiceEntry } from './project-file.ts'
import { UnitBench } from './unit-bench.ts'

const db: ServiceEntry = { image: 'db:1', volumes: ['rows:/rows'], backup: '1h' }
/** Runs until the test ends it, so the revision has it as running. */
const job: ServiceEntry = { dependencies: ['db'], keys: { restart: 'no' } }
const sharing: ServiceEntry = { ...job, volumes: ['rows:/rows'] }

describe('a one-time job', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
  })
  afterEach(() => bench.close())

  function endJob(status: number): void {
    const { host, container } = bench.find('import')!
    container.exit(status)
    bench.engineOf(host).onChange()
  }
  /** @param status undefined leaves the job running. No command sees the end of the job. */
  async function backUp(file: ProjectFile, status: number | undefined): Promise<void> {
    await bench.apply(file)
    if (status !== undefined) endJob(status)
    await bench.advance(60_000)
    bench.starts.length = 0
  }
  function abandon(): Promise<string> {
    const { host } = bench.find('db')!
    bench.cutPower(host)
    return bench.expect(`abandon --yes --restore ${host}`)
  }
  const noteIn = (output: string): string | undefined => /import (had|was|has) .*/.exec(output)?.[0]

  for (const [title, entry] of Object.entries({ 'shares the data': sharing, 'has no mount': job }))
    it(`that ${title} does not run after abandon --restore or a later rollback, but in the next up`, async () => {
      await backUp({ db, import: entry }, 0)
      matchSnapshot(noteIn(await abandon()))
      assert.deepEqual(bench.starts, ['db'])
      assert.equal(bench.find('import')?.container.Labels[finishedLabel], 'true')
      await bench.advance(60_000)
      await bench.expect('restore --yes shop')
      await bench.expect('rollback --yes shop 1')
      assert.deepEqual(bench.starts, ['db', 'db'])
      await bench.expect('compose up -d')
      assert.deepEqual(bench.starts, ['db', 'db', 'import'])
    })

  for (const operands of ['shop', 'shop import', '--host host3 shop', '--host host3 shop db'])
    for (const isDown of [false, true])
      it(`does not run in "restore ${operands}"${isDown ? ' after down' : ''}`, async () => {
        await backUp({ db, import: { ...sharing, backup: '1h' } }, 0)
        if (isDown) await bench.expect('compose down')
        await bench.expect(`restore --yes ${operands}`)
        assert.deepEqual(bench.starts, ['db'])
      })

  it('does not run in a resumed restore', async () => {
    await backUp({ db, import: sharing }, 0)
    bench.intercept((request) => (request === 'HELPER swap' ? 'lost' : undefined))
    await bench.expect('restore --yes --host host3 shop', 1)
    bench.intercept(() => undefined)
    await bench.expect('restore --yes --host host3 shop')
    assert.deepEqual(bench.starts, ['db'])
  })

  it('does not run in a rollback with data, although the update has made it fail', async () => {
    await backUp({ db, import: sharing }, 0)
    await bench.apply({ db, import: { ...sharing, image: 'app:2' } })
    endJob(1)
    bench.starts.length = 0
    await bench.expect('rollback --yes --with-data shop')
    assert.deepEqual(bench.starts, ['db'])
  })

  it('does not hold up a service that awaits its success', async () => {
    const web: ServiceEntry = { dependencies: ['import'] }
    await backUp({ db, import: { ...sharing, exitStatus: 0 }, web }, undefined)
    await abandon()
    assert.deepEqual(bench.starts, ['db', 'web'])
  })

  it('is left to the user if it had failed', async () => {
    await backUp({ db, import: sharing }, 3)
    matchSnapshot(noteIn(await abandon()))
    assert.deepEqual(bench.starts, ['db'])
  })

  it('is left to the user if it has finished only after the backup', async () => {
    await backUp({ db, import: sharing }, undefined)
    endJob(0)
    matchSnapshot(noteIn(await bench.expect('restore --yes --host host3 shop')))
    assert.deepEqual(bench.starts, ['db'])
  })

  it('is left to the user if it is newer than the backup', async () => {
    await backUp({ db }, undefined)
    await bench.apply({ db, import: { ...sharing, labels: { 'rollcall.job': 'true' } } })
    bench.starts.length = 0
    matchSnapshot(noteIn(await bench.expect('restore --yes shop')))
    assert.deepEqual(bench.starts, ['db'])
  })

  it('counts as a server if nothing has seen its end, and may then exit with status 0', async () => {
    await backUp({ db, import: sharing }, undefined)
    const { program } = bench
    bench.program = (service, container) => {
      program(service, container)
      if (service === 'import') container.exit(0)
    }
    assertMentions(await abandon(), 'import-1', 'status 0')
    assert.deepEqual(bench.starts, ['db', 'import'])
  })

  it('is not confused with a server without a restart policy that was stopped for its backup', async () => {
    await bench.apply({ db: { ...db, keys: { restart: 'no' } } })
    await bench.expect('compose stop')
    bench.find('db')!.container.exit(0)
    await bench.expect('backup now shop')
    await bench.expect('compose start')
    await bench.expect('restore --yes shop')
    assert.equal(bench.stateOf('db'), 'db:1 running')
  })

  it('does not run again if it finishes while a move is being prepared', async () => {
    await backUp({ db, import: sharing }, undefined)
    const { container } = bench.find('import')!
    bench.intercept((request) => void (request.startsWith('POST /containers/create') && container.exit(0)))
    await bench.expect('move --yes shop db host3')
    assert.deepEqual(bench.starts, ['db'])
  })

  it('does not run again in a takeover', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s' }
    await backUp({ db, import: sharing }, 0)
    await bench.untilRoles('host1 host2 armed')
    await bench.pass(5)
    bench.cutPower('host1')
    await bench.during(bench.expect('failover --yes shop'))
    assert.deepEqual(bench.starts, ['db'])
  })
})
