/** The counters and identities in the snapshots, and backups that come close to their limits. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { uploadNotices } from 'rollcall-recovery/backups/backup-notices'
import { TaskHistory } from 'rollcall-recovery/tasks/task-history'
import { assertMentions } from '../../test/mentions.ts'
import { listBackups } from '../deploy/src/resources/backups/backup-list.ts'
import { RecoveryHosts } from '../deploy/src/resources/backups/recovery-hosts.ts'
import { ProjectBench, target } from './project-bench.ts'
import type { ServiceEntry } from './project-file.ts'

const minute = 60_000
const db: ServiceEntry = { image: 'db:1', backup: '5m', volumes: ['data:/data'] }

describe('the backups of a project', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  async function backUp(): Promise<Backup> {
    await bench.expect('backup now shop')
    let newest: Backup | undefined
    await bench.run(async (cluster, open) => {
      const recovery = new RecoveryHosts(open(cluster))
      newest = (await listBackups(cluster, recovery, { project: 'shop', record: undefined })).backups[0]
      await recovery.close()
      return 0
    })
    return newest!
  }
  const notices = async () => (await bench.reports()).flatMap(({ notices = [] }) => notices.map(({ text }) => text))

  it('keep the identity of a volume through a rename, a move, a takeover and a restore, but not through its replacement', async () => {
    const idOf = async () => (await backUp()).data?.data?.id
    await bench.apply({ db })
    bench.writeFile('db', '/data/rows', 'saved')
    const id = await idOf()
    assert.match(id ?? '', /^[0-9a-f]{16}$/)
    await bench.expect('move --yes shop db host3')
    await bench.apply({ pg: { ...db, labels: { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': '15m' } } })
    assert.equal(await idOf(), id)
    await bench.pass(10)
    bench.cutPower('host3')
    await bench.pass(200)
    assert.equal(await idOf(), id)
    await bench.expect('restore --yes shop')
    assert.equal(await idOf(), id)
    const directory = bench.pathOf('pg', '/data')
    fs.renameSync(directory, `${directory}.old`)
    fs.mkdirSync(directory)
    assert.notEqual(await idOf(), id)
    assertMentions(await bench.expect('restore --yes shop', 1), '--at')
  })

  it('keep counting after the counter was damaged, and keep their cluster after the registry has lost its key', async () => {
    await bench.apply({ db })
    const { cluster, host = '' } = await backUp()
    fs.writeFileSync(`${bench.contextOf(host).files.directory}/counters/shop.json`, '{"coun')
    await bench.agent.client.kv.delete('rollcall/deploy/backup-settings')
    const second = await backUp()
    assert.deepEqual([second.counter, second.cluster, cluster?.length], [2, cluster, 16])
  })

  it('continue one by one if the common pause is too long for one service, and say so', async () => {
    const web = { ...db, host: 'host2', volumes: ['uploads:/data'], labels: { 'rollcall.backup.max-pause': '1ms' } }
    await bench.apply({ db: { ...db, host: 'host2' }, web })
    await bench.advance(minute)
    const uploads = (await bench.reports()).filter(({ kind }) => kind === 'upload')
    assert.deepEqual(uploads.map(({ service, at }) => [service, at > 0]).sort(), [
      ['db', true],
      ['web', false],
    ])
    assertMentions(await notices(), 'one by one', 'rollcall.backup.max-pause')
  })

  it('warn while a backup takes over half its interval, or its pause nears the limit', async () => {
    await bench.apply({ db })
    await bench.advance(minute)
    bench.restic.intercept = (call) => {
      if (call.startsWith('upload')) bench.time += 3 * minute
    }
    await bench.advance(5 * minute)
    assertMentions(await notices(), '3 minutes', '5m', 'rollcall.backup')
    bench.restic.intercept = () => {}
    await bench.advance(5 * minute)
    assert.deepEqual(await notices(), [])
    const task = { job: { pauseMax: 10_000, interval: minute } }
    const textsFor = (pause: number) =>
      uploadNotices(task as never, { skipped: [], advice: [], pause } as never, 0, '').map(({ text }) => text)
    assert.deepEqual(textsFor(6000), [])
    assertMentions(textsFor(8000), '8.0 s', '10s', 'rollcall.backup.max-pause')
  })

  it('measure how old the newest backup at the target gets', async () => {
    await bench.apply({ db: { ...db, host: 'host2' } })
    await bench.advance(minute)
    bench.restic.intercept = (call) => {
      if (call.startsWith('upload')) bench.time += 3 * minute
    }
    await bench.advance(6 * minute)
    const { epoch, target } = (await bench.reports()).find(({ kind }) => kind === 'upload')!
    const { lossWindow = 0 } = new TaskHistory(bench.contextOf('host2')).stateOf(`upload shop.db ${epoch} ${target}`)
    assert.equal(Math.round(lossWindow / minute), 9)
  })

  it('cancel a hanging upload to a further target if the disk has room for only one copy', async () => {
    await bench.apply({ db: { ...db, host: 'host2' } })
    await bench.expect(`backup target ${target}`)
    bench.writeFile('db', '/data/rows', 'first')
    const hanging = Promise.withResolvers<void>()
    const { upload } = bench.restic
    bench.restic.upload = (repository, request) => {
      if (repository.url !== `${target}/shop.db`) return upload.call(bench.restic, repository, request)
      hanging.resolve()
      return new Promise((_, reject) =>
        request.signal?.addEventListener('abort', () => {
          delete bench.space.host2
          reject(request.signal?.reason)
        }),
      )
    }
    const first = bench.advance(minute)
    await hanging.promise
    await bench.processes.get('host2')!.worker.awaitUploads('shop')
    bench.space.host2 = 0
    bench.writeFile('db', '/data/rows', 'second')
    await Promise.all([first, bench.advance(5 * minute)])
    assertMentions(
      (await bench.reports()).map(({ failure }) => failure),
      'no room for a second copy',
    )
    bench.writeFile('db', '/data/rows', 'damaged')
    await bench.expect('restore --yes shop')
    assert.equal(bench.readFile('db', '/data/rows'), 'second')
  })

  it('are restored without repeating a finished container, and with a service that has crashed', async () => {
    await bench.apply({ db, seed: { ...db, exitStatus: 0 } })
    await bench.expect('backup now shop')
    bench.find('db')!.container.exit(1)
    await bench.expect('restore --yes shop')
    assert.deepEqual([bench.stateOf('db'), bench.find('seed')!.container.starts], ['db:1 running', 1])
  })
})
