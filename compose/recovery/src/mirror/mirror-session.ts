/** The standby's end of one connection from the owner. */
import { once } from 'node:events'
import fs from 'node:fs'
import type { Duplex } from 'node:stream'
import type { Millis } from 'registry/model'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { type CallRequest, dispatch } from 'rollcall-core/protocol/calls'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import { rootOwnerOf } from '../data/data-items.ts'
import type { RecoveryContext } from '../host/context.ts'
import { flushFileSystem, flushFiles } from '../system/programs.ts'
import type { BlockSums } from '../trees/block-sums.ts'
import { noNeed, type RoomNeed } from '../trees/room-need.ts'
import type { TreeSize } from '../trees/tree-size.ts'
import { CopyDescription } from './copy-description.ts'
import { examineInCopy, openInCopy, sumsOf } from './copy-reading.ts'
import { adoptOldData } from './first-copies.ts'
import type { IncomingRound, PassSource } from './incoming-round.ts'
import { type Mirror, NoRoomForJournal } from './mirror.ts'
import { copyDirectoryOf, MirrorCopy } from './mirror-copy.ts'
import { shortageOf, wouldFitInstead } from './mirror-room.ts'
import { receivePass } from './pass-frames.ts'
import type {
  DescribedEntry,
  ExaminedEntry,
  FileRange,
  Greeting,
  MirrorOperations,
  PassHeader,
  RoundSender,
  RoundSummary,
  StandbyReport,
} from './round-protocol.ts'
import { setCopyAside, setFilesAside } from './set-aside.ts'
import { futureVolumes, type PlanWithData, type UnitPart, unitPartsOf } from './unit-parts.ts'

/** The rounds that a standby accepts. */
export interface ExpectedRounds {
  plan: PlanWithData
  secret: string
  sender: RoundSender
  /** Whether the data that this host has handed over may become the mirror. */
  mayReuseData: boolean
}

/** Gets the length of each further piece of a pass. @throws Error if the piece does not fit */
type RequireRoom = (length: number) => void

/** Other programs write too, so the room is measured again after this many bytes. */
const roomCheckStep = 8e6

/** Answers until the connection ends, or the signal fires. Never fails. */
export async function serveRounds(
  context: RecoveryContext,
  mirror: Mirror,
  expected: ExpectedRounds,
  socket: Duplex,
  closing: AbortSignal,
): Promise<void> {
  const channel = new Channel(socket, socket)
  const session = new MirrorSession(context, mirror, expected, channel, closing)
  // After the signal, another connection may have begun a round.
  const settle = (): Promise<void> =>
    mirror.inTurn(async () => (closing.aborted ? undefined : mirror.settle())).catch(() => {})
  closing.addEventListener('abort', () => socket.destroy())
  try {
    for (;;) {
      const request = await channel.receive<CallRequest>()
      const reply = await mirror.inTurn(async () => (closing.aborted ? undefined : dispatch(session, request)))
      if (reply === undefined) break
      await Promise.all([channel.send(reply), request[0] === 'commit' && settle()])
      // To close a connection with unread frames could destroy the reply.
      if (reply.error !== undefined) for await (const _ of channel.bytes(Infinity));
    }
  } catch {
    // The owner reports a connection that has failed.
  }
  socket.destroy()
  await settle()
}

class MirrorSession implements MirrorOperations {
  readonly #context: RecoveryContext
  readonly #mirror: Mirror
  readonly #expected: ExpectedRounds
  readonly #channel: Channel
  readonly #closing: AbortSignal
  #parts: (UnitPart & { copy: MirrorCopy })[] = []
  #volumes: InspectedVolume[] = []
  #backupEpochs: Greeting['backupEpochs'] = {}
  /** The round that this connection has begun or continued, and the time of that call. */
  #round: { incoming: IncomingRound; beganAt: Millis } | undefined
  /** Set if the greeting has ended at a journal that does not fit. */
  #stuckCopies: MirrorCopy[] | undefined
  /** Whether the owner relies on a round of the mirror. */
  #hasMoment = false

  /** @param closing no round is confirmed after this signal */
  constructor(
    context: RecoveryContext,
    mirror: Mirror,
    expected: ExpectedRounds,
    channel: Channel,
    closing: AbortSignal,
  ) {
    this.#context = context
    this.#mirror = mirror
    this.#expected = expected
    this.#channel = channel
    this.#closing = closing
  }

  async greet(greeting: Greeting): Promise<StandbyReport | string | null> {
    const mirror = this.#mirror
    const { interrupted } = greeting
    if (interrupted === undefined) return this.#prepare(greeting).then(() => mirror.moment?.id ?? null)
    try {
      await this.#prepare(greeting)
    } catch (error) {
      if (error instanceof NoRoomForJournal) return { moment: undefined, journalFailure: error.message }
      throw error
    }
    return {
      moment: mirror.moment?.id,
      received: interrupted.round === undefined ? undefined : mirror.findRound(interrupted.round)?.received,
      isDescribing: interrupted.seed !== undefined && interrupted.seed === mirror.description?.settings.seed,
      acceptsZstd: true,
    }
  }

