/**
 * One server of the explorer: a core, its disk and its unfinished saves. Its reaction depends only on its own state and
 * the input, so each pair of the two is computed once. Equal servers share one number, and so do equal messages.
 *
 * A server has no times between steps. Anything that depends on a time can go either way at any step instead: a timeout
 * may expire, a heartbeat may be due, a vote may be refused because of a recent leader, or not. So these servers can do
 * everything that real ones can, and more.
 */
import type { Random } from '../../src/io/random.ts'
import type { Index } from '../../src/model.ts'
import type { Entry, Envelope, HardState, Message, ReadId, Ready, SavePoint, ServerId } from '../../src/raft/message.ts'
import { Raft, type RaftOptions } from '../../src/raft/raft.ts'
import { aged, noon, type Renaming, textOf, timeless } from './copy.ts'

export const ids: readonly ServerId[] = ['a', 'b', 'c']

/** All permutations of three servers: the new index by the old one. The first changes nothing. */
export const permutations: readonly (readonly [number, number, number])[] = [
  [0, 1, 2],
  [1, 0, 2],
  [0, 2, 1],
  [1, 2, 0],
  [2, 0, 1],
  [2, 1, 0],
]
/** The permutations that generate all others: swap a and b, swap b and c. */
const generators = [1, 2]

const renamings: readonly Renaming[] = permutations.map(
  (permutation) => new Map(ids.map((id, at) => [id, ids[permutation[at] as number] as ServerId])),
)

/** Saves of Readys that are not on the disk yet. */
type Saving = Pick<Ready, 'save' | 'hardState' | 'entries' | 'afterSave'>

interface Server {
  id: ServerId
  /** Undefined: down. */
  raft: Raft | undefined
  hardState: HardState
  entries: readonly Entry[]
  saving: Saving[]
  /** The last applied entry. */
  applied: Index
}

export interface Host extends Readonly<Omit<Server, 'saving'>> {
  readonly saving: readonly Saving[]
  readonly number: number
  /** Its index in `ids`. */
  readonly at: number
}

export type Input = {
  /**
   * The course of the save that the input may cause: it is done at once; it waits; or the server crashes before it is
   * done, and after it has sent the messages that do not depend on the save.
   */
  save: 'done' | 'waits' | 'dies'
} & (
  | { type: 'timeout' | 'stands' | 'heartbeat' | 'propose' | 'save' | 'crash' | 'restart' }
  | { type: 'read'; number: number }
  /** `forgetful`: the last contact with a leader was long ago. */
  | { type: 'letter'; from: number; message: number; forgetful: boolean }
)

const plainInputs = ['timeout', 'stands', 'heartbeat', 'propose', 'save', 'crash', 'restart'] as const
const saves = ['done', 'waits', 'dies'] as const

export interface Post {
  /** Its index in `ids`. */
  to: number
  message: number
}

export interface Reaction {
  host: Host
  /** The state before a crash in this step; otherwise equal to `host`. */
  stood: Host
  posts: readonly Post[]
  applied: readonly Entry[]
  reads: readonly { id: ReadId; index: Index | undefined }[]
}

export class Broken extends Error {
  override name = 'Broken'
}

export function expect(condition: boolean, message: () => string): asserts condition {
  if (!condition) throw new Broken(message())
}

const electionTimeout = 1000
const heartbeatInterval = 100
/** Longer than every timeout, even twice. */
export const longTime = 4_000

// All timeouts are equal: their end is a step of the model.
const random = Object.freeze({ between: (from: number) => from }) as unknown as Random

function core({ id, hardState, entries }: Server, now: number, entriesBytesMax: number): Raft {
  const options: RaftOptions = Object.freeze({
    id,
    random,
    electionTimeoutMin: electionTimeout,
    electionTimeoutMax: electionTimeout,
    heartbeatInterval,
    entriesBytesMax,
    inflightBytesMax: 1_000_000,
    unsavedBytesMax: 1_000_000,
  })
  return new Raft(options, { hardState, snapshot: undefined, entries: entries.slice() }, now)
}

