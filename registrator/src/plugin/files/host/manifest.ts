/** What Rollcall has put into a tree. Any difference between the manifest and the tree is the work of a container. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import type { Entry, Hashes, Mount } from '../protocol.ts'

/** The local entry at the time of the copy. */
export interface Copy extends Entry {
  /** The stamp of the host's file, while it had this content. */
  stamp?: string | undefined
  /** Whether the host had the same content already. A container may have written it. */
  isFound?: boolean
}

export class Manifest {
  copies = new Map<string, Copy>()
  /** The changes in progress; null for a removal. */
  pending = new Map<string, Copy | null>()
  /** Each path that containers could ever write to, and the mounts below such a path. */
  dataMounts: Mount[] = []
  /** Saves the plugin from reading unchanged files. */
  hashes: Hashes = []
  readonly #file: string
  #saved = ''

  constructor(file: string) {
    this.#file = file
    if (!existsSync(file)) return
    this.#saved = readFileSync(file, 'utf8')
    try {
      const { copies, pending, dataMounts, hashes } = JSON.parse(this.#saved)
      this.copies = new Map([...copies])
      this.pending = new Map([...pending])
      this.dataMounts = [...dataMounts]
      this.hashes = [...hashes]
    } catch (cause) {
      throw new Error(
        `${basename(file)} in the project's directory below /var/lib/rollcall-projects is damaged; remove the file and try again`,
        { cause },
      )
    }
  }

  save(): void {
    const { copies, pending, dataMounts, hashes } = this
    const isEmpty = copies.size + pending.size + dataMounts.length === 0
    const text = isEmpty ? '' : JSON.stringify({ copies: [...copies], pending: [...pending], dataMounts, hashes })
    if (text === this.#saved) return
    writeFileSync(`${this.#file}.new`, text, { mode: 0o600, flush: true })
    if (isEmpty) for (const file of [`${this.#file}.new`, this.#file]) rmSync(file)
    else renameSync(`${this.#file}.new`, this.#file)
    this.#saved = text
  }
}
