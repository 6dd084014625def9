/** Chooses the test files of a run, and the effort of each, from the tables in `test/tiers.ts`. */
import { snapshotPath } from '../../test/snapshot.ts'
import { aloneFiles, pathRows, type Suite, type Tier, testRows } from '../../test/tiers.ts'
import { type Imports, isTestCode } from './repository.ts'

export interface TestFile {
  path: string
  tier: Tier
  /** Undefined for a file that the table lacks. */
  suite: Suite | undefined
  seconds: number
  runsAlone: boolean
  /** The test code that the file imports, directly or not. */
  modules: ReadonlySet<string>
}

export interface PlannedFile {
  file: TestFile
  isFullEffort: boolean
}

/** `--part` adds one of this many parts of the tests that are not in the CI tier. */
export const partCount = 9

const usualSeconds = 3

export function testFiles(imports: Imports): TestFile[] {
  return [...imports.keys()]
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => {
      const row = testRows.find(([pattern]) => matches(`${pattern}.test.ts`, path))
      const [, tier = 'all', suite, seconds = usualSeconds] = row ?? []
      const runsAlone = aloneFiles.some((pattern) => matches(`${pattern}.test.ts`, path))
      return { path, tier, suite, seconds, runsAlone, modules: importedModules(path, imports) }
    })
}

/** Whether full effort changes what the file does. */
export function hasEffort(file: TestFile): boolean {
  return file.modules.has('test/effort.ts')
}

/**
 * Plans the files of some tiers at quick effort and other files at full effort. No file runs twice.
 * So that no core waits, the files that run alone come first, and then the longest files.
 */
export function plan(
  files: readonly TestFile[],
  tiers: readonly Tier[],
  inFull: readonly TestFile[] = [],
): PlannedFile[] {
  return files
    .filter((file) => tiers.includes(file.tier) || inFull.includes(file))
    .toSorted((one, other) => Number(other.runsAlone) - Number(one.runsAlone) || longestFirst(one, other))
    .map((file) => ({ file, isFullEffort: inFull.includes(file) && (hasEffort(file) || file.tier === 'all') }))
}

/** Cuts all that the CI tier leaves out into parts of about equal duration: whole files, and the full effort of the others. */
export function remainingParts(files: readonly TestFile[]): TestFile[][] {
  const parts: TestFile[][] = Array.from({ length: partCount }, () => [])
  for (const file of files.filter((each) => each.tier === 'all' || hasEffort(each)).sort(longestFirst)) {
    parts.reduce((shortest, part) => (secondsOf(part) < secondsOf(shortest) ? part : shortest)).push(file)
  }
  return parts
}

export interface ChangeSelection {
  /** The selected suites, each with the first path that selects it. */
  suites: Map<Suite, string>
  files: TestFile[]
  /** Paths that neither table knows. They select every test. */
  unassigned: string[]
}

/** A changed test selects itself, shared test code selects the tests that import it, and any other file selects its suites. */
export function selectByChanges(files: readonly TestFile[], paths: readonly string[]): ChangeSelection {
  const suites = new Map<Suite, string>()
  const selected = new Set<TestFile>()
  const unassigned: string[] = []
  for (const path of paths) {
    const users = files.filter((file) => file.modules.has(path) || snapshotPath(file.path) === path)
    for (const file of users) selected.add(file)
    if (users.length > 0 || path.endsWith('.test.ts')) continue
    const row = pathRows.find(([pattern]) => matches(pattern, path))
    if (row === undefined) unassigned.push(path)
    const [, ...rowSuites] = row ?? ['']
    for (const suite of rowSuites) if (!suites.has(suite)) suites.set(suite, path)
  }
  const isSelected = (file: TestFile): boolean =>
    unassigned.length > 0 || selected.has(file) || (file.suite !== undefined && suites.has(file.suite))
  return { suites, unassigned, files: files.filter(isSelected) }
}

export function secondsOf(files: readonly TestFile[]): number {
  return files.reduce((sum, { seconds }) => sum + seconds, 0)
}

const expressions = new Map<string, RegExp>()

export function matches(pattern: string, path: string): boolean {
  const symbols: Record<string, string> = { '**': '.*', '*': '[^/]*', '{': '(?:', ',': '|', '}': ')', '.': '\\.' }
  let expression = expressions.get(pattern)
  if (expression === undefined) {
    expression = new RegExp(`^${pattern.replaceAll(/\*\*?|[{,}.]/g, (symbol) => symbols[symbol] as string)}$`)
    expressions.set(pattern, expression)
  }
  return expression.test(path)
}

function longestFirst(one: TestFile, other: TestFile): number {
  return other.seconds - one.seconds
}

/** Includes the file itself. */
function importedModules(path: string, imports: Imports): Set<string> {
  const modules = new Set([path])
  for (const module of modules) {
    for (const imported of imports.get(module) ?? []) if (isTestCode(imported)) modules.add(imported)
  }
  return modules
}