export class Hosts {
  readonly all: Host[] = []
  readonly messages: Message[] = []
  readonly #hosts = new Map<string, number>()
  readonly #messages = new Map<string, number>()
  /** The cached reactions of each server. */
  readonly #reactions: Map<number, Reaction | Error | undefined>[] = []
  readonly #renamed: number[][] = []
  readonly #entriesBytesMax: number
  /** The number of different pairs of a server and an input. */
  reactions = 0

  /** @param entriesBytesMax 1: each entry is sent alone */
  constructor(entriesBytesMax: number) {
    this.#entriesBytesMax = entriesBytesMax
  }

  /** A server with this on its disk that was started long ago. */
  founded(id: ServerId, hardState: HardState, entries: readonly Entry[]): Host {
    const server: Server = { id, raft: undefined, hardState, entries, saving: [], applied: 0 }
    server.raft = core(server, noon - longTime, this.#entriesBytesMax)
    return this.#host(server)
  }

  /** @returns undefined: the server has nothing to save. @throws Broken, or an assertion of the core */
  react(host: Host, input: Input): Reaction | undefined {
    const reaction = this.#known(host, input)
    if (reaction instanceof Error) throw reaction
    return reaction
  }

  #known(host: Host, input: Input): Reaction | Error | undefined {
    const key = keyOf(input)
    const known = this.#reactions[host.number] as Map<number, Reaction | Error | undefined>
    if (known.has(key)) return known.get(key)
    let reaction: Reaction | Error | undefined
    try {
      reaction = this.#work(host, input)
    } catch (error) {
      reaction = error as Error
    }
    known.set(key, reaction)
    this.reactions++
    for (const which of generators) this.#checkSymmetry(host, input, reaction, which)
    return reaction
  }

