/** The owner's side of the mirror of one project: keeps the connection and the baseline, and sends a round at each call. Calls must not overlap. */
import { randomBytes } from 'node:crypto'
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import type { MirrorProblem } from 'registry/ownership'
import { toBuffer } from '../../helper/protocol.ts'
import { dataKeyOf } from '../../model/backups/snapshots.ts'
import type { ContainerDetails, InspectedVolume } from '../../model/docker-shapes.ts'
import { messageOf } from '../../model/errors.ts'
import { manifestsTextOf } from '../backed-up-manifests.ts'
import { dataIdentityOf } from '../backups/data-identities.ts'
import type { RecoveryContext } from '../context.ts'
import { crowdedMountOf, type MountCost } from '../crowded-mounts.ts'
import { rootOwnerOf } from '../data-items.ts'
import { type Freezer, PauseTooLong } from '../freezer.ts'
import { WriteOnceTree } from '../trees/write-once-tree.ts'
import { writersOf } from '../writers.ts'
import type { ConfirmedData } from './confirmed-data.ts'
import { MirrorCheck } from './mirror-check.ts'
import { MirrorConnection } from './mirror-connection.ts'
import { MirrorRecords, type MirrorSources } from './mirror-records.ts'
import { type Original, originalOf } from './originals.ts'
import { type Baseline, Round } from './round.ts'
import { type Greeting, secured } from './round-protocol.ts'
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
}

export interface RoundOutcome {
  /** Undefined after a failure. `age` is the time since the round's moment. */
  confirmed?: { id: string; age: Millis } | undefined
  pause: Millis
  /** The processor time. Undefined after a failure, and for a round that had to catch up or to examine all write-once files. */
  cost?: Millis | undefined
  problem?: Omit<MirrorProblem, 'since'> | undefined
}

interface Session {
  /** Changes with the plan, the roles and the parts. */
  key: string
  connection: MirrorConnection
}

class DataReplaced extends Error {}

const checkInterval: Millis = 86_400_000
/** Until a pause has been measured. */
const usualPause: Millis = 2000
const namedDifferencesMax = 3

export class MirrorSender {
  readonly #context: RecoveryContext
  readonly #freezer: Freezer
  readonly #records: MirrorRecords
  #session: Session | undefined
  /** Outlasts the connection, so that the standby need not read its mirror again. */
  #confirmed: { id: string; keys: string; baseline: Baseline; originals: readonly Original[] } | undefined
  #volumes: { plan: string; inspected: InspectedVolume[] } | undefined
  #check: MirrorCheck | undefined
  #lastPause: Millis | undefined
  #lastCosts: readonly MountCost[] = []
  #cancellations = 0

  constructor(context: RecoveryContext, freezer: Freezer, project: string) {
    this.#context = context
    this.#freezer = freezer
    this.#records = new MirrorRecords(context.files, project)
  }

