/**
 * Decides what to change in a tree, from the local files, the manifest and the tree itself. A read-only mount follows its source. In a data
 * mount, a local change is applied only where the host still has what Rollcall put there. A path that the checkout lacks is removed only
 * if someone has deleted the path on purpose.
 */

import { isWithin, parentOf } from 'rollcall-core/files/byte-paths'
import { FileGroups, type Group, isHandwritten, isSource, stemOf } from 'rollcall-core/files/file-groups'
import type { Attributes, Checkout, Entry, LocalEntry, Mount, Report } from 'rollcall-core/protocol/file-sync'
import { attributesInData, attributesInMirror, isSameAttributes, originOf, wasDeleted } from './checkouts.ts'
import type { Copy, Manifest } from './manifest.ts'
import type { HostEntry, Tree } from './tree.ts'

interface PlanInput {
  tree: Tree
  manifest: Pick<Manifest, 'copies' | 'dataMounts'>
  mounts: readonly Mount[]
  local: ReadonlyMap<string, LocalEntry>
  isAdopted: boolean
  isPartial: boolean
  otherMounts: readonly string[]
  checkout: Checkout
}

export type Step =
  | { action: 'remove'; path: string }
  | { action: 'write' | 'set-attributes'; path: string; entry: LocalEntry; attributes: Attributes; isMount: boolean }

export interface Plan {
  /** Removals come first, with children before their parents. In the other steps, parents come first. */
  steps: Step[]
  /** The content of the manifest before the steps. */
  copies: Map<string, Copy>
  dataMounts: Mount[]
  report: Required<Pick<Report, 'skipped' | 'missing' | 'kept' | 'keptData'>>
  /** A local path that the containers need and that the user cannot read. */
  unreadable: string | undefined
}

/** A path on the user's machine, on the host, and in the manifest. */
interface Versions {
  path: string
  entry: LocalEntry
  host: HostEntry | undefined
  copy: Copy | undefined
}

/** Attributes mean that the host gets the local entry, with these attributes. */
type Outcome = 'done' | 'skip' | Attributes

export function copyOf(
  { type, content, size, mode, uid, gid, checkouts, isTracked, isSecret }: Copy,
  stamp?: string,
): Copy {
  return {
    type,
    content,
    size,
    mode,
    uid,
    gid,
    checkouts,
    isTracked,
    isSecret,
    stamp: type === 'file' ? stamp : undefined,
  }
}

export const planSteps = (input: PlanInput): Plan => new Planner(input).plan()

class Planner {
  readonly #input: PlanInput
  readonly #copies: Map<string, Copy>
  readonly #copiesByParent: Map<string, string[]>
  readonly #dataMounts: Mount[]
  readonly #groups: FileGroups
  /** Paths whose local content is unknown: unreadable paths, and mounts that this machine lacks. */
  readonly #unknown: string[]
  /** The mounts of other services that lie within a listed mount, and that came from another checkout. */
  readonly #foreign: string[]
  readonly #tracked: ReadonlySet<string> | undefined
  readonly #kept: string[] = []
  readonly #keptData: string[] = []
  readonly #changedGroups = new Map<string, boolean>()
  readonly #removed = new Set<string>()
  /** The directories that exist after the steps. */
  readonly #directories = new Set([''])
  readonly #writes: Step[] = []
  readonly #skipped = new Set<string>()

