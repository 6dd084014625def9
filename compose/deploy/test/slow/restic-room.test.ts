/** The upkeep of a receiver with the real restic and rest-server, on a small tmpfs. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { until } from '../../../../test/until.ts'
import type { RecoveryContext } from '../../src/recovery/context.ts'
import { usableSpace } from '../../src/recovery/programs.ts'
import { RecoveryFiles } from '../../src/recovery/recovery-files.ts'
import { localRepository } from '../../src/recovery/repositories.ts'
import { startRestServer } from '../../src/recovery/rest-server.ts'
import { ResticProgram } from '../../src/recovery/restic.ts'
import { removalOperations } from '../../src/recovery/upkeep/backup-removal.ts'
import { createRepository } from '../histories/local-restic.ts'
import { ReceiverSite, setOf } from '../receiver-site.ts'
import { useRealRestic } from './recorded-restic.ts'

const megabyte = 1e6

describe('a receiver with a small disk', function () {
  this.timeout(120_000)
  useRealRestic()
  const restic = new ResticProgram()
  let folder: string
  let disk: string
  let site: ReceiverSite

  before(function () {
    if (process.getuid?.() !== 0 || spawnSync('unshare', ['-m', 'true']).status !== 0) this.skip()
  })
  beforeEach(async () => {
    folder = fs.mkdtempSync(`${tmpdir()}/restic-room-`)
    const files = new RecoveryFiles(folder)
    disk = files.repositories
    fs.mkdirSync(disk, { recursive: true })
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${64 * megabyte}`, 'tmpfs', disk])
    let port = 0
    const context: Partial<RecoveryContext> = {
      ...{ host: 'host1', address: '127.0.0.1', files, restic, usableSpace },
      ...{ now: Date.now, clock: () => performance.now(), log: () => {} },
      async startRestServer(settings) {
        const server = await startRestServer({ ...settings, port })
        port = server.port
        site.port = port
        return server
      },
    }
    site = new ReceiverSite(context as RecoveryContext)
    for (const project of ['shop', 'blog']) createRepository(site.pathOf(project), 'password')
    await site.start(['shop', 'blog'])
  })
  afterEach(async () => {
    await site.reload([])
    execFileSync('umount', [disk])
    fs.rmSync(folder, { recursive: true })
  })

  /** Replaces one file of the project's data with random bytes. */
  function upload(project: string, bytes: number, { file = 'rows', cluster = 'ours' } = {}): Promise<string> {
    const cwd = `${folder}/${project}`
    fs.mkdirSync(`${cwd}/data`, { recursive: true })
    fs.writeFileSync(`${cwd}/data/${file}`, randomBytes(bytes))
    return site.upload(project, { cwd, cluster })
  }
  const repositoryOf = (project: string) => localRepository(site.context, setOf(project))
  const fillDisk = () =>
    assert.throws(() => fs.writeFileSync(`${disk}/filler`, Buffer.alloc(64 * megabyte)), { code: 'ENOSPC' })
  const remove = (ids: string[]) =>
    removalOperations(site.context).removeSnapshots({ kind: 'local' }, setOf('shop'), ids)

  it('takes more backups than fit, by deleting the dense backups', async () => {
    for (let count = 0; count < 14; count++) {
      assert.equal(await upload('shop', 5 * megabyte), '')
      await site.work()
    }
    assert.deepEqual(site.noticeKinds('shop'), ['thinned'])
    assert.equal(site.report('shop')!.failure, '')
    await restic.verify(repositoryOf('shop'))
  })

  it('refuses a flood with status 507 while the other project continues', async () => {
    assert.equal(await upload('blog', 100_000), '')
    let failure = ''
    for (let count = 0; count < 20 && failure === ''; count++) {
      failure = await upload('shop', 4 * megabyte, { cluster: 'another' })
      await site.work()
    }
    assert.match(failure, /the disk of host1 is full/)
    assert.deepEqual(site.noticeKinds('shop'), ['full'])
    assert.equal(await upload('blog', 100_000), '')

    const headers = { Authorization: `Basic ${btoa('shop.db:secret')}` }
    const request = (method: string, path: string) =>
      fetch(`http://127.0.0.1:${site.port}/${path}`, { method, headers })
    assert.equal((await request('GET', 'shop.db/config')).status, 200)
    for (const path of [
      'shop.db/other/?create=true',
      '%73hop.db/other/?create=true',
      'blog.db/%2e%2e%2fshop.db/?create=true',
    ])
      assert.ok((await request('POST', path)).status >= 400, path)
    assert.ok(!fs.existsSync(`${site.pathOf('shop')}/other`))
  })

  it('frees the room of one upload that is larger than the disk', async () => {
    for (const project of ['shop', 'blog']) assert.equal(await upload(project, 100_000), '')
    await site.work()
    let failure: string | undefined
    void upload('shop', 150 * megabyte).then((text) => {
      failure = text
    })
    await until('the upload has ended', () => site.upkeep.serve().then(() => failure !== undefined), 60_000)
    assert.match(failure!, /the disk of host1 is full/)
    await site.work()
    assert.ok(usableSpace(disk) > 55 * megabyte, `${usableSpace(disk)} bytes`)
    assert.equal(await upload('blog', 100_000), '')
  })

  for (const fileCount of [1, 400])
    it(`deletes a backup of ${fileCount} files on a disk without a free byte`, async () => {
      fs.mkdirSync(`${folder}/shop/data`, { recursive: true })
      for (let count = 1; count < fileCount; count++) fs.writeFileSync(`${folder}/shop/data/${count}`, randomBytes(100))
      for (let count = 0; count < 3; count++) await upload('shop', 10 * megabyte)
      const [first, ...others] = await site.snapshots('shop')
      fillDisk()
      assert.equal(fs.statfsSync(disk).bavail, 0)
      assert.ok((await remove([others.shift()!.id]))! > 9 * megabyte)
      assert.deepEqual(await site.snapshots('shop'), [first, ...others])
      await restic.verify(repositoryOf('shop'))
    })

  it('notices data that the index lists twice', async () => {
    await upload('shop', 100_000)
    assert.equal(await restic.hasDuplicates(repositoryOf('shop')), false)
    const parts = ['index', 'snapshots'].map((name) => ({
      path: `${site.pathOf('shop')}/${name}`,
      saved: `${folder}/${name}`,
    }))
    for (const { path, saved } of parts) {
      fs.cpSync(path, saved, { recursive: true })
      for (const name of fs.readdirSync(path)) fs.rmSync(`${path}/${name}`)
    }
    assert.equal(await site.upload('shop', { cwd: `${folder}/shop` }), '')
    for (const { path, saved } of parts) fs.cpSync(saved, path, { recursive: true })
    assert.equal(await restic.hasDuplicates(repositoryOf('shop')), true)
  })
})
