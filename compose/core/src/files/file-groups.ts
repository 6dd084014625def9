/**
 * Tells code from data in a writable mount, by file names. Code is refreshed file by file. The files of a database are valid only together,
 * so they form a group that is refreshed completely or not at all. An unknown file counts as data. A group only holds
 * back additions and edits, and never decides what is deleted. Pure.
 */
import type { Mount } from '../protocol/file-sync.ts'
import { isWithin, nameOf, parentOf } from './byte-paths.ts'

export interface Group {
  /** A directory, or a path without its extension. */
  path: string
  /** `stem`: the files of one directory whose names start alike, such as `app.db` and `app.db-wal`. */
  kind: 'directory' | 'stem'
}

const program = /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|kt|cs|c|h|cpp|exs?|pl|lua|vue|svelte|html?|s?css)$/i
const settings = /(\.(ya?ml|toml|ini|env|sh)|^\.env\..*|^[A-Z][a-z]+file)$/
/** Usual in code, but some databases have such files too. */
const document =
  /\.(json|xml|sql|conf|cfg|properties|txt|md|te?mpl|template|j2|erb|ejs|twig|map|svg|png|jpe?g|gif|webp|ico|woff2?|ttf)$/i
const dataDirectory = /^(.*data|(.*[-_.])?db|databases?)$/i

/** Whether people write such a file, and databases do not. */
export const isHandwritten = (path: string): boolean => program.test(path) || settings.test(nameOf(path))

export const isSource = (path: string): boolean => isHandwritten(path) || document.test(path)

export const stemOf = (path: string): string => `${parentOf(path)}/${nameOf(path).replace(/(?<=.)[.-].*/s, '')}`

export class FileGroups {
  readonly #mounts: readonly Mount[]
  readonly #children: Map<string, string[]>
  readonly #directories: ReadonlySet<string>
  readonly #isCode = new Map<string, boolean>()

  constructor(dataMounts: readonly Mount[], paths: Iterable<string>, directories: ReadonlySet<string>) {
    this.#mounts = dataMounts.toSorted((a, b) => b.path.length - a.path.length)
    this.#children = Map.groupBy(paths, parentOf)
    this.#directories = directories
  }

  /** The innermost data mount that contains the path. */
  mountOf(path: string): Mount | undefined {
    return this.#mounts.find((mount) => isWithin(path, mount.path))
  }

  /** Undefined for a path that stands alone. */
  groupOf(path: string): Group | undefined {
    const mount = this.mountOf(path)
    if (mount === undefined) return undefined
    let outermost: string | undefined
    for (let each = path; each.length >= mount.path.length; each = parentOf(each)) {
      if (!this.#directories.has(each) || (each === mount.path && mount.isProject)) continue
      if (!this.#holdsCode(each) || (each === mount.path && dataDirectory.test(nameOf(each)))) outermost = each
    }
    if (outermost !== undefined) return { path: outermost, kind: 'directory' }
    const standsAlone = path === mount.path || this.#directories.has(path) || isSource(path)
    return standsAlone ? undefined : { path: stemOf(path), kind: 'stem' }
  }

  #holdsCode(directory: string): boolean {
    let isCode = this.#isCode.get(directory)
    if (isCode === undefined) {
      const children = this.#children.get(directory) ?? []
      const code = children.filter((path) => (this.#directories.has(path) ? this.#holdsCode(path) : isSource(path)))
      isCode = code.some((path) => program.test(path)) || (code.length > 0 && code.length * 2 >= children.length)
      this.#isCode.set(directory, isCode)
    }
    return isCode
  }
}
