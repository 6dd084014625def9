/**
 * The messages between the plugin and `registrator files` on a host: lines of JSON, and the raw content of files.
 *
 * The host greets with `protocolVersion`. It answers `examine` with a list of `HostPath`. It answers `synchronize` with the `Hashes` that it
 * knows, receives a `Listing`, and sends `Progress` until it wants no more files.
 *
 * Paths of files are relative to the root of their tree, and hold one byte per character, because a file name need not be UTF-8.
 */
import type { BigIntStats } from 'node:fs'
import { readFileSync } from 'node:fs'
import type { NetworkFacts } from '../model/shared-data.ts'

/** A new version only adds fields and requests. The plugin of 0.9.0 expects at least this number in the greeting. */
export const protocolVersion = 2
/** Selects this protocol. */
export const filesFlag = '-protocol=1'
/** Selects the operations of `serve-operations.ts` instead. */
export const operationsFlag = '-move=2'

/** Rollcall's directory for the project, or the directories of an adopted project. */
export type TreeName = 'project' | 'adopted'

export type Request =
  | { action: 'examine'; root: 'host' | 'adopted'; paths: readonly string[]; projectDirectory?: string | undefined }
  | { action: 'synchronize'; tree: TreeName; rootGroup: number }
  | { action: 'remove-if-empty'; project: string }
  /** The response has the absolute paths of the data mounts in the project's adopted directory. */
  | { action: 'list-adopted'; project: string }
  | { action: 'flush' }

export interface HostPath {
  exists: boolean
  hasData: boolean
  identity?: string | undefined
  network: NetworkFacts
}

export interface Owner {
  uid: number
  gid: number
}

export interface Attributes extends Owner {
  mode: number
}

export interface Entry extends Attributes {
  type: 'file' | 'directory' | 'link'
  /** The SHA-256 of a file, or the target of a link. */
  content: string
  size: number
}

export interface LocalEntry extends Entry {
  /** In seconds. */
  modifiedAt: number
  /** The key under which the host remembers the hash. */
  stamp?: string
  /** A directory that stands in for a missing source, or for a parent of a mount. */
  isPlaceholder?: boolean
  isUnreadable?: boolean
}

export interface Mount {
  path: string
  isData: boolean
  /** Whether the source is the project directory, or a directory above it. */
  isProject: boolean
  /** Whether the mount is a secret or a config. */
  isSecret?: boolean | undefined
}

/** The project directory from which the files come. */
export interface Checkout {
  id: string
  /** The owners that a file has there unless someone has chosen another owner. */
  owners?: Owner[]
  /** The mounted paths that are in Git's current commit, or that a commit has moved to .gitignore. Undefined outside of a repository. */
  trackedPaths?: string[] | undefined
  /** The user has asked to remove the copies that this checkout lacks. */
  removesFiles?: boolean
}

export type Hashes = [stamp: string, hash: string][]

export interface Listing {
  mounts: Mount[]
  entries: [path: string, entry: LocalEntry][]
  /** Whether the host has further mounts, whose copies must stay. */
  isPartial?: boolean
  /** The further mounts that containers use. Their copies stay, also without `isPartial`. */
  otherMounts?: string[]
  checkout?: Checkout
}

/** The paths that a synchronization has changed or has left alone. */
export interface Report {
  /** The local changes of these paths were not applied. */
  skipped: string[]
  added?: string[]
  updated?: string[]
  removed?: string[]
  /** Mounts whose source is missing, and whose copy stays. */
  missing?: string[]
  /** Files of read-only mounts that came from another checkout. */
  kept?: string[]
  /** Files of writable mounts that the checkout lacks. */
  keptData?: string[]
}

export type Progress = { wanted: string[] } | Report | { failure: 'unreadable' | 'changed'; path: string }

/** Changes whenever the file changes. */
export const stampOf = ({ ino, size, mtimeNs, ctimeNs }: BigIntStats): string =>
  [ino, size, mtimeNs, ctimeNs].map((number) => number.toString(36)).join('.')

/** Equal only for the same file under the same running kernel. Hosts that were cloned from one disk have equal inodes and times. */
export function identityOf({ dev, ino }: BigIntStats): string | undefined {
  try {
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()} ${dev} ${ino}`
  } catch {
    return undefined
  }
}
