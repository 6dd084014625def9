/**
 * Writes the results that count for a release of the present files to a file in git, so that other clones can continue `--all`:
 *
 *   scripts/node.sh node scripts/test/save-results.ts
 *
 * Failures are saved too. A test without a result for its present inputs keeps its saved lines, so that a stray file or variable loses no pass.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Inputs } from './inputs.ts'
import { releaseKeys } from './release-keys.ts'
import { readTree, root, savedResultsPath } from './repository.ts'
import { attempts, attemptText, outcomes, presentConditions, savedAttempts } from './results.ts'

const keys = releaseKeys(new Inputs(readTree()), presentConditions())
const tests = [...keys].sort(([one], [other]) => (one < other ? -1 : 1))
const lines = tests.flatMap(([path, key]) => {
  const present = attempts(path).filter((attempt) => attempt.key === key)
  return (present.length > 0 ? present : savedAttempts(path)).map((attempt) => `${path} ${attemptText(attempt)}\n`)
})
const passedCount = tests.filter(([path, key]) => outcomes(path, [key]).at(-1) === 'passed').length

writeFileSync(join(root, savedResultsPath), lines.join(''))
console.log(`${savedResultsPath} has ${passedCount} of the ${keys.size} passes that a release requires`)
