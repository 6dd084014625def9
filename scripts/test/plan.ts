/** Chooses the test files of a run, and the effort of each, from the tables in `test/tiers.ts`. */
import { aloneFiles, fullEffortReleaseFiles, type Suite, type Tier, testRows, waitingFiles } from '../../test/tiers.ts'
import { matches } from './patterns.ts'
import type { Attempt, Effort } from './results.ts'
import { modulesByTest, type TestCode } from './test-code.ts'

/** How a file shares the machine, in the order of a run. */
const sharingOrder = ['shared', 'waiting', 'alone'] as const

export interface TestFile {
  path: string
  tier: Tier
  /** Undefined for a file that the table lacks. */
  suite: Suite | undefined
  seconds: number
  sharing: (typeof sharingOrder)[number]
  /** The test code that the file imports, directly or not. */
  modules: ReadonlySet<string>
}

export interface PlannedFile {
  file: TestFile
  effort: Effort
}

/** `--part` runs one of this many parts. `.github/workflows/long.yml` has a job for each part. */
export const partCount = 9

const usualSeconds = 3

export function testFiles(code: TestCode): TestFile[] {
  return [...modulesByTest(code)].map(([path, modules]) => {
    const row = testRows.find(([pattern]) => matches(`${pattern}.test.ts`, path))
    const [, tier = 'long', suite, seconds = usualSeconds] = row ?? []
    const sharing = isListed(aloneFiles, path) ? 'alone' : isListed(waitingFiles, path) ? 'waiting' : 'shared'
    return { path, tier, suite, seconds, sharing, modules }
  })
}

/** Whether full effort changes what the file does. */
export function hasEffort(file: TestFile): boolean {
  return file.modules.has('test/effort.ts')
}

/** Whether a run at full effort differs from the file's run in CI. The files that CI leaves out have no quick run. */
export function hasFullRun(file: TestFile): boolean {
  return hasEffort(file) || !runsInCi(file)
}

export function runsInCi(file: TestFile): boolean {
  return file.tier === 'default' || file.tier === 'ci'
}

/**
 * Plans the files of some tiers at quick effort and other files at full effort. No file runs twice.
 * So that no core waits, the longest files of each kind come first. The files that run alone come last, when other files have built the
 * images and fetched the programs.
 */
export function plan(
  files: readonly TestFile[],
  tiers: readonly Tier[],
  inFull: readonly TestFile[] = [],
): PlannedFile[] {
  return files
    .filter((file) => tiers.includes(file.tier) || inFull.includes(file))
    .toSorted(
      (one, other) =>
        sharingOrder.indexOf(one.sharing) - sharingOrder.indexOf(other.sharing) || longestFirst(one, other),
    )
    .map((file) => ({ file, effort: inFull.includes(file) && hasFullRun(file) ? 'full' : 'quick' }))
}

/**
 * Plans the release check. A known failure blocks a release, so the check also has each file that has failed at this commit in any
 * other run, such as a long test, or a file of the CI tier at full effort.
 */
export function releasePlan(files: readonly TestFile[], failures: readonly Attempt[]): PlannedFile[] {
  const needsFullEffort = (file: TestFile): boolean =>
    file.tier === 'release' ||
    isListed(fullEffortReleaseFiles, file.path) ||
    failures.some(({ path, effort }) => path === file.path && effort === 'full')
  return plan(files, ['default', 'ci'], files.filter(needsFullEffort))
}

/** Cuts all that the CI tier leaves out into parts of about equal duration: whole files, and the full effort of the others. */
export function remainingParts(files: readonly TestFile[]): TestFile[][] {
  const parts: TestFile[][] = Array.from({ length: partCount }, () => [])
  for (const file of files.filter(hasFullRun).sort(longestFirst)) {
    parts.reduce((shortest, part) => (secondsOf(part) < secondsOf(shortest) ? part : shortest)).push(file)
  }
  return parts
}

export function secondsOf(files: readonly TestFile[]): number {
  return files.reduce((sum, { seconds }) => sum + seconds, 0)
}

function isListed(patterns: readonly string[], path: string): boolean {
  return patterns.some((pattern) => matches(`${pattern}.test.ts`, path))
}

function longestFirst(one: TestFile, other: TestFile): number {
  return other.seconds - one.seconds
}
