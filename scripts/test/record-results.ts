/**
 * Records the results of test files that have ended, for `scripts/test.sh`:
 *
 *   record-results.ts STATE all|failures EFFORT FAILED PATH...
 *
 * STATE is what `begin-run.ts` printed. The second argument says which results count. The file FAILED lists the paths that have a
 * failed test. An empty line stands for an unknown path, and then no file counts as passed. Prints notes for the end of the run.
 */
import { readFileSync } from 'node:fs'
import { cleanCommit, treeState } from './repository.ts'
import { type Attempt, type Effort, recordAttempt } from './results.ts'

const [stateAtStart, counted, effort, failedFile = '', ...paths] = process.argv.slice(2)
const failedPaths = readFileSync(failedFile, 'utf8').split('\n').slice(0, -1)
const attempts = paths.flatMap((path): Attempt[] => {
  const outcome = outcomeOf(path)
  const counts = outcome === 'failed' || (outcome === 'passed' && counted === 'all')
  return counts ? [{ outcome, effort: effort as Effort, path }] : []
})

try {
  if (attempts.length > 0) record()
} catch (error) {
  console.log(`NOTE: could not record a result: ${(error as Error).message}. Make .cache/test-results writable`)
}

function record(): void {
  const commit = cleanCommit()
  if (commit === undefined || treeState(commit) !== stateAtStart) {
    console.log('NOTE: the commit or a file changed during the run, so the results since then are not recorded')
    return
  }
  for (const attempt of attempts) recordAttempt(commit, attempt)
}

function outcomeOf(path: string): Attempt['outcome'] | undefined {
  if (failedPaths.includes(path) || (paths.length === 1 && failedPaths.length > 0)) return 'failed'
  return failedPaths.every((other) => paths.includes(other)) ? 'passed' : undefined
}
