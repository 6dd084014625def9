/**
 * A random history of a mirror whose mounts have modes: an application uploads and deletes files, the settings change, rounds fail, the
 * owner makes backups, and at last the standby takes over.
 * Each change advances the hosts' clocks, so the time of a moment names its round and its listing.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import type { DataMode } from 'rollcall-core/model/data-modes'
import type { RoundOutcome, RoundRequest } from 'rollcall-recovery/mirror/mirror-sender'
import { Random } from '../../../registry/src/io/random.ts'
import { EditedStores } from './edited-stores.ts'
import { type History, type HistorySettings, runHistory } from './history-runner.ts'
import { delayStep, type Fault, faults, MirrorFaults, type Pace, paces, transferSize } from './mirror-faults.ts'
import { MirrorPair } from './mirror-pair.ts'
import { revisitTime, rowsIn, UploadApplication } from './upload-application.ts'
import {
  assertHasFile,
  assertHasNoDeletedFile,
  assertHasNoOlderFile,
  pathsIn,
  type RoundRecord,
} from './upload-rules.ts'
import type { WallClock } from './wall-clock.ts'
import { type FileOperation, pathsOf } from './watched-process.ts'
import { assertSameListing, Writer } from './writer.ts'

/** What the application does during a round, as the chance of a change. */
interface Load {
  atOperation: number
  aroundPause: number
  /** Whether the database never rests, so that the round needs a pause even if all ctimes look old. */
  isDatabaseBusy?: boolean
  /** The uploads continue during a slow round. */
  pace?: Pace
}

const database = '/srv/database'
const photos = '/srv/photos'
const firstModes: Record<string, DataMode> = {
  '/srv/cache': 'disposable',
  '/srv/media': 'shared',
  [photos]: 'write-once',
}
const tops = Object.keys(firstModes)
const day: Millis = 86_400_000
const noLoad: Load = { atOperation: 0, aroundPause: 0 }
const uploadFaults: Fault[] = [
  ...faults,
  'no fault',
  'no fault',
  'no fault',
  'broken connection',
  'lost reply',
  'lost reply',
]

export const runUploadHistory = (seed: number, settings: HistorySettings): Promise<void> =>
  runHistory(seed, (base, wallClock) => new UploadHistory(base, wallClock, seed, settings))

class UploadHistory implements History {
  readonly events: string[] = []
  readonly #random: Random
  readonly #pair: MirrorPair
  readonly #faults: MirrorFaults
  readonly #writer: Writer
  readonly #application: UploadApplication
  readonly #roundCount: number
  readonly #stores: EditedStores
  readonly #wallClock: WallClock
  readonly #rounds: RoundRecord[] = []
  /** The product would catch an error of a watcher. */
  readonly #violations = new Set<string>()
  #openRound: RoundRecord | undefined
  #examinedAt: Millis = -1
  /** The time of the newest round that the owner or the standby has reported. Undefined while the standby may lack a mirror. */
  #confirmedAt: Millis | undefined
  /** The ctimes of the originals after the last change. */
  #stamps: Record<string, bigint> = {}
  /** Whether the owner may look below the tops of write-once data only for the stamps of directories. */
  #isIdle = false
  /** A backup's hard links change the ctimes of write-once files. */
  #isBackingUp = false

