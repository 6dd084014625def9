/**
 * Exits with status 0 if the present commit may be released: the working tree is clean, no failure is known, and every file of
 * `scripts/test.sh --release` has passed. Prints notes that say what is missing, and name the files that needed several attempts.
 */
import { releasePlan, testFiles } from './plan.ts'
import { abbreviatedPaths, releaseObstacles } from './release-obstacles.ts'
import { cleanCommit } from './repository.ts'
import { type Effort, failures, hasPassed, readAttempts, sourceChecks } from './results.ts'
import { readTestCode } from './test-code.ts'

const obstacles = releaseObstacles()
const commit = cleanCommit()
for (const obstacle of obstacles) console.log(`NOTE: ${obstacle}`)
const isTested = commit !== undefined && reportResults(commit)
process.exitCode = isTested && obstacles.length === 0 ? 0 : 1

/** @returns whether all required files have passed */
function reportResults(commit: string): boolean {
  const attempts = readAttempts(commit)
  const failed = failures(attempts)
  const planned = releasePlan(testFiles(readTestCode()), failed)
  const required = new Map<string, Effort>(planned.map(({ file, effort }) => [file.path, effort]))
  required.set(sourceChecks, 'quick')

  const missing: string[] = []
  for (const [path, effort] of required) {
    const failureCount = failed.filter((failure) => failure.path === path).length
    if (!hasPassed(attempts, path, effort)) {
      missing.push(path)
      if (failureCount > 0) console.log(`NOTE: ${path} has failed at this commit`)
    } else if (failureCount > 0) {
      console.log(`NOTE: ${path} needed ${failureCount + 1} attempts. That is a bug; find its cause`)
    }
  }

  const name = `commit ${commit.slice(0, 8)}`
  if (missing.length > 0) console.log(`NOTE: a release of ${name} still needs a pass of ${abbreviatedPaths(missing)}`)
  else console.log(`NOTE: ${name} has passed types, lint and the ${planned.length} files of the release check`)
  return missing.length === 0
}
