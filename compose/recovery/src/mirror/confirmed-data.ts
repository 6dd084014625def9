/** What a confirmed round has given the standby, as the owner knows it. */
import { coarseSums } from '../trees/block-sums.ts'
import type { Entry } from '../trees/tree.ts'
import type { Baseline, PartBaseline } from './baseline.ts'
import type { Original } from './originals.ts'

export interface ConfirmedData {
  /** Of the checksums. */
  seed: string
  parts: ConfirmedPart[]
}

export interface ConfirmedPart {
  /** The owner's path of the volume or directory. */
  path: string
  /** As in `FileReading`. */
  isCoarse: boolean
  /** Whether the standby has got only the empty directory. */
  isDisposable: boolean
  /** Each directory comes before its entries. There may be millions, so do not collect them. */
  entries: Iterable<[path: string, entry: Entry]>
}

export function confirmedDataOf({ seed, parts }: Baseline, originals: readonly Original[]): ConfirmedData {
  const partOf = ({ item, mode }: Original, at: number): ConfirmedPart => ({
    path: item.place.path,
    isCoarse: mode === 'write-once',
    isDisposable: mode === 'disposable',
    entries: { [Symbol.iterator]: () => entriesOf(parts[at] as PartBaseline) },
  })
  return { seed, parts: originals.map(partOf) }
}

/** The edited files in write-once data have fine checksums. */
function* entriesOf({ tree, young }: PartBaseline): Generator<[path: string, entry: Entry]> {
  for (const path of tree.pathsFrom('')) {
    const entry = tree.get(path) as Entry
    yield [path, young ? { ...entry, sums: coarseSums(entry.sums) } : entry]
  }
}
