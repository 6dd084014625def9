/** The standby's end of one connection from the owner. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { Duplex } from 'node:stream'
import type { Millis } from 'registry/model'
import { type CallRequest, dispatch } from '../../helper/calls.ts'
import { Channel } from '../../helper/channel.ts'
import type { InspectedVolume } from '../../model/docker-shapes.ts'
import type { RecoveryContext } from '../context.ts'
import { rootOwnerOf } from '../data-items.ts'
import { flushFileSystem, flushFiles } from '../programs.ts'
import type { BlockSums } from '../trees/block-sums.ts'
import { describeCopy, examineInCopy, openInCopy, sumsOf } from './copy-reading.ts'
import { adoptOldData } from './first-copies.ts'
import type { Mirror } from './mirror.ts'
import { copyDirectoryOf, MirrorCopy } from './mirror-copy.ts'
import type {
  DescribedEntry,
  ExaminedEntry,
  FileRange,
  Greeting,
  MirrorOperations,
  RoundSender,
  RoundSummary,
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

interface OpenRound {
  id: string
  beganAt: Millis
  /** False for an incomplete mirror. */
  hasJournal: boolean
  passes: number
  bytes: number
}

/** In bytes of JSON, roughly. */
const pageSize = 4e6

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
  #entries: AsyncIterator<DescribedEntry> | undefined
  #round: OpenRound | undefined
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

  async greet(greeting: Greeting): Promise<string | null> {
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
    await mirror.settle()
    const { copies, moment } = mirror.records.mirror
    if (JSON.stringify(moment?.backupEpochs) !== JSON.stringify(greeting.backupEpochs)) mirror.invalidate()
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
    return mirror.moment?.id ?? null
  }

  async describe(part: number, seed: string | null): Promise<void> {
    this.#entries = describeCopy(this.#copyOf(part).top, seed)[Symbol.asyncIterator]()
  }

  async nextEntries(): Promise<DescribedEntry[]> {
    const page: DescribedEntry[] = []
    for (let size = 0; size < pageSize && !this.#closing.aborted;) {
      const { done, value } = (await this.#entries?.next()) ?? { done: true }
      if (done) break
      page.push(value)
      size += 200 + value[1].size / 400
    }
    return page
  }

  examine(part: number, paths: string[]): Promise<(ExaminedEntry | null)[]> {
    return examineInCopy(this.#copyOf(part).top, paths)
  }

  async checksums(seed: string, ranges: FileRange[]): Promise<BlockSums[]> {
    const results: BlockSums[] = []
    for (const [part, path, first, end] of ranges)
      results.push(await sumsOf(openInCopy(this.#copyOf(part).top, path), seed, [first, end]))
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

  async begin(): Promise<void> {
    if (this.#parts.length === 0) throw new Error('the round has no greeting')
    await this.#mirror.settle()
    await this.#requireSamePlaces()
    const hasJournal = this.#mirror.records.mirror.moment !== undefined
    if (this.#hasMoment && !hasJournal) throw new Error(`the mirror on ${this.#context.host} has become incomplete`)
    const id = randomBytes(8).toString('hex')
    this.#round = { id, beganAt: this.#context.now(), hasJournal, passes: 0, bytes: 0 }
  }

  async change(part: number): Promise<void> {
    const round = this.#openRound
    const copy = this.#copyOf(part)
    const reserved = round.bytes
    const frames = this.#channel.frames()
    async function* counted(): AsyncIterable<Buffer> {
      for await (const frame of frames) {
        round.bytes += frame.length
        yield frame
      }
    }
    if (round.hasJournal) await copy.journal(round.id, ++round.passes, counted(), reserved)
    else await copy.applyDirectly(round.id, ++round.passes, counted())
  }

  async commit({ delay, pause, innerOrigins }: RoundSummary): Promise<string> {
    const { id, beganAt, hasJournal, bytes } = this.#openRound
    const { plan, epoch } = this.#expected.sender
    const { records } = this.#mirror
    for (const { copy } of hasJournal ? [] : this.#parts) await flushFileSystem(copy.directory)
    this.#closing.throwIfAborted()
    const at = Math.floor(Math.min(beganAt + Number(delay), this.#context.now()))
    records.saveMirror({
      ...records.mirror,
      moment: { id, plan, epoch, backupEpochs: this.#backupEpochs, at, innerOrigins, pause, bytes },
    })
    this.#round = undefined
    this.#hasMoment = true
    return id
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

  get #openRound(): OpenRound {
    if (this.#round === undefined) throw new Error('no round has begun')
    return this.#round
  }

  #copyOf(part: number): MirrorCopy {
    const copy = this.#parts[part]?.copy
    if (copy === undefined) throw new Error(`the mirror has no part ${part}`)
    return copy
  }
}

async function saveManifests({ manifests, directory }: MirrorCopy, text: string): Promise<void> {
  if (fs.existsSync(manifests) && fs.readFileSync(manifests, 'utf8') === text) return
  fs.writeFileSync(`${manifests}.new`, text, { flush: true })
  fs.renameSync(`${manifests}.new`, manifests)
  await flushFiles(directory, [directory])
}
