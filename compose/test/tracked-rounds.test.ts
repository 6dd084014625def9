/** What a tracked round reads, and how the comparison deals with a change that has no event. The test tells the events. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { RoundRequest } from 'rollcall-recovery/mirror/mirror-sender'
import { MirrorPair } from './mirrors/mirror-pair.ts'
import { ToldTracker } from './mirrors/told-tracker.ts'
import { outsideOfProcesses, watchFileOperations } from './mirrors/watched-process.ts'
import { Writer } from './mirrors/writer.ts'

const block = 4096
const tableBlocks = 1500

describe('a tracked round', () => {
  const { now } = Date
  let base: string
  let data: string
  let table: string
  let pair: MirrorPair
  let tracker: ToldTracker
  let writer: Writer
  let endWatching: () => void
  let work: { read: number; readInPause: number; listed: Set<string>; flushes: number }
  beforeEach(async () => {
    base = fs.realpathSync(fs.mkdtempSync('/var/tmp/tracked-rounds-'))
    endWatching = watchFileOperations()
    pair = new MirrorPair(base, ['/srv/data'])
    tracker = new ToldTracker()
    pair.tracker = tracker
    writer = new Writer(base, 1, 0)
    data = `${pair.owner.root}/srv/data`
    table = `${data}/db/table`
    fs.mkdirSync(`${data}/db`, { recursive: true })
    fs.mkdirSync(`${data}/logs`)
    fs.writeFileSync(table, randomBytes(tableBlocks * block))
    pair.owner.watch(({ name, args }) => {
      const isOfData = typeof args[0] === 'number' && fs.readlinkSync(`/proc/self/fd/${args[0]}`).startsWith(data)
      if (name === 'read' && isOfData) work.read += args[3] as number
      if (name === 'read' && isOfData && pair.isFrozen) work.readInPause += args[3] as number
      if (name === 'fdatasync' && isOfData) work.flushes++
      if (name === 'readdir' && `${args[0]}`.startsWith('/proc/'))
        work.listed.add(fs.readlinkSync(`${args[0]}`).slice(data.length))
    })
    await pair.standBy()
    await goodRound()
  })
  afterEach(async () => {
    Date.now = now
    await pair.close()
    await writer.close()
    endWatching()
    execFileSync('rm', ['-rf', base])
  })

  function round(request: Partial<RoundRequest> = {}) {
    work = { read: 0, readInPause: 0, listed: new Set(), flushes: 0 }
    return pair.round(request)
  }

  const listings = () => ({
    mirror: writer.listing(`${pair.copyDirectory('/srv/data')}/tree`, true),
    original: writer.listing(data, false),
  })

  function assertEqualCopy(): void {
    const { mirror, original } = listings()
    assert.deepEqual(mirror, original)
  }

  async function goodRound(request: Partial<RoundRequest> = {}) {
    const outcome = await round(request)
    assert.equal(outcome.problem, undefined)
    assertEqualCopy()
    return outcome
  }

  function writeSilently(first: number, count = 1, path = table): void {
    const file = fs.openSync(path, 'r+')
    fs.writeSync(file, randomBytes(count * block), 0, count * block, first * block)
    fs.closeSync(file)
  }

  function write(first: number, count = 1, path = table): void {
    writeSilently(first, count, path)
    tracker.tell(path, first, first + count)
  }

  /** @returns the last outcome */
  async function compareAll() {
    for (;;) {
      const outcome = await round({ comparesAll: true })
      if (!outcome.isComparing) return outcome
    }
  }

  it('reads the first copy outside the pause', () => {
    assert.ok(work.read >= tableBlocks * block)
    assert.equal(work.readInPause, 0)
  })

  it('reads only the suspect blocks, and lists no directory', async () => {
    write(0)
    write(63, 2)
    write(tableBlocks - 1)
    const { method } = await goodRound()
    assert.deepEqual(method, { kind: 'tracking' })
    assert.deepEqual(work, { read: 4 * block, readInPause: 4 * block, listed: new Set(), flushes: 0 })
  })

  it('neither freezes nor reads for the events of other data', async () => {
    const { pauses } = pair
    tracker.tell(base, 0, 10)
    assert.equal(pair.sender.mayHaveChanges, false)
    await goodRound()
    assert.equal(pair.pauses, pauses)
    assert.equal(work.read, 0)
    write(3)
    assert.equal(pair.sender.mayHaveChanges, true)
  })

  it('lists only the touched directories, and does not read a renamed file', async () => {
    fs.renameSync(table, `${data}/logs/table`)
    fs.mkdirSync(`${data}/logs/new`)
    fs.writeFileSync(`${data}/logs/new/file`, 'new')
    for (const path of ['db', 'logs', 'logs/table']) tracker.tell(`${data}/${path}`)
    await goodRound()
    assert.deepEqual(work.listed, new Set(['/db', '/logs', '/logs/new']))
    assert.equal(work.read, block)
  })

  it('reads the former last block of a file whose size has changed', async () => {
    for (const size of [100 * block + 5, 64 * block, 200 * block + 1]) {
      fs.truncateSync(table, size)
      tracker.tell(table)
      await goodRound()
      assert.equal(work.read, block)
    }
    assert.equal((await compareAll()).problem, undefined)
  })

  it('reads a large change between two freezes', async () => {
    write(0, 1200)
    await goodRound()
    assert.equal(work.read, 1200 * block)
    assert.equal(work.readInPause, 0)
  })

  it('reads everything outside the pause after a loss of events', async () => {
    writeSilently(7)
    fs.writeFileSync(`${data}/logs/file`, 'new')
    tracker.loseEvents()
    assert.deepEqual((await goodRound()).method, { kind: 'tracking' })
    assert.equal(work.readInPause, 0)
  })

  it('does without tracking for some minutes if the losses go on', async () => {
    tracker.onTake = () => tracker.loseEvents()
    pair.onPause = (phase) => phase === 'begins' && writeSilently(7)
    const { method } = await goodRound()
    assert.match(method?.kind === 'reading' ? method.reason : '', /lost/)
    assert.equal(work.readInPause, tableBlocks * block)
    tracker.onTake = () => {}
    pair.onPause = () => {}
    assert.equal((await goodRound()).method?.kind, 'reading')
    pair.time += 600_000
    assert.equal((await goodRound()).method?.kind, 'tracking')
  })

  it('includes a write that a frozen process had queued', async () => {
    write(1)
    tracker.onTake = () => {
      if (work.readInPause === block) outsideOfProcesses(() => write(900))
    }
    await goodRound()
    assert.equal(work.readInPause, 2 * block)
  })

  it('flushes a mapped block, and reads it again', async () => {
    tracker.mapped.add(fs.statSync(table).ino)
    write(5)
    await goodRound()
    assert.equal(work.flushes, 0)
    writeSilently(5)
    await goodRound()
    assert.deepEqual(work, { read: block, readInPause: 0, listed: new Set(), flushes: 1 })
    assert.equal(pair.sender.mayHaveChanges, false)
  })

  it('reads the suspects again if a container has started during the pause', async () => {
    write(5)
    pair.onPause = (phase) => {
      if (phase === 'begins') return
      pair.onPause = () => {}
      pair.containerStarts++
      writeSilently(5)
    }
    await goodRound()
  })

  it('keeps the suspects through a failed link', async () => {
    write(0, 1200)
    pair.onPause = () => pair.links.unplug('standby')
    assert.equal((await round()).confirmed, undefined)
    pair.onPause = () => {}
    await pair.restart(pair.standby)
    await pair.standBy()
    await goodRound()
  })

  it('falls back for direct writes whose end the kernel does not report', async () => {
    tracker.seesEndOfDirectWrites = false
    tracker.direct.add(fs.statSync(table).ino)
    write(1)
    writeSilently(2)
    const { method } = await goodRound()
    assert.match(method?.kind === 'reading' ? method.reason : '', /direct write.*\/db\/table/)
    writeSilently(3)
    assert.equal((await goodRound()).method?.kind, 'reading')
  })

  describe('with the comparison', () => {
    const misses = {
      'a block': () => {
        write(1)
        writeSilently(1400)
      },
      'a new file': () => fs.writeFileSync(`${data}/logs/file`, 'new'),
      'a deletion': () => fs.rmSync(table),
      'a new mode': () => fs.chmodSync(table, 0o600),
    }
    for (const [name, miss] of Object.entries(misses))
      it(`finds, repairs and reports ${name} without an event, and turns tracking off`, async () => {
        miss()
        await round()
        const { mirror, original } = listings()
        assert.notDeepEqual(mirror, original)
        const { problem, method } = await compareAll()
        assert.equal(problem?.kind, 'repaired')
        assert.match(problem.text, /^the kernel has not reported a change of \/(db|logs)/)
        assert.deepEqual(method, { kind: 'reading', reason: tracker.obstacle })
        assertEqualCopy()
      })

    it('takes no write since the last round for a miss', async () => {
      write(1)
      pair.onPause = (phase) => phase === 'has ended' && write(pair.pauses)
      assert.equal((await compareAll()).problem, undefined)
      assert.equal(tracker.obstacle, '')
    })

    it('waits for the end of a direct write before it reports a miss', async () => {
      tracker.direct.add(fs.statSync(table).ino)
      write(1)
      writeSilently(8, 2)
      assert.equal((await compareAll()).problem, undefined)
      assertEqualCopy()
      tracker.tell(table, 8, 9)
      await goodRound()
      pair.time += 61_000
      assert.equal((await round()).problem?.kind, 'repaired')
    })

    it('settles a quiet file, and then finds a write by its stamp', async () => {
      write(1)
      await goodRound()
      Date.now = () => now() + 10_000
      await compareAll()
      await compareAll()
      assert.equal(work.read, 0)
      writeSilently(4)
      assert.equal((await compareAll()).problem?.kind, 'repaired')
      assertEqualCopy()
    })

    it('takes a new ctime alone for no miss', async () => {
      Date.now = () => now() + 10_000
      await compareAll()
      fs.chmodSync(table, fs.statSync(table).mode)
      assert.equal((await compareAll()).problem, undefined)
    })

    it('keeps its budget between scheduled rounds, and still finds a miss', async () => {
      await goodRound({ mayCheck: true })
      write(1)
      writeSilently(1400)
      pair.time += 60_000
      let rounds = 0
      for (; rounds < 100 && (await round({ mayCheck: true })).problem === undefined; rounds++)
        if (rounds > 0) assert.ok(work.read <= 2.2e6, `a round without elapsed time has read ${work.read} bytes`)
      assert.ok(rounds < 100)
      assertEqualCopy()
    })
  })
})
