/** The real restic uploads data that changes, or is taken away, during the upload. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { uploadView } from 'rollcall-recovery/backups/view-upload'
import { type Repository, ResticProgram } from 'rollcall-recovery/restic/restic'
import type { StagedBackup, StagedSource } from 'rollcall-recovery/staging/staging'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { put, read } from '../file-site.ts'
import { LoopDisk } from '../mirrors/loop-disk.ts'
import { addOrder, readOrders } from '../sqlite-files.ts'
import { StagingSite } from '../staging-site.ts'

describe('the upload of a backup', function () {
  this.timeout(600_000)
  const { PATH } = process.env
  let tools: string
  let site: StagingSite
  let data: string
  let repository: Repository
  let traces: string[]
  const restic = new ResticProgram({ onCrash: (trace) => traces.push(trace) })

  before(() => {
    const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
    tools = execFileSync(script, { encoding: 'utf8' }).trim()
  })
  beforeEach(async () => {
    site = new StagingSite(fs.mkdtempSync(`${tmpdir()}/uploads-`))
    process.env.PATH = `${site.root}/bin:${tools}:${PATH}`
    data = `${site.root}/srv/data`
    traces = []
    put(data, { photo: 'photo' })
    repository = { title: 'host2', url: `${site.root}/repository`, password: 'password' }
    await restic.prepare(repository)
  })
  afterEach(() => {
    process.env.PATH = PATH
    fs.rmSync(site.root, { recursive: true })
  })

  function upload(backup: StagedBackup, sources: StagedSource[]): Promise<void> {
    const view = backup.view('shop.db', sources, { note: 'note' })
    return uploadView(restic, repository, { ...view, at: Date.now(), host: 'host1', tags: [] })
  }
  async function downloadLatest(): Promise<string> {
    const target = fs.mkdtempSync(`${site.root}/restored-`)
    await restic.download(repository, 'latest', 'data', target)
    return `${target}/data`
  }

  for (const journalMode of ['wal', 'delete'])
    for (const place of ['a directory', 'a mount point'])
      it(`has an intact SQLite database in the mode ${journalMode} from write-once data in ${place}`, async () => {
        const program = join(import.meta.dirname, 'sqlite-application.ts')
        const application = spawn(process.execPath, [program, data, journalMode], { stdio: 'inherit' })
        const exit = once(application, 'exit')
        const isStopped = () => /\) T /.test(fs.readFileSync(`/proc/${application.pid}/stat`, 'utf8'))
        const nextOrder = () => fs.readdirSync(data).filter((name) => /^\d+$/.test(name)).length
        let frozenOrders: string[] | undefined
        site.freeze = async (work) => {
          application.kill('SIGSTOP')
          await until('the application has stopped', isStopped)
          frozenOrders = readOrders(`${data}/state/index`)
          await work(new AbortController().signal).finally(() => application.kill('SIGCONT'))
          return 0
        }
        try {
          await until('the application takes orders', () => nextOrder() > 2)
          for (let count = 0; count < 3; count++) {
            const source = site.source('data', '/srv/data', 'linked')
            if (place === 'a mount point') source.item.place.mountPoint = '/srv/data'
            const backup = await site.stage([source], { hasWriter: true })
            const staged = nextOrder()
            await until('the database has changed', () => nextOrder() > staged + 1)
            await upload(backup, [source])
            await backup.release()
            const restored = await downloadLatest()
            const orders = readOrders(`${restored}/state/index`)
            assert.deepEqual(orders, frozenOrders)
            assert.ok(orders.every((order) => fs.existsSync(`${restored}/${order}`)))
          }
        } finally {
          application.kill('SIGKILL')
          await exit
        }
      })

  it('has the copy of a database although the data and the files of Rollcall are on different disks', async function () {
    if (process.getuid?.() !== 0) this.skip()
    const disk = `${site.root}/var`
    fs.mkdirSync(disk, { recursive: true })
    const loopDisk = new LoopDisk(`${site.root}/image`, disk, 'ext4')
    try {
      const source = site.source('data', '/srv/data', 'linked')
      addOrder(`${data}/index`, 'before')
      const backup = await site.stage([source], { hasWriter: true })
      addOrder(`${data}/index`, 'after')
      await upload(backup, [source])
      await backup.release()
      assert.deepEqual(backup.noticesOf(source), [])
      assert.deepEqual(readOrders(`${await downloadLatest()}/index`), ['before'])
    } finally {
      await loopDisk.unmount()
    }
  })

  describe('of data that is taken away', () => {
    /** Runs the commands before each of the first uploads, in place of restic. `$restic` is the real program. */
    function intercept(commands: string, count = 1): void {
      const counter = `${site.root}/uploads`
      const script = `#!/bin/bash
restic=${tools}/restic
if [[ " $* " == *' backup '* ]] && echo >>${counter} && (($(wc -l <${counter}) <= ${count})); then
  ${commands}
fi
exec $restic "$@"`
      put(site.root, { 'bin/restic': script })
      fs.chmodSync(`${site.root}/bin/restic`, 0o755)
    }
    /** restic has checked its paths when it writes its lock, and then loads the index from a pipe. */
    const duringStart = (commands: string, afterwards = ''): string => `index=${repository.url}/index
  mkdir -p $index; pipe=$(ls $index/* | head -1); mv $pipe ${site.root}/index; mkfifo $pipe
  $restic "$@" & exec 3>$pipe
  ${commands}; mv ${site.root}/index $pipe; exec 3>&-
  wait $!; status=$?; ${afterwards}
  exit $status`
    const stage = async (mode: StagedSource['mode']) => {
      const sources = [site.source('data', '/srv/data', mode)]
      const backup = await site.stage(sources)
      backup.view('shop.db', sources, { note: 'note' })
      return () => upload(backup, sources)
    }

    it('fails with the cause, and saves no snapshot, if the original is gone before the start', async () => {
      const start = await stage('live')
      put(site.root, { 'srv/data': null })
      await assert.rejects(start(), matchSnapshot)
      assert.deepEqual(await restic.list(repository), [])
    })

    it('fails if a restore replaces the original during the upload', async () => {
      const start = await stage('live')
      intercept(`mv ${data} ${data}.old; mkdir ${data}`)
      await assert.rejects(start(), mentioning('/srv/data', 'removed or replaced'))
    })

    it('names the cause, and logs the trace, if restic crashes because the copy has vanished', async () => {
      const start = await stage('frozen')
      await start()
      intercept(duringStart(`rm -r ${site.copies()[0]}`))
      await assert.rejects(start(), mentioning('/srv/data', 'removed or replaced'))
      assertMentions(traces, 'panic', 'nodeFromFileInfo', 'saveTree')
    })

    for (const crashCount of [2, 3])
      it(`${crashCount < 3 ? 'succeeds' : 'fails'} after ${crashCount} crashes of restic`, async () => {
        const start = await stage('frozen')
        await start()
        const view = `${site.context.files.directory}/staging/shop.db`
        intercept(duringStart(`mv ${view}/data ${view}/away`, `mv ${view}/away ${view}/data`), crashCount)
        if (crashCount < 3) await start()
        else await assert.rejects(start(), matchSnapshot)
        assert.equal(traces.length, crashCount)
        assert.equal((await restic.list(repository)).length, crashCount < 3 ? 2 : 1)
        assert.deepEqual(read(await downloadLatest()), { photo: 'photo' })
      })
  })
})