  constructor(base: string, wallClock: WallClock, seed: number, { rounds, fileSystem }: HistorySettings) {
    const pair = new MirrorPair(base, [database, ...tops])
    const { root } = pair.owner
    this.#pair = pair
    this.#wallClock = wallClock
    this.#roundCount = rounds
    this.#random = new Random(seed)
    this.#faults = new MirrorFaults(pair, this.#random, this.events)
    this.#writer = new Writer(base, seed, 0)
    if (fileSystem) this.#faults.mountDisks(base, fileSystem)
    for (const top of tops) fs.mkdirSync(root + top)
    const weightedTops = [...tops, photos, photos, photos]
    this.#application = new UploadApplication(root, `${database}/rows`, weightedTops, this.#random, () => pair.time)
    this.#application.onPath = (path) => this.#openRound?.paths.add(path)
    this.#stores = new EditedStores(root + photos, this.#random, () => pair.time)
    pair.setModes(firstModes)
    for (const host of [pair.owner, pair.standby]) host.watch((operation) => this.#watch(host.root, operation))
  }

  get logs(): string[] {
    return [...this.#pair.standby.logs, ...this.#pair.owner.logs]
  }

  async run(): Promise<void> {
    const random = this.#random
    this.#changeTops()
    this.#work(60)
    await this.#pair.standBy()
    const occasions = [
      this.#changeSettings,
      this.#changeSettings,
      this.#handOver,
      this.#checkDaily,
      this.#idle,
      this.#importLibrary,
    ]
    while (this.#rounds.length < this.#roundCount) {
      await this.#busyRound(random.pick(uploadFaults) as Fault)
      if (random.chance(0.2)) await this.#backUp()
      if (random.chance(0.3)) await random.pick(occasions)?.call(this)
    }
    if (random.chance(0.5)) await this.#restartDuringUploads()
    while (this.#confirmedAt === undefined) await this.#busyRound('no fault')
    await this.#takeOver()
    assert.deepEqual(this.logs, [], 'a host has logged a problem')
  }

  async close(): Promise<void> {
    await this.#pair.close()
    await this.#writer.close()
    await this.#faults.unmountDisks()
  }

  async #busyRound(fault: Fault): Promise<void> {
    await this.#round(fault, this.#beginLoad(), { mayCheck: true })
  }

  /** Works for a while. @returns the load that follows */
  #beginLoad(): Load {
    const random = this.#random
    if (random.chance(0.1)) this.#changeTops()
    if (random.chance(0.1)) this.#linkAsBackup()
    this.#work(random.between(0, 30))
    this.#wait(random.pick([0, 10_000, 10_000, 30_000, 55_000, 130_000]) as Millis)
    this.#work(random.between(0, 10))
    return {
      atOperation: random.pick([0, 0.01, 0.04]) as number,
      aroundPause: 0.7,
      isDatabaseBusy: random.chance(0.4),
      pace: random.pick(paces) as Pace,
    }
  }

  async #backUp(): Promise<void> {
    const pair = this.#pair
    const load = this.#beginLoad()
    this.#wallClock.isAhead = false
    if (this.#random.chance(0.6)) this.#delay()
    this.events.push('backup')
    pair.owner.process.onOperation = this.#follow(load)
    const record = this.#open(pair.time + 1, false)
    this.#isBackingUp = true
    const { at, placeOf, release } = await pair.backUp()
    this.#close(record)
    pair.owner.process.onOperation = () => {}
    this.#compare(record, at, placeOf, 'the backup')
    await release()
    this.#assertUntouched()
    this.#stamps = this.#readStamps()
    this.#isBackingUp = false
  }

  /** The link fails again and again during one large transfer. */
  async #importLibrary(): Promise<void> {
    if (!['write-once', undefined].includes(this.#pair.modes[photos])) return
    const count = this.#random.pick([1, 4, 40]) as number
    await this.#round('no fault', noLoad, {})
    this.#change(() => this.#application.importLibrary(photos, Array(count).fill(transferSize / count)))
    await this.#faults.interruptTransfer(async () => {
      const start = this.#pair.time
      await this.#round('lasting fault', noLoad, {})
      return (this.#confirmedAt ?? 0) > start
    })
    this.#change(() => this.#application.deleteLibrary())
  }

  /** The first pass after a restart is slow, and only the time of its scan shows that some uploads are young. */
  async #restartDuringUploads(): Promise<void> {
    const pair = this.#pair
    const application = this.#application
    this.#change(() => application.finishRequests())
    for (let count = this.#random.between(2, 6); count > 0; count--) this.#change(() => application.beginUpload(photos))
    this.#change(() => application.importLibrary(photos, [this.#random.between(100_000, 1e6)]))
    this.events.push('the owner restarts')
    await pair.restart(pair.owner)
    await this.#round('no fault', { ...noLoad, pace: 'slow link' }, {}, false, true)
    this.#change(() => application.finishRequests())
    await this.#round('no fault', noLoad, {})
  }

  async #changeSettings(): Promise<void> {
    const random = this.#random
    const top = random.pick(tops) as string
    const { [top]: before, ...others } = this.#pair.modes
    const kinds = [undefined, 'write-once', 'write-once', 'write-once', 'disposable', 'shared'] as const
    const mode = random.pick(kinds.filter((each) => each !== before))
    this.events.push(`${top} becomes ${mode ?? 'ordinary data'}`)
    this.#pair.setModes({ ...others, ...(mode && { [top]: mode }) })
    if (top === photos) this.#stores.forgetRounds()
    // The standby gives up its moment when a copy is added, removed or emptied.
    if ([before, mode].some((each) => each === 'shared' || each === 'disposable')) this.#confirmedAt = undefined
    await this.#pair.standBy()
    await this.#busyRound(random.pick(uploadFaults) as Fault)
    await this.#busyRound('no fault')
  }

