/** The conditions of a release that no test run can change. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { headCommit, root, uncommittedPaths } from './repository.ts'

const knownFailuresPath = 'test/known-failures.txt'
const namedPathsMax = 5

/** @returns a message for each condition that is not met */
export function releaseObstacles(): string[] {
  if (headCommit() === undefined) {
    return [`git finds no commit in ${root}; a release needs git, and a clone of the repository`]
  }
  const obstacles = knownFailureObstacles()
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

function knownFailureObstacles(): string[] {
  const file = join(root, knownFailuresPath)
  if (!existsSync(file)) return [`${knownFailuresPath} is missing; restore the file from an earlier commit`]
  const text = readFileSync(file, 'utf8')
  if (text.includes('\0')) return [`${knownFailuresPath} seems to be in UTF-16; save the file as UTF-8`]
  // A line such as `#123 loses a row` is an entry.
  const commentOrEmpty = /^(#( .*)?)?$/
  return text
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter((line) => !commentOrEmpty.test(line))
    .map((entry) => `${knownFailuresPath} has the entry "${entry}"; fix the failure, and remove the entry`)
}
