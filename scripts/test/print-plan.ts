/**
 * Prints the plan of a run for `scripts/test.sh`, which has checked the form of the options:
 *
 *   print-plan.ts SELECTION [--full] [--cold] [--part N] [--since COMMIT] [--keys FILE] [ARGUMENT...]
 *
 * Each line is `TIER EFFORT shared|waiting|alone PATH` for a file, `CHECK: TEXT` for types and lint, or `NOTE: TEXT` for the end of the run.
 * `--keys` writes what `record-results.ts` needs.
 */
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { suites } from '../../test/tiers.ts'
import { Inputs, sourceChecks } from './inputs.ts'
import {
  hasFullRun,
  type PlannedFile,
  partCount,
  plan,
  remainingParts,
  selectByChanges,
  type TestFile,
  testFiles,
} from './plan.ts'
import type { PlannedKeys } from './record-results.ts'
import { changedPaths, defaultBase, readTree, treeStamp } from './repository.ts'
import { outcomes, presentConditions, resultKey } from './results.ts'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    full: { type: 'boolean' },
    cold: { type: 'boolean' },
    part: { type: 'string' },
    since: { type: 'string' },
    keys: { type: 'string' },
  },
})
const [selection = 'default', ...names] = positionals
// Before the files are read, so that no edit escapes both.
const keys: PlannedKeys = { treeStamp: treeStamp(), tests: {} }
const tree = readTree()
const inputs = new Inputs(tree)
const files = testFiles(inputs)
const conditions = presentConditions()
const usesRecords = ['all', 'changed'].includes(selection) && !options.cold

try {
  printPlan()
} catch (error) {
  console.error(`scripts/test.sh: ${(error as Error).message}`)
  process.exitCode = 2
}

function printPlan(): void {
  let passedCount = 0
  for (const { file, isFullEffort } of selectedPlan()) {
    const isFull = isFullEffort || options.full === true
    if (hasPassed(file.path, isFull && hasFullRun(file))) passedCount++
    else console.log(file.tier, isFull ? 'full' : 'quick', file.sharing, file.path)
    if (tree.has(file.path)) saveKey(file.path, isFull && hasFullRun(file))
  }
  if (['ci', 'all', 'changed', 'smoke', 'quick'].includes(selection) && !hasPassed(sourceChecks, false)) {
    console.log('CHECK: types and lint')
    saveKey(sourceChecks, false)
  }
  if (passedCount > 0) note(`files that have passed with the same inputs: ${passedCount}; add --cold to run them again`)
  for (const path of inputs.unknownPaths)
    note(`${path} counts for every test, because test/inputs.ts has no row for it`)
  if (options.keys !== undefined) writeFileSync(options.keys, JSON.stringify(keys))
}

/** A pass at full effort also counts for a quick run, and a pass as root also counts for other users. */
function hasPassed(test: string, isFullEffort: boolean): boolean {
  if (!usesRecords) return false
  // `--all --list` needs no root, but shows what root would run.
  const users = selection === 'all' ? [true] : [true, conditions.isRoot]
  const accepted = users.flatMap((isRoot) =>
    [true, isFullEffort].map((isFull) => resultKey(inputs, test, isFull, { ...conditions, isRoot })),
  )
  return outcomes(test, accepted).at(-1) === 'passed'
}

function saveKey(test: string, isFullEffort: boolean): void {
  if (options.keys === undefined) return
  keys.tests[test] = { key: resultKey(inputs, test, isFullEffort, conditions), stamp: inputs.stamp(test) }
}

function selectedPlan(): PlannedFile[] {
  switch (selection) {
    case 'ci':
      return ciPlan()
    case 'changed':
      return changedPlan()
    case 'all':
      return plan(files, [], files)
    case 'quick':
      return plan(
        files,
        [],
        files.filter(({ path }) => !path.startsWith('test/docker/')),
      )
    case 'suites':
      return plan(files, [], names.flatMap(filesOfSuite))
    case 'snapshots':
      // Pages of the manual are rewritten only on request, because most need Docker hosts.
      return files
        .filter(({ modules }) => modules.has('test/snapshot.ts') && !modules.has('test/manual/type-step.ts'))
        .map(inOwnTier)
    case 'files':
      return names.map((path) => inOwnTier(files.find((file) => file.path === path) ?? outsideTheTable(path)))
    default:
      return plan(files, ['default'])
  }
}

function ciPlan(): PlannedFile[] {
  const part = options.part === undefined ? [] : (remainingParts(files)[Number(options.part) % partCount] as TestFile[])
  const leftOut = files.filter((file) => file.tier === 'all' && !part.includes(file))
  note(
    `the CI tier leaves out ${leftOut.length} files, and uses fewer seeds and cases; run --changed or --all for the rest`,
  )
  return plan(files, ['default', 'ci'], part)
}

function changedPlan(): PlannedFile[] {
  const base = options.since ?? defaultBase()
  const paths = changedPaths(base)
  const removed = paths.filter((path) => !tree.has(path) && !path.endsWith('.test.ts'))
  // A removed file selects the tests that would use it if it were still there.
  const stubs = removed.map((path) => [path, { text: '', digest: '', modifiedTime: 0 }] as const)
  const former = removed.length === 0 ? inputs : new Inputs(new Map([...tree, ...stubs]))
  const unused = former.unknownPaths.filter((path) => removed.includes(path))
  const selected = selectByChanges(
    former,
    files,
    paths.filter((path) => !unused.includes(path)),
  )
  note(
    `paths changed since ${base}: ${paths.length}; they add ${selected.files.filter((file) => file.tier !== 'default').length} files to the default tier`,
  )
  for (const [suite, path] of selected.suites) note(`${path} selects the suite ${suite}`)
  return plan(files, ['default'], selected.files)
}

function filesOfSuite(name: string): TestFile[] {
  if (!suites.some((suite) => suite === name)) {
    throw new Error(`--suite: expected one of ${suites.join(', ')}, received "${name}"`)
  }
  return files.filter(({ suite }) => suite === name)
}

function inOwnTier(file: TestFile): PlannedFile {
  return { file, isFullEffort: file.tier === 'all' }
}

function outsideTheTable(path: string): TestFile {
  return { path, tier: 'all', suite: undefined, seconds: 0, sharing: 'shared', modules: new Set() }
}

function note(text: string): void {
  console.log(`NOTE: ${text}`)
}
