/** The conditions of a release that no test run can change. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { headCommit, root, uncommittedPaths } from './repository.ts'

const knownFailuresPath = 'test/known-failures.txt'
const namedPathsMax = 5

/** @returns a message for each condition that is not met */
export function releaseObstacles(): string[] {
  if (headCommit() === undefined) {
    return [`git finds no commit in ${root}; a release needs git, and a clone of the repository`]
  }
  const obstacles = knownFailures().map(
    (entry) => `${knownFailuresPath} has the entry "${entry}"; fix the failure, and remove the entry`,
  )
  const uncommitted = uncommittedPaths()
  if (uncommitted.length > 0) {
    obstacles.push(
      `a release needs a clean working tree; commit or remove the changes to ${abbreviatedPaths(uncommitted)}`,
    )
  }
  return obstacles
}

export function abbreviatedPaths(paths: readonly string[]): string {
  const rest = paths.length > namedPathsMax ? ` and ${paths.length - namedPathsMax} more` : ''
  return paths.slice(0, namedPathsMax).join(', ') + rest
}

function knownFailures(): string[] {
  return readFileSync(join(root, knownFailuresPath), 'utf8')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
}
