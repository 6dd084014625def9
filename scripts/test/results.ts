/**
 * The results of test files at one commit, in `.cache/test-results/COMMIT.txt`. They let `--release` and `--all` continue, and never
 * count for another commit or clone. Each attempt is a line `passed|failed quick|full PATH`, the oldest first.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root } from './repository.ts'

export type Effort = 'quick' | 'full'

export interface Attempt {
  outcome: 'passed' | 'failed'
  effort: Effort
  path: string
}

/** Types, lint and ShellCheck count as one file with this path. `scripts/test.sh` has the same name. */
export const sourceChecks = 'types-and-lint'

export function readAttempts(commit: string): Attempt[] {
  const file = resultsFile(commit)
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  return [...text.matchAll(/^(passed|failed) (quick|full) (.+)$/gm)].map(
    ([, outcome, effort, path]) => ({ outcome, effort, path }) as Attempt,
  )
}

export function recordAttempt(commit: string, attempt: Attempt): void {
  mkdirSync(dirname(resultsFile(commit)), { recursive: true })
  appendFileSync(resultsFile(commit), lineOf(attempt))
}

/** Keeps the failures, so that a new start cannot hide a failure. */
export function forgetPasses(commit: string): void {
  if (!existsSync(resultsFile(commit))) return
  writeFileSync(resultsFile(commit), failures(readAttempts(commit)).map(lineOf).join(''))
}

/** A failure cancels all earlier passes. A pass at full effort also counts for quick effort. */
export function hasPassed(attempts: readonly Attempt[], path: string, effort: Effort): boolean {
  const ofFile = attempts.filter((attempt) => attempt.path === path)
  const sinceLastFailure = ofFile.slice(ofFile.findLastIndex(({ outcome }) => outcome === 'failed') + 1)
  return sinceLastFailure.some((pass) => pass.effort === 'full' || effort === 'quick')
}

export function failures(attempts: readonly Attempt[]): Attempt[] {
  return attempts.filter(({ outcome }) => outcome === 'failed')
}

function lineOf({ outcome, effort, path }: Attempt): string {
  return `${outcome} ${effort} ${path}\n`
}

function resultsFile(commit: string): string {
  return join(root, '.cache/test-results', `${commit}.txt`)
}