  /** Never fails. */
  async send(request: RoundRequest): Promise<RoundOutcome> {
    try {
      return await this.#send(request)
    } catch (error) {
      this.cancel()
      this.#volumes = undefined
      const kind = error instanceof DataReplaced ? 'replaced' : 'failing'
      if (!(error instanceof PauseTooLong)) return { pause: 0, problem: { kind, text: messageOf(error) } }
      this.#lastPause = error.limit
      const crowded = await crowdedMountOf(this.#context, request.plan.project, this.#lastCosts, error.limit)
      return { pause: error.limit, problem: { kind, text: pauseAdvice(error.limit, request.plan, crowded) } }
    }
  }

  /** Undefined unless this round is the last round. Read the result before the next round. */
  confirmedData(round: string): ConfirmedData | undefined {
    if (this.#confirmed?.id !== round) return undefined
    const { baseline, originals } = this.#confirmed
    const parts = originals.map(({ item, mode }, part) => ({
      path: item.place.path,
      isCoarse: mode === 'write-once',
      isDisposable: mode === 'disposable',
      entries: baseline.trees[part] ?? [],
    }))
    return { seed: baseline.seed, parts }
  }

  /** Ends the connection, and any round. */
  cancel(): void {
    this.#cancellations++
    this.#session?.connection.close()
    this.#session = undefined
  }

  async #send(request: RoundRequest): Promise<RoundOutcome> {
    const { clock } = this.#context
    const usage = process.cpuUsage()
    const cancellations = this.#cancellations
    const parts = await this.#findParts(request)
    const greeting = this.#identify(request, parts.outer)
    const originals = parts.outer.map((part) => originalOf(this.#context, part, parts))
    const keys = JSON.stringify([greeting.parts, originals.map(({ mode }) => mode)])
    const key = JSON.stringify([request.plan.id, request.epoch, request.standby, keys, greeting.backupEpochs])
    const followsRound = this.#session?.key === key
    if (cancellations !== this.#cancellations) throw new Error('the round was cancelled')
    const connection = followsRound ? (this.#session as Session).connection : this.#connect(request, key)
    const baseline =
      followsRound && this.#confirmed
        ? this.#confirmed.baseline
        : await this.#greet(connection, request, parts, originals, keys)
    const whileQuiet = (work: (signal?: AbortSignal) => Promise<void>): Promise<Millis | undefined> =>
      this.#whileQuiet(parts, originals, work)
    const beginsCheck = request.mayCheck && this.#check === undefined && this.#isCheckDue()
    const extent = request.isThorough ? 'exact' : beginsCheck ? 'all' : 'changes'
    const round = new Round(this.#context, { originals, connection, followsRound, extent, whileQuiet }, baseline)
    this.#lastCosts = round.costs
    await connection.call('begin')
    const start = clock()
    const { at, pause } = await round.run()
    this.#identify(request, parts.outer)
    const inner = parts.all.filter((part) => !parts.outer.includes(part))
    const innerOrigins = Object.fromEntries(inner.map(({ key, item }) => [key, dataIdentityOf(this.#context, item).id]))
    const id = await connection.call('commit', { delay: at - start, pause: Math.round(pause), innerOrigins })
    this.#confirmed = { id, keys, baseline: round.baseline, originals }
    for (const tree of baseline.writeOnceTrees.values()) tree.confirm()
    if (beginsCheck) this.#check = new MirrorCheck()
    if (request.mayCheck && (await this.#continueCheck(connection, originals, round.baseline)))
      return this.#send({ ...request, mayCheck: false })
    const { user, system } = process.cpuUsage(usage)
    const text = this.#records.check?.difference
    return {
      confirmed: { id, age: clock() - at },
      pause,
      cost:
        followsRound && (extent === 'changes' || baseline.writeOnceTrees.size === 0)
          ? (user + system) / 1000
          : undefined,
      problem: text === undefined ? undefined : { kind: 'repaired', text },
    }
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

  /** @returns what the mirror has */
  async #greet(
    connection: MirrorConnection,
    request: RoundRequest,
    { outer }: UnitParts,
    originals: readonly Original[],
    keys: string,
  ): Promise<Baseline> {
    const id = await connection.call('greet', {
      ...this.#identify(request, outer),
      rootOwner: await rootOwnerOf(this.#context),
      manifests: outer.map(({ item }) => manifestsTextOf(this.#context.root, request.plan.project, [item]) ?? null),
    })
    if (this.#confirmed?.id === id && this.#confirmed.keys === keys) return this.#confirmed.baseline
    this.#confirmed = undefined
    this.#check = undefined
    const baseline: Baseline = { seed: randomBytes(8).toString('hex'), trees: [], writeOnceTrees: new Map() }
    for (const [part, { mode }] of originals.entries()) {
      const described = await connection.describe(part, baseline.seed, mode === 'write-once')
      if (mode === 'write-once') baseline.writeOnceTrees.set(part, new WriteOnceTree(described))
      baseline.trees.push(baseline.writeOnceTrees.get(part)?.entries ?? described)
    }
    return baseline
  }

  async #whileQuiet(
    { all }: UnitParts,
    originals: readonly Original[],
    work: (signal?: AbortSignal) => Promise<void>,
  ): Promise<Millis | undefined> {
    const items = originals.filter(({ isFrozen }) => isFrozen).map(({ item }) => item)
    const findWriters = writersOf(this.#context, items).find
    const signatureOf = (writers: readonly ContainerDetails[]): string =>
      `${writers.map(({ Id, State }) => `${Id} ${State.Status} ${State.StartedAt}`).sort()}`
    const writers = await findWriters()
    const containers = writers.filter(({ State }) => State.Status === 'running')
    const limit = Math.min(...all.map(({ job }) => job.pauseMax || Infinity))
    const expected = Math.min(limit, this.#lastPause === undefined ? usualPause : 2 * this.#lastPause + 200)
    const [result] = await Promise.allSettled([
      containers.length === 0
        ? work().then(() => 0)
        : this.#freezer.whileFrozen({ containers, limit, expected, keepsHealth: true }, work),
    ])
    const hasChanged = signatureOf(await findWriters()) !== signatureOf(writers)
    if (result.status === 'rejected') throw result.reason
    if (result.value > 0) this.#lastPause = result.value
    return hasChanged ? undefined : result.value
  }

  #isCheckDue(): boolean {
    const now = this.#context.now()
    const { check } = this.#records
    if (check === undefined) this.#records.saveCheck({ checkedAt: now })
    return check !== undefined && Math.abs(now - check.checkedAt) >= checkInterval
  }

  /** @returns whether the mirror needs a repair */
  async #continueCheck(
    connection: MirrorConnection,
    originals: readonly Original[],
    baseline: Baseline,
  ): Promise<boolean> {
    const { now, log } = this.#context
    const differences = await this.#check?.step(connection, originals, baseline)
    if (differences === undefined) return false
    this.#check = undefined
    if (differences.length === 0) {
      this.#records.saveCheck({ checkedAt: now() })
      return false
    }
    const directories = await connection.call('setAside', differences)
    this.#confirmed = undefined
    const names = differences
      .slice(0, namedDifferencesMax)
      .map(([part, path]) => `${toBuffer(path).toString() || '/'} in ${originals[part]?.item.title}`)
    const rest = differences.length > names.length ? ` and ${differences.length - names.length} more` : ''
    const kept = directories.length > 0 ? `. The standby keeps its former files in ${directories.join(', ')}` : ''
    const difference = `the mirror differed from the original at ${names.join(', ')}${rest}${kept}`
    this.#records.saveCheck({ checkedAt: now(), difference })
    log('error', difference)
    this.cancel()
    return true
  }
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

function pauseAdvice(limit: Millis, { data }: PlanWithData, crowdedMount: string | undefined): string {
  const text = `reading the changed files would pause the services for more than ${formatDuration(limit)}`
  if (crowdedMount) return `${text}, and ${crowdedMount}`
  return data.jobs.some(({ pauseMax }) => pauseMax === limit)
    ? `${text}. Raise the label rollcall.backup.max-pause, or keep the data on XFS or btrfs`
    : `${text}, which would make a container unhealthy. Raise the interval or the retries of its health check`
}
