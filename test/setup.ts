/**
 * Properties are tried on the same inputs in every run, so that a change is judged and not chance. Other inputs:
 * `PROPERTIES=random`, or a number; a failure prints the seed that makes it again.
 */
import * as fc from 'fast-check'
import { beginSnapshots, closeSnapshots, endSnapshots } from './snapshot.ts'

const given = process.env.PROPERTIES
if (given !== 'random') fc.configureGlobal({ seed: given === undefined ? 20261125 : Number(given) })

// With nothing left to do, Node frees its environment, and has been seen to spin there for good (`Environment::CleanupHandles`)
// after sockets were closed with writes under way. Handles that a test leaves open still keep the process from getting here.
process.once('beforeExit', () => process.exit())

// `script` and our own commands run programs with this shell. The user's shell may be fish, or nologin.
process.env.SHELL = '/bin/bash'

const snapshotErrors: Error[] = []

export const mochaHooks = {
  beforeEach(this: Mocha.Context): void {
    beginSnapshots(this.currentTest as Mocha.Test)
  },

  afterEach(this: Mocha.Context): void {
    // Throwing here would make mocha skip all remaining tests.
    const error = endSnapshots(this.currentTest as Mocha.Test)
    if (error !== undefined) snapshotErrors.push(error)
  },

  afterAll(this: Mocha.Context): void {
    const tests: Mocha.Test[] = []
    this.test?.parent?.eachTest((test) => tests.push(test))
    const errors = snapshotErrors.splice(0)
    for (const [file, testsOfFile] of Map.groupBy(tests, (test) => test.file as string)) {
      try {
        closeSnapshots(
          file,
          testsOfFile.map((test) => test.fullTitle()),
        )
      } catch (error) {
        errors.push(error as Error)
      }
    }
    if (errors.length === 0) return
    throw Object.assign(new Error(errors.map(({ message }) => message).join('\n')), { file: tests[0]?.file })
  },
}
