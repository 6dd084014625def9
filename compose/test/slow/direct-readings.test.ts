/** The real restic with data whose content changes without a new stamp. A write through mmap to a dirty page stands for a slow write. */
import assert from 'node:assert/strict'
import { type ChildProcessByStdio, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import { type Repository, ResticProgram } from 'rollcall-recovery/restic/restic'
import type { StagedSource } from 'rollcall-recovery/staging/staging'
import { DirectReadings } from 'rollcall-recovery/tasks/direct-readings'
import { TaskHistory } from 'rollcall-recovery/tasks/task-history'
import { put } from '../file-site.ts'
import { StagingSite } from '../staging-site.ts'

const hour = 3_600_000
const task = { repositoryKey: 'shop.db host2', interval: hour }

describe('restic with a write that leaves the stamp alone', function () {
  this.timeout(120_000)
  const restic = new ResticProgram()
  const { PATH } = process.env
  const { now } = Date
  let site: StagingSite
  let repository: Repository
  let writer: ChildProcessByStdio<Writable, Readable, null>

  before(() => {
    const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
    process.env.PATH = `${execFileSync(script, { encoding: 'utf8' }).trim()}:${PATH}`
  })
  after(() => {
    process.env.PATH = PATH
  })
  beforeEach(async () => {
    // On a tmpfs, a flush does not protect the pages, so only the first write through mmap changes the ctime.
    site = new StagingSite(fs.mkdtempSync('/dev/shm/direct-readings-'))
    put(site.root, { 'srv/data/table': 'none', 'srv/data/photo': 'photo' })
    fs.utimesSync(`${site.root}/srv/data/photo`, 1e9, 1e9)
    repository = { title: 'host2', url: `${site.root}/repository`, password: 'password' }
    await restic.prepare(repository)
    const program =
      'import mmap,os,sys\nm=mmap.mmap(os.open(sys.argv[1],os.O_RDWR),0)\nfor line in sys.stdin:\n m[:4]=line.encode()[:4]; print(flush=True)'
    writer = spawn('python3', ['-c', program, `${site.root}/srv/data/table`], { stdio: ['pipe', 'pipe', 'inherit'] })
  })
  afterEach(() => {
    Date.now = now
    writer.kill()
    fs.rmSync(site.root, { recursive: true })
  })

  async function write(text: string): Promise<void> {
    writer.stdin.write(`${text}\n`)
    await once(writer.stdout, 'data')
  }

  async function writeWithoutStamp(text: string): Promise<void> {
    const ctime = (): bigint => fs.statSync(`${site.root}/srv/data/table`, { bigint: true }).ctimeNs
    const before = ctime()
    await write(text)
    assert.equal(ctime(), before)
  }

  /** @returns the table in the snapshot, and the number of files that restic has skipped */
  async function backUp(
    mode: StagedSource['mode'],
    { isOldRelease = false, beforeRestic = async (): Promise<void> => {} } = {},
  ): Promise<{ table: string; skipped: number }> {
    const source = site.source('data', '/srv/data', mode)
    if (mode === 'linked') source.item.mode = 'write-once'
    const known = (await restic.list(repository)).map(({ id }) => id)
    const backup = await site.stage([source])
    const view = backup.view('shop.db', [source], {})
    const upload = async (options: object): Promise<void> => {
      await beforeRestic()
      await restic.upload(repository, { ...view, ...options, at: now(), host: 'host1', tags: [] })
    }
    // Each backup loads the history, as after a restart.
    const readings = new DirectReadings(site.context, new TaskHistory(site.context))
    await (isOldRelease ? upload({}) : readings.around(task, view.direct, upload))
    await backup.release()
    const [snapshot] = (await restic.list(repository)).filter(({ id }) => !known.includes(id))
    const { id, summary } = snapshot as unknown as { id: string; summary: { files_unmodified: number } }
    return { table: await restic.read(repository, id, 'data/data/table'), skipped: summary.files_unmodified }
  }

  for (const mode of ['live', 'linked'] as const) {
    it(`reads a ${mode} file again that was written during the previous upload, and no other file`, async () => {
      const table = `${site.root}/srv/data/table`
      await backUp(mode, { beforeRestic: () => write('half') })
      await writeWithoutStamp('full')
      const { mtimeNs } = fs.statSync(table, { bigint: true })
      assert.deepEqual(await backUp(mode), { table: 'full', skipped: 1 })
      assert.equal(fs.statSync(table, { bigint: true }).mtimeNs, mtimeNs)
    })

    it(`reads all ${mode} files once a day`, async () => {
      await write('half')
      Date.now = () => now() + 60_000
      await backUp(mode)
      await writeWithoutStamp('full')
      site.context.now = () => now() + 22 * hour
      assert.equal((await backUp(mode)).skipped, 2)
      site.context.now = () => now() + 23.5 * hour
      assert.deepEqual(await backUp(mode), { table: 'full', skipped: 0 })
      assert.equal((await backUp(mode)).skipped, 2)
    })

    it(`inherits no ${mode} file from a snapshot of release 0.9.0`, async () => {
      await write('half')
      await backUp(mode, { isOldRelease: true })
      await writeWithoutStamp('full')
      assert.equal((await backUp(mode, { isOldRelease: true })).table, 'half')
      await site.restart()
      assert.equal((await backUp(mode)).table, 'full')
    })
  }

  it('inherits no file from a kept copy of release 0.9.0, or from its snapshot', async () => {
    const job = { project: 'shop', service: 'db', dataHost: '', epoch: 1, interval: hour, pauseMax: 1 }
    site.context.files.savePlan('shop', { jobs: [job], received: [] } as never)
    await write('half')
    await backUp('frozen', { isOldRelease: true })
    await writeWithoutStamp('full')
    assert.equal(site.copies().length, 1)
    await site.restart()
    assert.deepEqual(site.copies(), [])
    assert.deepEqual(await backUp('frozen'), { table: 'full', skipped: 0 })
  })
})
