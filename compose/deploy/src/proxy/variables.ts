/** Asks Compose for variables, by letting Compose interpolate them. `config --environment` is missing from some versions of Compose. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { typedTruth } from 'registry/typed-values'
import { checkedDefault } from 'rollcall-core/model/backups/backup-policy'
import { Refusal } from 'rollcall-core/model/errors'
import { failoverBackups, settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { givenDataKeys } from '../model/data-settings.ts'
import type { ProjectModel } from '../operations/projects/project-planner.ts'
import { composeConfig } from './docker-cli.ts'

const names = [
  'COMPOSE_FILE',
  'COMPOSE_PATH_SEPARATOR',
  'COMPOSE_REMOVE_ORPHANS',
  'DOCKER_DEFAULT_PLATFORM',
  'ROLLCALL_BACKUP',
  'ROLLCALL_BACKUPS',
  'ROLLCALL_FAILOVER',
  'ROLLCALL_REMOVE_FILES',
  'ROLLCALL_REQUIRE_BACKUP',
  'ROLLCALL_ROLLING',
] as const

/** Lacks the variables that are unset or empty. */
type Variables = Partial<Record<(typeof names)[number], string>>

/** @param files the `--env-file`s */
export async function readVariables(directory: string, files: readonly string[]): Promise<Variables> {
  const { env } = process
  if (!env.COMPOSE_ENV_FILES && ![...files, '.env', `${directory}/.env`].some(maySetVariables))
    return Object.fromEntries(names.flatMap((name) => (env[name] ? [[name, env[name]]] : [])))
  const texts = Object.fromEntries(names.map((name) => [name, `\${${name}:-}`]))
  const values = await interpolate(texts, 'variables', directory, files)
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''))
}

/**
 * Sets `expandedDataKeys`. Compose expands variables and `~` in the source of a mount, but not in the key that repeats the source.
 * @param files the `--env-file`s
 */
export async function expandDataKeys(
  project: ComposeProject,
  directory: string,
  files: readonly string[],
): Promise<void> {
  const keys = givenDataKeys(project).filter((key) => /^~|\$/.test(key))
  if (keys.length === 0) return
  const texts = Object.fromEntries(keys.map((key, at) => [`key${at}`, key]))
  const hasVariables = keys.some((key) => key.includes('$'))
  const values = hasVariables ? await interpolate(texts, project.name, directory, files) : texts
  const expanded = keys.map((key, at) => [key, (values[`key${at}`] ?? '').replace(/^~\/?/, () => `${homedir()}/`)])
  project.expandedDataKeys = Object.fromEntries(expanded)
}

/** Returns the text itself if Compose cannot replace its variables. @param files the `--env-file`s */
export async function expandVariables(
  text: string,
  project: string,
  directory: string,
  files: readonly string[],
): Promise<string> {
  if (!text.includes('$')) return text
  const values = await interpolate({ text }, project, directory, files).catch(() => ({ text }))
  return values.text ?? text
}

export async function interpolate(
  labels: Record<string, string>,
  project: string,
  directory: string,
  files: readonly string[],
): Promise<Record<string, string>> {
  const options = [
    `--project-name=${project}`,
    '--file=-',
    // A project from Git or from a registry has no directory.
    ...(existsSync(directory) ? [`--project-directory=${directory}`] : []),
    ...files.map((file) => `--env-file=${file}`),
  ]
  const { services } = await composeConfig(
    options,
    [],
    JSON.stringify({ services: { variables: { image: 'none', labels } } }),
  )
  return services.variables?.labels ?? {}
}

/** Only Compose knows the syntax of an env file. A named pipe must stay unread. */
function maySetVariables(file: string): boolean {
  try {
    const text = statSync(file).isFile() && readFileSync(file, 'latin1')
    return text === false || ['\0', 'COMPOSE_ENV_FILES', ...names].some((name) => text.includes(name))
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT'
  }
}

/** @throws Refusal for an invalid value */
export function modelWith(
  project: ComposeProject,
  directory: string,
  variables: Variables,
): ProjectModel & { isRolling: boolean } {
  const isOn = (name: keyof Variables): boolean => {
    const { value } = typedTruth(variables[name] ?? '0')
    if (value === undefined) throw new Refusal(`${name} is ${JSON.stringify(variables[name])}; expected 1 or 0`)
    return value
  }
  const platform = variables.DOCKER_DEFAULT_PLATFORM
  if (platform) for (const service of Object.values(project.services)) service.platform ??= platform
  if (variables.ROLLCALL_BACKUPS)
    throw new Refusal('ROLLCALL_BACKUPS is not a variable of Rollcall. Use ROLLCALL_BACKUP')
  const { backup, failover, isRolling = false } = settingsOf(project)
  const defaultBackup = checkedDefault(backup ?? (failover ? failoverBackups.withoutMirror : variables.ROLLCALL_BACKUP))
  return {
    project,
    directory,
    defaultBackup,
    defaultFailover: variables.ROLLCALL_FAILOVER === undefined ? undefined : isOn('ROLLCALL_FAILOVER'),
    isRolling: variables.ROLLCALL_ROLLING === undefined ? isRolling : isOn('ROLLCALL_ROLLING'),
    removesFiles: isOn('ROLLCALL_REMOVE_FILES'),
    requiresBackup: variables.ROLLCALL_REQUIRE_BACKUP === undefined || isOn('ROLLCALL_REQUIRE_BACKUP'),
  }
}
