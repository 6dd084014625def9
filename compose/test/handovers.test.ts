/** What a handover waits for and checks before it stops the services, and what becomes of the old data. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { dataUnit } from 'registry/ownership'
import type { FailoverContext } from 'rollcall-recovery/failover/failover-context'
import { signed, verified } from 'rollcall-recovery/failover/heartbeats'
import { UnitRounds } from 'rollcall-recovery/failover/unit-rounds'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import type { RecoveryWorker } from 'rollcall-recovery/worker/worker'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { put, read } from './file-site.ts'
import { site, UnitBench } from './unit-bench.ts'

const unit = `shop.${dataUnit}`
const everything = 'db front web worker'
const minute = 60_000

class HandoverBench extends UnitBench {
  readonly errors: string[] = []
  readonly notices: string[] = []
  /** Changes the datagrams that host2 sends. */
  rewriteReply = (datagram: Buffer): Buffer => datagram

  workerOf(host: string): RecoveryWorker {
    return this.processes.get(host)!.worker
  }

  /** Like `pass`, but does not wait for the work of the hosts, which a test may have blocked. */
  async tick(seconds: number): Promise<void> {
    for (let elapsed = 0; elapsed < seconds; elapsed += 0.5) {
      this.time += 500
      for (const { process } of this.processes.values()) await process.failovers.read()
      await setImmediate()
    }
  }

  override contextOf(host: string): RecoveryContext {
    const log: RecoveryContext['log'] = (level, text) =>
      void (level === 'error' ? this.errors : this.notices).push(text)
    return { ...super.contextOf(host), log }
  }

  override failoverPartsOf(host: string): Pick<FailoverContext, 'clock' | 'fences' | 'openHeartbeatLink'> {
    const parts = super.failoverPartsOf(host)
    return {
      ...parts,
      openHeartbeatLink: (receive) => {
        const link = parts.openHeartbeatLink(receive)
        return { ...link, send: (peer, data) => link.send(peer, host === 'host2' ? this.rewriteReply(data) : data) }
      },
    }
  }
}

