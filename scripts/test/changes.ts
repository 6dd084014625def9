/** Chooses the tests for `--changed`. The choice is a hint: it can miss a test, and no release depends on it. */
import { dirname } from 'node:path'
import { changeRows, type Suite } from '../../test/tiers.ts'
import { matches } from './patterns.ts'
import type { TestFile } from './plan.ts'
import { isTestCode } from './test-code.ts'

export interface ChangeSelection {
  /** The selected suites, each with the first path that selects it. */
  suites: Map<Suite, string>
  files: TestFile[]
}

/** Changed test code selects the tests that use it. Any other file selects the suites of its row in `changeRows`. */
export function selectByChanges(files: readonly TestFile[], paths: readonly string[]): ChangeSelection {
  const suites = new Map<Suite, string>()
  for (const path of paths.filter((path) => !isTestCode(path))) {
    const [, ...rowSuites] = changeRows.find(([pattern]) => matches(pattern, path)) ?? ['']
    for (const suite of rowSuites) if (!suites.has(suite)) suites.set(suite, path)
  }
  const users = new Set(paths.filter(isTestCode).flatMap((path) => usersOf(files, path)))
  return { suites, files: files.filter((file) => users.has(file) || (file.suite && suites.has(file.suite))) }
}

function usersOf(files: readonly TestFile[], path: string): TestFile[] {
  const module = path.replace(/__snapshots__\/(.*)\.yml$/, '$1.test.ts')
  const importers = files.filter(({ modules }) => modules.has(module))
  if (importers.length > 0 || /\.test\.ts$|\.md$|^test\/[^/]*$/.test(module)) return importers
  return usersOfFixture(files, dirname(path))
}

/** A file that no test imports belongs to the nearest directory with test code: to its test files, or else to the users of its modules. */
function usersOfFixture(files: readonly TestFile[], directory: string): TestFile[] {
  if (!isTestCode(`${directory}/`)) return []
  const neighbours = files.filter(({ path }) => dirname(path) === directory)
  if (neighbours.length > 0) return neighbours
  const importers = files.filter(({ modules }) => [...modules].some((module) => dirname(module) === directory))
  return importers.length > 0 ? importers : usersOfFixture(files, dirname(directory))
}
