/** How uploads reach the mirror over a link that is slow or breaks, and on hosts with little room or memory. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { MemoryBudget } from 'rollcall-recovery/mirror/memory-budget'
import { CpuMeter } from 'rollcall-recovery/system/cpu-meter'
import { regionSize } from 'rollcall-recovery/trees/block-sums'
import { MirrorPair } from './mirrors/mirror-pair.ts'
import { watchFileOperations } from './mirrors/watched-process.ts'

describe('the transfers to a mirror', () => {
  const { now } = Date
  let base: string
  let table: string
  let uploads: string
  let pair: MirrorPair
  let endWatching: () => void
  beforeEach(async () => {
    base = fs.realpathSync(fs.mkdtempSync('/var/tmp/mirror-transfers-'))
    endWatching = watchFileOperations()
    pair = new MirrorPair(base, ['/srv/table', '/srv/uploads'])
    pair.setModes({ '/srv/uploads': 'write-once' })
    table = `${pair.owner.root}/srv/table`
    uploads = `${pair.owner.root}/srv/uploads`
    fs.writeFileSync(table, 'first row')
    fs.mkdirSync(uploads)
    await pair.standBy()
  })
  afterEach(async () => {
    Date.now = now
    await pair.close()
    endWatching()
    execFileSync('rm', ['-rf', base])
  })

  const copyOf = (name: 'table' | 'uploads'): string => `${pair.copyDirectory(`/srv/${name}`)}/tree`
  const mirroredRow = (): string => fs.readFileSync(copyOf('table'), 'utf8')

  /** @returns the bytes that the owner has sent */
  async function confirmedRound(): Promise<number> {
    const before = pair.links.sentBytes
    assert.equal((await pair.round()).problem, undefined)
    return pair.links.sentBytes - before
  }

  /** @returns the bytes that the owner has sent */
  async function equalRound(): Promise<number> {
    const sentBytes = await confirmedRound()
    assert.equal(mirroredRow(), fs.readFileSync(table, 'utf8'))
    assert.deepEqual(checksumsIn(copyOf('uploads')), checksumsIn(uploads))
    return sentBytes
  }

  async function interruptedRound(bytes: number): Promise<void> {
    pair.links.window = 500_000
    pair.links.byteLimit = pair.links.sentBytes + bytes
    assert.equal((await pair.round()).confirmed, undefined)
    pair.links.byteLimit = Infinity
  }

  /** Makes all files older, also those that are written later. */
  function advanceClocks(duration: number): void {
    const earlier = Date.now
    Date.now = () => earlier() + duration
    pair.time += duration
  }

  function addUploads(prefix: string, count: number, size: number): void {
    for (let at = 0; at < count; at++) fs.writeFileSync(`${uploads}/${prefix}-${at}`, randomBytes(size))
  }

  function removeUploads(): void {
    for (const name of fs.readdirSync(uploads)) fs.unlinkSync(`${uploads}/${name}`)
  }

  /** Gives the standby's disk this much room beside its present files. */
  function limitRoom(bytes: number): void {
    const size = allocatedIn(pair.standby.root) + bytes
    pair.standby.usableSpace = () => Math.max(0, size - allocatedIn(pair.standby.root))
  }

  /** Acts at the last instant before each pause, and at the first instant after it. */
  function aroundPauses(before: () => void, after: () => void): void {
    pair.onPause = (phase) => (phase === 'begins' ? before() : after())
  }

  it('complete an upload that continues during a first pass of two minutes', async () => {
    addUploads('photo', 2, 7e6)
    fs.writeFileSync(`${uploads}/upload`, 'beginning')
    advanceClocks(10_000)
    pair.links.onSend = () => {
      if (pair.links.sentBytes < 1e6) return
      pair.links.onSend = () => {}
      advanceClocks(120_000)
      fs.appendFileSync(`${uploads}/upload`, ', middle')
    }
    await confirmedRound()
    fs.appendFileSync(`${uploads}/upload`, ', end')
    await confirmedRound()
    assert.equal(fs.readFileSync(`${copyOf('uploads')}/upload`, 'utf8'), 'beginning, middle, end')
  })

  it('compress the changes of a round', async () => {
    await confirmedRound()
    fs.writeFileSync(table, 'second row, '.repeat(100_000))
    assertBelow(await equalRound(), 20_000)
  })

  it('write a first copy only once', async () => {
    addUploads('video', 1, 10e6)
    let written = 0
    pair.standby.watch(({ name, args }) => {
      if (name === 'writeFile') written += (args[1] as Buffer).length
      if (name === 'write' && Buffer.isBuffer(args[1])) written += args[3] as number
    })
    await equalRound()
    assert.ok(written > 10e6, `the test has seen only ${written} bytes`)
    assertBelow(written, 10.1e6)
  })

  describe('continue an interrupted round', () => {
    beforeEach(async () => {
      await confirmedRound()
      fs.writeFileSync(table, 'second row')
    })

    it('with the remaining files', async () => {
      addUploads('photo', 12, 1e6)
      await interruptedRound(10e6)
      assert.equal(mirroredRow(), 'first row')
      assertBelow(await equalRound(), 3e6)
    })

    it('within one large file, over a link that never carries a whole pass', async () => {
      addUploads('video', 1, 18e6)
      for (let count = 0; count < 3; count++) await interruptedRound(5e6)
      assertBelow(await equalRound(), 6e6)
    })

    it('after a restart of the standby, with the pass that was arriving', async () => {
      addUploads('video', 1, 12e6)
      await interruptedRound(11e6)
      await pair.restart(pair.standby)
      await pair.standBy()
      assertBelow(await equalRound(), 4.5e6)
    })
  })

  describe('to a standby with little room', () => {
    beforeEach(async () => {
      await confirmedRound()
      fs.writeFileSync(table, 'second row')
    })

    it('refuse small files whose blocks do not fit, and recover when the files are deleted', async () => {
      const { moment } = await pair.standBy()
      limitRoom(1e6)
      addUploads('thumbnail', 400, 200)
      assert.match(`${(await pair.round()).problem?.text}`, /the mirror needs .* on standby/)
      assert.deepEqual((await pair.standBy()).moment, moment)
      assert.equal(mirroredRow(), 'first row')
      assert.deepEqual(fs.readdirSync(copyOf('uploads')), [])
      removeUploads()
      await equalRound()
    })

    it('send almost nothing of a round that cannot fit', async () => {
      limitRoom(10e6)
      addUploads('photo', 12, 1e6)
      const before = pair.links.sentBytes
      for (let count = 0; count < 2; count++)
        assert.match(`${(await pair.round()).problem?.text}`, /the mirror needs .* on standby/)
      assertBelow(pair.links.sentBytes - before, 50_000)
    })

    it('give up an interrupted round whose deleted files take the room of the present files', async () => {
      limitRoom(23e6)
      addUploads('video', 1, 12e6)
      await interruptedRound(11e6)
      removeUploads()
      addUploads('photo', 9, 1e6)
      for (let count = 0; count < 2; count++) {
        await pair.round()
        advanceClocks(3_600_000)
      }
      await equalRound()
    })
  })

  describe('give write-once data the moment of the pause', () => {
    it('for a SQLite database', async () => {
      using database = new DatabaseSync(`${uploads}/db.sqlite3`)
      database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; CREATE TABLE events (name TEXT)')
      const insert = database.prepare('INSERT INTO events VALUES (?)')
      aroundPauses(
        () => insert.run('before the pause'),
        () => insert.run('after the pause'),
      )
      await confirmedRound()
      await pair.take()
      using copy = new DatabaseSync(`${pair.standby.root}/srv/uploads/db.sqlite3`)
      assert.equal(copy.prepare('SELECT group_concat(name) AS names FROM events').get()?.names, 'before the pause')
    })

    it('for a file that is overwritten in place', async () => {
      const overwrite = (text: string): void => fs.writeFileSync(`${uploads}/index`, text, { flag: 'r+' })
      fs.writeFileSync(`${uploads}/index`, 'version 1')
      await confirmedRound()
      overwrite('version 2')
      aroundPauses(
        () => overwrite('version 3'),
        () => overwrite('version 4'),
      )
      await confirmedRound()
      assert.equal(fs.readFileSync(`${copyOf('uploads')}/index`, 'utf8'), 'version 3')
    })

    it('for a name that is reused just before the pause, and deleted just after it', async () => {
      fs.writeFileSync(`${uploads}/avatar`, 'file of the first row')
      await confirmedRound()
      fs.writeFileSync(table, 'no row')
      aroundPauses(
        () => {
          fs.rmSync(`${uploads}/avatar`, { force: true })
          fs.writeFileSync(`${uploads}/avatar`, 'file of the second row')
          fs.writeFileSync(table, 'second row')
        },
        () => fs.unlinkSync(`${uploads}/avatar`),
      )
      await confirmedRound()
      assert.equal(mirroredRow(), 'second row')
      assert.deepEqual(fs.readdirSync(copyOf('uploads')), [])
    })

    describe('in more directories than the first pause examines', () => {
      const avatar = (): string => `${uploads}/7/avatar`
      const replaceAvatar = (text: string): void => {
        fs.writeFileSync(`${uploads}/next`, text)
        fs.renameSync(`${uploads}/next`, avatar())
      }
      beforeEach(async () => {
        for (let name = 0; name <= 1000; name++) fs.mkdirSync(`${uploads}/${name}`)
        fs.writeFileSync(avatar(), 'file of the first row')
        await confirmedRound()
      })

      it('with one pause for a deletion, if the application reuses no name', async () => {
        fs.writeFileSync(table, 'second row')
        aroundPauses(
          () => {},
          () => fs.rmSync(avatar(), { force: true }),
        )
        pair.pauses = 0
        await confirmedRound()
        assert.equal(pair.pauses, 1)
        assert.deepEqual(fs.readdirSync(`${copyOf('uploads')}/7`), ['avatar'])
      })

      it('for a reused name, if the application has reused a name before', async () => {
        replaceAvatar('file of the second row')
        fs.writeFileSync(table, 'second row')
        aroundPauses(
          () => {
            replaceAvatar('file of the third row')
            fs.writeFileSync(table, 'third row')
          },
          () => fs.unlinkSync(avatar()),
        )
        await confirmedRound()
        assert.equal(mirroredRow(), 'third row')
        assert.deepEqual(fs.readdirSync(`${copyOf('uploads')}/7`), [])
      })
    })

    it('and find an edited file that is deleted before a pause, and created again after it', async () => {
      fs.writeFileSync(`${uploads}/index`, 'version 1')
      await confirmedRound()
      fs.writeFileSync(`${uploads}/index`, 'version 2', { flag: 'r+' })
      await confirmedRound()
      fs.writeFileSync(table, 'second row')
      aroundPauses(
        () => fs.unlinkSync(`${uploads}/index`),
        () => {
          fs.writeFileSync(`${uploads}/index`, 'version 3')
          advanceClocks(10_000)
        },
      )
      await confirmedRound()
      pair.onPause = () => {}
      await equalRound()
    })
  })

  it('do not delay a takeover while the standby describes its mirror', async () => {
    const regionCount = 40
    addUploads('video', 1, regionCount * regionSize)
    await confirmedRound()
    await pair.restart(pair.owner)
    const takeover = Promise.withResolvers<number>()
    let readRegions = 0
    pair.standby.process.onOperation = ({ name, args }) => {
      if (name === 'read' && args[3] === regionSize && ++readRegions === 1) takeover.resolve(pair.take())
    }
    assert.equal((await pair.round()).confirmed, undefined)
    await takeover.promise
    assertBelow(readRegions, regionCount)
    assert.deepEqual(checksumsIn(`${pair.standby.root}/srv/uploads`), checksumsIn(uploads))
  })

  it('fail with advice for a project whose files exceed the memory, and continue for another project', async () => {
    const budget = new MemoryBudget(30_000)
    const large = new MirrorPair(`${base}/large`, ['/srv/data'], new RenamingBudget(budget, 'large'))
    const small = new MirrorPair(`${base}/small`, ['/srv/data'], new RenamingBudget(budget, 'small'))
    const addFiles = ({ owner }: MirrorPair, prefix: string, count: number): void => {
      fs.mkdirSync(`${owner.root}/srv/data`, { recursive: true })
      for (let at = 0; at < count; at++) fs.writeFileSync(`${owner.root}/srv/data/${prefix}-${at}`, '')
    }
    try {
      addFiles(large, 'first', 250)
      addFiles(small, 'first', 20)
      await large.standBy()
      await small.standBy()
      assert.equal((await small.round()).problem, undefined)
      // The budget counts the files of a pass only at the next pass.
      await large.round()
      addFiles(large, 'second', 1)
      assert.match(`${(await large.round()).problem?.text}`, /Give owner more memory/)
      addFiles(small, 'second', 20)
      assert.equal((await small.round()).problem, undefined)
      assert.equal(fs.readdirSync(`${small.copyDirectory('/srv/data')}/tree`).length, 40)
    } finally {
      await large.close()
      await small.close()
    }
  })
})

