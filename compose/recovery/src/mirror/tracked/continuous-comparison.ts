/**
 * Compares a tracked original with its tree while the services run, in small steps between the rounds. Each sweep begins with the files
 * that were written to. It then examines every entry, and reads the files that only tracking vouches for. A quiet file that is equal gets a
 * settled stamp, so that later sweeps need not read it. `mirror-check.ts` covers the settled files, and the standby's disk.
 */
import fs from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { parentOf, toBytes } from 'rollcall-core/files/byte-paths'
import type { BlockRange } from '../../trees/block-ranges.ts'
import { blockSize, blocksPerRegion, readRegions, regionSize, regionsToRead } from '../../trees/block-sums.ts'
import type { CopyTree } from '../../trees/copy-tree.ts'
import type { Writers } from '../../trees/direct-writes.ts'
import { isData } from '../../trees/foreign-entries.ts'
import { walkPaths } from '../../trees/selection.ts'
import { settleListed } from '../../trees/settled-stamps.ts'
import {
  type Entry,
  hasSameMetadata,
  inodeNumberOf,
  isDirectory,
  isFile,
  isOriginalOf,
  type ListedEntry,
  listedEntryOf,
  openFile,
  readAttributes,
  stampOf,
} from '../../trees/tree.ts'
import { nativePath, unlessVanished } from '../../trees/walk.ts'
import type { Doubt } from './doubts.ts'
import type { TrackedPart } from './tracked-part.ts'

interface SweepSettings {
  /** The path of the original in this container. */
  top: string
  tree: CopyTree
  seed: string
  part: TrackedPart
  writers: Writers
}

/** Yields the work of each step, in bytes. A round may change the tree between any two steps. */
export type Steps<Result = void> = AsyncGenerator<number, Result>

const entriesPerStep = 100
const regionsPerStep = 8
const workPerEntry = 16e3
/** A flush can take many seconds, and the next round must not wait for it. */
const settlingPatience: Millis = 150

export class Sweep {
  readonly #settings: SweepSettings

  constructor(settings: SweepSettings) {
    this.#settings = settings
  }

  async *steps(): Steps {
    const { tree, part } = this.#settings
    const written = new Set(part.written.values().flatMap((inode) => tree.pathsWith(inode)))
    part.written.clear()
    for (const paths of [written.values(), tree.pathsFrom('').filter((path) => !written.has(path))])
      for (let slice = takeSlice(paths); slice.length > 0; slice = takeSlice(paths)) yield* this.#compare(slice)
  }