  constructor(input: PlanInput) {
    const { tree, manifest, mounts, otherMounts, local, checkout } = input
    this.#input = input
    const all = [...manifest.dataMounts, ...mounts]
    const nested = all.filter((mount) => all.some(({ path, isData }) => isData && isWithin(mount.path, path)))
    const data = new Map(nested.map(({ path, isProject }) => [path, { path, isProject, isData: true }]))
    // No container can remove an outermost mount. If the host's administrator has removed it, it starts afresh.
    const lost = [...data.keys()].filter((path) => !tree.entry(path) && !this.#isNested(path, [...data.values()]))
    const isLost = (path: string) => lost.some((mount) => isWithin(path, mount))
    this.#dataMounts = [...data.values()].filter(({ path }) => !isLost(path) || this.#isMounted(path))
    this.#copies = new Map([...manifest.copies].filter(([path]) => !isLost(path)))
    this.#copiesByParent = Map.groupBy(this.#copies.keys(), parentOf)
    const entries = new Map<string, Entry>([...this.#copies, ...local])
    const directories = [...this.#copies, ...local].filter(([, { type }]) => type === 'directory').map(([path]) => path)
    this.#groups = new FileGroups(this.#dataMounts, entries.keys(), new Set(directories))
    this.#tracked = checkout.trackedPaths && new Set(checkout.trackedPaths)
    const inner = otherMounts.filter((path) => this.#isMounted(path))
    this.#foreign = inner.filter((path) => this.#copies.get(path)?.checkouts?.[0] !== checkout.id)
    this.#unknown = [
      ...[...local].filter(([, entry]) => entry.isUnreadable).map(([path]) => path),
      ...new Set([...mounts.map(({ path }) => path), ...inner].filter((path) => this.#isMissing(path))),
    ]
  }

  plan(): Plan {
    const { tree, local } = this.#input
    for (const path of [...this.#copies.keys()].sort().reverse()) this.#planRemoval(path)
    for (const path of [...local.keys()].sort()) this.#planWrite(path, local.get(path) as LocalEntry)
    const isOnHost = (path: string) =>
      tree.entry(path)?.type === 'directory' ? tree.children(path)[0] : tree.entry(path)
    return {
      steps: [...[...this.#removed].map((path) => ({ action: 'remove' as const, path })), ...this.#writes],
      copies: this.#copies,
      dataMounts: this.#dataMounts,
      report: {
        skipped: [...this.#skipped],
        missing: this.#unknown.filter((path) => !local.get(path)?.isUnreadable && this.#hasCopiedContent(path)),
        kept: this.#kept,
        keptData: this.#keptData,
      },
      unreadable: this.#unknown.find(
        (path) => local.get(path)?.isUnreadable && !(this.#groups.mountOf(path) && isOnHost(path)),
      ),
    }
  }

  #planRemoval(path: string): void {
    const { tree, local, checkout } = this.#input
    const copy = this.#copies.get(path) as Copy
    if (local.get(path)?.type === copy.type || this.#unknown.some((unknown) => isWithin(path, unknown))) return
    const isData = this.#groups.mountOf(path) !== undefined
    const isMounted = this.#isMounted(path)
    if (isMounted ? this.#isForeign(path) : !this.#isDisposable(path, copy)) return
    const isDeleted = !isMounted || local.has(path) || wasDeleted(path, copy, checkout, this.#tracked)
    if (tree.entry(path) === undefined) {
      // The entry of a file that a container has deleted keeps the file from returning with the next `up`.
      if (!isData || isDeleted) this.#copies.delete(path)
    } else if (isDeleted && (!isData || !isMounted || this.#mayRemoveData(path))) {
      if (this.#isEmptied(path)) this.#removed.add(path)
    } else if (copy.type !== 'directory') (isData ? this.#keptData : this.#kept).push(path)
  }

  #planWrite(path: string, listed: LocalEntry): void {
    const { tree, mounts, isAdopted, checkout } = this.#input
    const isRemoved = this.#removed.has(path)
    const host = isRemoved ? undefined : tree.entry(path)
    const copy = isRemoved ? undefined : this.#copies.get(path)
    const isData = isAdopted || this.#groups.mountOf(path) !== undefined
    const isSecret = copy?.isSecret || mounts.find((mount) => mount.path === path)?.isSecret || undefined
    const origin = { ...originOf(path, copy, checkout, this.#tracked), isSecret }
    const entry = { ...listed, ...origin }
    if (host?.type === 'directory' && entry.type === 'directory') this.#directories.add(path)
    if (entry.isUnreadable || (host && (entry.isPlaceholder || this.#unknown.includes(path)))) return
    const isForeign = this.#isForeign(path)
    if (isData && copy?.type === entry.type && copy.content === entry.content && isSameAttributes(copy, entry)) {
      if (!isForeign) this.#copies.set(path, { ...copy, ...origin })
      return
    }
    const versions = { path, entry, host, copy }
    const isEqual = () => tree.has(path, entry, copy)
    const hasParent = this.#directories.has(parentOf(path))
    const outcome = !hasParent || isForeign ? 'skip' : isData ? this.#merge(versions) : this.#mirror(versions)
    if (outcome === 'skip') {
      const group = this.#groups.groupOf(path)
      const shown = group?.kind === 'directory' ? group.path : path
      const isNews = entry.type !== 'directory' || (host !== undefined && !entry.isPlaceholder)
      if (isNews && !this.#skipped.has(shown) && !isEqual()) this.#skipped.add(shown)
    } else if (outcome !== 'done') {
      const isMount = mounts.some((mount) => mount.path === path)
      this.#writes.push({ action: isEqual() ? 'set-attributes' : 'write', path, entry, attributes: outcome, isMount })
      if (entry.type === 'directory') this.#directories.add(path)
    }
  }

  #mirror({ path, entry, host, copy }: Versions): Outcome {
    const attributes = host?.type === entry.type ? attributesInMirror(entry, host, copy, this.#input.checkout) : entry
    if (host && this.#input.tree.has(path, entry, copy)) {
      this.#copies.set(path, copyOf(entry, host.stamp))
      return isSameAttributes(host, attributes) ? 'done' : attributes
    }
    if (!this.#isEmptied(path)) return 'skip'
    if (host && host.type !== entry.type) this.#removed.add(path)
    return attributes
  }

  #merge({ path, entry, host, copy }: Versions): Outcome {
    const { tree, mounts } = this.#input
    const leadsToMount = !host && mounts.some((mount) => isWithin(mount.path, path))
    const standsAlone = leadsToMount || (entry.type === 'file' && isHandwritten(path))
    if (!standsAlone && this.#isFrozen(path)) return 'skip'
    if (!host) return copy ? 'skip' : entry
    if (copy?.type === entry.type && tree.has(path, copy, copy))
      return attributesInData(entry, host, copy, this.#input.checkout)
    if (!tree.has(path, entry, copy)) return 'skip'
    this.#copies.set(path, { ...copyOf(entry), isFound: true })
    return 'done'
  }

  /** Whether the checkout lacks the source of a mount. Plain Compose leaves an empty directory in the place of a missing file. */
  #isMissing(path: string): boolean {
    const { tree, local } = this.#input
    const entry = local.get(path)
    if (entry === undefined || entry.isPlaceholder) return true
    const replacesFile = entry.type === 'directory' && tree.entry(path)?.type === 'file'
    return replacesFile && ![...local.keys()].some((each) => parentOf(each) === path)
  }

  #hasCopiedContent(path: string): boolean {
    return [...this.#copies].some(([each, { type }]) => type !== 'directory' && isWithin(each, path))
  }

  #isForeign(path: string): boolean {
    const isListedWithin = (other: string): boolean =>
      this.#input.mounts.some((mount) => isWithin(path, mount.path) && isWithin(mount.path, other))
    return this.#foreign.some((other) => isWithin(path, other) && !isListedWithin(other))
  }

  /** Whether a path outside of the listed mounts is an unused copy. Within data, that applies only to an unchanged secret or config. */
  #isDisposable(path: string, copy: Copy): boolean {
    const { tree, isPartial, isAdopted, otherMounts } = this.#input
    if (isPartial || isAdopted || otherMounts.some((mount) => isWithin(path, mount))) return false
    if (this.#groups.mountOf(path) === undefined) return true
    const isCopy = copy.isSecret === true && !copy.isFound && this.#isNested(path, this.#dataMounts)
    return isCopy && tree.has(path, copy, copy)
  }

  /** An unchanged file can belong to a database or be named in a database, so a mount that a container has changed loses nothing. */
  #mayRemoveData(path: string): boolean {
    const { checkout, isAdopted, mounts } = this.#input
    const mount = this.#groups.mountOf(path)?.path
    const isWritable = mounts.some((each) => each.isData && isWithin(path, each.path))
    if ((isWritable && !checkout.removesFiles) || isAdopted || mount === undefined) return false
    return !this.#once(`mount ${mount}`, () => this.#hasDiverged(mount, false))
  }

  /** Whether the path belongs to a group that no local change may touch. */
  #isFrozen(path: string): boolean {
    const group = this.#groups.groupOf(path)
    if (group === undefined) return false
    return this.#once(`${group.kind} ${group.path}`, () =>
      this.#membersOf(group).some((each) => this.#hasDiverged(each, !this.#mayRemoveData(each))),
    )
  }

  #once(key: string, isChanged: () => boolean): boolean {
    if (!this.#changedGroups.has(key)) this.#changedGroups.set(key, isChanged())
    return this.#changedGroups.get(key) === true
  }

  #membersOf({ path, kind }: Group): string[] {
    if (kind === 'directory') return [path]
    const isFile = (each: string) => this.#input.tree.entry(each)?.type !== 'directory'
    return this.#childrenOf(parentOf(path)).filter((each) => stemOf(each) === path && !isSource(each) && isFile(each))
  }

  /** Whether something at or below the path keeps the host from becoming an exact copy. Docker creates empty directories as mount points. */
  #hasDiverged(path: string, keepsAllFiles: boolean): boolean {
    const { tree, local } = this.#input
    const copy = this.#copies.get(path)
    if (local.get(path)?.isUnreadable && tree.entry(path)) return true
    if (copy && (!tree.has(path, copy, copy) || (keepsAllFiles && !local.has(path)))) return true
    if (tree.entry(path)?.type === 'directory')
      return this.#childrenOf(path).some((each) => this.#hasDiverged(each, keepsAllFiles))
    return copy ? copy.isFound === true : tree.entry(path) !== undefined
  }

  #childrenOf(path: string): string[] {
    return [...new Set([...this.#input.tree.children(path), ...(this.#copiesByParent.get(path) ?? [])])]
  }

  #isEmptied(path: string): boolean {
    return this.#input.tree.children(path).every((child) => this.#removed.has(child))
  }

  #isMounted(path: string): boolean {
    return this.#input.mounts.some((mount) => isWithin(path, mount.path))
  }

  #isNested(path: string, mounts: readonly Mount[]): boolean {
    return mounts.some((mount) => isWithin(parentOf(path), mount.path))
  }
}
