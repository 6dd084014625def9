/** A restore replaces a directory, and Docker labels a path again only if its mount has the option `z` or `Z`. */
import { ProgramFailure, runProgram } from './programs.ts'

/** Gives the whole tree `to` the label of `from`. Does nothing if `from` is missing or has no label. */
export async function copySelinuxLabel(from: string, to: string): Promise<void> {
  const label = await labelOf(from)
  // A file system that is mounted with one label for all files refuses any change.
  if (label === undefined || label === (await labelOf(to))) return
  await runProgram(['chcon', '--recursive', '--no-dereference', `--reference=${from}`, '--', to])
}

const labelOf = (path: string): Promise<string | undefined> =>
  runProgram(['stat', '--format=%C', '--', path]).then(String, (error) =>
    error instanceof ProgramFailure ? undefined : Promise.reject(error),
  )
