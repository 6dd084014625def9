/** What the rounds of a mirror send, refuse and repair, with the real sender and the real standby. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { hasReliableTimes } from 'rollcall-recovery/data/data-items'
import type { RoundOutcome } from 'rollcall-recovery/mirror/mirror-sender'
import { placeOf } from 'rollcall-recovery/moves/survey'
import { Random } from '../../registry/src/io/random.ts'
import { MirrorPair } from './mirrors/mirror-pair.ts'
import { type FileOperation, watchFileOperations } from './mirrors/watched-process.ts'
import { Writer } from './mirrors/writer.ts'

const day = 86_400_000
const blockSize = 4096

describe('the rounds of a mirror', () => {
  const { now } = Date
  let base: string
  let data: string
  let single: string
  let pair: MirrorPair
  let writer: Writer
  let endWatching: () => void
  beforeEach(async () => {
    base = fs.realpathSync(fs.mkdtempSync('/var/tmp/mirror-rounds-'))
    endWatching = watchFileOperations()
    pair = new MirrorPair(base, ['/srv/data', '/srv/single'])
    writer = new Writer(base, 1, 0)
    data = `${pair.owner.root}/srv/data`
    single = `${pair.owner.root}/srv/single`
    fs.mkdirSync(data)
    fs.writeFileSync(`${data}/table`, randomBytes(4e6))
    fs.writeFileSync(single, 'single')
    await pair.standBy()
  })
  afterEach(async () => {
    Date.now = now
    await pair.close()
    await writer.close()
    endWatching()
    execFileSync('rm', ['-rf', base])
  })

  const copyOf = (path = '/srv/data'): string => `${pair.copyDirectory(path)}/tree`

  function assertEqualCopies(): void {
    assert.deepEqual(writer.listing(copyOf(), true), writer.listing(data, false))
    assert.deepEqual(writer.listing(copyOf('/srv/single'), true), writer.listing(single, false))
  }

  /** @returns the bytes that the owner has sent */
  async function goodRound(): Promise<number> {
    const before = pair.links.sentBytes
    assert.equal((await pair.round()).problem, undefined)
    assertEqualCopies()
    return pair.links.sentBytes - before
  }

  function writeAt(path: string, position: number, bytes: Buffer): void {
    const file = fs.openSync(path, 'r+')
    fs.writeSync(file, bytes, 0, bytes.length, position)
    fs.closeSync(file)
  }

  /** @returns the most that a round may send for these blocks */
  function changeBlocks(count: number, path = `${data}/table`): number {
    const blocks = new Random(count).shuffle([...Array(970).keys()]).slice(0, count)
    for (const block of blocks) writeAt(path, block * blockSize + 7, randomBytes(16))
    return 1.2 * count * blockSize + 100_000
  }

  function assertAtMost(bytes: number, limit: number): void {
    assert.ok(bytes <= limit, `${bytes} bytes are more than ${limit}`)
  }

  function letFilesSettle(): void {
    writer.change([], 0)
    Date.now = () => now() + 10_000
  }

  /** Acts once, before the first operation of the owner that matches. */
  function beforeOperation(matches: (operation: FileOperation) => boolean, act: () => void): void {
    const { process } = pair.owner
    process.onOperation = (operation) => {
      if (!matches(operation)) return
      process.onOperation = () => {}
      act()
    }
  }

  describe('send little more than the changed blocks', () => {
    beforeEach(goodRound)

    it('of a busy file, and of a settled file', async () => {
      const busyLimit = changeBlocks(400)
      assertAtMost(await goodRound(), busyLimit)
      const settledLimit = changeBlocks(300)
      letFilesSettle()
      assertAtMost(await goodRound(), settledLimit)
    })

    it('of a file that has moved to a new directory', async () => {
      const limit = changeBlocks(10)
      fs.mkdirSync(`${data}/new`)
      fs.renameSync(`${data}/table`, `${data}/new/name`)
      assertAtMost(await goodRound(), limit)
    })

    for (const side of ['owner', 'standby'] as const)
      it(`after a restart of the ${side}`, async () => {
        fs.writeFileSync(`${data}/log`, randomBytes(1e6))
        await goodRound()
        await pair.restart(pair[side])
        await pair.standBy()
        // The first round notices that the connection has ended.
        if (side === 'standby') await pair.round()
        const limit = changeBlocks(50)
        fs.renameSync(`${data}/log`, `${data}/log.1`)
        assertAtMost(await goodRound(), limit)
      })

    it('of files that were rotated while the owner was down', async () => {
      fs.writeFileSync(`${data}/log`, randomBytes(1e6))
      fs.writeFileSync(`${data}/log.1`, randomBytes(1.1e6))
      await goodRound()
      await pair.restart(pair.owner)
      fs.renameSync(`${data}/log.1`, `${data}/log.2`)
      fs.renameSync(`${data}/log`, `${data}/log.1`)
      fs.writeFileSync(`${data}/log`, '')
      assertAtMost(await goodRound(), 100_000)
    })
  })

  it('count as the first copy only until the mirror is complete', async () => {
    const states = new Set<boolean>()
    pair.links.onSend = (bytes) => void (bytes > 10_000 && states.add(pair.sender.isSendingFirstCopy))
    await goodRound()
    assert.deepEqual([...states], [true])
    states.clear()
    changeBlocks(50)
    await goodRound()
    assert.deepEqual([...states], [false])
  })

  it('continue a first copy that was interrupted', async () => {
    pair.links.byteLimit = 3e6
    assert.equal((await pair.round()).confirmed, undefined)
    pair.links.byteLimit = Infinity
    assertAtMost(await goodRound(), 2e6)
  })

  it('do not let the mirror grow while the data does not', async () => {
    const inodes = (): string => execFileSync('du', ['-s', '--inodes', pair.standby.root], { encoding: 'utf8' })
    const bytes = (): number => Number.parseInt(`${execFileSync('du', ['-sk', pair.standby.root])}`, 10) * 1024
    fs.mkdirSync(`${data}/temporary-0`)
    await goodRound()
    const before = { inodes: inodes(), bytes: bytes() }
    for (let round = 1; round <= 3; round++) {
      changeBlocks(100 + round)
      fs.renameSync(`${data}/table`, `${data}/temporary-${round - 1}/table`)
      await goodRound()
      fs.renameSync(`${data}/temporary-${round - 1}/table`, `${data}/table`)
      fs.renameSync(`${data}/temporary-${round - 1}`, `${data}/temporary-${round}`)
      await goodRound()
    }
    assert.equal(inodes(), before.inodes)
    assertAtMost(bytes(), before.bytes + 20_000)
  })

  it('neither flush nor freeze without changes, but renew the age', async function () {
    if (!hasReliableTimes(placeOf('', data))) this.skip()
    letFilesSettle()
    await goodRound()
    const changes: string[] = []
    pair.owner.process.onOperation = ({ name, isChange }) => void (isChange && changes.push(name))
    pair.standby.process.onOperation = ({ name }) => void (name === 'spawn' && changes.push(name))
    pair.pauses = 0
    pair.time = 60_000
    assertAtMost(await goodRound(), 1000)
    assert.deepEqual(changes, [])
    assert.equal(pair.pauses, 0)
    assert.equal((await pair.standBy()).moment?.at, 60_000)
  })

  it('copy a sparse file of a terabyte, and free the blocks that become holes', async () => {
    const sparse = `${data}/sparse`
    const textAt = (position: number): string =>
      `${execFileSync('dd', [`if=${copyOf()}/sparse`, 'bs=1', 'count=4', `skip=${position}`, 'status=none'])}`
    fs.writeFileSync(sparse, randomBytes(1e6))
    fs.truncateSync(sparse, 1e12)
    writeAt(sparse, 5e11, Buffer.from('half'))
    assert.equal((await pair.round()).problem, undefined)
    assert.equal(textAt(5e11), 'half')
    await pair.restart(pair.owner)
    fs.truncateSync(sparse, 0)
    writeAt(sparse, 1e12 - 4, Buffer.from('last'))
    const before = pair.links.sentBytes
    assert.equal((await pair.round()).problem, undefined)
    assertAtMost(pair.links.sentBytes - before, 100_000)
    assert.equal(textAt(5e11), '\0\0\0\0')
    assert.equal(textAt(1e12 - 4), 'last')
    assertAtMost(fs.statSync(`${copyOf()}/sparse`).blocks * 512, 100_000)
    await pair.round({ mayCheck: true })
    pair.time += day
    await pair.round({ mayCheck: true })
    assert.equal(pair.checkedAt, day, 'the daily check needs further rounds for the holes')
  })

  it('keep the last moment if the owner has no room for the changes of a pause', async () => {
    await goodRound()
    const before = writer.listing(data, false)
    fs.writeFileSync(`${data}/table`, Buffer.alloc(34e6, 'x'))
    pair.owner.usableSpace = () => 0
    assert.match(`${(await pair.round()).problem?.text}`, /owner has no room/)
    await pair.standBy()
    assert.deepEqual(writer.listing(copyOf(), true), before)
  })

  it('pass the changes of a pause through a file if they do not fit in memory', async () => {
    await goodRound()
    fs.writeFileSync(`${data}/table`, Buffer.alloc(34e6, 'abc'))
    await goodRound()
  })

  it('never remove the copy of a single file that is replaced during a pass', async () => {
    await goodRound()
    fs.writeFileSync(single, 'second')
    letFilesSettle()
    // The first opening flushes the file, and the second reads it.
    let openings = 0
    beforeOperation(
      ({ name, args }) => name === 'open' && `${args[0]}` === single && ++openings === 2,
      () => {
        fs.writeFileSync(`${single}.new`, 'third')
        fs.renameSync(`${single}.new`, single)
      },
    )
    const copy = copyOf('/srv/single')
    pair.standby.process.onOperation = () => void (fs.existsSync(copy) || pair.stop(pair.standby))
    await pair.round()
    await pair.restart(pair.standby)
    await pair.take()
    assert.equal(fs.readFileSync(`${pair.standby.root}/srv/single`, 'utf8'), 'third')
  })

  it('keep a file that is replaced during the pass of a unit without pauses', async () => {
    for (const job of pair.plan.data.jobs) job.pauseMax = 0
    await goodRound()
    fs.writeFileSync(`${data}/table`, 'second')
    beforeOperation(
      ({ name, args }) => name === 'open' && `${args[0]}` === `${data}/table`,
      () => {
        fs.writeFileSync(`${data}/table.new`, 'third')
        fs.renameSync(`${data}/table.new`, `${data}/table`)
      },
    )
    assert.equal((await pair.round()).problem, undefined)
    assert.ok(fs.existsSync(`${copyOf()}/table`))
  })

  it('keep the mirror if a new directory gets the inode of a file during a listing', async () => {
    fs.writeFileSync(`${data}/a`, '')
    fs.linkSync(`${data}/a`, `${data}/b`)
    await goodRound()
    fs.mkdirSync(`${data}/z`)
    fs.writeFileSync(`${data}/z/file`, '')
    const reused = fs.statSync(`${data}/a`, { bigint: true }).ino
    const own = fs.statSync(`${data}/z`, { bigint: true }).ino
    // The file system chooses the inodes. The end of the watching restores this function.
    const real = fs.fstatSync
    Reflect.set(fs, 'fstatSync', (file: number, options: fs.StatOptions) => {
      const stats = real(file, options)
      return stats.ino === own && !pair.isFrozen ? Object.assign(stats, { ino: reused }) : stats
    })
    await goodRound()
  })

  it('keep the mirror if a listing returns a name twice', async () => {
    await goodRound()
    fs.writeFileSync(`${data}/new`, 'new')
    // A directory may return a name again that was removed and created meanwhile. The end of the watching restores this function.
    const real = fs.readdirSync
    Reflect.set(fs, 'readdirSync', (path: string, encoding: 'latin1') =>
      real(path, encoding).flatMap((name) => (name === 'new' && !pair.isFrozen ? [name, name] : name)),
    )
    await goodRound()
  })

  it('keep the mirror if a path is too long for the standby', async () => {
    await goodRound()
    const before = writer.listing(data, false)
    let path = data
    while (path.length < 4060) path += `/${'d'.repeat(20)}`
    fs.mkdirSync(path, { recursive: true })
    assert.match(`${(await pair.round()).problem?.text}`, /too long/)
    assert.notEqual((await pair.standBy()).moment, undefined)
    assert.deepEqual(writer.listing(copyOf(), true), before)
  })

  describe('are refused', () => {
    let listing: string[]
    beforeEach(async () => {
      await goodRound()
      listing = writer.listing(data, false)
      changeBlocks(1)
    })

    function assertRefused({ confirmed, problem }: RoundOutcome, copy = copyOf()): void {
      assert.equal(confirmed, undefined)
      assert.equal(problem?.kind, 'failing')
      assert.deepEqual(writer.listing(copy, true), listing)
    }

    it('with a wrong key', async () => {
      await pair.restart(pair.owner)
      assertRefused(await pair.round({ plan: { ...pair.plan, secret: 'wrong' } }))
    })

    it('with another plan', async () => {
      assertRefused(await pair.round({ plan: { ...pair.plan, id: 'plan-0' } }))
    })

    it('with an old epoch, on the open connection and on a new connection', async () => {
      pair.epoch = 2
      await pair.standBy()
      assertRefused(await pair.round())
      assertRefused(await pair.round())
      assert.notEqual((await pair.round({ epoch: 2 })).confirmed, undefined)
    })

    it('after refuseRounds, also in the middle of a round', async () => {
      beforeOperation(
        () => pair.isFrozen,
        () => pair.refuseRounds(),
      )
      assertRefused(await pair.round())
      assertRefused(await pair.round())
    })

    it('after a takeover', async () => {
      await pair.take()
      assertRefused(await pair.round(), `${pair.standby.root}/srv/data`)
      assertRefused(await pair.round(), `${pair.standby.root}/srv/data`)
    })
  })

  describe('check the mirror once a day', () => {
    beforeEach(async () => {
      letFilesSettle()
      await pair.round({ mayCheck: true })
    })

    /** @returns the report, and the files that the standby has set aside */
    async function check(): Promise<{ text: string; kept: Record<string, Buffer> }> {
      assert.equal((await pair.round({ mayCheck: true })).problem, undefined)
      pair.time += day
      const { confirmed, problem } = await pair.round({ mayCheck: true })
      assert.equal(problem?.kind, 'repaired')
      assert.equal((await pair.standBy()).moment?.id, confirmed?.id)
      assertEqualCopies()
      const directory = /former files in (\S+)/.exec(problem.text)?.[1]
      const names = directory ? fs.readdirSync(pair.standby.root + directory) : []
      const kept = names.map((name) => [name, fs.readFileSync(`${pair.standby.root}${directory}/${name}`)])
      return { text: problem.text, kept: Object.fromEntries(kept) }
    }

    it('and report nothing about an equal mirror', async () => {
      changeBlocks(5)
      pair.time += day
      assert.equal((await pair.round({ mayCheck: true })).problem, undefined)
      assert.equal(pair.checkedAt, day)
    })

    it('and repair a damaged file', async () => {
      const table = `${copyOf()}/table`
      changeBlocks(1, table)
      execFileSync('touch', [`--reference=${data}/table`, table])
      const damaged = fs.readFileSync(table)
      const { text, kept } = await check()
      assert.match(text, /at \/table in the path \/srv\/data/)
      assert.deepEqual(kept, { table: damaged })
      pair.time += day
      assert.equal((await pair.round({ mayCheck: true })).problem, undefined)
    })

    it('and repair a missing file', async () => {
      fs.rmSync(`${copyOf()}/table`)
      const { text, kept } = await check()
      assert.match(text, /\/table in the path \/srv\/data/)
      assert.deepEqual(kept, {})
    })

    it('and remove a surplus file', async () => {
      fs.writeFileSync(`${copyOf()}/surplus`, 'surplus')
      const { text, kept } = await check()
      assert.match(text, /\/surplus in the path \/srv\/data/)
      assert.deepEqual(kept, { surplus: Buffer.from('surplus') })
    })

    it('and find a change of the original that has left its times alone', async function () {
      if (!hasReliableTimes(placeOf('', data))) this.skip()
      const table = `${data}/table`
      const former = fs.readFileSync(table)
      const { ino, ctimeNs, ctimeMs } = fs.statSync(table, { bigint: true })
      changeBlocks(1)
      execFileSync('touch', [`--reference=${copyOf()}/table`, table])
      // No system call sets a ctime. The end of the watching restores these functions.
      for (const name of ['lstatSync', 'fstatSync']) {
        const real = Reflect.get(fs, name)
        Reflect.set(fs, name, (...args: unknown[]) => {
          const stats = real(...args)
          return stats?.ino === ino ? Object.assign(stats, { ctimeNs, ctimeMs }) : stats
        })
      }
      const { text, kept } = await check()
      assert.match(text, /at \/table in the path \/srv\/data/)
      assert.deepEqual(kept, { table: former })
    })

    it('and keep a differing file while the standby has no room to set it aside', async () => {
      const table = `${copyOf()}/table`
      changeBlocks(1, table)
      const damaged = fs.readFileSync(table)
      pair.standby.usableSpace = () => 1e6
      pair.time += day
      for (let round = 1; round <= 2; round++)
        assert.match(`${(await pair.round({ mayCheck: true })).problem?.text}`, /no room to keep/)
      assert.ok(fs.readFileSync(table).equals(damaged))
      pair.standby.usableSpace = () => 1e12
      assert.equal((await pair.round({ mayCheck: true })).problem?.kind, 'repaired')
      assertEqualCopies()
    })
  })
})