  /** Until then, the mirror needs only some room to be complete again, which is better than no mirror. */
  async abandonJournal(sizes: TreeSize[]): Promise<boolean> {
    const { log } = this.#context
    const mirror = this.#mirror
    if (!this.#stuckCopies || !(await wouldFitInstead(this.#stuckCopies, sizes, this.#closing))) return false
    log(
      'warn',
      `${mirror.project}: the last round does not fit, but the present data does. The next round compares all files`,
    )
    mirror.invalidate()
    await mirror.settle()
    return true
  }

  /** Gives each part of the greeting its copy. */
  async #prepare(greeting: Greeting): Promise<void> {
    const context = this.#context
    const { root, host } = context
    const { plan, mayReuseData } = this.#expected
    const mirror = this.#mirror
    if ((await rootOwnerOf(context)) !== greeting.rootOwner)
      throw new Error(
        `${host} maps users differently (userns-remap) than the owner, so the services would not own their files`,
      )
    this.#volumes = await futureVolumes(context, plan)
    const { outer, lacked } = await unitPartsOf(context, plan, this.#volumes)
    if (lacked !== undefined) throw new Error(`on ${host}, ${lacked}`)
    if (`${outer.map(({ key }) => key)}` !== `${greeting.parts.map(({ key }) => key)}`)
      throw new Error(
        `the mounts of the unit lead to other directories on ${host} than on the owner. Compare the symbolic links on their paths`,
      )
    const directories = new Map(
      outer.map(({ item }) => [item.place.path, copyDirectoryOf(root, plan.project, item.place)]),
    )
    const { takeover, copies: former } = mirror.records.mirror
    await mirror.removeCopies((path) => !takeover && directories.get(path) === former[path]?.directory)
    await mirror.settle().catch((error) => {
      this.#stuckCopies = [...directories.values()].map((directory) => new MirrorCopy(context, directory))
      throw error
    })
    const { copies, moment } = mirror.records.mirror
    if (moment && JSON.stringify(moment.backupEpochs) !== JSON.stringify(greeting.backupEpochs)) mirror.invalidate()
    this.#backupEpochs = greeting.backupEpochs
    this.#parts = []
    for (const [at, part] of outer.entries()) {
      const { path } = part.item.place
      const entry = { directory: directories.get(path) as string, origin: `${greeting.parts[at]?.origin}` }
      const copy = new MirrorCopy(context, entry.directory)
      if (copies[path]?.origin !== entry.origin) {
        mirror.invalidate()
        if (copies[path]?.origin && entry.origin && copy.exists)
          await setCopyAside(context, plan.project, part.item, copy)
        mirror.records.saveMirror({ copies: { ...mirror.records.mirror.copies, [path]: entry } })
      }
      await copy.create()
      await saveManifests(copy, greeting.manifests[at] ?? '{}')
      this.#parts.push({ ...part, copy })
    }
    await adoptOldData(context, mirror, this.#parts, mayReuseData)
    this.#hasMoment = mirror.moment !== undefined
  }

  async describe(part: number, seed: string | null, options?: { isCoarse: boolean }): Promise<void> {
    const { top } = this.#copyOf(part)
    const present = this.#mirror.description?.settings
    if (options && present?.top === top && present.seed === seed) return
    await this.#mirror.beginDescription(new CopyDescription({ top, seed, isCoarse: options?.isCoarse === true }))
  }

  /** Gives up its turn when the connection is replaced or refused. */
  async nextEntries(page?: number): Promise<DescribedEntry[]> {
    const { description } = this.#mirror
    if (description === undefined) throw new Error('no description has begun')
    const ending = new AbortController()
    const closed = once(this.#closing, 'abort', ending).then(() => Promise.reject(this.#closing.reason))
    const entries = description.page(page).catch((error) => {
      if (this.#mirror.description === description) this.#mirror.stopReading()
      throw error
    })
    return Promise.race([entries, closed]).finally(() => ending.abort())
  }

  examine(part: number, paths: string[]): Promise<(ExaminedEntry | null)[]> {
    return examineInCopy(this.#copyOf(part).top, paths, this.#closing)
  }

  async checksums(seed: string, ranges: FileRange[]): Promise<BlockSums[]> {
    const results: BlockSums[] = []
    for (const [part, path, first, end] of ranges) {
      const file = openInCopy(this.#copyOf(part).top, path)
      results.push(await sumsOf(file, seed, { regions: [first, end], signal: this.#closing }))
    }
    return results
  }

  async setAside(files: [part: number, path: string][]): Promise<string[]> {
    const directories: string[] = []
    for (const [part, own] of Map.groupBy(files, ([part]) => part)) {
      const { top } = this.#copyOf(part)
      const { item } = this.#parts[part] as UnitPart
      const paths = own.map(([, path]) => path)
      directories.push(...[(await setFilesAside(this.#context, this.#mirror.project, item, top, paths)) ?? []].flat())
    }
    // An incomplete mirror gets repaired, so the files must be safe first.
    this.#mirror.invalidate()
    return directories
  }

  async begin(continued?: string | null): Promise<string> {
    const { host, now } = this.#context
    const mirror = this.#mirror
    if (this.#parts.length === 0) throw new Error('the round has no greeting')
    await mirror.settle()
    await this.#requireSamePlaces()
    if (this.#hasMoment && !mirror.records.mirror.moment) throw new Error(`the mirror on ${host} has become incomplete`)
    const incoming = continued ? mirror.findRound(continued) : await mirror.beginRound()
    if (incoming === undefined) throw new Error(`${host} has discarded the interrupted round`)
    this.#round = { incoming, beganAt: now() }
    return incoming.id
  }

  async findShortage(needs: RoomNeed[]): Promise<string | undefined> {
    return this.#shortageOf(needs)
  }

  async change(part: number, header?: PassHeader): Promise<string | undefined> {
    const { incoming } = this.#openRound
    const shortage = header && this.#shortageOf(header.needs)
    const requireRoom = header ? announcedRoomOf(part, header) : this.#measuredRoomOf(part)
    const source: PassSource = (take) =>
      receivePass(this.#channel, (bytes) => {
        requireRoom(bytes.length)
        take(bytes)
      })
    try {
      if (shortage === undefined) await incoming.receive(this.#copyOf(part), source, header?.offset ?? 0)
    } catch (error) {
      if (!(error instanceof ChannelClosed)) await this.#mirror.discardUnconfirmed()
      throw error
    }
    if (shortage === undefined) return undefined
    await this.#mirror.discardUnconfirmed()
    await receivePass(this.#channel, () => {})
    return shortage
  }

  async commit({ delay, pause, innerOrigins, needs = [] }: RoundSummary): Promise<string> {
    const { incoming, beganAt } = this.#openRound
    const { id, hasJournal, bytes } = incoming
    const { plan, epoch } = this.#expected.sender
    try {
      await incoming.flush()
      for (const { copy } of hasJournal ? [] : this.#parts) await flushFileSystem(copy.directory)
    } catch (error) {
      // A second flush would succeed without the lost data.
      await this.#mirror.discardUnconfirmed()
      throw error
    }
    // Other programs may have filled the disk since the last pass.
    const shortage = this.#shortageOf(needs)
    if (shortage !== undefined) {
      await this.#mirror.discardUnconfirmed()
      throw new Error(shortage)
    }
    const at = Math.floor(Math.min(beganAt + Number(delay), this.#context.now()))
    const moment = { id, plan, epoch, backupEpochs: this.#backupEpochs, at, innerOrigins, pause, bytes }
    await this.#mirror.confirm(moment, this.#closing)
    this.#hasMoment = true
    return id
  }

  #shortageOf(needs: readonly RoomNeed[]): string | undefined {
    const copies = this.#parts.map(({ copy }) => copy)
    return shortageOf(this.#context, copies, needs)
  }

  /** For an owner of release 0.9.0, which does not tell the size of a pass. */
  #measuredRoomOf(part: number): RequireRoom {
    const { incoming } = this.#openRound
    let size = incoming.hasJournal ? incoming.bytes : 0
    let checkedSize = 0
    return (length) => {
      size += length
      if (size <= checkedSize) return
      const needs = this.#parts.map((_, at) => (at === part ? { ...noNeed, bytes: size + roomCheckStep } : noNeed))
      const shortage = this.#shortageOf(needs)
      if (shortage !== undefined) throw new Error(shortage)
      checkedSize = size + roomCheckStep / 2
    }
  }

  /** A takeover renames the copies, which fails after a new link or mount on their paths. The next greeting begins new copies. */
  async #requireSamePlaces(): Promise<void> {
    const placesOf = (parts: readonly UnitPart[]): string =>
      JSON.stringify(parts.map(({ item: { place } }) => [place.path, place.mountPoint]))
    const { outer } = await unitPartsOf(this.#context, this.#expected.plan, this.#volumes)
    if (placesOf(outer) === placesOf(this.#parts)) return
    this.#mirror.invalidate()
    throw new Error(`a mount of the unit leads to another place on ${this.#context.host} than before`)
  }

  get #openRound(): { incoming: IncomingRound; beganAt: Millis } {
    if (!this.#round || this.#round.incoming !== this.#mirror.unconfirmed) throw new Error('no round has begun')
    return this.#round
  }

  #copyOf(part: number): MirrorCopy {
    const copy = this.#parts[part]?.copy
    if (copy === undefined) throw new Error(`the mirror has no part ${part}`)
    return copy
  }
}

/** A few compressed bytes could otherwise fill the disk. */
function announcedRoomOf(part: number, { offset, needs }: PassHeader): RequireRoom {
  const sizeMax = needs[part]?.bytes ?? 0
  let size = offset
  return (length) => {
    size += length
    if (size > sizeMax) throw new Error(`a pass has more than the ${sizeMax} bytes that the owner has announced`)
  }
}

async function saveManifests({ manifests, directory }: MirrorCopy, text: string): Promise<void> {
  if (fs.existsSync(manifests) && fs.readFileSync(manifests, 'utf8') === text) return
  fs.writeFileSync(`${manifests}.new`, text, { flush: true })
  fs.renameSync(`${manifests}.new`, manifests)
  await flushFiles(directory, [directory])
}
