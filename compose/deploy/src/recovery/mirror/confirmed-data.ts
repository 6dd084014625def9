/** What a confirmed round has given the standby, as the owner knows it. */
import type { Entry } from '../trees/tree.ts'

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
