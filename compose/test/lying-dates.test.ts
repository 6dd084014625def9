/** A sender can upload junk with any date and any tags. The real backups stay restorable, and `backup ls` marks the junk. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { type SnapshotFacts, tagsOf } from 'rollcall-core/model/backups/snapshots'
import { localRepository, snapshotsIn } from 'rollcall-recovery/host/repositories'
import { ProjectBench } from './project-bench.ts'

const hour = 3_600_000
const day = 24 * hour
const set = { project: 'shop', service: 'db', dataHost: '' }

describe('junk from a sender', function () {
  this.timeout(60_000)
  let bench: ProjectBench
  let real: SnapshotFacts & { id: string }

  beforeEach(async () => {
    bench = new ProjectBench()
    await bench.apply({ db: { image: 'db:1', volumes: ['rows:/rows'], backup: '1d', host: 'host1' } })
    bench.writeFile('db', '/rows/a', 'real')
    await bench.expect('backup now shop')
    const context = bench.contextOf('host2')
    real = (await snapshotsIn(context, localRepository(context, set)))[0]!
    bench.writeFile('db', '/rows/a', 'damaged')
    bench.time += 3 * day
  })
  afterEach(() => bench.close())

  /** Uploads the files of the real backup with other content. */
  async function uploadJunk(changes: Partial<SnapshotFacts>, host = 'host2'): Promise<void> {
    const context = bench.contextOf(host)
    const cwd = bench.rootOf('junk')
    fs.cpSync(`${localRepository(bench.contextOf('host2'), set).url}/data/${real.id}`, cwd, { recursive: true })
    for (const path of fs.globSync('rows/*/a', { cwd })) fs.writeFileSync(`${cwd}/${path}`, 'junk')
    const facts = { ...real, ...changes }
    const repository = localRepository(context, set)
    await context.restic.prepare(repository)
    const paths = fs.readdirSync(cwd)
    await context.restic.upload(repository, {
      ...{ cwd, paths, excluded: [], isLive: false },
      ...{ at: facts.at, host: 'host1', tags: tagsOf(facts) },
    })
  }

  async function restored(at: number): Promise<string | undefined> {
    await bench.expect(`restore shop --yes --at ${timeText(at)}`)
    return bench.readFile('db', '/rows/a')
  }

  const rows = async (): Promise<string[]> => (await bench.expect('backup ls shop')).match(/^db .*/gm) ?? []

  it('does not replace the backup with the same date', async () => {
    await uploadJunk({ counter: 1000, epoch: real.epoch + 1 })
    const [junk, genuine] = await rows()
    assert.match(junk!, /arrived 3 days later$/)
    assert.match(genuine!, /host2$/)
    assert.equal(await restored(real.at), 'real')
  })

  it('does not replace a copy with the same tags, even if the junk is nearer', async () => {
    for (const host of ['host1', 'host2']) await uploadJunk({ revision: 77 }, host)
    const [row, ...others] = await rows()
    assert.deepEqual(others, [])
    assert.match(row!, / 1 +host2 +2 more uploads claim this time$/)
    assert.equal(await restored(real.at), 'real')
  })

  it('does not stand in for a copy that cannot be read', async () => {
    await uploadJunk({}, 'host1')
    fs.rmSync(`${localRepository(bench.contextOf('host2'), set).url}/data/${real.id}/rows`, { recursive: true })
    await bench.type(`restore shop --yes --at ${timeText(real.at)}`).catch(() => {})
    assert.equal(bench.readFile('db', '/rows/a'), 'damaged')
  })

  it('is not the newest backup up to a time before its arrival, unless it is named', async () => {
    await uploadJunk({ counter: 1000, at: real.at + hour })
    assert.equal(await restored(real.at + day), 'real')
    assert.equal(await restored(real.at + hour), 'junk')
  })

  it('does not extend the reach', async () => {
    await uploadJunk({ counter: 1000, at: real.at - 400 * day })
    assert.match(await bench.expect('backup ls shop'), /^shop +3 days /m)
  })
})
