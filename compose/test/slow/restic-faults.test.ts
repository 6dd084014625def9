/** The real restic, with a proxy on loopback that counts, delays and refuses the requests to rest-server. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Repository, ResticProgram, type Upload } from 'rollcall-recovery/restic/restic'
import { until } from '../../../test/until.ts'
import { put, read } from '../file-site.ts'
import { fileWriterOf } from './restic-files.ts'

const hour = 3_600_000
const never = new Promise<never>(() => {})
const brief = { retries: 500, silence: { duration: 3000, bytes: 512, countsWrites: true } }

async function listen(server: net.Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `127.0.0.1:${(server.address() as net.AddressInfo).port}`
}

describe('restic under faults', function () {
  this.timeout(600_000)
  const { PATH } = process.env
  let folder: string
  let stopServer: () => void
  let restic: ResticProgram
  let remote: Repository
  let local: Repository
  let requests: string[]
  /** Gets `METHOD /PATH`, and may return a status to answer with. */
  let intercept: (request: string) => unknown
  let serverClockOffset: number

  const proxy = http.createServer(async (request, response) => {
    const { method, url: path, headers } = request
    const line = `${method} ${path?.replace('/shop.db', '')}`
    requests.push(line)
    const status = await intercept(line)
    if (typeof status === 'number') return void request.resume().on('end', () => response.writeHead(status).end())
    const date = new Date(Date.now() + serverClockOffset).toUTCString()
    const forwarded = http.request({ socketPath: `${folder}/socket`, method, path, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode!, { ...reply.headers, date })),
    )
    request.pipe(forwarded).on('error', () => response.destroy())
  })
  const upload = (changes: Partial<Upload> = {}, program = restic) => {
    const files = { cwd: `${folder}/staging`, paths: ['data'], excluded: [], isLive: false }
    return program.upload(remote, { ...files, at: Date.now(), host: 'host1', tags: [], ...changes })
  }
  const filesIn = (directory: string) =>
    fs
      .readdirSync(`${local.url}/${directory}`, { recursive: true, encoding: 'utf8' })
      .flatMap((name) => (/[0-9a-f]{64}$/.test(name) ? `${local.url}/${directory}/${name}` : []))
  const storedBytes = () => filesIn('data').reduce((sum, path) => sum + fs.statSync(path).size, 0)
  /** Resolves at the first such request, which gets no answer. */
  const holdAt = (start: string) =>
    new Promise<void>((resolve) => {
      intercept = (request) => request.startsWith(start) && Promise.all([resolve(), never])
    })
  /** Starts a backup that holds its lock. @returns a function that kills the process */
  async function holdLock(): Promise<() => Promise<unknown>> {
    const env = { PATH: process.env.PATH, RESTIC_REPOSITORY: local.url, RESTIC_PASSWORD: local.password }
    const child = spawn('restic', ['backup', '--no-cache', '--stdin'], { env })
    await until('the repository is locked', () => filesIn('locks').length === 1)
    return () => Promise.all([once(child, 'close'), child.kill('SIGKILL')])
  }

  before(async () => {
    const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
    process.env.PATH = `${execFileSync(script, { encoding: 'utf8' }).trim()}:${PATH}`
    folder = fs.mkdtempSync(`${tmpdir()}/restic-`)
    restic = new ResticProgram({ cache: `${folder}/cache`, lockWait: 1 })
    local = { title: 'host2', url: `${folder}/shop.db`, password: 'password' }
    remote = { ...local, url: `rest:http://${await listen(proxy)}/shop.db/` }
    const args = ['--no-auth', `--path=${folder}`, `--listen=unix:${folder}/socket`]
    const server = spawn('restic-rest-server', args, { stdio: 'ignore' })
    stopServer = () => server.kill('SIGKILL')
    await restic.prepare({ ...local, url: `${folder}/empty` })
    await until('rest-server listens', () => fs.existsSync(`${folder}/socket`))
  })
  beforeEach(() => {
    for (const name of ['shop.db', 'staging', 'cache']) fs.rmSync(`${folder}/${name}`, { recursive: true, force: true })
    fs.cpSync(`${folder}/empty`, local.url, { recursive: true })
    put(`${folder}/staging/data`, { rows: 'one' })
    requests = []
    intercept = () => {}
    serverClockOffset = 0
  })
  after(() => {
    process.env.PATH = PATH
    stopServer()
    proxy.close().closeAllConnections()
    fs.rmSync(folder, { recursive: true })
  })

  it('lists, reads and downloads with read-only credentials', async () => {
    await upload()
    intercept = (request) => /^(GET|HEAD)/.test(request) || 403
    const { id } = (await restic.list(remote))[0]!
    await restic.download(remote, id, 'data', `${folder}/restored`)
    assert.deepEqual([await restic.read(remote, id, 'data/rows'), read(`${folder}/restored`)], ['one', { rows: 'one' }])
    await assert.rejects(restic.read(remote, id, 'data/other'), /data\/other.* not found/)
  })

  it('verifies and prunes without a request for each directory, and finds damage in a cached pack', async () => {
    for (let n = 0; n < 300; n++) put(`${folder}/staging/data/${n}`, { rows: 'one' })
    await upload()
    requests = []
    await restic.verify(remote)
    await restic.prune(remote, [])
    assert.ok(requests.length < 50, `${requests.length} requests`)
    const directories = filesIn('data').find((path) => fs.statSync(path).size > 10_000)!
    fs.writeFileSync(directories, fs.readFileSync(directories).fill(0, 100, 200))
    await assert.rejects(restic.verify(remote, '1/256'), /restic failed/)
  })

  it('lists the other snapshots if one is deleted during the listing', async () => {
    await upload()
    await upload()
    const [deleted] = filesIn('snapshots')
    intercept = (request) => /^GET \/snapshots\/\w/.test(request) && fs.rmSync(deleted!, { force: true })
    assert.equal((await restic.list(remote)).length, 1)
  })

  it('frees the space of a failed first upload', async () => {
    intercept = (request) => request.startsWith('POST /index') && 507
    await assert.rejects(upload(), /the disk of host2 is full/)
    assert.ok(storedBytes() > 0)
    await restic.prune(local, [])
    assert.equal(storedBytes(), 0)
  })

  it('prunes on a disk that has no room for another pack', async () => {
    for (const names of [['kept', 'replaced'], ['replaced'], ['replaced']]) {
      for (const name of names) fs.writeFileSync(`${folder}/staging/data/${name}`, randomBytes(1e6))
      await upload()
    }
    const ids = (await restic.list(remote)).map(({ id }) => id)
    intercept = (request) => request.startsWith('POST /data') && 507
    await restic.prune(remote, ids.slice(0, 2))
    assert.equal(Math.round(storedBytes() / 1e6), 3)
    await restic.prune(local, [])
    assert.equal(Math.round(storedBytes() / 1e6), 2)
  })

  it('waits for a slow retry, and gives up at further failures', async () => {
    const impatient = new ResticProgram({ transfer: { ...brief, silence: { ...brief.silence, duration: hour } } })
    let count = 0
    intercept = (request) => request.startsWith('POST /index') && (count++ === 0 ? 503 : delay(2 * brief.retries))
    await upload({}, impatient)
    intercept = (request) => request.startsWith('POST /snapshots') && 503
    await assert.rejects(upload({}, impatient), /503/)
    assert.deepEqual([count, filesIn('snapshots').length], [2, 1])
  })

  it('gives up on a server that accepts connections and stays silent', async () => {
    const server = net.createServer((socket) => socket.resume().on('error', () => {})).unref()
    const address = await listen(server)
    const environment = { AWS_ACCESS_KEY_ID: 'shop', AWS_SECRET_ACCESS_KEY: 'secret' }
    const at = (scheme: string): Repository => ({ ...local, url: `${scheme}://${address}/backups/`, environment })
    const runs = [restic.prepare(at('rest:http')), restic.list(at('s3:http')), restic.read(at('s3:https'), 'a', 'b')]
    const rejections = runs.map((run) => assert.rejects(run, /host2 has not responded for 12 seconds/))
    assert.equal(await restic.isMissing(at('rest:http')), false)
    await Promise.all(rejections)
    server.close()
    await assert.rejects(restic.list(at('rest:http')), /connection refused/)
  })

  it('completes a listing that takes longer than the accepted silence', async () => {
    await upload()
    intercept = () => delay(brief.silence.duration / 4)
    assert.equal((await new ResticProgram({ request: brief }).list(remote)).length, 1)
  })

  it('ends a transfer that hangs or is aborted, and creates no snapshot', async () => {
    const [controller, reason] = [new AbortController(), new Error('a newer backup exists')]
    void holdAt('POST /data').then(() => controller.abort(reason))
    await assert.rejects(upload({ signal: controller.signal }), reason)
    await assert.rejects(upload({}, new ResticProgram({ transfer: brief })), /host2 has not responded/)
    assert.deepEqual(filesIn('snapshots'), [])
  })

  it('removes a lock of this host only when its process has ended', async () => {
    const kill = await holdLock()
    await restic.unlock(local).finally(kill)
    assert.equal(filesIn('locks').length, 1)
    await restic.prune(local, [])
    assert.deepEqual(filesIn('locks'), [])
  })

  it("judges the lock of another host by its arrival, and not by that host's clock", async () => {
    const path = fileWriterOf(local)('locks', { time: new Date(Date.now() - hour), hostname: 'another', pid: 1 })
    const pruning = new ResticProgram({ lockWait: 1 })
    let attempts = 0
    pruning.unlock = async (repository) => {
      await restic.unlock(repository)
      assert.deepEqual(filesIn('locks'), [path])
      if (++attempts === 5) fs.utimesSync(path, new Date(), new Date(Date.now() - hour))
    }
    await pruning.prune(local, [])
    assert.deepEqual([attempts, filesIn('locks')], [5, []])
  })

  it('removes no lock on a receiver whose clock is behind', async () => {
    await (await holdLock())()
    for (const [offset, count] of [[-hour, 1] as const, [0, 0] as const]) {
      serverClockOffset = offset
      await restic.unlock(remote)
      assert.equal(filesIn('locks').length, count)
    }
  })
})
