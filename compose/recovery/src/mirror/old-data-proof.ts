/**
 * Proves that the data which this host has handed over has no writes of its own. Only proven data may become the next mirror, and only
 * proven data is redundant for `prune`. Any other data stays where the host has set it aside. Runs in the worker, for one project.
 */
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { messageOf } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { RecoveryContext } from '../host/context.ts'
import { type HandoverRecord, type LostWritesRecord, MirrorRecords } from '../host/mirror-records.ts'
import type { ConfirmedData } from './confirmed-data.ts'
import { readDescription, saveDescription } from './handover-description.ts'
import { compareOldData, type Difference } from './old-data-comparison.ts'

interface ComparedPart {
  /** The former path of the data, and its present path. */
  path: string
  oldCopy: string
  /** False for write-once and disposable data. */
  isOrdinary: boolean
  differenceCount: number
  examples: Difference[]
}

/** `status` has room for a few names. The log has more. */
const examplesMax = { status: 3, log: 100 }
const nameLengthMax = 80
/** If the result cannot be saved, the next comparison must read all data again. */
const retryDelay: Millis = 300_000

export class OldDataProof {
  readonly #context: RecoveryContext
  readonly #project: string
  readonly #records: MirrorRecords
  #saving: Promise<void> = Promise.resolve()
  #retryAt: Millis = -Infinity
  #comparison: { stopping: AbortController; done: Promise<void> } | undefined

  constructor(context: RecoveryContext, project: string) {
    this.#context = context
    this.#project = project
    this.#records = new MirrorRecords(context.files, project)
  }

  /** Call before a handover stops these containers. @param index of the ownership */
  noteHandover(containerIds: string[], index: number): void {
    this.pause()
    this.#records.saveHandover(undefined)
    this.#records.saveHandover({ containerIds, index, oldCopies: {} })
  }

