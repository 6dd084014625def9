/** The results that a release requires: every test file as root and at full effort, and types and lint. */
import { type Inputs, sourceChecks } from './inputs.ts'
import { plan, testFiles } from './plan.ts'
import { type Conditions, resultKey } from './results.ts'

/** @returns the key of each required result, by the path of its test, in the order of a run */
export function releaseKeys(inputs: Inputs, conditions: Conditions): Map<string, string> {
  const files = testFiles(inputs)
  const tests = plan(files, [], files).map(({ file, isFullEffort }) => [file.path, isFullEffort] as const)
  return new Map(
    [...tests, [sourceChecks, false] as const].map(([path, isFullEffort]) => [
      path,
      resultKey(inputs, path, isFullEffort, { ...conditions, isRoot: true }),
    ]),
  )
}
