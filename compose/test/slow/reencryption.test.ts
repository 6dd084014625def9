/** A receiver gives a repository a new password, with the real restic and rest-server over loopback. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { buffer } from 'node:stream/consumers'
import { snapshotFileOf, snapshotIdsIn } from 'rollcall-recovery/histories/history-offer'
import { reencryptionOperations } from 'rollcall-recovery/histories/reencryption'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { htpasswdHash, RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { findTargetPasswords, indexName, localRepository } from 'rollcall-recovery/host/repositories'
import { startRestServer } from 'rollcall-recovery/restic/rest-server'
import { type Repository, ResticProgram } from 'rollcall-recovery/restic/restic'
import { createRepository } from '../histories/local-restic.ts'
import { useRealRestic } from './recorded-restic.ts'

const day = 86_400_000
const set = { project: 'shop', service: 'db', dataHost: '' }
const arrivals = [2, 1].map((days) => Math.floor(Date.now() / 1000) * 1000 - days * day)

describe('a new password with the real restic', function () {
  this.timeout(300_000)
  let folder: string
  let restic: ResticProgram
  let context: RecoveryContext
  let repository: Repository

  async function upload(destination: Repository, content: string, at: number): Promise<void> {
    const before = snapshotIdsIn(repository)
    fs.writeFileSync(`${folder}/rows`, content)
    await restic.upload(destination, {
      cwd: folder,
      paths: ['rows'],
      excluded: [],
      isLive: false,
      at,
      host: 'sender',
      tags: [],
    })
    const id = snapshotIdsIn(repository).find((each) => !before.includes(each))!
    fs.utimesSync(snapshotFileOf(repository, id), at / 1000, at / 1000)
  }
  const reencrypt = (): Promise<string> => reencryptionOperations(context).reencrypt(set)
  /** By the time of the arrival. */
  async function contents(): Promise<Record<number, string>> {
    const entries = snapshotIdsIn(repository).map(async (id) => [
      fs.statSync(snapshotFileOf(repository, id)).mtimeMs,
      await restic.read({ ...repository, earlierPasswords: [] }, id, 'rows'),
    ])
    return Object.fromEntries(await Promise.all(entries))
  }
  const masterKeyWith = (password: string): string =>
    execFileSync('restic', ['--no-cache', '--no-lock', '--repo', repository.url, 'cat', 'masterkey'], {
      env: { ...process.env, RESTIC_PASSWORD: password },
      encoding: 'utf8',
    })

  useRealRestic()
  beforeEach(async () => {
    folder = fs.mkdtempSync(`${tmpdir()}/reencryption-`)
    restic = new ResticProgram()
    const files = new RecoveryFiles(folder)
    files.saveSettings({ version: 1, password: 'new', earlierPasswords: ['second', 'first'], targets: [] })
    context = {
      host: 'host2',
      files,
      restic,
      now: Date.now,
      usableSpace: () => 1e12,
      log() {},
    } as unknown as RecoveryContext
    repository = localRepository(context, set)
    createRepository(repository.url, 'first')
    await upload(repository, 'older', arrivals[0]!)
  })
  afterEach(() => fs.rmSync(folder, { recursive: true }))

  it('changes the master key, and keeps a backup that arrives during the copy', async () => {
    const users = { 'shop.db': htpasswdHash('secret') }
    const server = await startRestServer({
      directory: context.files.repositories,
      address: '127.0.0.1',
      port: 0,
      users,
      isFull: false,
    })
    const environment = { RESTIC_REST_USERNAME: 'shop.db', RESTIC_REST_PASSWORD: 'secret' }
    const remote = { ...repository, url: `rest:http://127.0.0.1:${server.port}/shop.db/`, environment }
    const masterKey = masterKeyWith('first')
    const verify = restic.verify.bind(restic)
    restic.verify = (copy) => upload(remote, 'newer', arrivals[1]!).then(() => verify(copy))
    try {
      assert.equal(await reencrypt(), 'replaced')
      assert.deepEqual(await contents(), { [arrivals[0]!]: 'older', [arrivals[1]!]: 'newer' })
      assert.notEqual(masterKeyWith('new'), masterKey)
      assert.deepEqual(await restic.findPassword({ ...remote, password: 'first', earlierPasswords: [] }), {
        exists: true,
      })
      assert.deepEqual(fs.readdirSync(context.files.repositories), ['shop.db'])
      await upload(remote, 'newest', Date.now())
      await verify(repository)
    } finally {
      await server.stop()
    }
    assert.equal(await reencrypt(), 'unchanged')
  })

  it('reads a repository that still has an earlier password', async () => {
    const [snapshot] = await restic.list(repository)
    assert.match(`${await buffer(restic.archive(repository, snapshot!.id))}`, /older/)
    assert.equal(await restic.hasDuplicates(repository), false)
    await assert.rejects(restic.list({ ...repository, earlierPasswords: ['second'] }), /does not open/)
  })

  it('keeps a damaged repository as it is', async () => {
    for (const pack of fs.globSync(`${repository.url}/data/*/*`)) fs.rmSync(pack)
    await assert.rejects(reencrypt(), /the copy from host2 has failed|is damaged/)
    assert.deepEqual(fs.readdirSync(context.files.repositories), ['shop.db'])
    assert.deepEqual(await restic.findPassword(repository), { exists: true, password: 'first' })
  })

  it('merges the copy after a crash between the renames, if the sender has begun another repository', async () => {
    const { renameSync } = fs
    fs.renameSync = (from, to) => (to === repository.url ? assert.fail('crash') : renameSync(from, to))
    await assert.rejects(reencrypt(), /crash/).finally(() => Object.assign(fs, { renameSync }))
    const { repositories } = await reencryptionOperations(context).surveyReencryption()
    assert.deepEqual(repositories, [{ set, bytes: 0 }])
    createRepository(repository.url, 'new')
    await upload(repository, 'newer', arrivals[1]!)

    await reencrypt()
    assert.deepEqual(await contents(), { [arrivals[0]!]: 'older', [arrivals[1]!]: 'newer' })
    assert.deepEqual(fs.readdirSync(context.files.repositories), ['shop.db'])
  })

  it('finds the directories of a target whose first directory was deleted', async () => {
    const url = `${folder}/target`
    createRepository(`${url}/password-2/${indexName}`, 'unknown')
    createRepository(`${url}/password-3/${indexName}`, 'second')
    assert.deepEqual(
      await findTargetPasswords(context, { url, password: 'new', environment: {} }, ['new', 'second'], 0),
      [{ exists: false }, { exists: true }, { exists: true, password: 'second' }],
    )
  })
})
