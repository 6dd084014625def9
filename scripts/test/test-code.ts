/** The test files, and the modules of test code that each file imports. The search is textual, and follows only relative imports. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root, treePaths } from './repository.ts'

/** The texts of the test files and their modules, by their paths from the root of the repository. */
export type TestCode = ReadonlyMap<string, string>

const relativeImport = /\b(?:from|import)\s*\(?\s*['"](\.\.?\/[^'"\s]+)['"]/g

export function readTestCode(): TestCode {
  const paths = treePaths().filter((path) => path.endsWith('.ts') && isTestCode(path))
  return new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]))
}

/** @returns for each test file, the file itself and the test code that it imports, directly or not */
export function modulesByTest(code: TestCode): Map<string, Set<string>> {
  const imports = new Map([...code].map(([path, text]) => [path, importedPaths(path, text)]))
  const modulesOf = (test: string): Set<string> => {
    const modules = new Set([test])
    for (const module of modules) {
      for (const imported of imports.get(module) ?? []) if (code.has(imported)) modules.add(imported)
    }
    return modules
  }
  const tests = [...code.keys()].filter((path) => path.endsWith('.test.ts'))
  return new Map(tests.map((test) => [test, modulesOf(test)]))
}

/** Whether the path is a test file, a snapshot, or any file of a test directory. */
export function isTestCode(path: string): boolean {
  return /\.test\.ts$|\/__snapshots__\/|^(?!scripts\/)(\w+\/|compose\/deploy\/)?test\//.test(path)
}

function importedPaths(path: string, text: string): string[] {
  return [...text.matchAll(relativeImport)].map(([, specifier = '']) => join(dirname(path), specifier))
}
