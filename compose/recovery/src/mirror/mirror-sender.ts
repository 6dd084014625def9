/** The owner's side of the mirror of one project: keeps the connection and the baseline, and sends a round at each call. Calls must not overlap. */
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import type { MirrorProblem } from 'registry/ownership'
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { dataKeyOf } from 'rollcall-core/model/backups/snapshots'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { manifestsTextOf } from '../data/backed-up-manifests.ts'
import { crowdedMountOf, type MountCost } from '../data/crowded-mounts.ts'
import { dataIdentityOf } from '../data/data-identities.ts'
import { rootOwnerOf } from '../data/data-items.ts'
import { type Freezer, PauseTooLong } from '../data/freezer.ts'
import type { RecoveryContext } from '../host/context.ts'
import { MirrorRecords, type MirrorSources } from '../host/mirror-records.ts'
import { type TransferProgress, wasteDelay } from '../model/round-schedule.ts'
import { CpuMeter } from '../system/cpu-meter.ts'
import type { RoomNeed } from '../trees/room-need.ts'
import { measureTree, type TreeSize } from '../trees/tree-size.ts'
import { Baseline } from './baseline.ts'
import { type ConfirmedData, confirmedDataOf } from './confirmed-data.ts'
import { MemoryBudget, NoMemoryForFiles } from './memory-budget.ts'
import { type Difference, MirrorCheck, regionsPerStep } from './mirror-check.ts'
import { MirrorConnection, RoundInterrupted } from './mirror-connection.ts'
import { type Original, originalOf } from './originals.ts'
import { NoRoomOnStandby } from './outbox.ts'
import { Round } from './round.ts'
import { RoundPauses } from './round-pauses.ts'
import { type Greeting, secured } from './round-protocol.ts'
import type { RoundMethod } from './tracked/unit-tracking.ts'
import { type PlanWithData, type UnitPart, type UnitParts, unitPartsOf } from './unit-parts.ts'

export interface RoundRequest {
  plan: PlanWithData
  epoch: number
  /** How often the owner has changed under the plan. */
  swaps: number
  standby: { name: string; address: string }
  /** Whether a part of the daily check may follow the round. */
  mayCheck: boolean
  /** Whether the round must also find the write-once files that were edited. */
  isThorough?: boolean
  /** Whether a step of a complete comparison follows the round, for the files that only tracking vouches for. */
  comparesAll?: boolean
}

export interface RoundOutcome {
  /** Undefined after a failure. `age` is the time since the round's moment. */
  confirmed?: { id: string; age: Millis } | undefined
  pause: Millis
  /**
   * The processor time. Undefined for a round that had to catch up or to examine all write-once files, and after a failure whose work the
   * next round continues.
   */
  cost?: Millis | undefined
  /** Whether the link has failed after it has carried a part of the round. */
  hasProgressed?: boolean
  /** How the round has found the changes. `reason` is a clause in lower case that tells why the kernel does not name them. */
  method?: RoundMethod | undefined
  /** Whether the comparison of `comparesAll` needs another round. */
  isComparing?: boolean
  problem?: Omit<MirrorProblem, 'since'> | undefined
}

interface Session {
  /** Changes with the plan, the roles and the parts. */
  key: string
  connection: MirrorConnection
}

/** What one call of `send` has done so far. */
interface Attempt {
  pause: Millis
  /** Whether the round has followed another round, and has examined only the usual files. */
  isRoutine: boolean
  costs: readonly MountCost[]
}

class DataReplaced extends Error {}

const checkInterval: Millis = 86_400_000
/** A tracked unit has ten times as many rounds, each with a tenth of a step. */
const checkedRegionsPerSecond = 100
const namedDifferencesMax = 3

