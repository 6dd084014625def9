import assert from 'node:assert/strict'
import { Inputs } from '../../scripts/test/inputs.ts'
import { alternatives, matches } from '../../scripts/test/patterns.ts'
import { testFiles } from '../../scripts/test/plan.ts'
import { readTree } from '../../scripts/test/repository.ts'
import { commonInputs, falseReferences, inputRows } from '../inputs.ts'
import { snapshotPath } from '../snapshot.ts'
import { aloneFiles, sourceRows, testRows, waitingFiles } from '../tiers.ts'

describe('the tables in test/tiers.ts and test/inputs.ts', () => {
  const tree = readTree()
  const inputs = new Inputs(tree)
  const files = testFiles(inputs)
  const paths = [...tree.keys()]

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

  it('know a user of every other file', () => {
    assert.deepEqual(
      inputs.unknownPaths.map(
        (path) => `no test refers to ${path}; add it to inputRows or unreadFiles in test/inputs.ts`,
      ),
      [],
    )
  })

  it('count the scripts from which the images are built as inputs of every Docker test', () => {
    const entries = tree.get('.dockerignore')?.text.match(/(?<=^!)scripts\/.*/gm) ?? assert.fail('no scripts')
    const scripts = entries.flatMap((entry) =>
      tree.has(entry) ? entry : [...tree.keys()].filter((path) => path.startsWith(`${entry}/`)),
    )
    const missing = inputs.testPaths
      .filter((test) => test.startsWith('test/docker/'))
      .flatMap((test) => {
        const known = inputs.of(test).map(({ path }) => path)
        return scripts.flatMap((script) => (known.includes(script) ? [] : `${test} lacks ${script}`))
      })
    assert.deepEqual(missing, [])
  })

  it('name no export that is gone', () => {
    const exports = inputRows.map(([user]) => user.split('#')).filter(([, name]) => name !== undefined)
    assert.deepEqual(
      exports.filter(
        ([path = '', name]) => !new RegExp(`^export \\w+ ${name}\\b`, 'm').test(tree.get(path)?.text ?? ''),
      ),
      [],
    )
  })

  it('name no test file that is gone', () => {
    const patterns = [...testRows.map(([pattern]) => pattern), ...aloneFiles, ...waitingFiles].flatMap(alternatives)
    assert.deepEqual(
      patterns.filter((pattern) => !files.some(({ path }) => matches(`${pattern}.test.ts`, path))),
      [],
    )
  })

  it('name no other path that is gone', () => {
    const named = [
      ...sourceRows.map(([pattern]) => pattern),
      ...commonInputs,
      ...inputRows.flat(),
      ...falseReferences.flat(),
    ]
    const patterns = named.flatMap((pattern) => alternatives(pattern.replace(/#.*/, '')))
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
