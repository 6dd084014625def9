/**
 * Decides what to change in a tree, from the local files, the manifest and the tree itself. A read-only mount mirrors its source. In a data
 * mount, a local change is applied only where the host still has what Rollcall put there.
 */
import { type Attributes, type Entry, isWithin, type LocalEntry, type Mount, parentOf } from '../protocol.ts'
import { FileGroups, type Group, isHandwritten, isSource, stemOf } from './file-groups.ts'
import type { Copy, Manifest } from './manifest.ts'
import type { HostEntry, Tree } from './tree.ts'

interface PlanInput {
  tree: Tree
  manifest: Pick<Manifest, 'copies' | 'dataMounts'>
  mounts: readonly Mount[]
  local: ReadonlyMap<string, LocalEntry>
  isAdopted: boolean
  isPartial?: boolean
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
  /** The files and groups whose local changes are not applied. */
  skipped: string[]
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

const databaseFile = /\.(db|sqlite3?|rdb|aof)(-\w+)?$/

const isSameOwner = (a: Attributes, b: Attributes): boolean => a.uid === b.uid && a.gid === b.gid
const isSameAttributes = (a: Attributes, b: Attributes): boolean => a.mode === b.mode && isSameOwner(a, b)

export function copyOf({ type, content, size, mode, uid, gid }: Entry, stamp?: string): Copy {
  return { type, content, size, mode, uid, gid, stamp: type === 'file' ? stamp : undefined }
}

export const planSteps = (input: PlanInput): Plan => new Planner(input).plan()

class Planner {
  readonly #input: PlanInput
  readonly #copies: Map<string, Copy>
  readonly #copiesByParent: Map<string, string[]>
  readonly #dataMounts: Mount[]
  readonly #groups: FileGroups
  /** Paths whose local content is unknown: unreadable paths, and data mounts that this machine lacks. */
  readonly #unknown: string[]
  readonly #changedGroups = new Map<string, boolean>()
  readonly #removed = new Set<string>()
  /** The directories that exist after the steps. */
  readonly #directories = new Set([''])
  readonly #writes: Step[] = []
  readonly #skipped = new Set<string>()

  constructor(input: PlanInput) {
    const { tree, manifest, mounts, local } = input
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
    this.#unknown = [...local]
      .filter(([path, entry]) => entry.isUnreadable || (entry.isPlaceholder && data.has(path) && this.#isMounted(path)))
      .map(([path]) => path)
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
      skipped: [...this.#skipped],
      unreadable: this.#unknown.find(
        (path) => local.get(path)?.isUnreadable && !(this.#groups.mountOf(path) && isOnHost(path)),
      ),
    }
  }

  #planRemoval(path: string): void {
    const { tree, local, isAdopted } = this.#input
    const copy = this.#copies.get(path) as Copy
    if (local.get(path)?.type === copy.type || this.#unknown.some((unknown) => isWithin(path, unknown))) return
    const mount = this.#groups.mountOf(path)
    const isMounted = this.#isMounted(path)
    if (this.#input.isPartial && !isMounted) return
    if (mount && (isMounted ? this.#isFrozen(path) : !this.#isDisposable(path, mount))) return
    if (tree.entry(path) === undefined) {
      // The entry of a file that a container has deleted keeps the file from returning with the next `up`.
      if (!mount || isMounted) this.#copies.delete(path)
    } else if (mount && (isAdopted || copy.isFound || !tree.has(path, copy, copy))) {
      if (!isMounted || isAdopted) return
      if (copy.type !== 'directory') this.#skipped.add(path)
      this.#copies.delete(path)
    } else if (this.#isEmptied(path)) this.#removed.add(path)
  }

  #planWrite(path: string, entry: LocalEntry): void {
    const { tree, mounts, isAdopted } = this.#input
    const isRemoved = this.#removed.has(path)
    const host = isRemoved ? undefined : tree.entry(path)
    const copy = isRemoved ? undefined : this.#copies.get(path)
    const isData = isAdopted || this.#groups.mountOf(path) !== undefined
    if (host?.type === 'directory' && entry.type === 'directory') this.#directories.add(path)
    if (entry.isUnreadable || (entry.isPlaceholder && host)) return
    if (isData && copy?.type === entry.type && copy.content === entry.content && isSameAttributes(copy, entry)) return
    const versions = { path, entry, host, copy }
    const isEqual = () => tree.has(path, entry, copy)
    const hasParent = this.#directories.has(parentOf(path))
    const outcome = !hasParent ? 'skip' : isData ? this.#merge(versions) : this.#mirror(versions)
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
    if (host && this.#input.tree.has(path, entry, copy)) {
      this.#copies.set(path, copyOf(entry, host.stamp))
      return isSameAttributes(host, entry) ? 'done' : entry
    }
    if (!this.#isEmptied(path)) return 'skip'
    if (host && host.type !== entry.type) this.#removed.add(path)
    return entry
  }

  #merge({ path, entry, host, copy }: Versions): Outcome {
    const { tree, mounts } = this.#input
    const leadsToMount = !host && mounts.some((mount) => isWithin(mount.path, path))
    const standsAlone = leadsToMount || (entry.type === 'file' && isHandwritten(path))
    if (!standsAlone && this.#isFrozen(path)) return 'skip'
    if (!host) return copy ? 'skip' : entry
    if (copy?.type === entry.type && tree.has(path, copy, copy)) {
      // Many images change the owner or the mode of their files when they start.
      const { uid, gid } = isSameOwner(host, copy) ? entry : host
      return { uid, gid, mode: (host.mode === copy.mode ? entry : host).mode }
    }
    if (!tree.has(path, entry, copy)) return 'skip'
    this.#copies.set(path, { ...copyOf(entry), isFound: true })
    return 'done'
  }

  /** Whether a path in a data mount is merely a copy once nothing mounts it: the project's code, or a secret or config within a mount. */
  #isDisposable(path: string, mount: Mount): boolean {
    if (path !== mount.path)
      return (
        mount.isProject &&
        this.#groups.groupOf(path)?.kind !== 'directory' &&
        !databaseFile.test(path) &&
        !this.#isFrozen(path)
      )
    return this.#copies.get(path)?.type === 'file' && this.#isNested(path, this.#dataMounts) && !databaseFile.test(path)
  }

  /** Whether the path belongs to a group that no local change may touch. */
  #isFrozen(path: string): boolean {
    const group = this.#groups.groupOf(path)
    if (group === undefined) return false
    const key = `${group.kind} ${group.path}`
    const isChanged = this.#changedGroups.get(key) ?? this.#membersOf(group).some((each) => this.#hasDiverged(each))
    this.#changedGroups.set(key, isChanged)
    return isChanged
  }

  #membersOf({ path, kind }: Group): string[] {
    if (kind === 'directory') return [path]
    const isFile = (each: string) => this.#input.tree.entry(each)?.type !== 'directory'
    return this.#childrenOf(parentOf(path)).filter((each) => stemOf(each) === path && !isSource(each) && isFile(each))
  }

  /** Whether something at or below the path keeps the host from becoming an exact copy. Docker creates empty directories as mount points. */
  #hasDiverged(path: string): boolean {
    const { tree, local, isAdopted } = this.#input
    const copy = this.#copies.get(path)
    if (local.get(path)?.isUnreadable && tree.entry(path)) return true
    if (copy && (!tree.has(path, copy, copy) || (isAdopted && !local.has(path)))) return true
    if (tree.entry(path)?.type === 'directory') return this.#childrenOf(path).some((each) => this.#hasDiverged(each))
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
