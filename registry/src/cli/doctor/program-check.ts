/** Is the program that runs when somebody types `registry` this one? */
import { execFile } from 'node:child_process'
import { accessSync, constants, existsSync, realpathSync } from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { rollcallVersion } from '../../api/versions.ts'
import type { Millis } from '../../model.ts'
import { type DoctorCheck, type Finding, ok } from './finding.ts'

interface InstalledProgram {
  /** The program's path, as PATH leads to it. */
  path: string
  /** The version of Rollcall; undefined for another program, such as Docker's registry. */
  version: string | undefined
  /** The file that runs; '' when it does not tell. */
  program: string
}

interface ProgramFacts {
  version: string
  /** The file that runs. */
  program: string
  node: string
  /** All programs called `registry`, in the order of PATH. */
  installed: InstalledProgram[]
  /** A folder with this program, under the name `registry`. */
  folder: string | undefined
}

export const programCheck: DoctorCheck = {
  name: 'program',
  async run({ environment }) {
    const program = process.argv[1] ?? process.execPath
    const own = launcher(program)
    const paths = executables(environment.PATH ?? '')
    const identified = await Promise.all(paths.map((path) => identify(path, own, program)))
    const installed = identified.filter((each) => each !== undefined)
    const path = installed.find((each) => each.program === program)?.path ?? own
    return judgeProgram({
      version: rollcallVersion,
      program,
      node: `${process.version} at ${process.execPath}`,
      installed,
      folder: path === undefined ? undefined : dirname(path),
    })
  },
}

export function judgeProgram({ version, program, node, installed, folder }: ProgramFacts): Finding[] {
  const own = ok(`Rollcall ${version} at ${program}, with Node ${node}`)
  const [first] = installed
  if (first === undefined || first.program === program || first.version === version) return [own]
  const what = first.version === undefined ? 'a different application' : `Rollcall ${first.version}`
  return [
    {
      status: 'warning',
      text: `"registry" runs ${first.path}, which is ${what}, but this command is Rollcall ${version} at ${program}`,
      advice: `Remove ${first.path}, or put the directory of this version first in PATH.`,
      ...(folder === undefined ? {} : { command: `export PATH=${folder}:$PATH` }),
    },
  ]
}

/** All executables called `registry`, one path for each file. */
function executables(path: string): string[] {
  const found = new Map<string, string>()
  for (const folder of path.split(delimiter).filter((each) => each !== '')) {
    const file = join(folder, 'registry')
    if (isExecutable(file) && !found.has(realpathSync(file))) found.set(realpathSync(file), file)
  }
  return [...found.values()]
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK)
    return true
  } catch {
    return false
  }
}

const versionTimeout: Millis = 4_000

/**
 * Undefined if the program does not answer in time, as on a busy host; it may be this one.
 * @param own the launcher of this program: it need not be asked
 */
export async function identify(
  path: string,
  own: string | undefined,
  program: string,
  timeout = versionTimeout,
): Promise<InstalledProgram | undefined> {
  if (own !== undefined && realpathSync(path) === realpathSync(own)) return { path, version: rollcallVersion, program }
  const ask = promisify(execFile)
  const answer = await ask(path, ['version', '-format=json'], { timeout }).catch((error: { killed?: boolean }) =>
    error.killed ? undefined : { stdout: '' },
  )
  if (answer === undefined) return undefined
  try {
    const { Rollcall: version, Program = '' } = JSON.parse(answer.stdout) as { Rollcall?: string; Program?: string }
    return { path, version, program: Program }
  } catch {
    return { path, version: undefined, program: '' }
  }
}

/** In a checkout, the file that is meant for PATH. */
function launcher(program: string): string | undefined {
  const file = join(dirname(program), '../../bin/registry')
  return basename(program) === 'main.ts' && existsSync(file) ? file : undefined
}