describe('a handover', function () {
  this.timeout(90_000)
  let bench: HandoverBench
  beforeEach(() => {
    bench = new HandoverBench()
  })
  afterEach(() => bench.close())

  const handOver = (status = 0) => bench.during(bench.expect('failover --yes shop', status))
  const ownership = () => bench.ownership(dataUnit)

  /** Runs the work after each round that host1 sends while the services run, or while they are stopped. */
  function afterRounds(services: 'running' | 'stopped', work: () => void): void {
    const worker = bench.workerOf('host1')
    const sendRound = worker.sendRound.bind(worker)
    worker.sendRound = async (request) => {
      const outcome = await sendRound(request)
      if ((bench.runningOn('host1') === everything) === (services === 'running')) work()
      return outcome
    }
  }

  describe('checks the standby after its catching-up, and stops nothing', () => {
    async function refusal(): Promise<string> {
      const output = await handOver(1)
      assert.equal((await ownership()).owner, 'host1')
      assert.deepEqual(bench.starts, [])
      assert.equal(bench.runningOn('host1'), everything)
      return output
    }

    it('if a port is taken', async () => {
      await bench.protect(site({ web: { keys: { ports: [{ target: 80, published: '8466' }] } } }))
      const engine = bench.engineOf('host2')
      const container = engine.create('other', { Image: 'other', Labels: {}, HostConfig: {} })
      container.Ports = [{ PrivatePort: 80, PublicPort: 8466, Type: 'tcp' }]
      afterRounds('running', () => container.isRunning || engine.start(container))
      assertMentions(await refusal(), 'other has taken port 8466')
    })

    it('if an image is gone', async () => {
      await bench.protect()
      const engine = bench.engineOf('host2')
      afterRounds('running', () => {
        engine.containers = engine.containers.filter(({ name }) => !name.includes('standby'))
        engine.images!.prune()
      })
      assertMentions(await refusal(), 'the image of', 'is gone')
    })

    it('if a read-only path is missing', async () => {
      for (const { name } of bench.engines) put(bench.rootOf(name), { 'etc/certificates/site.pem': 'key' })
      await bench.protect(site({ web: { volumes: ['uploads:/uploads', '/etc/certificates:/certificates:ro'] } }))
      afterRounds('running', () =>
        fs.rmSync(`${bench.rootOf('host2')}/etc/certificates`, { recursive: true, force: true }),
      )
      assertMentions(await refusal(), '/etc/certificates is missing')
    })

    it('if the backup that replaces the rounds would not fit', async () => {
      await bench.protect()
      bench.mirrorLinks.byteLimit = 0
      bench.space.host2 = 1
      assertMentions(await refusal(), 'the backup needs', 'Free some space')
    })
  })

  it('works with a standby of release 0.9.0, which does not check on request', async () => {
    await bench.protect()
    const { secret } = (await bench.contextOf('host2').failoverFiles.plan(unit))!
    bench.rewriteReply = (datagram) => {
      const message = verified(secret, datagram)
      if (!message || !('state' in message) || !message.state) return datagram
      const { unpackedCounter, acceptsRounds = false, hasMirror = false, isShuttingDown } = message.state
      return signed(secret, { ...message, state: { unpackedCounter, acceptsRounds, hasMirror, isShuttingDown } })
    }
    await handOver()
    assert.equal(bench.find('db')?.host, 'host2')
    assert.equal(bench.stored, 'later later')
  })

  describe('with files that only tracking vouches for', () => {
    const comparisonSteps = 5
    /** For each round of the handover: whether it compares, and whether the services run. */
    let rounds: string[]
    let progress: string[]
    beforeEach(async () => {
      await bench.protect()
      rounds = []
      progress = []
      const { process, worker } = bench.processes.get('host1')!
      const sendRound = worker.sendRound.bind(worker)
      worker.sendRound = async (request) => {
        if (request.mayCheck) return sendRound(request)
        const services = bench.runningOn('host1').includes('db') ? 'running' : 'stopped'
        rounds.push(`${request.comparesAll ? 'comparing' : 'plain'} ${services}`)
        progress.push(process.failovers.handoverProgress(unit))
        return { ...(await sendRound(request)), isComparing: rounds.length < comparisonSteps }
      }
    })

    it('compares them while the services run, and says so', async () => {
      await handOver()
      assert.deepEqual(rounds.slice(0, comparisonSteps), Array(comparisonSteps).fill('comparing running'))
      assert.equal(rounds.at(-1), 'plain stopped')
      assertMentions(progress[1]!, 'comparing', 'host2', 'services run')
      assert.equal(bench.stored, 'later later')
    })

    it('ends the comparison when the host shuts down, and the shutdown waits for the handover', async () => {
      const { process, worker } = bench.processes.get('host1')!
      const sendRound = worker.sendRound.bind(worker)
      const hasBegun = Promise.withResolvers<void>()
      worker.sendRound = async (request) => {
        if (request.comparesAll) hasBegun.resolve()
        return { ...(await sendRound(request)), isComparing: rounds.length < 50 }
      }
      const shutdown = hasBegun.promise.then(() => process.failovers.handOver()).then(ownership)
      const [atShutdown] = await bench.during(Promise.all([shutdown, process.failovers.handOverUnit(unit)]))
      assert.equal(atShutdown.owner, 'host2')
      assert.ok(rounds.length < 50)
    })

    it('compares nothing beforehand at a shutdown', async () => {
      await bench.during(bench.processes.get('host1')!.process.failovers.handOver())
      assert.deepEqual([...new Set(rounds)], ['plain running', 'plain stopped'])
      assert.equal((await ownership()).owner, 'host2')
    })
  })

  describe('during the long first round of a restarted owner', () => {
    let round: PromiseWithResolvers<void>
    beforeEach(async () => {
      await bench.protect()
      await bench.startProcess('host1')
      round = Promise.withResolvers()
      const worker = bench.workerOf('host1')
      const sendRound = worker.sendRound.bind(worker)
      let hasBegun = false
      worker.sendRound = (request) => {
        hasBegun = true
        return round.promise.then(() => sendRound(request))
      }
      while (!hasBegun) await bench.tick(1)
    })
    afterEach(() => round.resolve())

    it('waits with the services running, and says why', async () => {
      const { process } = bench.processes.get('host1')!
      const handover = process.failovers.handOverUnit(unit)
      await bench.tick((6 * minute) / 1000)
      assert.equal(bench.runningOn('host1'), everything)
      assertMentions(await process.requests.handoverProgress(unit), 'comparing all data', 'host2', 'services run')
      round.resolve()
      await bench.during(handover)
      await bench.untilRoles('host2 host1 unarmed')
      assert.equal(bench.stored, 'later later')
      assert.ok(!bench.restic.calls.some((call) => call.startsWith('download')))
    })

    it('says how much data waits, and the key keeps its time', async () => {
      const { failovers } = bench.processes.get('host1')!.process
      const { changedAt } = await ownership()
      const state = Object.getOwnPropertyDescriptor(UnitRounds.prototype, 'state')!
      const backlog = { bytes: 2.3e9, duration: 15 * minute }
      const get = function (this: UnitRounds) {
        const measured = state.get!.call(this)
        return measured && { ...measured, backlog }
      }
      Object.defineProperty(UnitRounds.prototype, 'state', { get })
      try {
        failovers.handOverUnit(unit).catch(() => {})
        await until('the backlog', () => bench.tick(1).then(async () => (await ownership()).mirror?.backlog))
        await until('the progress', () => bench.tick(1).then(() => failovers.handoverProgress(unit)))
        assertMentions(failovers.handoverProgress(unit), '2.3 GB to send, about 15 minutes')
        assert.equal((await ownership()).changedAt, changedAt)
      } finally {
        Object.defineProperty(UnitRounds.prototype, 'state', state)
      }
    })

    it('ends at the deadline of a shutdown, and stops nothing afterwards', async () => {
      let hasEnded = false
      void bench.processes
        .get('host1')!
        .process.failovers.handOver()
        .then(() => {
          hasEnded = true
        })
      await bench.tick(225)
      assert.equal(hasEnded, false)
      await bench.tick(65)
      assert.equal(hasEnded, true)
      round.resolve()
      await bench.pass(30)
      assert.equal((await ownership()).owner, 'host1')
      assert.equal(bench.runningOn('host1'), 'db web worker')
      assert.deepEqual(bench.starts, ['front'])
    })
  })

  describe('compares the old data with its last round', () => {
    const lostWrites = async () => (await ownership()).takeovers[0]?.lostWrites?.text
    const oldRows = (): string[] => fs.globSync(`${bench.rootOf('host1')}/volumes/shop_rows.rollcall-moved-*/_data`)
    const descriptions = (): string[] =>
      fs.globSync(`${bench.contextOf('host1').files.directory}/mirror-handovers/*.entries*`)
    async function untilMirroredBack(): Promise<void> {
      await bench.advance(minute)
      await bench.untilRound('host1')
      await bench.pass(6)
    }
    /** Stands for a write that the last round has missed. */
    async function handOverWithout(write: (rows: string) => void): Promise<void> {
      const rows = bench.pathOf('db', '/rows')
      afterRounds('stopped', () => write(rows))
      await handOver()
      await untilMirroredBack()
    }

    it('and keeps and reports the files that differ, are additional or are missing, until a prune', async () => {
      await bench.protect()
      put(bench.pathOf('db', '/rows'), { 'table/deleted': 'row', 'table/kept': 'row' })
      await handOverWithout((rows) => put(rows, { file: 'newer', 'table/added': 'row', 'table/deleted': null }))
      const [oldData = ''] = oldRows()
      assert.deepEqual(read(oldData), { file: 'newer', 'table/added': 'row', 'table/kept': 'row' })
      const place = oldData.slice(bench.rootOf('host1').length)
      const facts = ['/file (changed)', '/table/added (added)', '/table/deleted (deleted)', place] as const
      assertMentions((await lostWrites()) ?? '', ...facts)
      assertMentions(bench.errors, ...facts)
      assert.doesNotMatch(await bench.expect('prune --dry-run shop'), /redundant/)
      assertMentions(await bench.expect('prune --yes shop'), '--allow-data-loss')
      assert.equal(read(oldData).file, 'newer')
      await bench.expect('prune --yes --allow-data-loss shop')
      await bench.pass(6)
      assert.equal(await lostWrites(), undefined)
    })

    it('and logs no command that would delete the data before the comparison', async () => {
      await bench.protect()
      await handOverWithout((rows) => put(rows, { file: 'newer' }))
      const removal = bench.notices.filter((text) => text.startsWith('removed '))
      assertMentions(removal, 'handover', 'docker rollcall prune')
      assert.doesNotMatch(removal.join('\n'), /\brm\b/)
    })

    it('and keeps the other volume of a database too, but not its uploads', async () => {
      bench.settings = { ...(bench.settings as object), data: { uploads: 'write-once' } }
      await bench.protect(site({ db: { volumes: ['rows:/rows', 'log:/log'] } }))
      bench.writeFile('db', '/log/file', 'log')
      await handOverWithout((rows) => put(rows, { file: 'newer' }))
      assert.deepEqual(bench.allContents('host1'), ['log', 'newer'])
    })

    it('and finds one block at the end of a large file with holes', async () => {
      await bench.protect()
      const writeAt = (path: string, position: number): void => {
        const file = fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_CREAT)
        fs.writeSync(file, randomBytes(100), 0, 100, position)
        fs.closeSync(file)
      }
      const table = bench.pathOf('db', '/rows/table')
      fs.writeFileSync(table, randomBytes(20e6))
      writeAt(table, 30e6)
      await handOverWithout(() => writeAt(table, 25e6))
      assertMentions((await lostWrites()) ?? '', '/table (changed)')
    })

    it('and reuses equal data of every kind, also after a shutdown', async () => {
      bench.settings = { ...(bench.settings as object), data: { uploads: 'write-once', cache: 'disposable' } }
      put(bench.directory, { 'counter.txt': '0' })
      await bench.protect(site({ web: { volumes: ['uploads:/uploads', 'cache:/cache', './counter.txt:/counter'] } }))
      const rows = bench.pathOf('db', '/rows')
      put(rows, { link: '->file', 'näme/empty': '' })
      fs.writeFileSync(`${rows}/table`, randomBytes(20e6))
      fs.linkSync(`${rows}/file`, `${rows}/second`)
      bench.writeFile('web', '/cache/file', 'cached')
      bench.cutPower('host3')
      await bench.during(bench.processes.get('host1')!.process.failovers.handOver())
      bench.cutPower('host1')
      await bench.pass(5)
      await bench.boot('host1')
      await untilMirroredBack()
      assert.deepEqual(fs.globSync(`${bench.rootOf('host1')}/**/*.rollcall-moved-*`), [])
      assert.equal(await lostWrites(), undefined)
      assert.deepEqual(descriptions(), [])
    })

    it('and leaves the data to prune if the description is damaged', async () => {
      await bench.protect()
      const worker = bench.workerOf('host1')
      const retire = worker.retire.bind(worker)
      worker.retire = async (project, containerIds) => {
        await until('the description', () => descriptions().some((path) => path.endsWith('.entries')))
        for (const path of descriptions()) fs.truncateSync(path, fs.statSync(path).size - 5)
        return retire(project, containerIds)
      }
      await handOver()
      await untilMirroredBack()
      assert.deepEqual(bench.allContents('host1'), ['later', 'later'])
      assert.equal(await lostWrites(), undefined)
    })

    it('and leaves the data to prune after a handover by backups', async () => {
      await bench.protect()
      bench.mirrorLinks.byteLimit = 0
      await handOver()
      bench.mirrorLinks.byteLimit = Infinity
      await untilMirroredBack()
      assert.deepEqual(bench.allContents('host1'), ['later', 'later'])
    })

    it('while heartbeats continue, rounds wait, and a takeover does not wait', async () => {
      await bench.protect()
      const disk = Promise.withResolvers<void>()
      const { open } = fs.promises
      let isReading = false
      fs.promises.open = async (path, ...args) => {
        isReading ||= `${path}`.endsWith('.entries')
        if (`${path}`.endsWith('.entries')) await disk.promise
        return open(path, ...args)
      }
      bench.workerOf('host1').mirrorsSettled = async () => {}
      try {
        await handOver()
        await bench.untilRoles('host2 host1 armed')
        await bench.pass(20)
        assert.ok(isReading)
        assert.equal(bench.momentOn('host1'), undefined)
        bench.cutPower('host2')
        await bench.untilRoles('host1 host2 unarmed')
        assert.equal(bench.stored, 'later later')
      } finally {
        fs.promises.open = open
        disk.resolve()
      }
      await until('the comparison', () => bench.pass(5).then(() => descriptions().length === 0))
    })
  })
})