  /** Call after the last round. Never fails. @param data undefined if the sender no longer knows that round */
  describe(data: ConfirmedData | undefined): Promise<void> {
    const { handover, descriptionFile } = this.#records
    if (data && handover)
      this.#saving = saveDescription(this.#context, descriptionFile, handover.index, data).catch((error) =>
        this.#context.log('warn', `cannot describe the data of project ${this.#project}: ${messageOf(error)}`),
      )
    return this.#saving
  }

  /**
   * Begins the comparison in the background, if a comparison is due.
   * @param takeoverIndex of the takeover in which this host has handed the unit over without a loss; otherwise 0
   * @returns the state of that handover's old data. `unproven` also stands for no old data
   */
  follow(takeoverIndex: number): 'comparing' | 'proven' | 'unproven' {
    const { handover } = this.#records
    if (!handover || takeoverIndex <= handover.index || Object.keys(handover.oldCopies).length === 0) return 'unproven'
    if (handover.provenPaths) return handover.provenPaths.length > 0 ? 'proven' : 'unproven'
    const isSetAside = this.#context.files.retiring(this.#project).length === 0
    if (this.#comparison || !isSetAside || this.#context.clock() < this.#retryAt) return 'comparing'
    const stopping = new AbortController()
    const done = this.#prove(handover, takeoverIndex, stopping.signal)
      .catch((error) => {
        this.#retryAt = this.#context.clock() + retryDelay
        this.#context.log('warn', `cannot compare ${this.#subject}, retrying: ${messageOf(error)}`)
      })
      .finally(() => {
        this.#comparison = undefined
      })
    this.#comparison = { stopping, done }
    return 'comparing'
  }

  /** Frees the disk for other work. The next `follow` begins the comparison again. */
  pause(): void {
    this.#comparison?.stopping.abort()
  }

  /** The lost writes whose old data still exists. */
  get lostWrites(): LostWritesRecord[] {
    const exists = (path: string): boolean => fs.existsSync(this.#context.root + path)
    return this.#records.oldData.lostWrites.filter(({ oldCopies }) => oldCopies.some(exists))
  }

  /** Resolves when no comparison is running. */
  async settled(): Promise<void> {
    await this.#comparison?.done
  }

  get #subject(): string {
    return `the old data of project ${this.#project}`
  }

  async #prove(handover: HandoverRecord, takeoverIndex: number, signal: AbortSignal): Promise<void> {
    const { log } = this.#context
    const records = this.#records
    await this.#saving
    const parts = await this.#compare(handover, signal).catch((error): ComparedPart[] => {
      if (!signal.aborted)
        log('warn', `${this.#subject} stays for "docker rollcall prune", because ${messageOf(error)}`)
      return []
    })
    if (signal.aborted) return
    const differing = parts.filter(({ differenceCount }) => differenceCount > 0)
    // A database may span several volumes, and its writes can be rescued only from all of its files.
    const hasOrdinaryDifference = differing.some(({ isOrdinary }) => isOrdinary)
    const proven = parts.filter((part) => !differing.includes(part) && !(part.isOrdinary && hasOrdinaryDifference))
    records.saveOldData({
      unproven: union(records.oldData.unproven, Object.values(handover.oldCopies)).filter(
        (path) => !proven.some(({ oldCopy }) => oldCopy === path),
      ),
      lostWrites: [
        ...this.lostWrites.filter(({ index }) => index !== takeoverIndex),
        ...this.#report(differing, takeoverIndex),
      ],
    })
    if (records.handover?.index !== handover.index) return
    records.saveHandover({ ...handover, provenPaths: proven.map(({ path }) => path) })
    fs.rmSync(records.descriptionFile, { force: true })
  }

  /** Leaves out the data that the user has deleted. */
  async #compare({ index, oldCopies }: HandoverRecord, signal: AbortSignal): Promise<ComparedPart[]> {
    const { root } = this.#context
    const { descriptionFile } = this.#records
    if (!fs.existsSync(descriptionFile)) throw new Error('this host has no description of what it has handed over')
    const parts: ComparedPart[] = []
    for await (const described of readDescription(descriptionFile, index)) {
      const { path, isCoarse, isDisposable } = described
      const oldCopy = oldCopies[path]
      if (oldCopy === undefined || !fs.existsSync(root + oldCopy)) continue
      const part: ComparedPart = {
        path,
        oldCopy,
        isOrdinary: !isCoarse && !isDisposable,
        differenceCount: 0,
        examples: [],
      }
      const note = (difference: Difference): void => {
        if (++part.differenceCount <= examplesMax.log) part.examples.push(difference)
      }
      if (!isDisposable) await compareOldData(root, oldCopy, described, signal, note)
      parts.push(part)
    }
    return parts.filter(({ oldCopy }) => fs.existsSync(root + oldCopy))
  }

  #report(differing: readonly ComparedPart[], index: number): LostWritesRecord[] {
    const { log, now } = this.#context
    if (differing.length === 0) return []
    const textOf = (namesMax: number): string => differing.map((part) => differencesText(part, namesMax)).join('; ')
    log('error', `the handover of project ${this.#project} has lost writes: ${textOf(examplesMax.log)}`)
    const text = textOf(differing.length === 1 ? examplesMax.status : 1)
    return [{ index, since: now(), text, oldCopies: differing.map(({ oldCopy }) => oldCopy) }]
  }
}

function differencesText({ oldCopy, differenceCount, examples }: ComparedPart, namesMax: number): string {
  const shortened = (name: string): string => (name.length > nameLengthMax ? `…${name.slice(-nameLengthMax)}` : name)
  const names = examples
    .slice(0, namesMax)
    .map(({ path, kind }) => `${shortened(`${toBuffer(path)}`) || '/'} (${kind})`)
  const rest = differenceCount > names.length ? ` and ${differenceCount - names.length} more` : ''
  return `the old data in ${oldCopy} differs at ${names.join(', ')}${rest}`
}
