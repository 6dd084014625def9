import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { alternatives, matches } from '../../scripts/test/patterns.ts'
import { partCount, testFiles } from '../../scripts/test/plan.ts'
import { root, treePaths } from '../../scripts/test/repository.ts'
import { readTestCode } from '../../scripts/test/test-code.ts'
import { snapshotPath } from '../snapshot.ts'
import { aloneFiles, changeRows, fullEffortReleaseFiles, testRows, waitingFiles } from '../tiers.ts'

describe('the tables in test/tiers.ts', () => {
  const files = testFiles(readTestCode())
  const paths = treePaths()

  it('assign every test file to a tier and a suite', () => {
    const assigned = new Set(files.filter(({ suite }) => suite !== undefined).map(({ path }) => path))
    assert.deepEqual(
      paths
        .filter((path) => path.endsWith('.test.ts') && !assigned.has(path))
        .map((path) => `add ${path} to testRows in test/tiers.ts`),
      [],
    )
  })

  it('give the long tier to the files in test/docker/long, and to no other file', () => {
    assert.deepEqual(
      files.filter(({ tier }) => tier === 'long').map(({ path }) => path),
      files.map(({ path }) => path).filter((path) => path.startsWith('test/docker/long/')),
    )
  })

  it('name no test file that is gone', () => {
    const patterns = [
      ...testRows.map(([pattern]) => pattern),
      ...aloneFiles,
      ...waitingFiles,
      ...fullEffortReleaseFiles,
    ].flatMap(alternatives)
    assert.deepEqual(
      patterns.filter((pattern) => !files.some(({ path }) => matches(`${pattern}.test.ts`, path))),
      [],
    )
  })

  it('name no other path that is gone', () => {
    const patterns = changeRows.flatMap(([pattern]) => alternatives(pattern))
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

describe('the weekly workflow', () => {
  it('runs every part', () => {
    const workflow = parse(readFileSync(join(root, '.github/workflows/long.yml'), 'utf8'))
    assert.deepEqual(
      workflow.jobs.test.strategy.matrix.part,
      Array.from({ length: partCount }, (_, index) => index + 1),
    )
  })
})
