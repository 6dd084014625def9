/**
 * The standby's copy of one volume or path, in a separate directory on the file system of its future mount.
 *
 *   tree                the copy
 *   journal-ID/N        the changes of pass N of the round ID, until they are applied and on the disk
 *   journal-ID/N.part   a pass that is still arriving, or is not flushed yet
 *   manifests.json      the deployed files in the data
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import { Writable } from 'node:stream'
import { recoveryDirectory } from 'rollcall-core/model/backups/recovery-plan'
import { Channel } from 'rollcall-core/protocol/channel'
import type { RecoveryContext } from '../host/context.ts'
import { mirrorsFolder } from '../host/mirror-records.ts'
import { removeAcls } from '../moves/archive.ts'
import { type Place, placeOf } from '../moves/survey.ts'
import { flushFiles, removePaths } from '../system/programs.ts'
import { applyChanges } from '../trees/apply-changes.ts'

const journalPrefix = 'journal-'
const readSizeMax = 2 ** 20

/** The host's path of the directory for the data that belongs at this place. */
export function copyDirectoryOf(root: string, project: string, { path, mountPoint }: Place): string {
  const own = placeOf(root, `${recoveryDirectory}/${mirrorsFolder}`)
  const id = hash('sha256', `${project} ${path}`).slice(0, 16)
  return posix.join(own.mountPoint === mountPoint ? own.path : mountPoint, `.rollcall-mirror-${id}`)
}

export class MirrorCopy {
  /** Paths in this container. */
  readonly directory: string
  readonly top: string
  readonly manifests: string

  /** @param directory a path of the host */
  constructor(context: RecoveryContext, directory: string) {
    this.directory = context.root + directory
    this.top = `${this.directory}/tree`
    this.manifests = `${this.directory}/manifests.json`
  }

  get exists(): boolean {
    return fs.lstatSync(this.top, { throwIfNoEntry: false }) !== undefined
  }

  async create(): Promise<void> {
    if (!fs.mkdirSync(this.directory, { recursive: true, mode: 0o700 })) return
    removeAcls(this.directory)
    await flushFiles(this.directory, [posix.dirname(this.directory)])
  }

  /** Where a pass belongs until `keep` or `applyAtOnce`. */
  arrivingPassOf(round: string, pass: number): string {
    return `${this.#journalOf(round)}/${pass}.part`
  }

  /** Adds received passes to the journal. Returns when the whole journal is on the disk. */
  async keep(round: string, passes: readonly number[]): Promise<void> {
    const journal = this.#journalOf(round)
    const paths = passes.map((pass) => this.arrivingPassOf(round, pass))
    await flushFiles(journal, paths)
    for (const pass of passes) fs.renameSync(this.arrivingPassOf(round, pass), `${journal}/${pass}`)
    await flushFiles(journal, [journal, this.directory])
  }

  /** For a copy that has no moment to lose. The caller flushes the file system. @param content undefined if the pass is in its file */
  async applyAtOnce(round: string, pass: number, content: Buffer | undefined): Promise<void> {
    const path = this.arrivingPassOf(round, pass)
    await this.#apply(path, { isDurable: false, content })
    if (content === undefined) fs.unlinkSync(path)
    await removeScratch(path)
  }

  /** The complete passes in the journal of a round, in their order. */
  passesOf(round: string): { number: number; size: number }[] {
    const journal = this.#journalOf(round)
    return entriesOf(journal)
      .filter((name) => /^\d+$/.test(name))
      .map((name) => ({ number: Number(name), size: fs.statSync(`${journal}/${name}`).size }))
      .sort((one, other) => one.number - other.number)
  }

  /** Applies and removes the journal of the confirmed round. Can be repeated after a crash. */
  async applyJournal(round: string): Promise<void> {
    const journal = this.#journalOf(round)
    for (const { number } of this.passesOf(round)) {
      await this.#apply(`${journal}/${number}`, { isDurable: true })
      // A repetition of this pass could damage the result of the next pass.
      fs.unlinkSync(`${journal}/${number}`)
      await flushFiles(journal, [journal])
      await removeScratch(`${journal}/${number}`)
    }
    await removeJournal(journal)
  }

  /** @param kept the IDs of the rounds whose journals stay */
  async removeJournals(kept: readonly (string | undefined)[]): Promise<void> {
    for (const name of entriesOf(this.directory))
      if (name.startsWith(journalPrefix) && !kept.includes(name.slice(journalPrefix.length)))
        await removeJournal(`${this.directory}/${name}`)
  }

  #journalOf(round: string): string {
    return `${this.directory}/${journalPrefix}${round}`
  }

  #apply(pass: string, { isDurable, content }: { isDurable: boolean; content?: Buffer | undefined }): Promise<void> {
    const target = { top: this.top, scratch: scratchOf(pass), isDurable }
    if (content) return applyChanges(target, channelOf([content]))
    // Each read allocates this size.
    const highWaterMark = Math.min(readSizeMax, fs.statSync(pass).size + 1)
    const changes = fs.createReadStream(pass, { highWaterMark })
    return applyChanges(target, channelOf(changes)).finally(() => changes.destroy())
  }
}

const scratchOf = (pass: string): string => `${pass}.scratch`

/** The further names of renamed files would keep the blocks that a later pass frees. */
const removeScratch = (pass: string): Promise<void> => removePaths([scratchOf(pass)].filter(fs.existsSync))

/** Starts no program for an empty directory. */
async function removeJournal(path: string): Promise<void> {
  if (entriesOf(path).length > 0) await removePaths([path])
  else if (fs.existsSync(path)) fs.rmdirSync(path)
}

/** Adds the message that ends the changes. */
function channelOf(changes: AsyncIterable<Buffer> | Iterable<Buffer>): Channel {
  async function* ended(): AsyncIterable<Buffer> {
    yield* changes
    yield Buffer.from('null\n')
  }
  return new Channel(ended(), new Writable())
}

const entriesOf = (directory: string): string[] => (fs.existsSync(directory) ? fs.readdirSync(directory) : [])
