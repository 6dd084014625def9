import assert from 'node:assert/strict'
import { matches, testFiles } from '../../scripts/test/plan.ts'
import { isTestCode, testImports } from '../../scripts/test/repository.ts'
import { snapshotPath } from '../snapshot.ts'
import { aloneFiles, pathRows, testRows } from '../tiers.ts'
import { allFiles } from './source.ts'

describe('the tables in test/tiers.ts', () => {
  const files = testFiles(testImports())
  const paths = allFiles().filter((path) => !/^(dist|coverage)\/|\.log$/.test(path))

  it('assign every test file to a tier and a suite', () => {
    const assigned = new Set(files.filter(({ suite }) => suite !== undefined).map(({ path }) => path))
    assert.deepEqual(
      paths
        .filter((path) => path.endsWith('.test.ts') && !assigned.has(path))
        .map((path) => `add ${path} to testRows in test/tiers.ts`),
      [],
    )
  })

  it('say for every other file in a folder which suites it selects', () => {
    const imported = new Set(files.flatMap(({ modules }) => [...modules]))
    // Loose files in the root are often a developer's own.
    const others = paths.filter((path) => path.includes('/') && !(isTestCode(path) && imported.has(path)))
    assert.deepEqual(
      others.filter((path) => !pathRows.some(([pattern]) => matches(pattern, path))),
      [],
    )
  })

  it('name no test file that is gone', () => {
    const patterns = [...testRows.map(([pattern]) => pattern), ...aloneFiles].flatMap(alternatives)
    assert.deepEqual(
      patterns.filter((pattern) => !files.some(({ path }) => matches(`${pattern}.test.ts`, path))),
      [],
    )
  })

  it('name no source path that is gone', () => {
    const patterns = pathRows.flatMap(([pattern]) => alternatives(pattern)).filter((each) => !each.startsWith('.'))
    assert.deepEqual(
      patterns.filter((pattern) => !paths.some((path) => matches(pattern, path))),
      [],
    )
  })

  it('leave no snapshot file without its test file', () => {
    const expected = new Set(files.map(({ path }) => snapshotPath(path)))
    assert.deepEqual(
      paths.filter((path) => path.includes('/__snapshots__/') && !expected.has(path)),
      [],
    )
  })
})

/** Expands braces as a shell does. */
function alternatives(pattern: string): string[] {
  const [, before, choices, after] = /^(.*?)\{([^{}]*)\}(.*)$/.exec(pattern) ?? []
  if (choices === undefined) return [pattern]
  return choices.split(',').flatMap((choice) => alternatives(`${before}${choice}${after}`))
}
