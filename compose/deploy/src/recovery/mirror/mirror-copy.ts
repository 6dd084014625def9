/**
 * The standby's copy of one volume or path, in a separate directory on the file system of its future mount.
 *
 *   tree             the copy
 *   journal-ID/N     the changes of pass N of the round ID, until they are applied and on the disk
 *   manifests.json   the deployed files in the data
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import { Writable } from 'node:stream'
import { Channel } from '../../helper/channel.ts'
import { removeAcls } from '../../helper/moves/archive.ts'
import { type Place, placeOf } from '../../helper/moves/survey.ts'
import { recoveryDirectory } from '../../model/backups/recovery-plan.ts'
import { sizeText } from '../../model/data-places.ts'
import type { RecoveryContext } from '../context.ts'
import { flushFiles, removePaths } from '../programs.ts'
import { applyChanges } from '../trees/apply-changes.ts'
import { mirrorsFolder } from './mirror-records.ts'

/** Other programs write too, so the free space is measured again after this many bytes. */
const allowanceMax = 16e6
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
  readonly #context: RecoveryContext

  /** @param directory a path of the host */
  constructor(context: RecoveryContext, directory: string) {
    this.#context = context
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

  /**
   * Returns when the changes are on the disk.
   * @param reserved the bytes that the earlier passes of the round may need when they are applied
   */
  async journal(round: string, pass: number, changes: AsyncIterable<Buffer>, reserved: number): Promise<void> {
    const journal = this.#journalOf(round)
    fs.mkdirSync(journal, { recursive: true, mode: 0o700 })
    const file = await fs.promises.open(`${journal}/${pass}`, 'wx', 0o600)
    try {
      for await (const chunk of this.#whileRoomLasts(changes, (size) => reserved + size))
        fs.writeFileSync(file.fd, chunk)
      await file.sync()
    } finally {
      await file.close()
    }
    await flushFiles(journal, [journal, this.directory])
  }

  /** For a copy that has no moment to lose. The caller flushes the file system. */
  async applyDirectly(round: string, pass: number, changes: AsyncIterable<Buffer>): Promise<void> {
    const scratch = `${this.#journalOf(round)}/${pass}.scratch`
    const limited = this.#whileRoomLasts(changes, () => 0)
    await applyChanges({ top: this.top, scratch, isDurable: false }, channelOf(limited))
  }

  /** Applies the journal of the confirmed round, and removes all journals. Can be repeated after a crash. */
  async settle(round: string | undefined): Promise<void> {
    const journals = entriesOf(this.directory).filter((name) => name.startsWith(journalPrefix))
    const journal = this.#journalOf(round ?? '')
    const passes = entriesOf(journal).filter((name) => /^\d+$/.test(name))
    for (const pass of passes.sort((one, other) => Number(one) - Number(other))) {
      const changes = fs.createReadStream(`${journal}/${pass}`, { highWaterMark: 1 << 20 })
      const target = { top: this.top, scratch: `${journal}/${pass}.scratch`, isDurable: true }
      await applyChanges(target, channelOf(changes)).finally(() => changes.destroy())
      // A repetition of this pass could damage the result of the next pass.
      fs.unlinkSync(`${journal}/${pass}`)
      await flushFiles(journal, [journal])
    }
    for (const path of journals.map((name) => `${this.directory}/${name}`))
      if (entriesOf(path).length === 0) fs.rmdirSync(path)
      else await removePaths([path])
  }

  #journalOf(round: string): string {
    return `${this.directory}/${journalPrefix}${round}`
  }

  /** @param reserveFor the room that must remain after this many bytes */
  async *#whileRoomLasts(chunks: AsyncIterable<Buffer>, reserveFor: (size: number) => number): AsyncIterable<Buffer> {
    const { root, host, usableSpace } = this.#context
    let size = 0
    let allowance = 0
    for await (const chunk of chunks) {
      size += chunk.length
      if (chunk.length > allowance)
        allowance = Math.min(allowanceMax, (usableSpace(this.directory) - reserveFor(size)) / 2)
      allowance -= chunk.length
      if (allowance < 0) {
        const { mountPoint } = placeOf(root, this.directory.slice(root.length))
        throw new Error(
          `the mirror needs more room in ${mountPoint} on ${host}, which can spare only ${sizeText(usableSpace(this.directory))}. Free some space`,
        )
      }
      yield chunk
    }
  }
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