  /** The services of a handover have stopped. */
  async #handOver(): Promise<void> {
    this.#wait(revisitTime + 1000)
    await this.#round('no fault', noLoad, {})
    this.#work(this.#random.between(0, 30))
    this.#editLate()
    await this.#round('no fault', noLoad, { isThorough: true })
  }

  async #checkDaily(): Promise<void> {
    const pair = this.#pair
    await this.#round('no fault', noLoad, { mayCheck: true })
    this.#wait(revisitTime + 1000)
    await this.#round('no fault', noLoad, {})
    this.#editLate()
    this.#change(() => this.#application.finishRequests())
    pair.time += day
    const dueAt = pair.time
    const load = this.#random.chance(0.5) ? noLoad : { atOperation: 0.03, aroundPause: 0.7 }
    for (let count = 1; (pair.checkedAt ?? 0) < dueAt; count++) {
      assert.ok(count <= 5, 'the daily check does not end')
      await this.#round('no fault', load, { mayCheck: true })
    }
    // The check may leave what it has found to the next round.
    this.#examinedAt = dueAt
    await this.#round('no fault', noLoad, {}, load === noLoad)
  }

  /** Only disposable and shared data changes. */
  async #idle(): Promise<void> {
    const pair = this.#pair
    const changeOtherData = (): string[] => {
      const changed = tops.filter((top) => pair.modes[top] === 'disposable' || pair.modes[top] === 'shared')
      for (const top of changed) fs.appendFileSync(`${pair.owner.root}${top}/log`, 'a line\n')
      return changed.map((top) => `write ${top}/log`)
    }
    this.#change(() => this.#application.finishRequests())
    for (let count = 1; count <= 2; count++) {
      await this.#round('no fault', noLoad, {}, false, true)
      this.#wait(revisitTime + 1000)
    }
    const { pauses } = pair
    this.#change(changeOtherData)
    this.#isIdle = true
    await this.#round('no fault', noLoad, {}, false, true)
    this.#isIdle = false
    assert.equal(pair.pauses, pauses, 'an idle round has paused the services')
    // No file is young, and no later change of a directory makes up for a change that the first round overlooks.
    await this.#round('no fault', { atOperation: 0, aroundPause: 1, isDatabaseBusy: true }, {}, false, true)
    await this.#round('no fault', noLoad, {})
  }

  /** @param isExact whether write-once data must equal its original afterwards @param isSettled whether the ctimes look old */
  async #round(
    fault: Fault,
    load: Load,
    request: Partial<RoundRequest>,
    isExact = request.isThorough === true,
    isSettled = this.#random.chance(0.6),
  ): Promise<void> {
    const pair = this.#pair
    const { pace = 'fast' } = load
    this.#wallClock.isAhead = isSettled
    this.events.push(
      `round with ${isSettled ? 'settled' : 'fresh'} files, ${fault}, ${pace}, ${JSON.stringify(request)}`,
    )
    const services = { onOperation: this.#follow(load), onRestart: () => this.#work(5), onDelay: () => this.#delay() }
    await this.#faults.round(fault, pace, services, () => this.#send(request, isExact))
    if (fault !== 'no fault') this.#stores.noteRound(undefined)
    await this.#faults.recoverFrom(fault, () => this.#round('no fault', noLoad, {}))
    const { moment } = await pair.standBy()
    this.#assertUntouched()
    if (moment === undefined) return assert.equal(this.#confirmedAt, undefined, 'the standby has lost its mirror')
    this.#compareMirror(moment.at, (top) => `${pair.copyDirectory(top)}/tree`)
    if (moment.plan !== pair.plan.id) return
    if (fault === 'no fault' && pair.modes[photos] === 'write-once')
      this.#stores.noteRound(`${pair.copyDirectory(photos)}/tree`)
    for (const top of tops.filter((each) => pair.modes[each] === 'shared'))
      assert.equal(pair.hasCopy(top), false, `the standby has a copy of the shared path ${top}`)
  }

  /** Lets the application work around the next pauses. @returns what the application does before a file operation of the owner */
  #follow(load: Load): (operation: FileOperation) => void {
    const random = this.#random
    const pair = this.#pair
    const application = this.#application
    const { uploadAtOnce, deleteAtOnce, replaceAtOnce } = application
    pair.onPause = (phase) => {
      this.events.push(`  the pause ${phase}`)
      if (!random.chance(load.aroundPause)) return
      for (let count = random.between(1, 4); count > 0; count--) {
        const act = random.pick([
          uploadAtOnce,
          uploadAtOnce,
          deleteAtOnce,
          deleteAtOnce,
          replaceAtOnce,
        ]) as () => string[]
        this.#change(() => act.call(application))
      }
      this.#work(random.between(0, 8))
    }
    return (operation) => {
      if (pair.isFrozen) return
      const isListingRows = operation.name === 'readdir' && pathsOf(operation)[0] === pair.owner.root + database
      if (load.isDatabaseBusy && isListingRows) this.#change(() => this.#application.rewriteRows())
      // A file may vanish just when the owner turns to it.
      const visited = this.#application.rowAt(pathsOf(operation)[0])
      if (visited && random.chance(3 * load.atOperation)) this.#change(() => this.#application.deleteAtOnce(visited))
      if (!random.chance(load.atOperation)) return
      if (random.chance(0.05)) this.#wait(random.pick([20_000, 70_000]) as Millis)
      else this.#work(random.between(1, 6))
    }
  }

  /** Records the changes until `#close`. */
  #open(examinedAt: Millis, isExact: boolean): RoundRecord {
    const start = ++this.#pair.time
    const round: RoundRecord = {
      start,
      end: start,
      modes: this.#pair.modes,
      examinedAt,
      paths: new Set(),
      replaced: new Set(),
      listings: new Map(),
    }
    this.#openRound = round
    this.#record(round, isExact)
    return round
  }

  #close(round: RoundRecord): void {
    this.#openRound = undefined
    round.end = this.#pair.time++
  }

  async #send(request: Partial<RoundRequest>, isExact: boolean): Promise<RoundOutcome> {
    const pair = this.#pair
    const round = this.#open(request.isThorough ? pair.time + 1 : this.#examinedAt, isExact)
    const { start, examinedAt } = round
    this.#rounds.push(round)
    const outcome = await pair.round(request)
    this.#close(round)
    assert.notEqual(
      outcome.problem?.kind,
      'repaired',
      `the daily check has raised a false alarm: ${outcome.problem?.text}`,
    )
    if (outcome.confirmed === undefined) return outcome
    this.#examinedAt = examinedAt
    this.#confirmedAt = pair.answeredAt - outcome.confirmed.age
    assert.ok(this.#confirmedAt >= start, 'the round is older than its start')
    return outcome
  }

  async #takeOver(): Promise<void> {
    const { standby, modes } = this.#pair
    const shared = tops.filter((top) => modes[top] === 'shared').map((top) => standby.root + top)
    for (const path of shared) fs.mkdirSync(path, { recursive: true })
    for (const path of shared) fs.writeFileSync(`${path}/own`, '', { flush: true })
    this.#compareMirror(await this.#faults.takeOver(), (top) => standby.root + top)
    for (const path of shared) assert.deepEqual(pathsIn(path), ['/own'], 'the takeover has changed a shared path')
    this.#assertUntouched()
  }

  #compareMirror(at: Millis, placeOf: (top: string) => string): void {
    assert.ok(at >= (this.#confirmedAt ?? 0), `the mirror has time ${at}, although ${this.#confirmedAt} was confirmed`)
    const round = this.#rounds.find(({ start, end }) => start <= at && at <= end)
    assert.ok(round, `no round has the time ${at}`)
    this.#compare(round, at, placeOf, 'the mirror')
  }

  /** @param title of the copy */
  #compare(round: RoundRecord, at: Millis, placeOf: (top: string) => string, title: string): void {
    const listings = round.listings.get(at)
    assert.ok(listings, `${title} has the time ${at}, which no change has`)
    for (const [top, expected] of Object.entries(listings)) {
      const found = this.#writer.listing(placeOf(top), true)
      const comparable = round.modes[top] === 'disposable' ? found.map(withoutTime) : found
      assertSameListing(expected, comparable, `${title} of ${top} differs from time ${at}`)
    }
    const rows = rowsIn(`${placeOf(database)}/rows`, this.#application.photos)
    for (const top of tops.filter((each) => round.modes[each] === 'write-once')) {
      for (const photo of rows.filter((row) => row.top === top)) {
        assertHasNoOlderFile(placeOf(top), photo, this.#application.photos, at)
        assertHasFile(placeOf(top), photo, round, at)
      }
      assertHasNoDeletedFile(placeOf(top), top, round)
      if (top === photos) this.#stores.assertHasMoment(placeOf(top), at, title)
    }
  }

  #work(steps: number): void {
    const step = (): string[] => (this.#random.chance(0.1) ? this.#stores.write() : this.#application.step())
    this.#change(() => Array.from({ length: steps }, step).flat())
  }

  /** The uploads continue meanwhile. */
  #wait(duration: Millis): void {
    const stepMax: Millis = 25_000
    this.#change(() => {
      const actions = [`wait ${duration} ms`]
      for (let remaining = duration; remaining > 0; remaining -= stepMax) {
        const step = Math.min(remaining, stepMax)
        actions.push(...this.#application.continueUploads(step))
        this.#pair.time += step
      }
      return actions
    })
  }

  /** Like `#wait`, but the ctimes grow older too. */
  #delay(): void {
    this.#wallClock.advance(delayStep)
    this.#writer.waitForNewCtime()
    this.#wait(delayStep)
  }

  #editLate(): void {
    for (let count = 1; count <= 3; count++) this.#change(() => this.#application.editAtOnce())
    if (this.#random.chance(0.5)) this.#linkAsBackup()
  }

  /** A backup keeps a hard link to each file of write-once data, outside of the data. */
  #linkAsBackup(): void {
    const { owner, modes } = this.#pair
    const kept = `${owner.root}/srv/kept`
    this.#change(() => {
      fs.rmSync(kept, { recursive: true, force: true })
      fs.mkdirSync(kept)
      const files = Object.keys(this.#stamps)
        .filter((path) => modes[topOf(path)] === 'write-once')
        .filter((path) => fs.lstatSync(owner.root + path).isFile())
      for (const [number, path] of files.entries()) fs.linkSync(owner.root + path, `${kept}/${number}`)
      return ['a backup links the files']
    })
  }

  #changeTops(): void {
    const random = this.#random
    this.#change(() => {
      for (const path of tops.map((top) => this.#pair.owner.root + top)) {
        fs.chmodSync(path, random.pick([0o700, 0o755, 0o2770, 0o1777]) as number)
        if (process.getuid?.() === 0)
          fs.chownSync(path, random.pick([0, 999]) as number, random.pick([0, 70]) as number)
      }
      return ['set the owners and modes of the tops']
    })
  }

  /** @param act returns what it has done */
  #change(act: () => string[]): void {
    this.#noteForeignChanges()
    this.#pair.time++
    const actions = act()
    this.#writer.waitForNewCtime()
    this.#stamps = this.#readStamps()
    this.events.push(`  time ${this.#pair.time}: ${actions.join('; ')}`)
    if (this.#openRound) this.#record(this.#openRound, false)
  }

  #record(round: RoundRecord, isExact: boolean): void {
    const listings: Record<string, string[]> = {}
    for (const top of [database, ...tops]) {
      const mode = round.modes[top]
      const list = (): string[] => this.#writer.listing(this.#pair.owner.root + top, false)
      if (mode === 'disposable') listings[top] = list().slice(0, 1).map(withoutTime)
      else if (mode === undefined || (mode === 'write-once' && isExact)) listings[top] = list()
    }
    round.listings.set(this.#pair.time, listings)
    for (const path of Object.keys(this.#stamps)) round.paths.add(path)
    for (const photo of this.#application.photos)
      if ((photo.removedAt ?? -1) >= round.start && photo.top + photo.path in this.#stamps) round.replaced.add(photo)
  }

  #readStamps(): Record<string, bigint> {
    const { root } = this.#pair.owner
    const paths = [database, ...tops].flatMap((top) => [top, ...pathsIn(root + top).map((path) => top + path)])
    return Object.fromEntries(paths.map((path) => [path, fs.lstatSync(root + path, { bigint: true }).ctimeNs]))
  }

  #noteForeignChanges(): void {
    const stamps = this.#readStamps()
    const isLinked = (path: string): boolean =>
      this.#isBackingUp &&
      this.#pair.modes[topOf(path)] === 'write-once' &&
      fs.lstatSync(this.#pair.owner.root + path).isFile()
    for (const [path, stamp] of Object.entries(this.#stamps))
      if (stamps[path] !== stamp && !isLinked(path)) this.#violations.add(`the original of ${path} has changed`)
  }

  #assertUntouched(): void {
    this.#noteForeignChanges()
    if (this.#violations.size > 0) assert.fail([...this.#violations].join('\n'))
  }

  /** Notes an operation that the mode of its path forbids. @param root of the host that operates */
  #watch(root: string, operation: FileOperation): void {
    const pair = this.#pair
    const { name } = operation
    for (const place of pathsOf(operation)) {
      const path = place.startsWith(root) ? place.slice(root.length) : place
      const top = topOf(path)
      const mode = pair.modes[top]
      const forbid = (rule: string): unknown => this.#violations.add(`${rule}: ${name} ${path}`)
      // The path is on a local disk here, so a host may check whether the path is a symbolic link to other data.
      if (mode === 'shared' && !(path === top && name === 'lstat')) forbid('a host has touched a shared path')
      // Each round examines the top itself, and opens it to see whether it is empty.
      if (root !== pair.owner.root || (path === top && name !== 'readdir')) continue
      if (mode === 'disposable') forbid('the owner has read disposable data')
      if (mode !== 'write-once' || !(pair.isFrozen || this.#isIdle) || this.#wasEdited(path)) continue
      const isFile = fs.lstatSync(place, { throwIfNoEntry: false })?.isFile()
      // The pause looks at stamps, to find the files that were replaced.
      if (pair.isFrozen && name !== 'lstat' && (name !== 'open' || isFile)) forbid('the pause has read write-once data')
      if (this.#isIdle && (name.endsWith('dir') || isFile)) forbid('an idle round has read write-once data')
    }
  }

  /** Such a file may count as ordinary data. */
  #wasEdited(path: string): boolean {
    if (EditedStores.paths.some((each) => photos + each === path)) return true
    return this.#application.photos.some((photo) => photo.file.isEdited && photo.top + photo.path === path)
  }
}

/** '' for a path outside of the tops. */
const topOf = (path: string): string => tops.find((top) => `${path}/`.startsWith(`${top}/`)) ?? ''

/** A line of a listing. The mtime of a disposable directory follows entries that its copy lacks. */
const withoutTime = (line: string): string => line.replace(/(?<= \d+:\d+) \d+/, '')
