import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** Skips the test if the program is not on the PATH. Where CI is set, a missing program fails the test. */
export function requireProgram(context: Mocha.Context, program: string): void {
  if (process.env.PATH?.split(delimiter).some((folder) => existsSync(join(folder, program)))) return
  if (process.env.CI) throw new Error(`This test needs ${program}, which is not on the PATH. Install it.`)
  context.skip()
}
