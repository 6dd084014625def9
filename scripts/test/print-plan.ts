/**
 * Prints the plan of a run for `scripts/test.sh`, which has checked the form of the options:
 *
 *   print-plan.ts SELECTION [--full] [--part N] [--since COMMIT] [ARGUMENT...]
 *
 * Each line is `TIER EFFORT PATH` for a file, or `NOTE: TEXT` for the end of the run.
 */
import { parseArgs } from 'node:util'
import { suites } from '../../test/tiers.ts'
import {
  hasEffort,
  type PlannedFile,
  partCount,
  plan,
  rotatingParts,
  selectByChanges,
  type TestFile,
  testFiles,
} from './plan.ts'
import { changedPaths, commitCount, defaultBase, testImports } from './repository.ts'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { full: { type: 'boolean' }, part: { type: 'string' }, since: { type: 'string' } },
})
const [selection, ...names] = positionals
const files = testFiles(testImports())

try {
  for (const { file, isFullEffort } of selectedPlan()) {
    console.log(file.tier, isFullEffort || options.full ? 'full' : 'quick', file.path)
  }
} catch (error) {
  console.error(`scripts/test.sh: ${(error as Error).message}`)
  process.exitCode = 2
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
  const index = Number(options.part ?? commitCount()) % partCount
  const part = rotatingParts(files)[index] as TestFile[]
  const others = files.filter((file) => !part.includes(file))
  note(`this run had rotating part ${index} of 0 to ${partCount - 1}: ${listed(part)}`)
  for (const suite of suites) {
    const leftOut = others.filter((file) => file.suite === suite && file.tier === 'all')
    if (leftOut.length > 0) note(`left out of the suite ${suite}: ${listed(leftOut)}`)
  }
  const reduced = others.filter((file) => file.tier !== 'all' && hasEffort(file))
  note(`${reduced.length} files ran with fewer seeds or cases. scripts/test.sh --all runs everything`)
  return plan(files, ['default', 'ci'], part)
}

function changedPlan(): PlannedFile[] {
  const base = options.since ?? defaultBase()
  const paths = changedPaths(base)
  const selected = selectByChanges(files, paths)
  note(
    `paths changed since ${base}: ${paths.length}; they add ${selected.files.filter((file) => file.tier !== 'default').length} files to the default tier`,
  )
  for (const [suite, path] of selected.suites) note(`${path} selects the suite ${suite}`)
  for (const path of selected.unassigned) note(`${path} selects all tests, because test/tiers.ts has no row for it`)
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
  return { path, tier: 'all', suite: undefined, seconds: 0, modules: new Set() }
}

function listed(some: readonly TestFile[]): string {
  return some
    .map(({ path }) => path.replace('test/', '').replace('.test.ts', ''))
    .sort()
    .join(', ')
}

function note(text: string): void {
  console.log(`NOTE: ${text}`)
}
