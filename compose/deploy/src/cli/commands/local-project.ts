/** Reads the project that a Compose command line refers to. */
import { existsSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { typedTruth } from 'registry/typed-values'
import { lendTerminal } from 'rollcall-core/engine/activities'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { setReplicaCount } from 'rollcall-core/model/requested-project'
import { misplacedKeyWarnings } from '../../model/settings/misplaced-keys.ts'
import type { ProjectModel } from '../../operations/projects/project-planner.ts'
import { lenientConfig, readProject } from '../../proxy/docker-cli.ts'
import { expandDataKeys, expandVariables, modelWith, readVariables } from '../../proxy/variables.ts'
import { commitOf } from '../../resources/files/checkout.ts'
import { readComposeSources, type SourceFiles } from '../warnings/compose-sources.ts'
import { type ComposeArguments, isSet, requestedScales } from './compose-arguments.ts'
import { readJobSecrets } from './job-secrets.ts'

export interface LocalProject extends ProjectModel {
  services: string[]
  isRolling: boolean
  removesOrphans: boolean
  /** The absolute paths of the Compose files. Undefined if Compose finds the files by their default names. */
  listedFiles?: { paths: string[]; source: 'options' | 'COMPOSE_FILE' } | undefined
  /** Only for `up`: the warnings about the `x-rollcall` keys that Compose drops. */
  keyWarnings?: string[] | undefined
}

/** In the order of Compose's preference. */
export const composeFileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']
/** Unless `-f` or COMPOSE_FILE is set, Compose also reads the first of these files that it finds beside the Compose file. */
export const overrideFileNames = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
]

/** The standard input if the command line has `-f -`. Compose runs more than once, and each run needs the text. */
export const readInput = async ({ options }: ComposeArguments): Promise<string | undefined> =>
  options.get('file')?.includes('-') ? lendTerminal('exclusive', () => text(process.stdin)) : undefined

export async function readLocalProject(parsed: ComposeArguments, input: string | undefined): Promise<LocalProject> {
  // Like Compose, keep the symbolic links in the shell's name of the directory.
  const { PWD = '' } = process.env
  const current = existsSync(PWD) && realpathSync(PWD) === process.cwd() ? PWD : process.cwd()
  const environmentFiles = parsed.options.get('env-file')?.map((file) => resolve(current, file)) ?? []
  const givenFiles = parsed.options.get('file')
  const givenDirectory = parsed.options.get('project-directory')?.at(-1)
  const start = resolve(current, givenDirectory ?? '')
  const locate = async () => {
    const first = givenFiles ? undefined : await readVariables(start, environmentFiles)
    // `docker compose config` does not print the directory.
    const files = givenFiles ?? first?.COMPOSE_FILE?.split(first.COMPOSE_PATH_SEPARATOR ?? delimiter) ?? []
    const file = files.find((each) => each !== '-')
    const implied = files.length === 0 ? directoryWithFile(current) : file && dirname(file)
    const directory = resolve(current, givenDirectory ?? implied ?? '')
    const second = first && directory === start ? first : await readVariables(directory, environmentFiles)
    return { directory, files, variables: { ...second, ...first } }
  }
  const named = parsed.operands.map((word) => word.replace(/=.*/, ''))
  const located = locate()
  const [{ directory, files, variables }, commit, project] = await Promise.all([
    located,
    located.then(({ directory }) => commitOf(directory)),
    readProject(
      parsed.projectOptions,
      located.then(({ directory }) => directory),
      input,
      named,
    ),
  ])
  // Without `-f`, Compose also reads the `.env` of the directory in which it starts, and prefers its values.
  const readsBoth =
    !givenFiles && environmentFiles.length === 0 && !process.env.COMPOSE_ENV_FILES && directory !== start
  const bothFiles = [directory, start].map((each) => join(each, '.env')).filter((file) => readsBoth && existsSync(file))
  const variableFiles = [...environmentFiles, ...bothFiles]
  await expandDataKeys(project, directory, variableFiles)
  if (parsed.command === 'up') await readJobSecrets(project, directory, variableFiles)
  for (const [name, count] of requestedScales(parsed)) {
    const service = project.services[name]
    if (service !== undefined) setReplicaCount(service, count)
  }
  const paths = files.map((file) => resolve(current, file))
  const sourceFiles: SourceFiles = {
    paths:
      files.length > 0 ? files.map((file) => (file === '-' ? file : resolve(current, file))) : defaultFiles(directory),
    directory,
    input,
    expand: (path) => expandVariables(path, project.name, directory, variableFiles),
  }
  return {
    ...modelWith(project, directory, variables),
    keyWarnings:
      parsed.command === 'up' ? misplacedKeyWarnings(project, await readComposeSources(sourceFiles)) : undefined,
    commit,
    listedFiles: paths.length > 0 ? { paths, source: givenFiles ? 'options' : 'COMPOSE_FILE' } : undefined,
    services: await affectedServices(parsed, project, named, input),
    removesOrphans:
      isSet(parsed, 'remove-orphans') || typedTruth(variables.COMPOSE_REMOVE_ORPHANS ?? '0').value === true,
  }
}

async function affectedServices(
  parsed: ComposeArguments,
  { services }: ComposeProject,
  named: string[],
  input: string | undefined,
): Promise<string[]> {
  const { command, projectOptions } = parsed
  // Compose reports an unknown name.
  const known = named.filter((name) => name in services)
  if (named.length > 0 && (known.length < named.length || isSet(parsed, 'no-deps'))) return known
  if (named.length === 0 && Object.values(services).every(({ profiles }) => !profiles)) return Object.keys(services)
  const takesDependencies =
    ['up', 'create', 'run', 'start', 'scale', 'watch'].includes(command) ||
    isSet(parsed, 'include-deps') ||
    isSet(parsed, 'with-dependencies')
  if (named.length === 0 || takesDependencies)
    return Object.keys((await lenientConfig(projectOptions, named, input)).services)
  // `config` cannot print the dependents, which `down` removes and `restart` may restart. The list only decides which hosts must be up.
  const affected = new Set(named)
  for (const name of affected)
    for (const [other, { depends_on }] of Object.entries(services)) {
      const dependency = depends_on?.[name] as { restart?: boolean } | undefined
      if (command === 'down' ? dependency : command === 'restart' && dependency?.restart) affected.add(other)
    }
  return [...affected]
}

/** The files that Compose reads if the command lists none. */
function defaultFiles(start: string): string[] {
  const directory = directoryWithFile(start) ?? start
  return [composeFileNames, overrideFileNames].flatMap(
    (names) => names.map((name) => join(directory, name)).find((path) => existsSync(path)) ?? [],
  )
}

function directoryWithFile(directory: string): string | undefined {
  if (composeFileNames.some((name) => existsSync(join(directory, name)))) return directory
  return dirname(directory) === directory ? undefined : directoryWithFile(dirname(directory))
}
