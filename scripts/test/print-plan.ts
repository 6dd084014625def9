/**
 * Prints the plan of a run for `scripts/test.sh`, which has checked the form of the options:
 *
 *   print-plan.ts SELECTION [--full] [--cold] [--part N] [--since COMMIT] [ARGUMENT...]
 *
 * Each line is `TIER EFFORT shared|waiting|alone PATH` for a file, `CHECK: TEXT` for types and lint, or `NOTE: TEXT` for the end of the run.
 */
import { parseArgs } from 'node:util'
import { suites } from '../../test/tiers.ts'
import { selectByChanges } from './changes.ts'
import {
  type PlannedFile,
  partCount,
  plan,
  releasePlan,
  remainingParts,
  runsInCi,
  type TestFile,
  testFiles,
} from './plan.ts'
import { changedPaths, cleanCommit, defaultBase } from './repository.ts'
import { type Attempt, failures, hasPassed, readAttempts, sourceChecks } from './results.ts'
import { readTestCode } from './test-code.ts'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    full: { type: 'boolean' },
    cold: { type: 'boolean' },
    part: { type: 'string' },
    since: { type: 'string' },
  },
})
const [selection = 'default', ...names] = positionals
const files = testFiles(readTestCode())
const attempts = earlierAttempts()

try {
  printPlan()
} catch (error) {
  console.error(`scripts/test.sh: ${(error as Error).message}`)
  process.exitCode = 2
}

function printPlan(): void {
  const planned = options.full ? selectedPlan().map(atFullEffort) : selectedPlan()
  const remaining = planned.filter(({ file, effort }) => !hasPassed(attempts, file.path, effort))
  for (const { file, effort } of remaining) console.log(file.tier, effort, file.sharing, file.path)
  const checksSource = ['ci', 'release', 'all', 'changed', 'smoke', 'quick'].includes(selection)
  if (checksSource && !hasPassed(attempts, sourceChecks, 'quick')) console.log('CHECK: types and lint')
  const passedCount = planned.length - remaining.length
  if (passedCount > 0) note(`files that have already passed at this commit: ${passedCount}; add --cold to start over`)
}

/** The attempts from which the run continues. */
function earlierAttempts(): Attempt[] {
  if (selection !== 'release' && selection !== 'all') return []
  const commit = cleanCommit()
  if (commit === undefined) {
    note('results are recorded only for a commit with a clean working tree, so this run cannot be continued')
    return []
  }
  return options.cold ? failures(readAttempts(commit)) : readAttempts(commit)
}

function selectedPlan(): PlannedFile[] {
  switch (selection) {
    case 'ci':
      return ciPlan()
    case 'release':
      return releasePlan(files, failures(attempts))
    case 'part':
      return plan(files, [], filesOfPart(options.part ?? ''))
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
  const leftOut = files.filter((file) => !runsInCi(file))
  note(
    `the CI tier leaves out ${leftOut.length} files, and uses fewer seeds and cases; run --changed, --release or --all for more`,
  )
  return plan(files, ['default', 'ci'])
}

function changedPlan(): PlannedFile[] {
  const base = options.since ?? defaultBase()
  const paths = changedPaths(base)
  const selected = selectByChanges(files, paths)
  note(
    `paths changed since ${base}: ${paths.length}; they add ${selected.files.filter((file) => file.tier !== 'default').length} files to the default tier`,
  )
  for (const [suite, path] of selected.suites) note(`${path} selects the suite ${suite}`)
  return plan(files, ['default'], selected.files)
}

function filesOfPart(number: string): TestFile[] {
  const part = /^\d+$/.test(number) ? remainingParts(files)[Number(number) - 1] : undefined
  if (part === undefined) throw new Error(`--part: expected a number from 1 to ${partCount}, received "${number}"`)
  return part
}

function filesOfSuite(name: string): TestFile[] {
  if (!suites.some((suite) => suite === name)) {
    throw new Error(`--suite: expected one of ${suites.join(', ')}, received "${name}"`)
  }
  return files.filter(({ suite }) => suite === name)
}

function inOwnTier(file: TestFile): PlannedFile {
  return { file, effort: runsInCi(file) ? 'quick' : 'full' }
}

function atFullEffort({ file }: PlannedFile): PlannedFile {
  return { file, effort: 'full' }
}

function outsideTheTable(path: string): TestFile {
  return { path, tier: 'long', suite: undefined, seconds: 0, sharing: 'shared', modules: new Set() }
}

function note(text: string): void {
  console.log(`NOTE: ${text}`)
}