export class MirrorSender {
  readonly #context: RecoveryContext
  readonly #pauses: RoundPauses
  readonly #records: MirrorRecords
  readonly #project: string
  readonly #memory: MemoryBudget
  #session: Session | undefined
  #baseline: Baseline | undefined
  #originals: readonly Original[] = []
  #volumes: { plan: string; inspected: InspectedVolume[] } | undefined
  #check: MirrorCheck | undefined
  #checkStepAt: Millis = 0
  /** How long the rounds since the last confirmation have used the link. */
  #unconfirmedWork: Millis = 0
  /** After the standby has discarded a round, no data travels until the standby has this room, or until that waste is paid off. */
  #awaitedRoom: { needs: RoomNeed[]; until: Millis } | undefined
  #cancellations = 0

  /** @param memory the senders of one process share it */
  constructor(context: RecoveryContext, freezer: Freezer, project: string, memory = new MemoryBudget()) {
    this.#context = context
    this.#pauses = new RoundPauses(context, freezer)
    this.#records = new MirrorRecords(context.files, project)
    this.#project = project
    this.#memory = memory
  }

  get progress(): TransferProgress {
    return { waiting: this.#baseline?.waiting ?? 0, delivered: this.#baseline?.outbox.delivered ?? 0 }
  }

  /** Never fails. */
  async send(request: RoundRequest): Promise<RoundOutcome> {
    const { clock } = this.#context
    const meter = new CpuMeter()
    const attempt: Attempt = { pause: 0, isRoutine: false, costs: [] }
    const start = clock()
    const progress = this.#baseline?.progress ?? 0
    try {
      const { id, at } = await meter.measure(() => this.#send(request, attempt))
      const { tracking } = this.#baseline ?? {}
      const isComparing = request.comparesAll && (await tracking?.compareAll())
      if (request.mayCheck) await tracking?.compareSome()
      const text = this.#records.check?.difference
      const problem = text === undefined ? undefined : ({ kind: 'repaired', text } as const)
      const confirmed = { id, age: clock() - at }
      const cost = attempt.isRoutine ? meter.total : undefined
      return {
        confirmed,
        pause: attempt.pause,
        cost,
        problem,
        method: tracking?.method,
        ...(isComparing && { isComparing }),
      }
    } catch (error) {
      this.cancel()
      this.#volumes = undefined
      const hasCarried = (this.#baseline?.progress ?? 0) !== progress
      if (hasCarried) this.#unconfirmedWork += clock() - start
      const hasProgressed = error instanceof RoundInterrupted && hasCarried
      const isContinued = error instanceof RoundInterrupted && attempt.pause === 0
      // Without memory, the next round repeats the reading on both hosts.
      const cost = error instanceof NoMemoryForFiles ? clock() - start : isContinued ? undefined : meter.total
      this.#discardWork(error)
      const problem = await this.#problemOf(error, request.plan, attempt)
      return { pause: attempt.pause, cost, hasProgressed, problem }
    }
  }

  /** False after a failure, until the next round. */
  get isSendingFirstCopy(): boolean {
    return this.#session !== undefined && this.#baseline?.isMirrorComplete === false
  }

  /** Takes less than a millisecond. False only if tracking shows that the mirror still has the present data. */
  get mayHaveChanges(): boolean {
    return this.#session === undefined || this.#baseline?.tracking.mayHaveChanges !== false
  }

  /** Undefined unless this round is the last round. Read the result before the next round. */
  confirmedData(round: string): ConfirmedData | undefined {
    return this.#baseline?.isAt(round) ? confirmedDataOf(this.#baseline, this.#originals) : undefined
  }

  /** Ends the connection, and any round. The next round continues the work. */
  cancel(): void {
    this.#cancellations++
    this.#session?.connection.close()
    this.#session = undefined
  }

  /** Also frees the memory and the spool. */
  close(): void {
    this.cancel()
    this.#forgetBaseline()
  }

  /** @returns the ID of the round, and its moment on the monotonic clock */
  async #send(request: RoundRequest, attempt: Attempt): Promise<{ id: string; at: Millis }> {
    const { clock } = this.#context
    const cancellations = this.#cancellations
    const parts = await this.#findParts(request)
    const greeting = this.#identify(request, parts.outer)
    const originals = parts.outer.map((part) => originalOf(this.#context, part, parts))
    const keys = JSON.stringify([greeting.parts, originals.map(({ mode }) => mode)])
    const key = JSON.stringify([request.plan.id, request.epoch, request.standby, keys, greeting.backupEpochs])
    const followsRound = this.#session?.key === key
    if (cancellations !== this.#cancellations) throw new RoundInterrupted('the round was cancelled')
    const connection = followsRound ? (this.#session as Session).connection : this.#connect(request, key)
    const baseline =
      followsRound && this.#baseline ? this.#baseline : await this.#greet(connection, request, parts, originals, keys)
    const requireMemory = (bytes: number): void => this.#memory.require(this.#project, baseline.memory + bytes)
    this.#originals = originals
    await this.#requireAwaitedRoom(connection)
    await baseline.describe(connection, () => requireMemory(0))
    const beginsCheck = request.mayCheck && this.#check === undefined && this.#isCheckDue()
    const extent = request.isThorough ? 'exact' : beginsCheck ? 'all' : 'changes'
    await baseline.tracking.beginRound(originals)
    const limit = Math.min(...parts.all.map(({ job }) => job.pauseMax || Infinity))
    const round = new Round(this.#context, {
      originals,
      connection,
      baseline,
      requireMemory,
      followsRound,
      extent,
      whileQuiet: (pause, work) => this.#pauses.whileQuiet({ ...pause, limit, total: attempt }, work),
    })
    attempt.costs = round.costs
    await baseline.begin(connection)
    const start = clock()
    const at = await round.run()
    requireMemory(0)
    this.#identify(request, parts.outer)
    const inner = parts.all.filter((part) => !parts.outer.includes(part))
    const innerOrigins = Object.fromEntries(inner.map(({ key, item }) => [key, dataIdentityOf(this.#context, item).id]))
    const needs = baseline.outbox.remainingNeeds
    const id = await connection.call('commit', {
      delay: at - start,
      pause: Math.round(attempt.pause),
      innerOrigins,
      needs,
    })
    baseline.confirm(id)
    baseline.tracking.endRound()
    this.#unconfirmedWork = 0
    attempt.isRoutine = followsRound && (extent === 'changes' || originals.every(({ mode }) => mode !== 'write-once'))
    if (beginsCheck) this.#check = new MirrorCheck(baseline)
    if (this.#reportMisses(baseline) || (request.mayCheck && (await this.#continueCheck(connection, originals))))
      return this.#send({ ...request, mayCheck: false }, attempt)
    return { id, at }
  }

  /** Most failures leave the unconfirmed round to the next round. */
  #discardWork(error: unknown): void {
    if (error instanceof NoMemoryForFiles) this.#forgetBaseline()
    if (!(error instanceof NoRoomOnStandby) || error.roundNeeds === undefined) return
    this.#baseline?.giveUpRound()
    this.#awaitedRoom = { needs: error.roundNeeds, until: this.#context.clock() + wasteDelay(this.#unconfirmedWork) }
    this.#unconfirmedWork = 0
  }

  async #requireAwaitedRoom(connection: MirrorConnection): Promise<void> {
    const awaited = this.#awaitedRoom
    const refusal = awaited && this.#context.clock() < awaited.until && (await connection.askForRoom(awaited.needs))
    if (refusal) throw new NoRoomOnStandby(refusal)
    this.#awaitedRoom = undefined
  }

  async #problemOf(error: unknown, plan: PlanWithData, { costs }: Attempt): Promise<RoundOutcome['problem']> {
    if (error instanceof DataReplaced) return { kind: 'replaced', text: error.message }
    if (error instanceof NoMemoryForFiles) return { kind: 'failing', text: memoryAdvice(this.#context.host, error) }
    if (!(error instanceof PauseTooLong)) return { kind: 'failing', text: messageOf(error) }
    const crowded = await crowdedMountOf(this.#context, plan.project, costs, error.limit)
    return { kind: 'failing', text: pauseAdvice(error.limit, plan, crowded) }
  }

  #forgetBaseline(): void {
    this.#baseline?.outbox.clear()
    this.#baseline?.tracking.close()
    this.#baseline = undefined
    this.#check = undefined
    this.#memory.release(this.#project)
  }

  async #findParts({ plan }: RoundRequest): Promise<UnitParts> {
    const { engine, files } = this.#context
    if (files.isSwapping(plan.project))
      throw new Error(`a restore of project ${plan.project} is unfinished. Run the restore again`)
    if (this.#volumes?.plan !== plan.id) {
      const inspected = await Promise.all(plan.data.volumes.map(({ Name }) => engine.volumes.inspect(Name)))
      this.#volumes = { plan: plan.id, inspected }
    }
    const parts = await unitPartsOf(this.#context, plan, this.#volumes.inspected)
    if (parts.lacked !== undefined) throw new Error(`the mirror would lack some data: ${parts.lacked}`)
    return parts
  }

  /** Remembers which directories are behind the mounts. @throws DataReplaced */
  #identify({ plan, swaps }: RoundRequest, parts: readonly UnitPart[]): Pick<Greeting, 'parts' | 'backupEpochs'> {
    const known = this.#records.sources
    const sources: MirrorSources = {}
    const identified = parts.map(({ key, job, item }) => {
      const source = { backupEpoch: job.epoch + swaps, id: dataIdentityOf(this.#context, item).id }
      const before = known[dataKeyOf(item)]
      const isRecognizable =
        before?.backupEpoch === source.backupEpoch && before.id !== '' && item.mode !== 'disposable'
      if (isRecognizable && before.id !== source.id)
        throw new DataReplaced(`${item.title} on ${this.#context.host} is no longer the directory that had the data`)
      sources[dataKeyOf(item)] = source
      return { key, origin: source.id }
    })
    if (JSON.stringify(sources) !== JSON.stringify(known)) this.#records.saveSources(sources)
    const backupEpochs = Object.fromEntries(plan.data.jobs.map(({ service, epoch }) => [service, epoch + swaps]))
    return { parts: identified, backupEpochs }
  }

  #connect({ plan, epoch, standby }: RoundRequest, key: string): MirrorConnection {
    const { mirrorNetwork, host } = this.#context
    const sender = { project: plan.project, plan: plan.id, epoch, owner: host }
    const socket = secured(mirrorNetwork.connect(standby.address), plan.secret, sender)
    this.#session?.connection.close()
    this.#session = { key, connection: new MirrorConnection(socket, standby.name) }
    return this.#session.connection
  }

  /** @returns the former baseline if it still describes the mirror, and otherwise an empty baseline */
  async #greet(
    connection: MirrorConnection,
    request: RoundRequest,
    { outer }: UnitParts,
    originals: readonly Original[],
    keys: string,
  ): Promise<Baseline> {
    if (this.#baseline?.keys !== keys) {
      this.#forgetBaseline()
      this.#awaitedRoom = undefined
    }
    const greeting: Greeting = {
      ...this.#identify(request, outer),
      rootOwner: await rootOwnerOf(this.#context),
      manifests: outer.map(({ item }) => manifestsTextOf(this.#context.root, request.plan.project, [item]) ?? null),
      interrupted: this.#baseline?.interruptedWork ?? {},
    }
    let report = await connection.greet(greeting)
    if (report.journalFailure && (await connection.call('abandonJournal', await sizesOf(originals, connection.signal))))
      report = await connection.greet(greeting)
    if (report.journalFailure) throw new Error(report.journalFailure)
    if (this.#baseline?.follow(report)) return this.#baseline
    this.#forgetBaseline()
    this.#baseline = new Baseline(this.#context, keys, originals, report)
    return this.#baseline
  }

  #isCheckDue(): boolean {
    const now = this.#context.now()
    const { check } = this.#records
    if (check === undefined) this.#records.saveCheck({ checkedAt: now })
    return check !== undefined && Math.abs(now - check.checkedAt) >= checkInterval
  }

  /** @returns whether the mirror needs a repair */
  async #continueCheck(connection: MirrorConnection, originals: readonly Original[]): Promise<boolean> {
    const { now, clock } = this.#context
    const allowed = Math.ceil(Math.max(1, (clock() - this.#checkStepAt) / 1000) * checkedRegionsPerSecond)
    const workMax =
      this.#baseline?.tracking.method.kind === 'tracking' ? Math.min(allowed, regionsPerStep) : regionsPerStep
    this.#checkStepAt = clock()
    const differences = await this.#check?.step(connection, originals, workMax)
    if (differences === undefined) return false
    this.#check = undefined
    if (differences.length === 0) {
      this.#records.saveCheck({ checkedAt: now() })
      return false
    }
    const directories = await connection.call('setAside', differences)
    this.#forgetBaseline()
    const kept = directories.length > 0 ? `. The standby keeps its former files in ${directories.join(', ')}` : ''
    this.#reportRepair(`the mirror differed from the original at ${placesText(differences, originals)}${kept}`)
    this.cancel()
    return true
  }

  /** @returns whether a round without tracking has to repair the mirror */
  #reportMisses({ tracking }: Baseline): boolean {
    const misses = tracking.takeMisses()
    if (misses.length === 0) return false
    this.#context.tracker?.distrust()
    // The end of a daily check would withdraw the report.
    this.#check = undefined
    this.#reportRepair(
      `the kernel has not reported a change of ${placesText(misses, this.#originals)}, so tracking is now off for this kernel`,
    )
    return true
  }

  #reportRepair(difference: string): void {
    this.#records.saveCheck({ checkedAt: this.#context.now(), difference })
    this.#context.log('error', difference)
  }
}

function placesText(differences: readonly Difference[], originals: readonly Original[]): string {
  const names = differences
    .slice(0, namedDifferencesMax)
    .map(([part, path]) => `${toBuffer(path).toString() || '/'} in ${originals[part]?.item.title}`)
  const rest = differences.length > names.length ? ` and ${differences.length - names.length} more` : ''
  return names.join(', ') + rest
}

/** For a new owner, whose first round may be far off. Remembers which directories are behind the mounts. Never fails. */
export async function noteSources(context: RecoveryContext, plan: PlanWithData, swaps: number): Promise<void> {
  try {
    const sources: MirrorSources = {}
    for (const { job, item } of (await unitPartsOf(context, plan, [])).outer)
      sources[dataKeyOf(item)] = { backupEpoch: job.epoch + swaps, id: dataIdentityOf(context, item).id }
    new MirrorRecords(context.files, plan.project).saveSources(sources)
  } catch (error) {
    context.log('warn', `cannot record the directories of project ${plan.project}: ${messageOf(error)}`)
  }
}

async function sizesOf(originals: readonly Original[], signal: AbortSignal): Promise<TreeSize[]> {
  const sizes: TreeSize[] = []
  for (const { top, excluded, mode } of originals)
    sizes.push(mode === 'disposable' ? { bytes: 0, entries: 1 } : await measureTree(top, excluded, signal))
  return sizes
}

const memoryAdvice = (host: string, { message }: NoMemoryForFiles): string =>
  `${host} ${message}, which is too little for the list of the project's files. Give ${host} more memory, delete files, or mark caches as disposable in ${settingsKey}.data`

function pauseAdvice(limit: Millis, { data }: PlanWithData, crowdedMount: string | undefined): string {
  const text = `reading the changed files would pause the services for more than ${formatDuration(limit)}`
  if (crowdedMount) return `${text}, and ${crowdedMount}`
  return data.jobs.some(({ pauseMax }) => pauseMax === limit)
    ? `${text}. Raise the label rollcall.backup.max-pause, or keep the data on XFS or btrfs`
    : `${text}, which would make a container unhealthy. Raise the interval or the retries of its health check`
}
