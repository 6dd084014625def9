/** Restores and rollbacks that are interrupted, or that cannot reach all hosts. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { StagedCopy } from 'rollcall-recovery/staging/staged-copy'
import { advisedCommands, offeredTimes } from './advice.ts'
import { put } from './file-site.ts'
import { ProjectBench } from './project-bench.ts'
import type { ProjectFile, ServiceEntry } from './project-file.ts'
import { noWriters } from './staging-site.ts'

const db: ServiceEntry = { image: 'db:1', backup: '1h', volumes: ['data:/data'] }
const web: ServiceEntry = { backup: '1h', volumes: ['uploads:/data'] }
/** host2 receives the backups of db, and host1 those of web. */
const onTwoHosts = { db: { ...db, host: 'host1' }, web: { ...web, host: 'host3' } }
const [restore, rollback] = ['restore --yes shop', 'rollback --yes --with-data shop']

describe('after a fault', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  const rows = (service = 'db') => bench.readFile(service, '/data/rows')
  function write(content: string): void {
    for (const [service, { backup }] of Object.entries(bench.file))
      if (backup) bench.writeFile(service, '/data/rows', content)
  }
  /** Removes the pins after the first deployment. */
  async function prepare(file: ProjectFile): Promise<void> {
    await bench.apply(file)
    await bench.apply(Object.fromEntries(Object.entries(file).map(([name, { host: _, ...rest }]) => [name, rest])))
    write('saved')
    await bench.expect('backup now shop')
  }
  async function migrate(others: ProjectFile = {}): Promise<void> {
    await bench.apply({ ...bench.file, db: { ...db, image: 'db:2' }, ...others })
    write('converted')
  }
  function interrupt(line: string, request = /HELPER swap/): Promise<string> {
    bench.intercept((each) => (request.test(each) ? 'refused' : undefined))
    return bench.expect(line, 1).finally(() => bench.intercept(() => undefined))
  }

  describe('a restore', () => {
    it('stays unfinished while one of its backups is unreachable', async () => {
      await prepare(onTwoHosts)
      write('damaged')
      await interrupt(restore)
      bench.cutPower('host2')
      await bench.type(restore)
      assert.equal(bench.stateOf('db'), 'db:1 stopped')
    })

    it('offers a time that brings back the data of both hosts', async () => {
      await bench.apply(onTwoHosts)
      write('saved')
      for (const service of ['db', 'web']) await bench.expect(`backup now shop ${service}`)
      await bench.expect('compose down --volumes')
      await bench.apply(onTwoHosts)
      await bench.expect('backup now shop')
      const [time] = offeredTimes(await bench.expect(restore, 1))
      await bench.expect(`${restore} --at ${time}`)
      assert.deepEqual([rows(), rows('web')], ['saved', 'saved'])
    })
  })

  describe('a rollback with data', () => {
    it('does not start the old image on converted data while a receiver is down', async () => {
      await prepare(onTwoHosts)
      await migrate()
      bench.cutPower('host2')
      await bench.type(rollback)
      assert.notDeepEqual([rows(), bench.stateOf('db')], ['converted', 'db:1 running'])
    })

    it('starts what it has stopped, although the host of the data was abandoned', async () => {
      await prepare({ db: { ...db, host: 'host2' }, web: { host: 'host3' } })
      await migrate({ web: { image: 'app:2' } })
      await interrupt(rollback)
      bench.cutPower('host2')
      await bench.type('abandon --yes --restore host2')
      for (const line of advisedCommands(await bench.expect(rollback, 1))) await bench.expect(line)
      assert.deepEqual([bench.stateOf('web'), bench.stateOf('db'), rows()], ['app:1 running', 'db:1 running', 'saved'])
    })

    it('leads to the backup of a lost service, not to empty data', async () => {
      await prepare(onTwoHosts)
      await migrate()
      await interrupt(rollback)
      bench.cutPower('host3')
      await bench.type('abandon --yes --restore host3')
      if ((await bench.type(rollback)) !== 0)
        for (const line of advisedCommands(bench.log.join('\n'))) await bench.type(line)
      assert.deepEqual([rows('web'), bench.stateOf('db')], ['saved', 'db:1 running'])
    })

    it('does not advise the up that it undoes', async () => {
      await prepare({ db })
      await migrate()
      for (const line of advisedCommands(await interrupt(rollback, /\/start/))) await bench.type(line)
      assert.equal(bench.stateOf('db'), 'db:1 running')
    })

    it('does not say that a container stays stopped which it starts', async () => {
      await prepare({ db })
      await migrate()
      await interrupt(rollback)
      assert.doesNotMatch(await bench.expect(rollback), /stay stopped/)
    })
  })
})

describe('a kept copy', () => {
  it('loses the setuid bit with its original', async () => {
    const base = fs.mkdtempSync('/var/tmp/kept-copy-')
    try {
      put(base, { 'staging/': '', 'data/file': 'x'.repeat(20_000) })
      const copy = new StagedCopy(`${base}/data`, `${base}/staging`)
      for (const mode of [0o4755, 0o755]) {
        fs.chmodSync(`${base}/data/file`, mode)
        const spareMemory = { bytes: 0 }
        await copy.begin({
          excluded: [],
          hasReliableTimes: true,
          writers: noWriters,
          spareMemory,
          requireRoom: async () => 1e12,
        })
        await copy.finalPass()
        await copy.complete()
      }
      assert.equal(fs.statSync(`${base}/staging/data/file`).mode.toString(8), '100755')
    } finally {
      fs.rmSync(base, { recursive: true })
    }
  })
})