  /** Names do not matter: checks that the renamed server reacts in the same way. */
  #checkSymmetry(host: Host, input: Input, reaction: Reaction | Error | undefined, which: number): void {
    const permutation = permutations[which] as readonly number[]
    const mirror = input.type === 'letter' ? { ...input, from: permutation[input.from] as number } : input
    const other = this.#known(this.renamed(host, which), mirror)
    const told = (it: typeof reaction, place: (at: number) => number, is: (of: Host) => number) =>
      it === undefined || it instanceof Error
        ? `${it?.name}`
        : `${is(it.host)} ${it.posts.map(({ to, message }) => `${place(to)}.${message}`).sort()} ${it.applied.map(({ index }) => index)} ${it.reads.map(({ id, index }) => `${id}.${index}`)}`
    const expected = told(
      reaction,
      (at) => permutation[at] as number,
      (of) => this.renamed(of, which).number,
    )
    const received = told(
      other,
      (at) => at,
      (of) => of.number,
    )
    if (expected !== received)
      throw new Error(`the core tells servers apart by name: ${host.id} on ${input.type}: ${expected} | ${received}`)
  }

  /** The same server under another name. */
  renamed(host: Host, which: number): Host {
    if (which === 0) return host
    const row = this.#renamed[host.number] as number[]
    row[which] ??= this.#host({ ...host, saving: [...host.saving] }, renamings[which]).number
    return this.all[row[which]] as Host
  }

  #work({ id, raft, hardState, entries, saving, applied }: Host, input: Input): Reaction | undefined {
    const server: Server = { id, raft, hardState, entries, saving: saving.slice(), applied }
    const outcome: Outcome = { posted: [], applied: [], reads: [] }
    this.#change(server, input, outcome)
    if (input.save !== 'done' && (server.saving.length === 0 || saving.length > 0)) return undefined
    const stood = this.#host(server)
    if (input.save === 'dies') crash(server)
    return {
      stood,
      host: input.save === 'dies' ? this.#host(server) : stood,
      posts: outcome.posted.map(({ to, message }) => ({ to: ids.indexOf(to), message: this.messageNumber(message) })),
      applied: outcome.applied,
      reads: outcome.reads,
    }
  }

  #host({ id, raft, hardState, entries, saving, applied }: Server, renaming?: Renaming): Host {
    const server = timeless({ id, raft, hardState, entries, saving, applied }, renaming)
    if (server.raft !== undefined) {
      const raft = server.raft as unknown as Open
      forget(raft)
      raft._outbox._afterSave = this.#once(raft._outbox._afterSave)
    }
    // The order of the receivers does not matter.
    for (const each of server.saving)
      each.afterSave = this.#once(each.afterSave).sort((one, other) =>
        one.to < other.to ? -1 : one.to > other.to ? 1 : 0,
      )
    const text = textOf(server, (server.raft as unknown as Open | undefined)?._log.saves._ready)
    let number = this.#hosts.get(text)
    if (number === undefined) {
      number = this.all.length
      this.#hosts.set(text, number)
      this.all.push({ ...server, number, at: ids.indexOf(server.id) })
      this.#reactions.push(new Map())
      this.#renamed.push([])
    }
    return this.all[number] as Host
  }

  /** Sending a message twice equals sending it once. Keeps the copy that later steps depend on. */
  #once(envelopes: readonly Envelope[]): Envelope[] {
    const last = new Map<string, Envelope>()
    for (const envelope of envelopes) {
      const key = `${envelope.to} ${this.messageNumber(envelope.message)}`
      last.delete(key)
      last.set(key, envelope)
    }
    return [...last.values()]
  }

  messageNumber(message: Message): number {
    const text = textOf(message)
    let number = this.#messages.get(text)
    if (number === undefined) {
      number = this.messages.length
      this.#messages.set(text, number)
      this.messages.push(message)
    }
    return number
  }

  #change(server: Server, input: Input, outcome: Outcome): void {
    if (input.type === 'crash') {
      crash(server)
      return
    }
    const slow = input.save !== 'done'
    if (input.type === 'restart') {
      server.raft = core(server, noon, this.#entriesBytesMax)
      turn(server, slow, outcome)
      return
    }
    const age = (by: number) => Object.assign(server, aged({ ...server }, by))
    age(0)
    const raft = () => server.raft as Raft
    switch (input.type) {
      case 'timeout':
      case 'stands':
        age(longTime)
        // After a stall a core first handles the messages that were waiting.
        raft().tick(noon)
        age(2 * heartbeatInterval)
        raft().tick(noon)
        if (input.type === 'stands' && raft().role === 'preCandidate') grantPreVote(server)
        break
      case 'heartbeat':
        age(2 * heartbeatInterval)
        raft().tick(noon)
        break
      case 'propose':
        raft().propose([Buffer.from(`p${raft().term}`)])
        break
      case 'read':
        raft().requestRead(input.number)
        break
      case 'letter':
        if (input.forgetful) age(longTime)
        raft().step(ids[input.from] as ServerId, this.messages[input.message] as Message, noon)
        break
      case 'save':
        save(server, outcome)
        break
      default:
        input.type satisfies never
    }
    turn(server, slow || (server.saving.length > 0 && input.type !== 'save'), outcome)
  }
}

interface Window {
  _inflight: unknown[]
  _inflightBytes: number
  _unsaved: unknown[]
  _unsavedBytes: number
}

/** The private fields of a core that the explorer changes. */
interface Open {
  _role: string
  _term: number
  _votes: Map<ServerId, boolean>
  _lastAcknowledgement: { term: number; round: number; match: number }
  _leaderHeardAt: number | undefined
  _leaderHasShortLease: boolean
  _predecessor: unknown
  _log: { saves: { _ready: number } }
  _outbox: { _afterSave: Envelope[] }
  _leadership: { _followers: Map<ServerId, Window> } | undefined
}

/**
 * Removes data that a core will not read again, so that it does not multiply the states:
 * - a leader's votes: it ignores further answers, and the next candidacy starts counting anew;
 * - the former leader, which only the words of an event have;
 * - acknowledgements of an older term: they are only compared with the present term;
 * - the time of the last contact with a leader, and the length of its lease: they only affect times;
 * - unacknowledged messages to followers: the window is larger than all entries together, and nothing else reads them.
 */
