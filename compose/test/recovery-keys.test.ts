/** The rotation of the keys with which the hosts accept heartbeats, rounds, uploads and histories. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { FailoverPlan } from 'rollcall-core/model/failover/failover-plan'
import { requestImport } from 'rollcall-recovery/histories/history-protocol'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { repositoriesOf } from 'rollcall-recovery/host/repositories'
import { rotateRecoveryKeys } from '../deploy/src/operations/access/recovery-keys.ts'
import { UnitBench } from './unit-bench.ts'

describe('the rotation of the keys of mirrors and receivers', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(async () => {
    bench = new UnitBench()
    await bench.protect()
  })
  afterEach(() => bench.close())

  async function rotate(rotation = 1): Promise<string[]> {
    let reasons: string[] = []
    await bench.runCommand(async (_cluster, _args, resources) => {
      const { pending } = await rotateRecoveryKeys(resources!, rotation)
      reasons = pending.map(({ project, reason }) => `${project}: ${reason}`)
      return 0
    }, [])
    return reasons
  }

  /** The host with the files that it has now. */
  function copyOfDisk(host: string): RecoveryContext {
    const context = bench.contextOf(host)
    const files = new RecoveryFiles(bench.rootOf(`copy-of-${host}`))
    const filter = (path: string): boolean => !path.endsWith('.sock')
    fs.cpSync(context.files.directory, files.directory, { recursive: true, filter })
    return { ...context, files }
  }

  const planOn = async (host: string): Promise<FailoverPlan> =>
    (await bench.contextOf(host).failoverFiles.plan(`shop.${dataUnit}`))!
  const jobOn = ({ files }: RecoveryContext): BackupJob => files.plan('shop')!.jobs[0]!
  const listAs = (sender: RecoveryContext, job = jobOn(sender)): Promise<unknown> =>
    bench.restic.list(repositoriesOf(sender, job)[0]!)
  const offerAs = (holder: RecoveryContext): Promise<void> =>
    requestImport(
      holder,
      { name: 'host2', address: bench.contextOf('host2').address },
      {
        name: 'other.db',
        holder: holder.host,
        server: { address: holder.address, port: 1, secret: '' },
        bytes: 0,
        offer: { now: 0, snapshots: [] },
      },
      { signal: new AbortController().signal, onProgress() {} },
    )

  it('locks out a copy of a disk, and keeps the password', async () => {
    const copy = copyOfDisk('host1')
    const { secret } = await planOn('host1')
    await listAs(copy)
    await assert.rejects(offerAs(copy), /does not receive the backups of other\.db/)

    assert.deepEqual(await rotate(), [])
    const sender = bench.contextOf('host1')
    await assert.rejects(listAs(copy), /rejects the credentials/)
    await assert.rejects(listAs(copy, jobOn(sender)), /rejects the credentials/)
    await assert.rejects(offerAs(copy), /lacks the backup password/)
    await assert.rejects(offerAs(sender), /does not receive the backups of other\.db/)
    for (const host of ['host1', 'host2', 'host3']) assert.notEqual((await planOn(host)).secret, secret)
    assert.equal(sender.files.settings()?.password, copy.files.settings()?.password)
  })

  it('keeps the containers, the mirror and the backups, also for a later takeover', async () => {
    const mirrorInodes = (): number[] =>
      bench
        .mirrorCopiesOn('host2')
        .flatMap((copy) => fs.globSync(`${copy}/**/kept`).map((path) => fs.statSync(path).ino))
    bench.writeFile('db', '/rows/kept', 'unchanged')
    await bench.untilRound()
    const inodes = mirrorInodes()
    const snapshots = await listAs(bench.contextOf('host1'))
    assert.equal(inodes.length, 1)

    await rotate()
    assert.deepEqual(await listAs(bench.contextOf('host1')), snapshots)
    await bench.untilRoles('host1 host2 armed')
    bench.store('rotated')
    await bench.untilRound()
    assert.deepEqual(mirrorInodes(), inodes)
    assert.deepEqual(bench.starts, [])

    bench.cutPower('host1')
    await bench.untilRoles('host2 host3 unarmed')
    assert.equal(bench.stored, 'rotated rotated')
    await bench.expect('backup now shop')
  })

  it('replaces the keys once for each rotation', async () => {
    const keys = async (): Promise<unknown[]> => {
      const { files } = bench.contextOf('host1')
      const job = jobOn(bench.contextOf('host1'))
      return [(await planOn('host1')).secret, files.settings()?.historyKey, files.uploadSecret(job).secret]
    }
    await rotate(1)
    const first = await keys()
    await rotate(1)
    assert.deepEqual(await keys(), first)
    await rotate(2)
    assert.deepEqual(new Set(await keys()).intersection(new Set(first)), new Set())
  })

  it('waits for a receiver that is down, which then still gets its backups', async () => {
    const copy = copyOfDisk('host1')
    bench.cutPower('host2')
    assert.deepEqual(await rotate(), ['shop: host2 is unreachable'])
    await bench.boot('host2')
    await listAs(bench.contextOf('host1'))
    assert.deepEqual(await rotate(), [])
    await assert.rejects(listAs(copy), /rejects the credentials/)
  })

  for (const operation of ['writeSettings', 'credentials', 'applyPlan', 'applyFailover'])
    it(`continues after an interruption at ${operation}`, async () => {
      const copy = copyOfDisk('host1')
      const { secret } = await planOn('host1')
      let calls = 0
      bench.intercept((request) => (request === `HELPER ${operation}` && calls++ > 0 ? 'lost' : undefined))
      assert.equal((await rotate()).length, 1)
      bench.intercept(() => undefined)
      await bench.pass(30)

      assert.deepEqual(await rotate(), [])
      await bench.untilRoles('host1 host2 armed')
      await listAs(bench.contextOf('host1'))
      await assert.rejects(listAs(copy), /rejects the credentials/)
      assert.notEqual((await planOn('host2')).secret, secret)
      assert.deepEqual(bench.starts, [])
    })
})
