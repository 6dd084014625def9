/**
 * Exits with status 0 if every test file has a recorded pass for its present inputs, as root and at full effort, and so have types and
 * lint. Prints notes that name the files without a pass, and the files that needed several attempts.
 */
import { Inputs } from './inputs.ts'
import { releaseKeys } from './release-keys.ts'
import { readTree } from './repository.ts'
import { outcomes, presentConditions } from './results.ts'

const namedPathsMax = 5

const inputs = new Inputs(readTree())
const conditions = presentConditions()
const missing: string[] = []

for (const [path, key] of releaseKeys(inputs, conditions)) {
  const attempts = outcomes(path, [key])
  const failures = attempts.filter((outcome) => outcome === 'failed').length
  if (attempts.at(-1) !== 'passed') missing.push(path)
  else if (failures > 0) console.log(`NOTE: ${path} needed ${failures + 1} attempts. That is a bug; find its cause`)
}

if (missing.length === 0) {
  console.log(`NOTE: all ${inputs.testPaths.length} files, types and lint have passed with their present inputs`)
} else {
  const rest = missing.length > namedPathsMax ? ` and ${missing.length - namedPathsMax} more` : ''
  const names = conditions.variables
    .map(([name]) => name)
    .filter((name) => name === 'NODE_OPTIONS' || missing.some((path) => inputs.readsVariable(path, name)))
  console.log(`NOTE: a release still needs a pass of ${missing.slice(0, namedPathsMax).join(', ')}${rest}`)
  console.log(
    `NOTE: a pass counts only with Node ${conditions.node}, the same file modes and the same test variables; set now: ${names.join(', ') || 'none'}`,
  )
  process.exitCode = 1
}