function forget(raft: Open): void {
  raft._predecessor = undefined
  if (raft._role === 'leader') raft._votes.clear()
  if (raft._lastAcknowledgement.term < raft._term) raft._lastAcknowledgement = { term: 0, round: 0, match: 0 }
  raft._leaderHeardAt = undefined
  raft._leaderHasShortLease = false
  for (const progress of raft._leadership?._followers.values() ?? []) {
    progress._inflight = []
    progress._inflightBytes = 0
    progress._unsaved = []
    progress._unsavedBytes = 0
  }
}

function keyOf(input: Input): number {
  const save = saves.indexOf(input.save)
  const letter = 64
  if (input.type === 'letter')
    return ((letter + input.message * 6 + input.from * 2 + (input.forgetful ? 1 : 0)) << 2) | save
  if (input.type === 'read') return ((32 + input.number) << 2) | save
  return (plainInputs.indexOf(input.type) << 2) | save
}

interface Outcome {
  posted: Envelope[]
  applied: Entry[]
  reads: { id: ReadId; index: Index | undefined }[]
}

function crash(server: Server): void {
  server.raft = undefined
  server.saving = []
  server.applied = 0
}

/** Collects the votes: each server that is asked grants its vote, and does nothing else. */
function grantPreVote(server: Server): void {
  const raft = server.raft as Raft
  const asked = raft.ready(noon)
  expect(asked?.save === undefined, () => `${server.id} has something to save when it asks for pre-votes`)
  const [first] = asked?.messages ?? []
  if (first === undefined) return
  const { term } = first.message
  raft.step(first.to, { type: 'voteReply', term, pre: true, granted: true, heardLeader: false }, noon)
}

/** Handles the Readys. Saves finish at once, unless they are slow or wait for an earlier one. */
function turn(server: Server, slow: boolean, outcome: Outcome): void {
  const raft = server.raft as Raft
  for (let ready = raft.ready(noon); ready !== undefined; ready = raft.ready(noon)) {
    post(server, ready.messages, outcome)
    if (ready.save !== undefined) {
      const { save, hardState, entries, afterSave } = ready
      server.saving.push({ save, hardState, entries, afterSave })
    }
    for (const entry of ready.committed) {
      expect(entry.index === server.applied + 1, () => `${server.id} applies ${entry.index} after ${server.applied}`)
      server.applied = entry.index
      outcome.applied.push(entry)
    }
    outcome.reads.push(...ready.reads)
    if (!slow) save(server, outcome)
  }
}

/** All unfinished saves reach the disk. */
function save(server: Server, outcome: Outcome): void {
  const done = server.saving.splice(0)
  const last = done.at(-1)
  if (last === undefined) return
  for (const { hardState, entries } of done) {
    if (hardState !== undefined) server.hardState = hardState
    const [first] = entries
    if (first !== undefined) server.entries = [...server.entries.slice(0, first.index - 1), ...entries]
  }
  ;(server.raft as Raft).saved(last.save as SavePoint)
  for (const { afterSave } of done) post(server, afterSave, outcome)
}

function post(server: Server, envelopes: readonly Envelope[], outcome: Outcome): void {
  for (const { to, message } of envelopes) {
    checkPromise(server, to, message)
    outcome.posted.push({ to, message })
  }
}

/** Checks that messages promise only what is on the disk. */
function checkPromise({ id, hardState, entries }: Server, to: ServerId, message: Message): void {
  const knows = (vote: ServerId) =>
    hardState.term > message.term || (hardState.term === message.term && hardState.vote === vote)
  if (message.type === 'voteReply' && message.granted && !message.pre)
    expect(knows(to), () => `${id} votes for ${to} before its disk knows`)
  if (message.type === 'vote' && !message.pre) expect(knows(id), () => `${id} stands before its disk knows`)
  if (message.type === 'appendReply' && message.success) {
    expect(hardState.term >= message.term, () => `${id} acknowledges in term ${message.term} before its disk knows`)
    // If one save also has a later term, that may already have truncated entries that an older leader hears about.
    const holds = message.match <= entries.length || hardState.term > message.term
    expect(holds, () => `${id} acknowledges ${message.match}, but its disk ends at ${entries.length}`)
  }
}