describe('the processor time of a round', () => {
  /** Uses this much processor time in each of five turns. */
  async function work(duration: number): Promise<void> {
    for (let turn = 0; turn < 5; turn++) {
      await nextTurn()
      const start = process.threadCpuUsage()
      for (let used = 0; used < duration * 1000;) {
        const { user, system } = process.threadCpuUsage(start)
        used = user + system
      }
    }
  }

  it('leaves out the work that the process does in between', async () => {
    const meter = new CpuMeter()
    await Promise.all([meter.measure(() => work(4)), work(20), new CpuMeter().measure(() => work(20))])
    assert.ok(meter.total >= 20, `${meter.total} ms lack some of the work`)
    assertBelow(meter.total, 120)
  })
})

/** All pairs have the same name for their project. */
class RenamingBudget extends MemoryBudget {
  readonly #shared: MemoryBudget
  readonly #project: string

  constructor(shared: MemoryBudget, project: string) {
    super()
    this.#shared = shared
    this.#project = project
  }

  override require(_project: string, bytes: number): void {
    this.#shared.require(this.#project, bytes)
  }

  override release(): void {
    this.#shared.release(this.#project)
  }
}

function assertBelow(value: number, limit: number): void {
  assert.ok(value < limit, `${value} is not below ${limit}`)
}

const checksumsIn = (directory: string): Record<string, string> =>
  Object.fromEntries(
    fs.readdirSync(directory).map((name) => [name, hash('sha256', fs.readFileSync(`${directory}/${name}`))]),
  )

const allocatedIn = (directory: string): number =>
  fs
    .readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .reduce(
      (sum, path) => sum + (fs.lstatSync(`${directory}/${path}`, { throwIfNoEntry: false })?.blocks ?? 0) * 512,
      0,
    )
