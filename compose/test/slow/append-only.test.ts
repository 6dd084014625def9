/** The real restic at a target that denies deletions. A proxy on loopback stands for the policy of a bucket. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { messageOf } from 'rollcall-core/model/errors'
import { type Repository, ResticProgram } from 'rollcall-recovery/restic/restic'
import { assertMentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { put } from '../file-site.ts'
import { useRealRestic } from './recorded-restic.ts'

describe('restic at a target that denies deletions', function () {
  this.timeout(300_000)
  const restic = new ResticProgram({ lockWait: 1 })
  let folder: string
  let server: ChildProcess
  let repository: Repository
  let mayDeleteLocks: boolean

  const proxy = http.createServer((request, response) => {
    const { method, url: path = '', headers } = request
    if (method === 'DELETE' && !(mayDeleteLocks && path.includes('/locks/'))) return void response.writeHead(403).end()
    const forwarded = http.request({ socketPath: `${folder}/socket`, method, path, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode!, reply.headers)),
    )
    request.pipe(forwarded).on('error', () => response.destroy())
  })
  const upload = () =>
    restic.upload(repository, {
      cwd: folder,
      paths: ['files'],
      excluded: [],
      isLive: false,
      at: Date.now(),
      host: 'host1',
      tags: [],
    })
  const namesIn = (directory: string): string[] => fs.readdirSync(`${folder}/shop.db/${directory}`)
  const failureOf = (work: Promise<void>): Promise<string> => work.then(() => '', messageOf)

  useRealRestic()
  before(async () => {
    folder = fs.mkdtempSync(`${tmpdir()}/append-only-`)
    put(`${folder}/files`, { rows: 'one' })
    server = spawn('restic-rest-server', ['--no-auth', `--path=${folder}`, `--listen=unix:${folder}/socket`], {
      stdio: 'ignore',
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    await until('rest-server listens', () => fs.existsSync(`${folder}/socket`))
    const url = `rest:http://127.0.0.1:${(proxy.address() as AddressInfo).port}/shop.db/`
    repository = { title: 's3:s3.invalid/backups', url, password: 'password' }
    await restic.prepare(repository)
  })
  after(() => {
    server.kill('SIGKILL')
    proxy.close().closeAllConnections()
    fs.rmSync(folder, { recursive: true })
  })

  it('leaves no lock if locks are exempt, and names the option when a prune fails', async () => {
    mayDeleteLocks = true
    await restic.testLocks(repository)
    await upload()
    assert.deepEqual(namesIn('locks'), [])
    await restic.verify(repository, '1/30')
    const failure = await failureOf(restic.prune(repository, namesIn('snapshots')))
    assertMentions(failure, 'old backups', 'backup target --append-only s3:s3.invalid/backups')
  })

  it('still makes backups if locks cannot be deleted, and removes those locks once it may', async () => {
    mayDeleteLocks = false
    const { length } = namesIn('snapshots')
    assertMentions(await failureOf(restic.testLocks(repository)), '*/locks/', '--append-only')
    await upload()
    assert.equal(namesIn('snapshots').length, length + 1)
    assertMentions(await failureOf(restic.prune(repository, [])), '*/locks/', '--append-only')
    mayDeleteLocks = true
    await restic.unlock(repository)
    assert.deepEqual(namesIn('locks'), [])
  })
})
