/**
 * The standby's copy of one volume or path, in a separate directory on the file system of its future mount.
 *
 *   tree                the copy
 *   journal-ID/N        the changes of pass N of the round ID, until they are applied and on the disk
 *   journal-ID/N.part   a pass that is still arriving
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

  /** Stores a pass, or its rest. Call `keep` or `applyAtOnce` next. @param onWritten gets the size so far */
  async receive(
    round: string,
    pass: number,
    changes: AsyncIterable<Buffer>,
    offset: number,
    onWritten: (size: number) => void,
  ): Promise<void> {
    fs.mkdirSync(this.#journalOf(round), { recursive: true, mode: 0o700 })
    const file = fs.openSync(this.#arrivingPass(round, pass), 'a', 0o600)
    try {
      if (fs.fstatSync(file).size < offset) throw new Error(`the beginning of pass ${pass} has vanished`)
      fs.ftruncateSync(file, offset)
      let size = offset
      for await (const chunk of changes) {
        fs.writeFileSync(file, chunk)
        size += chunk.length
        onWritten(size)
      }
    } finally {
      fs.closeSync(file)
    }
  }

  /** Adds a received pass to the journal. Returns when the pass is on the disk. */
  async keep(round: string, pass: number): Promise<void> {
    const journal = this.#journalOf(round)
    await flushFiles(journal, [this.#arrivingPass(round, pass)])
    fs.renameSync(this.#arrivingPass(round, pass), `${journal}/${pass}`)
    await flushFiles(journal, [journal, this.directory])
  }

  /** For a copy that has no moment to lose. The caller flushes the file system. */
  async applyAtOnce(round: string, pass: number): Promise<void> {
    const path = this.#arrivingPass(round, pass)
    await this.#apply(path, false)
    fs.unlinkSync(path)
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
      await this.#apply(`${journal}/${number}`, true)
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

  #arrivingPass(round: string, pass: number): string {
    return `${this.#journalOf(round)}/${pass}.part`
  }

  #apply(pass: string, isDurable: boolean): Promise<void> {
    const changes = fs.createReadStream(pass, { highWaterMark: 1 << 20 })
    const target = { top: this.top, scratch: scratchOf(pass), isDurable }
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
function channelOf(changes: AsyncIterable<Buffer>): Channel {
  async function* ended(): AsyncIterable<Buffer> {
    yield* changes
    yield Buffer.from('null\n')
  }
  return new Channel(ended(), new Writable())
}

const entriesOf = (directory: string): string[] => (fs.existsSync(directory) ? fs.readdirSync(directory) : [])
