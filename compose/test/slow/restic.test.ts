/** The real restic and rest-server on loopback. Confirms the behaviour that `restic-double.ts` stands for. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type RestServer, startRestServer } from 'rollcall-recovery/restic/rest-server'
import { type Repository, ResticProgram, type Upload } from 'rollcall-recovery/restic/restic'
import { put, read } from '../file-site.ts'

const hour = 3_600_000

describe('restic', function () {
  this.timeout(120_000)
  const restic = new ResticProgram()
  const { PATH } = process.env
  let folder: string
  let server: RestServer

  const users = { 'shop.db': `{SHA}${hash('sha1', 'secret', 'base64')}` }
  const serve = async (isFull = false) => {
    server = await startRestServer({ directory: `${folder}/backups`, address: '127.0.0.1', port: 0, users, isFull })
  }
  const remote = (name = 'shop.db', secret = 'secret'): Repository => ({
    ...{ title: 'host2', url: `rest:http://127.0.0.1:${server.port}/${name}/`, password: 'password' },
    environment: { RESTIC_REST_USERNAME: 'shop.db', RESTIC_REST_PASSWORD: secret },
  })
  const local = (): Repository => ({ title: 'host2', url: `${folder}/backups/shop.db`, password: 'password' })
  const upload = (changes: Partial<Upload> = {}) =>
    restic.upload(remote(), {
      ...{ cwd: `${folder}/staging`, paths: ['data/_data'], excluded: [], isLive: false },
      ...{ at: Date.now(), host: 'host1', tags: ['rollcall=1'], ...changes },
    })
  const snapshotFiles = () => fs.readdirSync(`${folder}/backups/shop.db/snapshots`)
  async function newest(): Promise<unknown> {
    const target = fs.mkdtempSync(`${folder}/restored-`)
    await restic.download(remote(), (await restic.list(remote())).at(-1)!.id, 'data', target)
    return read(`${target}/_data`)
  }

  before(async function () {
    this.timeout(600_000)
    const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
    process.env.PATH = `${execFileSync(script, { encoding: 'utf8' }).trim()}:${PATH}`
    folder = fs.mkdtempSync(`${tmpdir()}/restic-`)
    put(`${folder}/staging/data/_data`, { rows: 'one' })
    fs.mkdirSync(`${folder}/backups`)
    await serve()
  })
  after(async () => {
    process.env.PATH = PATH
    await server.stop()
    fs.rmSync(folder, { recursive: true })
  })

  it('names the credentials if ssh ends before restic has passed on its message', async () => {
    const repository = { ...local(), url: 'sftp:127.0.0.1:/backups', options: ['--option=sftp.command=head -c 1'] }
    await assert.rejects(restic.prepare(repository), /rejects the credentials/)
  })

  it('creates a repository, and sees a write that keeps the size and the time of a file', async () => {
    assert.deepEqual(await restic.list(remote()), [])
    await restic.prune(local(), [])
    assert.deepEqual([await restic.isMissing(remote()), await restic.isMissing(remote('shop.db', 'x'))], [true, false])
    const id = await restic.prepare(remote())
    assert.match(id, /^[0-9a-f]{64}$/)
    assert.deepEqual([await restic.prepare(remote()), await restic.isMissing(remote())], [id, false])
    const file = `${folder}/staging/data/_data/rows`
    for (const [content, age] of [['one', 2 * hour] as const, ['two', hour] as const]) {
      fs.writeFileSync(file, content)
      fs.utimesSync(file, 1, 1)
      await upload({ at: Date.now() - age })
    }
    assert.deepEqual(await newest(), { rows: 'two' })
    for (const { time, summary } of await restic.list(remote()))
      assert.ok(Date.parse(summary!.backup_end) - Date.parse(time) >= hour)
  })

  it('lets a sender neither delete its backups nor reach another repository', async () => {
    const headers = { Authorization: `Basic ${btoa('shop.db:secret')}` }
    const url = `http://127.0.0.1:${server.port}/shop.db/snapshots/${snapshotFiles()[0]}`
    assert.deepEqual([(await fetch(url, { method: 'DELETE', headers })).status, snapshotFiles().length], [403, 2])
    for (const repository of [remote('blog.db'), remote('shop.db', 'former')])
      await assert.rejects(restic.prepare(repository), /host2 rejects the credentials/)
  })

  it('names a wrong password', () =>
    assert.rejects(
      restic.prepare({ ...remote(), password: 'other' }),
      /password does not open the repository on host2/,
    ))

  it('names a full disk, and creates no snapshot', async () => {
    await server.stop()
    await serve(true)
    await assert.rejects(upload(), /the disk of host2 is full/)
    await server.stop()
    await serve()
    assert.equal(snapshotFiles().length, 2)
  })

  it('deletes only the given snapshots', async () => {
    const noon = Date.UTC(2020, 0, 1, 12)
    for (const at of [noon - hour, noon, noon + hour])
      await upload({ at, host: 'host3', tags: ['rollcall=1', 'epoch=5'] })
    await upload()
    const times = async () => (await restic.list(local())).map(({ time }) => Date.parse(time))
    const before = await times()
    await restic.verify(local())
    await restic.prune(local(), [])
    assert.deepEqual(await times(), before)
    await restic.prune(local(), [(await restic.list(local()))[1]!.id, 'f'.repeat(64)])
    assert.deepEqual([before.length, await times()], [6, before.filter((at) => at !== noon)])
  })

  it('copies snapshots from rest-server once, into a repository that divides files as its model does', async () => {
    const copy = { ...local(), url: `${folder}/backups/copy` }
    const polynomialOf = ({ url, password }: Repository) => {
      const env = { PATH: process.env.PATH, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: password }
      return JSON.parse(`${execFileSync('restic', ['cat', 'config', '--no-cache', '-q'], { env })}`).chunker_polynomial
    }
    assert.match(await restic.prepare(copy, remote()), /^[0-9a-f]{64}$/)
    const ids = (await restic.list(remote())).slice(0, 2).map(({ id }) => id)
    await restic.copy(copy, remote(), ids.slice(0, 1))
    await restic.copy(copy, remote(), ids)
    assert.deepEqual(
      (await restic.list(copy)).map(({ original }) => original),
      ids,
    )
    await restic.verify(copy)

    await server.setUsers({ ...users, 'blog.db': users['shop.db'] })
    const environment = { RESTIC_REST_USERNAME: 'blog.db', RESTIC_REST_PASSWORD: 'secret' }
    await restic.prepare({ ...remote('blog.db'), environment }, copy)
    assert.equal(polynomialOf({ ...local(), url: `${folder}/backups/blog.db` }), polynomialOf(local()))
  })

  it('finds a damaged pack in a verification and in a download', async () => {
    const data = `${folder}/backups/shop.db/data`
    const packs = () => fs.readdirSync(data, { recursive: true, encoding: 'utf8' }).filter((name) => name.length > 60)
    const before = packs()
    fs.writeFileSync(`${folder}/staging/data/_data/large`, randomBytes(100_000))
    await upload()
    const pack = packs().find((name) => !before.includes(name) && fs.statSync(`${data}/${name}`).size > 100_000)
    fs.chmodSync(`${data}/${pack}`, 0o600)
    fs.writeFileSync(`${data}/${pack}`, fs.readFileSync(`${data}/${pack}`).fill(0, 100, 200))
    await assert.rejects(restic.verify(local()), /restic failed with the repository on host2: .*pack/)
    await assert.rejects(newest(), /ciphertext verification failed/)
  })
})
