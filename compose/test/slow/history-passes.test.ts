/** A history passes between two hosts with the real restic and rest-server, over loopback. The tests build on each other. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { snapshotFileOf, snapshotIdsIn } from 'rollcall-recovery/histories/history-offer'
import { passHistory } from 'rollcall-recovery/histories/history-pass'
import { IncomingHistories } from 'rollcall-recovery/histories/incoming-histories'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { hasLocalRepository, localRepository } from 'rollcall-recovery/host/repositories'
import { startRestServer } from 'rollcall-recovery/restic/rest-server'
import { ResticProgram } from 'rollcall-recovery/restic/restic'
import { diskUsage } from 'rollcall-recovery/system/programs'
import { useRealRestic } from './recorded-restic.ts'

const day = 86_400_000
const set = { project: 'shop', service: 'db', dataHost: '' }
const address = '127.0.0.1'

describe('a history with the real restic', function () {
  this.timeout(300_000)
  const restic = new ResticProgram()
  /** By the name of the host, which also stands for its address. */
  const listeners = new Map<string, net.Server>()
  const start = Math.floor(Date.now() / 1000) * 1000
  const arrivals = [start - 3 * day, start - 2 * day, start - day]
  /** Has several chunks, whose borders depend on the repository. */
  const rows = randomBytes(8e6)
  let folder: string
  let host1: RecoveryContext
  let host2: RecoveryContext

  async function startHost(host: string): Promise<RecoveryContext> {
    fs.mkdirSync(`${folder}/${host}`)
    const files = new RecoveryFiles(`${folder}/${host}`)
    files.saveSettings({ version: 1, password: 'password', targets: [] })
    const historyNetwork: RecoveryContext['historyNetwork'] = {
      async listen(accept) {
        const server = net.createServer(accept).listen(0, address)
        listeners.set(host, server)
        await once(server, 'listening')
      },
      connect: (peer) => net.connect((listeners.get(peer)!.address() as net.AddressInfo).port, address),
    }
    const parts = { host, address, files, restic, startRestServer, historyNetwork }
    const context = { ...parts, now: Date.now, usableSpace: () => 1e12, log() {} } as unknown as RecoveryContext
    await new IncomingHistories(context, {
      receivesBackups: () => true,
      isHomeOf: () => true,
      refuses: () => false,
    }).follow()
    return context
  }
  async function upload(context: RecoveryContext, arrival: number, tags: string[]): Promise<void> {
    const repository = localRepository(context, set)
    const before = snapshotIdsIn(repository)
    const source = { cwd: folder, paths: ['rows'], excluded: [], isLive: false }
    await restic.upload(repository, { ...source, at: arrival, host: 'sender', tags })
    const id = snapshotIdsIn(repository).find((each) => !before.includes(each))!
    fs.utimesSync(snapshotFileOf(repository, id), arrival / 1000, arrival / 1000)
  }
  const pass = (holder: RecoveryContext, { host }: RecoveryContext): Promise<void> =>
    passHistory(holder, {
      set,
      receiver: { name: host, address: host },
      ageOf: (time) => Date.now() - time,
      mayBeDamaged: false,
      signal: new AbortController().signal,
      onProgress() {},
    })
  const pathOn = (context: RecoveryContext): string => localRepository(context, set).url
  const arrivalsOn = (context: RecoveryContext): number[] =>
    fs
      .globSync(`${pathOn(context)}/snapshots/*`)
      .map((file) => fs.statSync(file).mtimeMs)
      .sort()
  async function whileDamaged(file: string, work: () => Promise<void>): Promise<void> {
    const content = fs.readFileSync(file)
    const { mtime } = fs.statSync(file)
    fs.chmodSync(file, 0o600)
    fs.writeFileSync(file, randomBytes(content.length))
    await work().finally(() => fs.writeFileSync(file, content))
    fs.utimesSync(file, mtime, mtime)
  }

  useRealRestic()
  before(async () => {
    folder = fs.mkdtempSync(`${tmpdir()}/history-`)
    fs.writeFileSync(`${folder}/rows`, rows)
    host1 = await startHost('host1')
    host2 = await startHost('host2')
    await restic.prepare(localRepository(host1, set))
    await upload(host1, arrivals[0]!, ['of-another-program'])
    await upload(host1, arrivals[1]!, ['rollcall=1', 'epoch=1'])
  })
  after(() => {
    for (const server of listeners.values()) server.close()
    fs.rmSync(folder, { recursive: true })
  })

  it('stays if it has another password', async () => {
    const settings = host1.files.settings()!
    host1.files.saveSettings({ ...settings, password: 'other' })
    await assert.rejects(pass(host1, host2), /restic key add/).finally(() => host1.files.saveSettings(settings))
    assert.equal(hasLocalRepository(host1, set), true)
  })

  it('stays if a snapshot is unreadable', () =>
    whileDamaged(fs.globSync(`${pathOn(host1)}/snapshots/*`)[0]!, async () => {
      await assert.rejects(pass(host1, host2), /damaged/)
      assert.equal(hasLocalRepository(host1, set), true)
    }))

  it('stays if its data is damaged', () =>
    whileDamaged(fs.globSync(`${pathOn(host1)}/data/*/*`).find((file) => fs.statSync(file).size > 1e6)!, async () => {
      await assert.rejects(pass(host1, host2), /copy from host1 has failed/)
      assert.equal(hasLocalRepository(host1, set), true)
    }))

  it("shares its data with the receiver's backups, and keeps its times of arrival", async () => {
    await upload(host2, arrivals[2]!, ['rollcall=1', 'epoch=2'])
    await pass(host1, host2)
    assert.deepEqual(fs.readdirSync(host1.files.repositories), [])
    assert.deepEqual(arrivalsOn(host2), arrivals)
    assert.ok((await diskUsage(`${pathOn(host2)}/data`, [])) < 1.3 * rows.length)
  })

  it('goes back, also if the other host has some of it already, and is restorable', async () => {
    fs.cpSync(pathOn(host2), `${folder}/kept`, { recursive: true, preserveTimestamps: true })
    await pass(host2, host1)
    fs.renameSync(`${folder}/kept`, pathOn(host2))
    await pass(host2, host1)
    assert.deepEqual(arrivalsOn(host1), arrivals)
    const repository = localRepository(host1, set)
    await restic.download(repository, (await restic.list(repository))[0]!.id, '', `${folder}/restored`)
    assert.ok(fs.readFileSync(`${folder}/restored/rows`).equals(rows))
  })
})