  async *#compare(paths: readonly string[]): Steps {
    const { top, writers } = this.#settings
    const unsettled = await this.#examine(paths)
    const settling = settleListed(top, unsettled, writers)
    while (!(await Promise.race([settling, pause(settlingPatience, undefined, { ref: false })]))) yield 0
    const isSettled = await settling
    yield paths.length * workPerEntry
    for (const listed of unsettled) {
      const isEqual = !isFile(listed) || (yield* this.#compareContent(listed))
      if (isEqual && isSettled(listed) && this.#hasStamp(listed)) this.#stamp(listed)
    }
  }

  /** Compares the metadata and the names. @returns the entries without a settled stamp, as far as they are still at their paths */
  async #examine(paths: readonly string[]): Promise<ListedEntry[]> {
    const { top, tree, part } = this.#settings
    const missing = new Set(paths.filter((path) => tree.has(path) && !part.unexamined.has(path)))
    const unsettled: ListedEntry[] = []
    await walkPaths({ top, excluded: [], isStrict: false, signal: undefined }, missing, (found, readNames) => {
      const listed = listedEntryOf(found)
      const entry = missing.has(found.path) ? tree.get(found.path) : undefined
      if (!entry || !isOriginalOf(entry, listed)) return
      missing.delete(found.path)
      if (entry.stamp === listed.stamp) return
      // Another stamp alone is no miss, because `chattr` changes the ctime without an event.
      if (entry.stamp !== '') tree.update(found.path, { stamp: '' })
      unsettled.push(listed)
      if (isDirectory(listed) && readNames().some((name) => this.#isUnknown(found.path, name))) this.#doubt(found.path)
    })
    for (const path of missing) this.#doubt(path, { ancestors: this.#ancestorsOf(path) })
    for (const [at, attributes] of (await readAttributes(top, unsettled)).entries()) {
      const listed = unsettled[at] as ListedEntry
      const [path] = listed.paths
      if (attributes !== undefined && !hasSameMetadata(tree.get(path) as Entry, { ...listed, attributes }))
        this.#doubt(path)
    }
    return unsettled
  }

  /** The rounds leave out sockets. */
  #isUnknown(directory: string, name: string): boolean {
    const { top, tree, part } = this.#settings
    const path = `${directory}/${name}`
    if (tree.has(path) || !isData(directory, name) || part.unexamined.has(path)) return false
    const source = nativePath(toBytes(top) + path)
    return unlessVanished(path, () => fs.lstatSync(source))?.isSocket() === false
  }

  /** @returns whether all blocks were equal */
  async *#compareContent(listed: ListedEntry): Steps<boolean> {
    const { seed } = this.#settings
    const regions = await this.#withFile(listed, (file, { size, sums }) => regionsToRead({ file, size }, sums))
    let isEqual = regions !== undefined
    while (regions?.length) {
      const wanted = regions.splice(0, regionsPerStep)
      const differing = await this.#withFile(listed, async (file, { size, sums }) => {
        const blocks = wanted
          .filter((region) => region * regionSize < size)
          .map((region): BlockRange => [region * blocksPerRegion, (region + 1) * blocksPerRegion])
        const found: number[] = []
        for await (const { changes } of readRegions(seed, { file, size, blocks }, sums))
          for (const { position, length } of changes)
            for (let at = position; at < position + length; at += blockSize) found.push(at / blockSize)
        return found
      })
      if (differing === undefined) return false
      if (differing.length > 0) this.#doubt(listed.paths[0], { blocks: differing })
      isEqual &&= differing.length === 0
      yield Math.min(listed.size, wanted.length * regionSize)
    }
    return isEqual
  }

  /** @returns undefined if the file or its entry has left the path */
  async #withFile<T>(listed: ListedEntry, work: (file: number, entry: Entry) => Promise<T>): Promise<T | undefined> {
    const { top, tree, part } = this.#settings
    const [path] = listed.paths
    const entry = tree.get(path)
    if (!entry || !isOriginalOf(entry, listed) || entry.progress || part.unexamined.has(path)) return undefined
    const file = openFile(top, path, listed.inode, { isDirect: part.watch.isDirect(inodeNumberOf(listed.inode)) })
    return file === undefined ? undefined : work(file, entry).finally(() => fs.closeSync(file))
  }

  /** A round may have used up the event of a change since the listing. */
  #hasStamp({ paths, stamp }: ListedEntry): boolean {
    const source = nativePath(toBytes(this.#settings.top) + paths[0])
    const stats = unlessVanished(paths[0], () => fs.lstatSync(source, { bigint: true }))
    return stats !== undefined && stampOf(stats) === stamp
  }

  #stamp(listed: ListedEntry): void {
    const { tree, part } = this.#settings
    const entry = tree.get(listed.paths[0])
    // A pass skips an entry with its present stamp, and so would not repair it.
    if (
      entry &&
      isOriginalOf(entry, listed) &&
      !part.doubts.concern(listed.paths[0]) &&
      !part.log.due.has(inodeNumberOf(listed.inode))
    )
      tree.update(listed.paths[0], { stamp: listed.stamp })
  }

  #doubt(path: string, details: Partial<Doubt> = {}): void {
    this.#settings.part.doubts.add({ path, inode: this.#inodeAt(path), blocks: [], ...details })
  }

  #ancestorsOf(path: string): number[] {
    return path === '' ? [] : [this.#inodeAt(parentOf(path)), ...this.#ancestorsOf(parentOf(path))]
  }

  #inodeAt(path: string): number {
    return inodeNumberOf(this.#settings.tree.get(path)?.inode ?? '')
  }
}

/** Leaves the iterator open. */
function takeSlice(paths: Iterator<string>): string[] {
  const slice: string[] = []
  while (slice.length < entriesPerStep) {
    const { done, value } = paths.next()
    if (done) break
    slice.push(value)
  }
  return slice
}
