/**
 * Prints the plan of a run for `scripts/test.sh`, which has checked the form of the options:
 *
 *   print-plan.ts SELECTION [--full] [--part N] [--since COMMIT] [ARGUMENT...]
 *
 * Each line is `TIER EFFORT shared|alone PATH` for a file, or `NOTE: TEXT` for the end of the run.
 */
import { parseArgs } from 'node:util'
import { suites } from '../../test/tiers.ts'
import { type PlannedFile, partCount, plan, remainingParts, selectByChanges, type TestFile, testFiles } from './plan.ts'
import { changedPaths, defaultBase, testImports } from './repository.ts'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { full: { type: 'boolean' }, part: { type: 'string' }, since: { type: 'string' } },
})
const [selection, ...names] = positionals
const files = testFiles(testImports())

try {
  for (const { file, isFullEffort } of selectedPlan()) {
    console.log(
      file.tier,
      isFullEffort || options.full ? 'full' : 'quick',
      file.runsAlone ? 'alone' : 'shared',
      file.path,
    )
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
  return { path, tier: 'all', suite: undefined, seconds: 0, runsAlone: false, modules: new Set() }
}

function note(text: string): void {
  console.log(`NOTE: ${text}`)
}
