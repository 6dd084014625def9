/** The upkeep of a receiver with the real restic and rest-server, on a small tmpfs. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { text } from 'node:stream/consumers'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { localRepository } from 'rollcall-recovery/host/repositories'
import { startRestServer } from 'rollcall-recovery/restic/rest-server'
import { ResticProgram } from 'rollcall-recovery/restic/restic'
import { usableSpace } from 'rollcall-recovery/system/programs'
import { removalOperations } from 'rollcall-recovery/upkeep/backup-removal'
import { until } from '../../../test/until.ts'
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
  function upload(project: string, bytes: number, { cluster = 'ours' } = {}): Promise<string> {
    const cwd = `${folder}/${project}`
    fs.mkdirSync(`${cwd}/data`, { recursive: true })
    fs.writeFileSync(`${cwd}/data/rows`, randomBytes(bytes))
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
    assert.match(failure, /the disk of host1 is full, or has too little room .* "docker rollcall backup rm"/)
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

    const blog = { Authorization: `Basic ${btoa('blog.db:secret')}` }
    for (let count = 0; count < 300; count++) {
      const body = randomBytes(100)
      const url = `http://127.0.0.1:${site.port}/blog.db/data/${hash('sha256', body)}`
      assert.equal((await fetch(url, { method: 'POST', headers: blog, body })).status, 200)
    }

    // Node refuses to send this header without a chunked body.
    const socket = net.connect(site.port, '127.0.0.1')
    socket.write('GET /shop.db/config HTTP/1.1\r\nHost: host1\r\nTrailer: x\r\nConnection: close\r\n\r\n')
    assert.match(await text(socket), /^HTTP\/1.1 401/)
  })

  it('frees the room of one upload that is larger than the disk', async () => {
    for (const project of ['shop', 'blog']) assert.equal(await upload(project, 100_000), '')
    await site.work()
    let failure: string | undefined
    void upload('shop', 150 * megabyte).then((outcome) => {
      failure = outcome
    })
    await until('the upload has ended', () => site.upkeep.serve().then(() => failure !== undefined), 60_000)
    assert.match(failure!, /the disk of host1 is full/)
    await site.work()
    assert.ok(usableSpace(disk) > 59 * megabyte, `${usableSpace(disk)} bytes`)
    assert.equal(await upload('blog', 100_000), '')
  })

  for (const fileCount of [1, 400])
    it(`deletes a backup on a disk without a free byte, with a ${fileCount > 1 ? 'large' : 'small'} index`, async () => {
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

  it('uses the first room that it frees on such a disk to repack', async () => {
    fs.mkdirSync(`${folder}/shop/data`, { recursive: true })
    fs.writeFileSync(`${folder}/shop/data/kept`, randomBytes(megabyte))
    for (const size of [5, 20, 1]) await upload('shop', size * megabyte)
    const ids = (await site.snapshots('shop')).map(({ id }) => id)
    fillDisk()
    assert.equal(Math.round((await remove(ids.slice(0, 2)))! / megabyte), 25)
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
