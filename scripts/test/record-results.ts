/**
 * Records the results of test files that have ended, for `scripts/test.sh`:
 *
 *   record-results.ts KEYS FAILED SKIPPED PATH...
 *
 * KEYS is the file that `print-plan.ts` wrote. The files FAILED and SKIPPED list the paths that have a failed test, and those that
 * did not run all of their tests. An empty line stands for an unknown path, and then no file counts as passed.
 * Prints notes for the end of the run.
 */
import { readFileSync } from 'node:fs'
import { Inputs } from './inputs.ts'
import { readTree, treeStamp } from './repository.ts'
import { recordOutcome } from './results.ts'

/** The state of the files when the run was planned. */
export interface PlannedKeys {
  treeStamp: string
  tests: Record<string, { key: string; stamp: string }>
}

const [keysFile = '', failedFile = '', skippedFile = '', ...paths] = process.argv.slice(2)
const planned = JSON.parse(readFileSync(keysFile, 'utf8')) as PlannedKeys
const linesOf = (file: string): string[] => readFileSync(file, 'utf8').split('\n').slice(0, -1)
const [failed, skipped] = [linesOf(failedFile), linesOf(skippedFile)]
// Usually no file has changed, which is much cheaper to check.
const inputs = treeStamp() === planned.treeStamp ? undefined : new Inputs(readTree())

try {
  for (const path of paths) record(path)
} catch (error) {
  console.log(`NOTE: could not record a result: ${(error as Error).message}. Make .cache/test-results writable`)
}

function record(path: string): void {
  const test = planned.tests[path]
  if (test === undefined) return
  if (inputs !== undefined && inputs.stamp(path) !== test.stamp) {
    console.log(`NOTE: the result of ${path} is not recorded, because its inputs changed during the run`)
  } else if (failed.includes(path) || (paths.length === 1 && failed.length > 0)) {
    recordOutcome(path, test.key, 'failed')
  } else if (failed.every((other) => paths.includes(other)) && !skipped.includes(path) && !skipped.includes('')) {
    recordOutcome(path, test.key, 'passed')
  }
}
