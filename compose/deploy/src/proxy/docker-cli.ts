/** Runs the user's `docker` command. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import { relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { PluginError } from 'rollcall-core/model/errors'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { parentPathsOf } from 'rollcall-core/model/placement/project-data'

/** Docker tells its plugins how it was called. */
const docker = (): string => process.env.DOCKER_CLI_PLUGIN_ORIGINAL_CLI_COMMAND || 'docker'

/** The environment without the variables that select an engine, or that Docker set for this plugin. */
function environmentFor(socket: string): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(
    ([name]) => !/^DOCKER_(CONTEXT|TLS|CERT_PATH|CLI_PLUGIN_(SOCKET|ORIGINAL))/.test(name),
  )
  return { ...Object.fromEntries(kept), DOCKER_HOST: `unix://${socket}` }
}

const cannotRun = (error: Error): never => {
  throw new PluginError(
    500,
    `cannot run ${docker()}: ${error.message}. Install Docker's command line and its Compose plugin.`,
  )
}

/**
 * Runs Docker against the proxy's socket, on the user's terminal, and returns its exit status.
 * @param input replaces the standard input
 */
export async function runDocker(socket: string, args: readonly string[], input?: string): Promise<number> {
  const child = spawn(docker(), args, {
    env: environmentFor(socket),
    stdio: [input === undefined ? 'inherit' : 'pipe', 'inherit', 'inherit'],
  })
  child.stdin?.on('error', () => {}).end(input)
  // The terminal sends Ctrl-C to Compose as well, which then needs the proxy to stop its containers.
  const onSignal = (signal: NodeJS.Signals): void => void (signal === 'SIGINT' || child.kill(signal))
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  for (const signal of signals) process.on(signal, onSignal)
  try {
    const [status, signal] = await once(child, 'exit').catch(cannotRun)
    return status ?? 128 + constants.signals[signal as NodeJS.Signals]
  } finally {
    for (const signal of signals) process.off(signal, onSignal)
  }
}

/** The output of a short command with the user's own engine and context. */
export async function dockerOutput(args: readonly string[]): Promise<string> {
  const kept = Object.entries(process.env).filter(([name]) => !/^DOCKER_CLI_PLUGIN_(SOCKET|ORIGINAL)/.test(name))
  return (await promisify(execFile)(docker(), args, { env: Object.fromEntries(kept), timeout: 3000 })).stdout
}

/** Compose's own shell completion for these words, without an engine. */
export async function composeCompletion(words: readonly string[]): Promise<string> {
  const options = { env: environmentFor('/dev/null') }
  return (await promisify(execFile)(docker(), ['__complete', 'compose', ...words], options)).stdout.trimEnd()
}

/**
 * Runs `docker compose OPTIONS config WORDS` without an engine.
 * @throws PluginError with Compose's message
 */
export async function composeConfig(
  options: readonly string[],
  words: readonly string[],
  input = '',
): Promise<ComposeProject> {
  const { output, warnings } = await composeOutput([...options, 'config', '--format=json', ...words], input)
  // The output is a Compose file again, so it escapes each dollar sign.
  return { services: {}, ...JSON.parse(output.replaceAll('$$', '$')), ...(warnings && { warnings }) }
}

/** The hash that Compose would write into the labels of each service's containers. */
export async function readConfigHashes(
  options: readonly string[],
  services: readonly string[],
  input = '',
): Promise<Record<string, string>> {
  const { output } = await composeOutput([...options, '--profile=*', 'config', `--hash=${services}`], input).catch(
    () => ({ output: '' }),
  )
  return Object.fromEntries(output.split('\n').map((line) => line.split(' ')))
}

async function composeOutput(args: readonly string[], input: string): Promise<{ output: string; warnings: string }> {
  const child = spawn(docker(), ['compose', ...args], { env: environmentFor('/dev/null') })
  child.stdin.on('error', () => {}).end(input)
  const [output, errors, [status]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit').catch(cannotRun),
  ])
  if (status !== 0) throw new PluginError(400, errors.trim())
  return { output, warnings: errors.trim() }
}

/** `config` checks all services, whereas other commands check only the services that they select. Some versions of Compose lack the flag that helps. */
export const lenientConfig: typeof composeConfig = (options, words, input) =>
  composeConfig(options, words, input).catch((error) =>
    composeConfig(options, ['--no-consistency', '--no-env-resolution', ...words], input).catch(() =>
      Promise.reject(error),
    ),
  )

/**
 * Lets Compose resolve a project, with the services of all profiles where they are valid.
 * @param options Compose's options before the command, such as `-f`
 * @param location the project directory
 * @param named the services that the command names, which enable their profiles
 * @throws PluginError with Compose's message
 */
export async function readProject(
  options: readonly string[],
  location: string | Promise<string>,
  input = '',
  named: readonly string[] = [],
): Promise<ComposeProject> {
  const readAll = (...flags: string[]): Promise<ComposeProject> =>
    lenientConfig([...options, '--profile=*'], flags, input).catch(async () => {
      const enabled = await lenientConfig(options, flags, input).catch(() => undefined)
      const selected =
        enabled && named.every((name) => name in enabled.services)
          ? enabled
          : await lenientConfig(options, [...flags, ...Object.keys(enabled?.services ?? {}), ...named], input)
      return { ...selected, lacksProfiles: true }
    })
  const [project, directory] = await Promise.all([readAll(), location])
  const mayHaveParentPaths = Object.values(project.services)
    .flatMap(({ volumes = [] }) => volumes)
    .some(
      ({ type, source = '', read_only }) =>
        type === 'bind' && read_only && relative(directory, source).startsWith('..'),
    )
  if (mayHaveParentPaths) project.parentPaths = parentPathsOf(await readAll('--no-path-resolution'), directory)
  return project
}
