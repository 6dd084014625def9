/** Reads the project that a Compose command line refers to. */
import { existsSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { typedTruth } from 'registry/typed-values'
import { Refusal } from '../errors.ts'
import { readProject } from '../projects/docker-cli.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { setReplicaCount } from '../projects/requested-project.ts'
import { composeVariable } from '../projects/variables.ts'
import { affectedServices, type ComposeArguments, requestedScales } from './compose-arguments.ts'

export interface LocalProject extends ProjectModel {
  /** The services that the command may change. */
  services: string[]
  /** ROLLCALL_ROLLING is set. */
  isRolling: boolean
}

const fileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

/** The standard input if the command line has `-f -`. Compose runs more than once, and each run needs the text. */
export const readInput = async ({ options }: ComposeArguments): Promise<string | undefined> =>
  options.get('file')?.includes('-') ? text(process.stdin) : undefined

export async function readLocalProject(parsed: ComposeArguments, input: string | undefined): Promise<LocalProject> {
  // Like Compose, keep the symbolic links in the shell's name of the directory.
  const { PWD = '' } = process.env
  const current = existsSync(PWD) && realpathSync(PWD) === process.cwd() ? PWD : process.cwd()
  const environmentFiles = parsed.options.get('env-file')?.map((file) => resolve(current, file)) ?? []
  const variable = (directory: string, name: string): string => composeVariable(name, directory, environmentFiles)
  // `docker compose config` does not print the directory.
  const files = parsed.options.get('file') ?? variable(current, 'COMPOSE_FILE').split(delimiter).filter(Boolean)
  const file = files.find((each) => each !== '-')
  const implied = files.length === 0 ? directoryWithFile(current) : file && dirname(file)
  const directory = resolve(current, parsed.options.get('project-directory')?.at(-1) ?? implied ?? '')
  const project = await readProject(parsed.projectOptions, directory, input)
  for (const [name, count] of requestedScales(parsed)) {
    const service = project.services[name]
    if (service !== undefined) setReplicaCount(service, count)
  }
  const profiles = variable(directory, 'COMPOSE_PROFILES').split(',')
  const rolling = variable(directory, 'ROLLCALL_ROLLING')
  const isRolling = rolling === '' ? false : typedTruth(rolling).value
  if (isRolling === undefined) throw new Refusal(`ROLLCALL_ROLLING is ${JSON.stringify(rolling)}; expected 1 or 0`)
  return { project, directory, services: affectedServices(parsed, project, profiles), isRolling }
}

function directoryWithFile(directory: string): string | undefined {
  if (fileNames.some((name) => existsSync(join(directory, name)))) return directory
  return dirname(directory) === directory ? undefined : directoryWithFile(dirname(directory))
}
