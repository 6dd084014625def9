/** A host that no longer receives a service's backups passes the earlier backups on to the receiver. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { importsOf, saveImports } from 'rollcall-recovery/upkeep/imports'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { put } from './file-site.ts'
import { arrivalsOn, hostsWithRepository, repositoryOn, strandedNoticesOf } from './passed-histories.ts'
import { ProjectBench } from './project-bench.ts'

const minute = 60_000
const hour = 60 * minute
const day = 24 * hour
const set = { project: 'shop', service: 'db', dataHost: '' }

describe('the history of a service', () => {
  let bench: ProjectBench
  /** The two backups that host1 has received from host2. */
  let early: Record<string, number>

  beforeEach(async () => {
    bench = new ProjectBench()
    await bench.apply({ db: { image: 'db:1', backup: '7d', host: 'host2,host1', volumes: ['data:/data'] } })
    if (bench.find('db')?.host !== 'host2') await bench.expect('move --yes shop db host2')
    await backUp('first')
    await bench.advance(day)
    await backUp('second')
    early = arrivalsOn(bench, 'host1')
    assert.equal(Object.keys(early).length, 2)
  })
  afterEach(() => {
    mock.timers.reset()
    bench.close()
  })

  async function backUp(content: string): Promise<void> {
    bench.writeFile('db', '/data/rows', content)
    await bench.expect('backup now shop')
  }
  const drainReceiver = () => bench.expect('drain host1')
  const passNow = async (): Promise<string | undefined> =>
    (await bench.processes.get('host1')!.worker.passHistories('shop'))[0]?.failure
  function assertOnlyOn(host: string, expected = early): void {
    assert.deepEqual(hostsWithRepository(bench), [host])
    assert.partialDeepStrictEqual(arrivalsOn(bench, host), expected)
  }
  const assertKept = (): void => assert.partialDeepStrictEqual(arrivalsOn(bench, 'host1'), early)
  const fail = (failing: string): void => {
    bench.restic.intercept = (call) => call === failing && Promise.reject(new Error('input/output error'))
  }
  /** Resolves when the call has begun. @returns the function that lets the call go on */
  function hold(held: string): Promise<() => void> {
    return new Promise((onBegin) => {
      bench.restic.intercept = (call) => {
        if (call !== held) return undefined
        bench.restic.intercept = () => {}
        return new Promise<void>(onBegin)
      }
    })
  }

  it('leaves the host to which the data has moved, and stays restorable', async () => {
    await bench.expect('move --yes shop db host1')
    await bench.advance(hour)
    assertOnlyOn('host2')
    await bench.expect(`restore --yes shop db --at ${timeText(Math.min(...Object.values(early)))}`)
    assert.equal(bench.readFile('db', '/data/rows'), 'first')
  })

  it('leaves a drained host, which keeps its process until the next change of the plans', async () => {
    await drainReceiver()
    await bench.expect('compose up -d')
    await bench.advance(hour)
    assertOnlyOn('host3')
    bench.helperCalls.length = 0
    await bench.expect('compose up -d')
    assert.deepEqual(bench.helperCalls, [])
    await bench.apply({ db: { ...bench.file.db, backup: '6d' } })
    assert.deepEqual([...bench.processes.keys()].sort(), ['host2', 'host3'])
  })

  it('is found by protect on a host that the record does not name', async () => {
    await drainReceiver()
    const key = 'rollcall/deploy/projects/shop'
    const record = JSON.parse((await bench.agent.client.kv.text(key))!)
    delete record.recoveryHosts.host1
    await bench.agent.put(key, JSON.stringify(record))
    const helper = bench.helperOn('host1')
    await helper.call('applyPlan', 'shop', { jobs: [], received: [] }, []).finally(() => helper.close())
    assert.equal(bench.processes.has('host1'), false)
    await bench.expect('protect')
    assertOnlyOn('host3')
    assert.equal(bench.processes.has('host1'), false)
  })

  it('leaves an abandoned host that is readmitted', async () => {
    bench.cutPower('host1')
    await bench.expect('abandon --yes host1')
    await bench.boot('host1')
    await bench.expect('readmit --yes host1')
    await bench.advance(hour)
    assertOnlyOn('host3')
  })

  it('takes the snapshots of other programs along, and leaves expired backups out', async () => {
    bench.time = Math.ceil(bench.time / hour) * hour
    for (let count = 0; count < 6; count++) await backUp(`${count}`)
    const foreign = { id: 'f0', time: '2020-01-01T00:00:00Z' }
    put(repositoryOn(bench, 'host1'), { 'snapshots/f0': JSON.stringify(foreign), 'data/f0/file': '' })
    await drainReceiver()
    const all = Object.entries(arrivalsOn(bench, 'host1')).filter(([id]) => id !== 'f0')
    const [second] = all.sort(([, one], [, other]) => one - other).at(-5)!
    bench.time += 2 * hour
    assert.equal(await passNow(), '')
    assert.ok('f0' in arrivalsOn(bench, 'host3'))
    assert.ok(!(second in arrivalsOn(bench, 'host3')))
  })

  it('survives a failure of each step, and keeps the times of arrival', async () => {
    await drainReceiver()
    let failedSteps = 0
    for (; ; failedSteps++) {
      let step = 0
      // All later steps fail too, as after a crash.
      bench.restic.intercept = () => step++ >= failedSteps && Promise.reject(new Error('killed'))
      if ((await passNow()) === '') break
      assertKept()
      for (const host of ['host1', 'host3']) await bench.startProcess(host)
    }
    assert.ok(failedSteps >= 5)
    assertOnlyOn('host3')
    assert.equal(importsOf(bench.contextOf('host3').files, set).flat().length, 2)
    assert.deepEqual(fs.readdirSync(bench.contextOf('host1').files.repositories), [])
    assert.deepEqual(fs.readdirSync(bench.contextOf('host3').files.repositories), ['shop.db'])
  })

  it('copies again what the receiver has deleted since an attempt, and changes no other time', async () => {
    await drainReceiver()
    fail('verify host3')
    assertMentions((await passNow())!, 'verification on host3')
    const [deleted, kept] = fs.globSync(`${repositoryOn(bench, 'host3')}/snapshots/*`) as [string, string]
    const keptTime = fs.statSync(kept).mtimeMs
    fs.rmSync(deleted)
    for (const file of fs.globSync(`${repositoryOn(bench, 'host1')}/snapshots/*`)) fs.utimesSync(file, 1000, 1000)
    fail('nothing')
    assert.equal(await passNow(), '')
    assert.deepEqual(Object.values(arrivalsOn(bench, 'host3')).sort(), [1e6, Math.round(keptTime)].sort())
    assert.equal(importsOf(bench.contextOf('host3').files, set).flat().length, 2)
  })

  it('does not change the time of a snapshot that was uploaded to the receiver', async () => {
    await drainReceiver()
    await backUp('third')
    const direct = arrivalsOn(bench, 'host3')
    fs.cpSync(repositoryOn(bench, 'host3'), repositoryOn(bench, 'host1'), { recursive: true })
    fs.utimesSync(`${repositoryOn(bench, 'host1')}/snapshots/${Object.keys(direct)[0]}`, 1000, 1000)
    assert.equal(await passNow(), '')
    assertOnlyOn('host3', direct)
  })

  it("keeps the holder's imports apart from its uploads", async () => {
    saveImports(bench.contextOf('host1').files, set, [Object.keys(early).slice(0, 1)])
    await drainReceiver()
    assert.equal(await passNow(), '')
    const sizes = importsOf(bench.contextOf('host3').files, set).map((ids) => ids.length)
    assert.deepEqual(sizes, [1, 1])
  })

  it('fails protect while its holder is unreachable', async () => {
    await drainReceiver()
    bench.cutPower('host1')
    assertMentions(await bench.expect('protect', 1), 'host1 has earlier backups')
  })

  it('is kept if a snapshot arrives during the copy', async () => {
    await drainReceiver()
    const verifying = hold('verify host3')
    const passing = passNow()
    const resume = await verifying
    put(repositoryOn(bench, 'host1'), { 'snapshots/f0': '{"id":"f0","time":"2020-01-01T00:00:00Z"}', 'data/f0/a': '' })
    resume()
    assertMentions((await passing)!, 'arrived')
    assert.equal(await passNow(), '')
    assert.ok('f0' in arrivalsOn(bench, 'host3'))
  })

  for (const [title, error] of Object.entries({ ahead: 400 * day, back: -400 * day }))
    it(`keeps its age if the holder's clock jumps ${title}`, async () => {
      await drainReceiver()
      bench.clockErrors.host1 = error
      await bench.advance(0)
      assertOnlyOn('host3')
    })

  it("gets its times by the receiver's clock", async () => {
    await drainReceiver()
    bench.clockErrors.host3 = -5 * day
    assert.equal(await passNow(), '')
    assertOnlyOn('host3', Object.fromEntries(Object.entries(early).map(([id, time]) => [id, time - 5 * day])))
  })

  it('is reported as stranded while the receiver does not listen', async () => {
    await drainReceiver()
    bench.historyLinks.unplug('10.210.3.253')
    await bench.advance(hour)
    assertMentions(strandedNoticesOf(bench, 'host1'), 'host3', 'is down', 'protect')
    assertMentions(await bench.expect('protect', 1), 'shop.db', 'is down')
    await bench.startProcess('host3')
    await bench.advance(2 * minute)
    assertOnlyOn('host3')
  })

  it('counts as a backup if the new host of the data is lost before its first backup', async () => {
    await bench.expect('move --yes shop db host1')
    await bench.expect('protect')
    await bench.advance(0)
    const [receiver] = hostsWithRepository(bench)
    bench.cutPower('host1')
    assertMentions(await bench.expect('abandon --yes host1'), `earlier backups on ${receiver}`)
  })

  it('is refused by a host that does not receive the repository', async () => {
    await drainReceiver()
    const { files } = bench.contextOf('host3')
    files.savePlan('shop', { jobs: [], received: [{ ...set, service: 'other', epoch: 1 }], services: ['db', 'other'] })
    await bench.startProcess('host3')
    assertMentions((await passNow())!, 'host3 does not receive')
    assertOnlyOn('host1')
  })

  it('is refused by a host with another password', async () => {
    await drainReceiver()
    const { files } = bench.contextOf('host3')
    files.saveSettings({ ...files.settings()!, password: 'other' })
    assertMentions((await passNow())!, 'password')
    assertOnlyOn('host1')
  })

  it('is kept and reported if it has another password', async () => {
    await drainReceiver()
    put(repositoryOn(bench, 'host1'), { password: 'other' })
    await bench.advance(hour)
    assertMentions(strandedNoticesOf(bench, 'host1'), 'password does not open')
    assertKept()
  })

  it('is kept and reported while it is damaged', async () => {
    await drainReceiver()
    fail('verify host1')
    await bench.advance(hour + day)
    assertMentions(strandedNoticesOf(bench, 'host1'), 'damaged', 'Repair a repository')
    assertKept()
    fail('nothing')
    assert.equal(await passNow(), '')
  })

  it('is not copied to a receiver that lacks the room', async () => {
    put(repositoryOn(bench, 'host1'), { 'data/large': 'x'.repeat(1e6) })
    await drainReceiver()
    bench.space.host3 = 5e5
    assertMentions((await passNow())!, 'host3', 'Free some space')
    assert.deepEqual(arrivalsOn(bench, 'host3'), {})
    assertKept()
  })

  it("stops when the receiver's disk runs short, and frees the room again", async () => {
    await drainReceiver()
    const pack = `${repositoryOn(bench, 'host3')}/data/partial.pack`
    bench.restic.copy = (_repository, _source, _ids, signal?: AbortSignal) => {
      put(repositoryOn(bench, 'host3'), { 'data/partial.pack': '' })
      bench.space.host3 = 1e9
      return new Promise((_resolve, reject) => signal?.addEventListener('abort', () => reject(signal.reason)))
    }
    assertMentions((await passNow())!, 'Free some space')
    assert.equal(fs.existsSync(pack), false)
    assertKept()
  })

  it('gives up on a receiver that hangs', async () => {
    await drainReceiver()
    let isConnected = false
    await bench.historyLinks.networkOf('10.210.3.253').listen(() => {
      isConnected = true
    })
    mock.timers.enable({ apis: ['setInterval'] })
    const passing = passNow()
    await until('the holder connects', () => isConnected)
    mock.timers.tick(minute)
    assertMentions((await passing)!, 'host3')
    assertKept()
  })
})
