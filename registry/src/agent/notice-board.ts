/**
 * The notices of this host (`notices.ts`), and their way into the replicated state. The lists are in memory alone: after a restart the
 * parts of the agent know theirs anew, and those of other programs are taken from the state until their lease ends.
 */
import { isDeepStrictEqual } from 'node:util'
import { boundedNotices, type Notice, noticeLease, noticesMax } from '../api/notices.ts'
import { BadRequest } from '../errors.ts'
import type { Io } from '../io/io.ts'
import type { Millis, NodeName } from '../model.ts'
import type { Command } from '../store/command.ts'
import { sourcesMax } from '../store/notices.ts'
import { caseFolded } from '../store/table.ts'
import type { StoreView } from '../store/view.ts'
import type { AccessControl } from './acl/access-control.ts'
import type { NoticesApi } from './agent-api.ts'
import type { Replication } from './rpc/replication.ts'

const compareInterval: Millis = 2_000
const retryInterval: Millis = 10_000
/** Keeps the sources of other programs apart from those of the agent. */
const programPrefix = 'program/'

interface NoticeBoardOptions {
  io: Pick<Io, 'clock' | 'log'>
  view: Pick<StoreView, 'notices' | 'level' | 'node'>
  node: NodeName
  replication: Pick<Replication, 'leader'>
  acl: Pick<AccessControl, 'ownKey'>
  write(command: Command, tokenKey: string): Promise<unknown>
}

export class NoticeBoard implements NoticesApi {
  readonly #options: NoticeBoardOptions
  readonly #reported = new Map<string, { notices: Notice[]; endsAt: Millis; isCut: boolean }>()
  #firstTickAt: Millis | undefined
  #dueAt: Millis = 0

  constructor(options: NoticeBoardOptions) {
    this.#options = options
  }

  report(source: string, notices: readonly Notice[]): void {
    this.#set(source, notices, Number.POSITIVE_INFINITY)
  }

  reportFor(program: string, notices: readonly Notice[]): void {
    const source = `${programPrefix}${program}`
    const programs = [...this.#reported.keys()].filter((each) => each.startsWith(programPrefix))
    if (!this.#reported.has(source) && programs.length >= sourcesMax / 2)
      throw new BadRequest(
        `cannot accept notices from "${program}": the limit of ${sourcesMax / 2} sources has been reached`,
      )
    this.#set(source, notices, this.#options.io.clock.now() + noticeLease)
  }

  /** A long list is cut instead of rejected, because a program with many problems must still be able to report some. */
  #set(source: string, notices: readonly Notice[], endsAt: Millis): void {
    const isCut = notices.length > noticesMax
    if (isCut && !this.#reported.get(source)?.isCut) {
      const message = `${source} has ${notices.length} notices, and only the first ${noticesMax} are shown; fix those problems to see the others`
      this.#options.io.log('warn', 'agent', message)
    }
    this.#reported.set(source, { notices: boundedNotices(notices), endsAt, isCut })
  }

  reportedBy(program: string): readonly Notice[] {
    return this.#lists().get(`${programPrefix}${program}`) ?? []
  }

  own(): Notice[] {
    return [...this.#lists().values()].flat()
  }

  tick(now: Millis): void {
    this.#firstTickAt ??= now
    if (now < this.#dueAt) return
    this.#dueAt = now + compareInterval
    const { io, view, node, replication, acl, write } = this.#options
    const wanted = this.#lists()
    if (replication.leader === '') return
    const stored = this.#stored()
    const changed = [...new Set([...wanted.keys(), ...stored.keys()])].filter(
      (source) => !isDeepStrictEqual(wanted.get(source) ?? [], stored.get(source) ?? []),
    )
    if (changed.length === 0 || view.node(node).value === undefined) return
    this.#dueAt = Number.POSITIVE_INFINITY
    const send = (source: string) =>
      write({ type: 'notices.set', node, source, notices: wanted.get(source) ?? [] }, acl.ownKey('work'))
    Promise.all(changed.map(send)).then(
      () => {
        this.#dueAt = io.clock.now() + compareInterval
      },
      (error: Error) => {
        this.#dueAt = io.clock.now() + retryInterval
        io.log('debug', 'agent', `could not write this host's notices: ${error.message}`)
      },
    )
  }

  /** The lists of notices by source. Also drops those whose lease has ended. */
  #lists(): Map<string, readonly Notice[]> {
    const now = this.#options.io.clock.now()
    const inherited = now < (this.#firstTickAt ?? now) + noticeLease ? [...this.#stored()] : []
    const lists = new Map(inherited.filter(([source]) => source.startsWith(programPrefix)))
    for (const [source, { notices, endsAt }] of this.#reported) {
      if (now < endsAt) lists.set(source, notices)
      else this.#reported.delete(source)
    }
    return lists
  }

  #stored(): Map<string, readonly Notice[]> {
    const { view, node } = this.#options
    const own = view.notices.filter((list) => caseFolded(list.node) === caseFolded(node))
    return new Map(own.map(({ source, notices }) => [source, notices]))
  }
}
