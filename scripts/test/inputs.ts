/**
 * Finds the inputs of a test file: the files that can change its result. It follows imports and the paths that files name, from the
 * test through its helpers to the sources and scripts. The tables in `test/inputs.ts` add what no text shows.
 */
import { dirname, join } from 'node:path'
import { commonInputs, falseReferences, inputRows, separateFolders, unreadFiles } from '../../test/inputs.ts'
import { matches } from './patterns.ts'
import { importSpecifiers, isModule, isTestCode, namedPaths } from './references.ts'
import type { Tree, TreeFile } from './repository.ts'

interface Vertex extends TreeFile {
  path: string
  index: number
  references?: References
}

interface References {
  imported: Vertex[]
  /** Files that may be run, so that their references count too. Includes the imported files. */
  followed: Vertex[]
  /** Files of which only the content counts: pages, snapshots, and the files of a directory that is listed or copied. */
  listed: Vertex[]
  readsEverything: boolean
}

export class Inputs {
  readonly testPaths: readonly string[]
  /** Files that neither a test nor a table refers to. They are inputs of every test. */
  readonly unknownPaths: readonly string[]
  readonly #files: readonly Vertex[]
  readonly #filesByPath: ReadonlyMap<string, Vertex>
  readonly #commonFiles: readonly Vertex[]
  /** The files below each directory, without tests and their snapshots. */
  readonly #folders = new Map<string, Vertex[]>()
  /** The paths of specifiers such as `registry/client`. */
  readonly #exports = new Map<string, string>()
  readonly #filesByPattern = new Map<string, Vertex[]>()
  readonly #inputsByTest = new Map<string, readonly Vertex[]>()

  constructor(tree: Tree) {
    this.#files = [...tree].map(([path, file], index) => ({ ...file, path, index }))
    this.#filesByPath = new Map(this.#files.map((file) => [file.path, file]))
    for (const file of this.#files) this.#index(file)
    this.testPaths = [...tree.keys()].filter((path) => path.endsWith('.test.ts'))
    const common = this.#withImports(commonInputs.flatMap((pattern) => this.#matching(pattern)))
    const { isReached } = this.#reach(this.#at(this.testPaths), common)
    const unknown = this.#files.filter(
      ({ path, index }) => !isReached[index] && !unreadFiles.some((pattern) => matches(pattern, path)),
    )
    this.unknownPaths = unknown.map(({ path }) => path)
    this.#commonFiles = [...common, ...unknown]
  }

  /** The inputs of a test, in alphabetical order. */
  of(test: string): readonly (TreeFile & { path: string })[] {
    let inputs = this.#inputsByTest.get(test)
    if (inputs === undefined) {
      const { isReached, readsEverything } = this.#reach(this.#at([test]), this.#commonFiles)
      inputs = readsEverything ? this.#files : this.#files.filter(({ index }) => isReached[index])
      this.#inputsByTest.set(test, inputs)
    }
    return inputs
  }

  /** The test, and the test code that it imports, directly or not. */
  modules(test: string): Set<string> {
    return new Set(this.#withImports(this.#at([test]), isTestCode).map(({ path }) => path))
  }

  #index(file: Vertex): void {
    const { path, text } = file
    if (belongsToOneTest(path)) return
    for (let folder = dirname(path); folder !== '.'; folder = dirname(folder)) {
      append(this.#folders, folder, file)
      if (matches(separateFolders, folder)) break
    }
    if (!matches('{*,compose/deploy}/package.json', path)) return
    const { name, exports = {} } = JSON.parse(text || '{}') as { name: string; exports?: Record<string, string> }
    for (const [key, target] of Object.entries(exports)) this.#exports.set(join(name, key), join(dirname(path), target))
  }

  #withImports(files: readonly Vertex[], isWanted: (path: string) => boolean = () => true): Vertex[] {
    const modules = new Set(files)
    for (const module of modules) {
      for (const imported of this.#referencesOf(module).imported) if (isWanted(imported.path)) modules.add(imported)
    }
    return [...modules]
  }

  /** @returns a flag at the index of each file. Sets would take seconds for all tests. */
  #reach(tests: readonly Vertex[], more: readonly Vertex[]): { isReached: Uint8Array; readsEverything: boolean } {
    const isReached = new Uint8Array(this.#files.length)
    const queue = [...tests]
    const listed = [tests, more]
    let readsEverything = false
    for (const file of queue) {
      const references = this.#referencesOf(file)
      readsEverything ||= references.readsEverything
      listed.push(references.listed)
      for (const next of references.followed) {
        if (!isReached[next.index]) queue.push(next)
        isReached[next.index] = 1
      }
    }
    for (const files of listed) for (const { index } of files) isReached[index] = 1
    return { isReached, readsEverything }
  }

  #referencesOf(file: Vertex): References {
    file.references ??= this.#findReferences(file)
    return file.references
  }

  #findReferences({ path, text }: Vertex): References {
    const falsePatterns = falseReferences.filter(([user]) => matches(user, path)).map(([, pattern]) => pattern)
    const isReal = (file: Vertex): boolean => !falsePatterns.some((pattern) => matches(pattern, file.path))
    const importPaths = importSpecifiers(isModule(path) ? text : '').map((name) =>
      name.startsWith('.') ? join(dirname(path), name) : (this.#exports.get(name) ?? name),
    )
    const imported = this.#at(importPaths).filter((file) => !falsePatterns.includes(file.path))
    const names = namedPaths(path, text, (name) => this.#folders.has(name))
    const named = this.#at(names).filter(isReal)
    const inFolders = [...new Set(names.flatMap((name) => this.#inFolder(name)))].filter(isReal)
    const declared = inputRows
      .filter(([user]) => {
        const [pattern = '', name] = user.split('#')
        return name === undefined ? matches(pattern, path) : importPaths.includes(pattern) && text.includes(name)
      })
      .flatMap(([, ...patterns]) => patterns)
    const followed = new Set([
      ...imported,
      ...named.filter((file) => !file.path.endsWith('.md')),
      ...declared.flatMap((pattern) => (pattern === '**' ? [] : this.#matching(pattern))),
    ])
    const snapshots = this.#at([path.replace(/([^/]*)\.test\.ts$/, '__snapshots__/$1.yml')])
    const listed = [...named, ...inFolders, ...snapshots]
    return { imported, followed: [...followed], listed, readsEverything: declared.includes('**') }
  }

  /** The files of a directory, or of a pattern that begins with a directory. */
  #inFolder(name: string): Vertex[] {
    const files = this.#folders.get(name.replace(/\/[^/]*\*.*/, '')) ?? []
    return name.includes('*') ? files.filter(({ path }) => matches(`${name}{,/**}`, path)) : files
  }

  #matching(pattern: string): Vertex[] {
    let files = this.#filesByPattern.get(pattern)
    if (files === undefined) {
      files = this.#files.filter(({ path }) => matches(pattern, path) && !belongsToOneTest(path))
      this.#filesByPattern.set(pattern, files)
    }
    return files
  }

  #at(paths: readonly string[]): Vertex[] {
    return paths.map((path) => this.#filesByPath.get(path)).filter((file) => file !== undefined)
  }
}

function append(lists: Map<string, Vertex[]>, key: string, file: Vertex): void {
  if (!lists.has(key)) lists.set(key, [])
  lists.get(key)?.push(file)
}

function belongsToOneTest(path: string): boolean {
  return path.endsWith('.test.ts') || path.includes('/__snapshots__/')
}
