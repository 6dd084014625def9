/**
 * Reads the standby's copy from its disk, for the owner's baseline. The reading outlasts the connection, and needs no turn of the mirror, so
 * that it never delays a takeover. Its result counts only while nothing changes the copy.
 */
import fs from 'node:fs'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { coarseSums } from '../trees/block-sums.ts'
import { isData } from '../trees/foreign-entries.ts'
import {
  isDirectory,
  isFile,
  type ListedEntry,
  listedEntryOf,
  metadataOf,
  openFile,
  readAttributes,
} from '../trees/tree.ts'
import { nativePath } from '../trees/walk.ts'
import { sumsOf } from './copy-reading.ts'
import type { DescribedEntry } from './round-protocol.ts'

interface DescriptionSettings {
  top: string
  /** Null leaves the checksums empty. */
  seed: string | null
  isCoarse: boolean
}

const pageEntriesMax = 4000
/** The checksums of this much content take about a megabyte. */
const pageContentMax = 400e6

export class CopyDescription {
  readonly settings: DescriptionSettings
  readonly #listing: Iterator<ListedEntry>
  readonly #cancellation = new AbortController()
  #page: { number: number; entries: Promise<DescribedEntry[]> } | undefined

  constructor(settings: DescriptionSettings) {
    this.settings = settings
    this.#listing = listCopy(toBytes(settings.top))
  }

  /** @param number of the last page again, or of the next page @returns no entries at the end */
  page(number = (this.#page?.number ?? -1) + 1): Promise<DescribedEntry[]> {
    const last = this.#page
    if (number === last?.number) return last.entries
    if (number !== (last?.number ?? -1) + 1) throw new Error(`the description has no page ${number}`)
    this.#page = { number, entries: this.#read() }
    return this.#page.entries
  }

  cancel(): void {
    this.#cancellation.abort()
  }

  async #read(): Promise<DescribedEntry[]> {
    const { top, seed, isCoarse } = this.settings
    const { signal } = this.#cancellation
    const listing: ListedEntry[] = []
    for (let content = 0; listing.length < pageEntriesMax && content < pageContentMax;) {
      if (isTurnOver()) await nextTurn()
      const { done, value } = this.#listing.next()
      if (done) break
      listing.push(value)
      content += Math.min(value.size, value.allocated)
    }
    const attributes = await readAttributes(top, listing, signal)
    const entries: DescribedEntry[] = []
    for (const [at, listed] of listing.entries()) {
      const hasSums = seed !== null && isFile(listed)
      const sums = hasSums ? await sumsOf(openFile(top, listed.paths[0], listed.inode), seed, { signal }) : {}
      const metadata = metadataOf({ ...listed, attributes: attributes[at] ?? '' })
      entries.push([listed.paths, metadata, isCoarse ? coarseSums(sums) : sums])
    }
    return entries
  }
}

/** No container can change the copy, so the paths are safe, and no descriptor stays open. A file follows its last name. */
function* listCopy(top: string): Generator<ListedEntry> {
  const linked = new Map<string, ListedEntry>()
  function* listFrom(path: string): Generator<ListedEntry> {
    const source = nativePath(top + path)
    const stats = fs.lstatSync(source, { bigint: true, throwIfNoEntry: false })
    if (stats === undefined || stats.isSocket()) return
    const target = stats.isSymbolicLink() ? fs.readlinkSync(source, 'latin1') : ''
    const found = listedEntryOf({ path, source, stats, target })
    if (isDirectory(found)) {
      yield found
      for (const name of fs.readdirSync(source, 'latin1'))
        if (isData(path, name)) yield* listFrom([path, name].join('/'))
      return
    }
    const first = linked.get(found.inode)
    const listed = first ?? found
    first?.paths.push(path)
    if (listed.paths.length < listed.links) return void linked.set(listed.inode, listed)
    linked.delete(listed.inode)
    yield listed
  }
  yield* listFrom('')
  yield* linked.values()
}
