/** `docker rollcall backup rm`. `slow/restic-room.test.ts` runs the host's side on a full disk. */
import assert from 'node:assert/strict'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { type Snapshot, type SnapshotFacts, tagsOf } from 'rollcall-core/model/backups/snapshots'
import { localRepository, repositoryAt, snapshotsIn } from 'rollcall-recovery/host/repositories'
import { lockIdleRepository } from 'rollcall-recovery/upkeep/repository-lock'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { removeBackups } from '../deploy/src/cli/commands/backups/backup-remove.ts'
import { RecoveryHosts } from '../deploy/src/resources/backups/recovery-hosts.ts'
import { ProjectBench, target } from './project-bench.ts'

const minute = 60_000
const set = { project: 'shop', service: 'db', dataHost: '' }

describe('backup rm', () => {
  let bench: ProjectBench
  /** Of the three backups. */
  let times: [string, string, string]

  beforeEach(async () => {
    bench = new ProjectBench()
    bench.time = Date.UTC(2030, 0, 1, 12)
    bench.restic.addedBytes = () => 1e9
    bench.clockErrors.host1 = 20_000
    await bench.apply({ db: { image: 'db:1', volumes: ['rows:/rows'], backup: '1d', host: 'host2' } })
    await bench.expect(`backup target ${target}`)
    for (let count = 0; count < 3; count++) {
      await bench.expect('backup now shop')
      bench.time += minute
    }
    times = (await timesAt('host1')) as typeof times
  })
  afterEach(() => bench.close())

  async function snapshotsAt(place: string): Promise<Snapshot[]> {
    const context = bench.contextOf('host1')
    const source = place === target ? ({ kind: 'target', url: target } as const) : ({ kind: 'local' } as const)
    return (await snapshotsIn(context, repositoryAt(context, source, set))).sort((one, other) => one.at - other.at)
  }
  const timesAt = async (place: string) => (await snapshotsAt(place)).map(({ at }) => timeText(at))

  async function remove(args: string, status = 0): Promise<string> {
    const actual = await bench.runCommand((_cluster, words, resources) => {
      const recovery = new RecoveryHosts(resources!)
      return removeBackups(resources!, recovery, words).finally(() => recovery.close())
    }, args.split(' '))
    assert.equal(actual, status, bench.log.join('\n'))
    return bench.log.join('\n')
  }

  async function uploadJunk(model: Snapshot, changes: Partial<SnapshotFacts>): Promise<void> {
    const tags = tagsOf({ ...model, ...changes })
    const upload = { cwd: '', paths: [], excluded: [], isLive: false, at: model.at, host: 'host2', tags }
    await bench.restic.upload(localRepository(bench.contextOf('host1'), set), upload)
  }

  it('deletes one backup everywhere, also without a recovery process, and reports the room', async () => {
    bench.killProcess('host1')
    matchSnapshot((await remove(`shop --at ${times[1]} --yes`)).replaceAll(/ +/g, ' '))
    assert.deepEqual(await timesAt('host1'), [times[0], times[2]])
    assert.deepEqual(await timesAt(target), [times[0], times[2]])
  })

  it('deletes nothing without a confirmation, or in a dry run', async () => {
    assertMentions(await remove(`shop --before ${times[2]}`, 1), '--yes')
    assertMentions(await remove(`shop --before ${times[2]} --dry-run`), times[0], times[1])
    assert.deepEqual(await timesAt('host1'), times)
  })

  it('keeps the backups at the ends of a range, although they have arrived later', async () => {
    await remove(`shop db --after ${times[0]} --before ${times[2]} --from host1 --yes`)
    assert.deepEqual(await timesAt('host1'), [times[0], times[2]])
    assert.deepEqual(await timesAt(target), times)
  })

  it('deletes junk without the real backups of the same date', async () => {
    const real = await snapshotsAt('host1')
    await uploadJunk(real[0]!, {})
    await uploadJunk(real[2]!, { counter: 1000 })
    await remove(`shop --after ${times[2]} --yes`)
    assert.deepEqual(await snapshotsAt('host1'), real)
  })

  it('warns before it deletes the newest or the last backup, and the empty repository is no problem', async () => {
    await bench.advance(10 * minute)
    assertMentions(await remove(`shop --at ${times[2]} --dry-run`), 'newest backup of db')
    assertMentions(await remove('shop --after 2029-01-01 --yes --allow-data-loss'), 'last backup of db')
    bench.killProcess('host2')
    await bench.advance(25 * 60 * minute)
    assert.deepEqual(
      bench.processes
        .get('host1')!
        .worker.reports()
        .map(({ failure }) => failure),
      [''],
    )
  })

  it('does not let --yes alone delete the last backup', async () => {
    await bench.advance(10 * minute)
    matchSnapshot((await remove('shop --before 1min --yes', 1)).split('\n').at(-1))
    assert.deepEqual(await timesAt('host1'), times)
  })

  it('refuses an age that could mean minutes or months', async () => {
    for (const option of ['--before 1m', '--before 1M', '--after 6m', '--at 6m'])
      await assert.rejects(remove(`shop ${option} --yes`), mentioning('minutes or months'))
    assert.deepEqual(await timesAt('host1'), times)
  })

  it('leaves the backups of other clusters and append-only targets alone', async () => {
    await uploadJunk((await snapshotsAt('host1'))[0]!, { cluster: 'another' })
    await bench.expect(`backup target --append-only ${target}`)
    assertMentions(await remove(`shop --at ${times[0]} --yes`), 'another cluster', `${target}, which is append-only`)
    assert.equal((await snapshotsAt('host1'))[0]!.cluster, 'another')
    assert.equal((await snapshotsAt('host1')).length, 3)
    assert.deepEqual(await timesAt(target), times)
  })

  it('frees no room in a repository that has duplicates and fails its verification', async () => {
    bench.restic.withDuplicates.add('shop.db')
    bench.restic.intercept = (call) => call === 'verify host1' && Promise.reject(new Error('a pack is damaged'))
    assertMentions(await remove(`shop --at ${times[0]} --from host1 --yes`, 1), 'a pack is damaged', 'not freed')
    assert.ok(!bench.restic.calls.includes('prune host1'))
  })

  it('explains bad arguments', async () => {
    const lines = [
      'shop',
      'shop --before soon',
      'shop --after 1h --before 2h',
      'shop --before 1h --from host9',
      'shop web --before 1h',
      'shop --before 2030-01-01',
      'shop --before 6m',
    ]
    for (const line of lines) matchSnapshot(await remove(line, 1).catch((error) => error.message))
    assert.deepEqual(await timesAt('host1'), times)
  })

  it('cannot delete under a restore, which holds the repository until it ends', async () => {
    const { files } = bench.contextOf('host1')
    const isLocked: boolean[] = []
    bench.restic.intercept = async (call) => {
      if (!call.startsWith('download')) return
      const lock = await lockIdleRepository(files, set)
      isLocked.push(lock === undefined)
      lock?.release()
    }
    await bench.expect('restore shop --yes')
    assert.deepEqual(isLocked, [true])
    const lock = await lockIdleRepository(files, set)
    assert.ok(lock)
    lock.release()
  })
})
