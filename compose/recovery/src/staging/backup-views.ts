/**
 * Builds the directories from which restic uploads one backup. Such a directory has a link for each item, to the directory that holds the
 * item's copy, or the item itself.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { messageOf } from 'rollcall-core/model/errors'
import type { DataItem } from '../data/data-items.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { Upload } from '../restic/restic.ts'
import { removePaths } from '../system/programs.ts'
import { foreignEntries } from '../trees/foreign-entries.ts'

export interface View extends Pick<Upload, 'cwd' | 'paths' | 'excluded' | 'isLive'> {
  direct: DirectItem[]
  /** Fails with the cause if the view no longer leads to the data of its backup. */
  requireIntact(): Promise<void>
}

/** Where restic reads an item. */
export interface ViewedItem {
  item: DataItem
  /** Has the name of the original. Undefined if restic reads the original. */
  copy: string | undefined
  /** For a copy of exactly this item: the paths in it that restic leaves out, each with a leading slash. */
  omitted?: readonly string[] | undefined
  /** Fails if a change of the original would damage the backup. */
  requireUnchanged?(): Promise<void>
}

/** An item whose own files restic reads, in the original or through hard links. The paths are in this container. */
export interface DirectItem {
  item: DataItem
  top: string
  excluded: readonly string[]
}

export class BackupViews {
  readonly #context: RecoveryContext
  readonly #excluded: readonly string[]
  /** By the name of the repository. */
  readonly #views = new Map<string, View>()
  readonly #directories: string[] = []

  /** @param excluded paths in this container that are not touched */
  constructor(context: RecoveryContext, excluded: readonly string[]) {
    this.#context = context
    this.#excluded = excluded
  }

  /** A further call for a repository returns the same view. @param files the text of additional files, by relative path */
  viewOf(repository: string, items: readonly ViewedItem[], files: Record<string, string>): View {
    const present = this.#views.get(repository)
    if (present) return present
    const checks = items.map((each) => this.#checkOf(each))
    const requireIntact = async (): Promise<void> => {
      for (const check of checks) await check()
    }
    const view: View = {
      cwd: this.createDirectory(repository),
      paths: [],
      excluded: [],
      isLive: false,
      direct: [],
      requireIntact,
    }
    for (const each of items) this.#link(view, each)
    for (const [path, text] of Object.entries(files)) {
      fs.mkdirSync(posix.dirname(`${view.cwd}/${path}`), { recursive: true, mode: 0o700 })
      fs.writeFileSync(`${view.cwd}/${path}`, text, { mode: 0o600 })
    }
    view.paths.push(...new Set(Object.keys(files).map((path) => path.replace(/\/.*/, ''))))
    this.#views.set(repository, view)
    return view
  }

  /** restic finds the previous snapshot by its paths, so the name differs only while another backup uses the usual name. */
  createDirectory(name: string): string {
    const { files } = this.#context
    let path = `staging/${name}`
    for (let number = 2; fs.existsSync(`${files.directory}/${path}`); number++) path = `staging/${name}~${number}`
    const directory = files.folder(path)
    this.#directories.push(directory)
    return directory
  }

  /** Removes all directories of this object. Never fails. */
  remove(): Promise<void> {
    return removePaths(this.#directories).catch((error) => this.#context.log('warn', messageOf(error)))
  }

  /** The copy of a volume lies in the directory of that volume, so Docker removes both. */
  #checkOf({ item, copy, requireUnchanged }: ViewedItem): () => Promise<void> {
    const top = copy ?? this.#context.root + item.place.path
    const identity = identityOf(top)
    return async () => {
      if (identityOf(top) !== identity)
        throw new Error(
          `${item.title} was removed or replaced during the upload, for example by a move, a restore or "docker volume rm"`,
        )
      await requireUnchanged?.()
    }
  }

  #link(view: View, { item, copy, omitted }: ViewedItem): void {
    const original = this.#context.root + item.place.path
    const path = `${item.name}/${posix.basename(original)}`
    fs.symlinkSync(posix.dirname(copy ?? original), `${view.cwd}/${item.name}`)
    view.paths.push(path)
    view.isLive ||= copy === undefined
    if (copy === undefined || item.mode === 'write-once')
      view.direct.push({ item, top: copy ?? original, excluded: this.#excluded })
    // restic compares these patterns before it touches a file.
    const literal = (rest: string): string => `${view.cwd}/${path}${rest}`.replace(/[*?[\]\\]/g, '\\$&')
    const points = this.#excluded.filter((point) => isWithin(point, original))
    view.excluded.push(
      ...(omitted?.map(literal) ?? [
        ...foreignEntries.map((name) => literal('/') + name),
        ...points.map((point) => literal(point.slice(original.length))),
      ]),
    )
  }
}

/** A program may save a single file by replacing the file. */
function identityOf(path: string): bigint | 'file' | 'missing' {
  const stats = fs.lstatSync(path, { bigint: true, throwIfNoEntry: false })
  if (stats === undefined) return 'missing'
  return stats.isDirectory() ? stats.ino : 'file'
}
