/**
 * Exits with status 0 if every test file has a recorded pass for its present inputs, as root and at full effort, and so have types and
 * lint. Prints notes that name the files without a pass, and the files that needed several attempts.
 */
import { Inputs, sourceChecks } from './inputs.ts'
import { plan, testFiles } from './plan.ts'
import { readTree } from './repository.ts'
import { outcomes, presentConditions, resultKey } from './results.ts'

const namedPathsMax = 5

const inputs = new Inputs(readTree())
const files = testFiles(inputs)
const conditions = { ...presentConditions(), isRoot: true }
const tests = plan(files, [], files).map(({ file, isFullEffort }) => ({ path: file.path, isFullEffort }))
const missing: string[] = []

for (const { path, isFullEffort } of [...tests, { path: sourceChecks, isFullEffort: false }]) {
  const attempts = outcomes(path, [resultKey(inputs, path, isFullEffort, conditions)])
  const failures = attempts.filter((outcome) => outcome === 'failed').length
  if (attempts.at(-1) !== 'passed') missing.push(path)
  else if (failures > 0) console.log(`NOTE: ${path} needed ${failures + 1} attempts. That is a bug; find its cause`)
}

if (missing.length === 0) {
  console.log(`NOTE: all ${files.length} files, types and lint have passed with their present inputs`)
} else {
  const rest = missing.length > namedPathsMax ? ` and ${missing.length - namedPathsMax} more` : ''
  const names = conditions.variables
    .map(([name]) => name)
    .filter((name) => name === 'NODE_OPTIONS' || missing.some((path) => inputs.readsVariable(path, name)))
  console.log(`NOTE: a release still needs a pass of ${missing.slice(0, namedPathsMax).join(', ')}${rest}`)
  console.log(
    `NOTE: a pass counts only with Node ${conditions.node} and the same test variables; set now: ${names.join(', ') || 'none'}`,
  )
  process.exitCode = 1
}
