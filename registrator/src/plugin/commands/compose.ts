/** `docker rollcall compose`: checks what the command needs, and then runs Compose against a proxy that lives as long as the command. */

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { print } from '../../print.ts'
import type { Cluster } from '../engines/cluster.ts'
import { composeIdentity } from '../engines/labels.ts'
import { Refusal } from '../errors.ts'
import { projectMountsOf } from '../placement/project-data.ts'
import type { Deployment } from '../projects/deployment.ts'
import { composeOutput, runDocker } from '../projects/docker-cli.ts'
import type { HostContainer } from '../projects/observed-record.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { ProxyContext } from '../proxy/call.ts'
import { unknownSummary } from '../proxy/container-directory.ts'
import { createProxy } from '../proxy/proxy.ts'
import { type ComposeArguments, isSet, parseComposeArguments } from './compose-arguments.ts'
import { type LocalProject, readInput, readLocalProject } from './local-project.ts'
import { planProject, previewProject } from './plan.ts'
import { rolloutOf, runRollout } from './rolling-up.ts'
import { runningTable } from './tables.ts'

const creatingCommands = ['up', 'create', 'run', 'scale', 'watch']
const changingCommands = ['down', 'stop', 'start', 'restart', 'kill', 'rm', 'pause', 'unpause']

type RunCompose = (args: readonly string[]) => Promise<number>

/** Whether Compose talks to Docker for this command line. */
export function needsCluster(args: readonly string[]): boolean {
  const parsed = parseComposeArguments(args)
  return !isSet(parsed, 'help') && !['', 'help', 'version'].includes(parsed.command)
}

export async function compose(cluster: Cluster, args: string[]): Promise<number> {
  const parsed = parseComposeArguments(args)
  const input = await readInput(parsed)
  const proxy = createProxy(cluster)
  // Only the user can enter the directory.
  const directory = mkdtempSync(join(tmpdir(), 'rollcall-'))
  const socket = join(directory, 'docker.sock')
  let isComposeRunning = false
  const run: RunCompose = async (words) => {
    isComposeRunning = true
    try {
      return await runDocker(socket, ['compose', ...words], input)
    } finally {
      isComposeRunning = false
    }
  }
  const onSignal = (signal: NodeJS.Signals): void => {
    if (isComposeRunning) return
    rmSync(directory, { recursive: true, force: true })
    cluster.log('\nInterrupted. Run the command again to continue.')
    process.exit(128 + constants.signals[signal])
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  try {
    await once(proxy.server.listen(socket), 'listening')
    return await runCommand(proxy.context, args, input, run)
  } finally {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
    await proxy.close()
    proxy.server.close().closeAllConnections()
    rmSync(directory, { recursive: true, force: true })
  }
}

async function runCommand(
  context: ProxyContext,
  args: string[],
  input: string | undefined,
  run: RunCompose,
): Promise<number> {
  const { deployments } = context
  const parsed = parseComposeArguments(args)
  const creates = creatingCommands.includes(parsed.command)
  const changes = creates || changingCommands.includes(parsed.command)
  if (creates && isSet(parsed, 'dry-run')) return dryRun(context, await readLocalProject(parsed, input), args, run)
  if (isSet(parsed, 'dry-run') || (!changes && parsed.command !== 'pull')) return run(args)
  const [local] = await Promise.all([
    // The other commands also work with only a project name.
    readLocalProject(parsed, input).catch((error) => (creates ? Promise.reject(error) : undefined)),
    // Compose must reject a mistyped option before files are copied.
    creates && composeOutput(args.toSpliced(parsed.commandEnd, 0, '--help')),
  ])
  if (local === undefined) return run(args)
  if (!changes) {
    const { services } = await planProject(context, local)
    deployments.announcement = { ...local, hosts: hostsOf(services, local.services) }
    return run(args)
  }
  deployments.announcement = { ...local, hosts: {} }
  const isDetached = isSet(parsed, 'detach') || isSet(parsed, 'wait') || isSet(parsed, 'no-start')
  // A command that stays attached to containers must not keep the lock.
  const staysAttached = ['up', 'run', 'watch'].includes(parsed.command) && !isDetached
  const outcome = await deployments.change(local.project.name, async (deployment) => {
    const isWholeProject = parsed.command === 'down' && parsed.operands.length === 0
    const removesOrphans =
      isSet(parsed, 'remove-orphans') || /^(1|t|true)$/i.test(process.env.COMPOSE_REMOVE_ORPHANS ?? '')
    await deployment.requireHostsOf(isWholeProject || removesOrphans ? undefined : local.services)
    if (['start', 'restart'].includes(parsed.command))
      await deployment.requireDataOf(({ Labels }) => {
        const identity = composeIdentity(Labels)
        return identity?.isOneOff === false && local.services.includes(identity.service)
      })
    const rolls = parsed.command === 'up' && !staysAttached && !isSet(parsed, 'no-start')
    const rollout = rolls ? rolloutOf(context, deployment, local, parsed) : undefined
    const prepared = creates ? await prepare(context, deployment, local, args, run) : args
    if (typeof prepared === 'number' || staysAttached) return prepared
    const status = await (rollout ? runRollout(context, deployment, rollout, () => run(prepared)) : run(prepared))
    if (status === 0 && parsed.command === 'up') {
      await deployment.observe()
      print(`\n${runningTable(allContainers(deployment.state), context.hosts.all)}`)
    }
    return status
  })
  return typeof outcome === 'number' ? outcome : run(outcome)
}

/** In a dry run, Compose sends no request that the proxy could refuse. */
async function dryRun(context: ProxyContext, local: LocalProject, args: string[], run: RunCompose): Promise<number> {
  const { table, warnings, errors } = await previewProject(context, local)
  if (errors.length > 0) throw new Refusal(errors.join('\n'))
  for (const warning of warnings) context.log(`Warning: ${warning}`)
  const status = await run(args)
  if (status === 0) print(`\n${table}`)
  return status
}

/** Includes the recorded containers of unreachable hosts. */
const allContainers = ({ containers, record, unobservedHosts }: ProjectState): HostContainer[] => [
  ...containers,
  ...record.containers
    .filter(({ host }) => unobservedHosts.includes(host))
    .map((recorded) => ({ host: recorded.host, container: unknownSummary(recorded) })),
]

const hostsOf = (
  placements: Record<string, { replicas: object; host: string }>,
  services: string[],
): Record<string, string[]> =>
  Object.fromEntries(
    Object.entries(placements)
      .filter(([name]) => services.includes(name))
      .map(([name, { replicas, host }]) => [name, [...new Set([host, ...Object.values(replicas)])]]),
  )

/**
 * Places the services, and brings their built images and files to the hosts before Compose starts to draw its progress.
 * Returns the arguments for Compose, or the exit status of a failed build.
 */
async function prepare(
  context: ProxyContext,
  deployment: Deployment,
  local: LocalProject,
  args: string[],
  run: RunCompose,
): Promise<string[] | number> {
  const { project, directory, services } = local
  const hosts = hostsOf(await deployment.place(local, services), services)
  context.deployments.announcement = { ...local, hosts }
  const parsed = parseComposeArguments(args)
  const built = await imagesToBuild(context, local, parsed)
  if (built.size > 0) {
    const output = ['ansi', 'progress'].flatMap(
      (name) => parsed.options.get(name)?.map((value) => `--${name}=${value}`) ?? [],
    )
    const status = await run([...parsed.projectOptions, ...output, 'build', ...built.keys()])
    if (status !== 0) return status
  }
  const provisions = context.hosts.all.map(async (host) => {
    const guests = services.filter((name) => hosts[name]?.includes(host.name))
    for (const [name, image] of built) if (guests.includes(name)) await context.images.provide(host, image)
    const mounts = guests.flatMap((name) => projectMountsOf(project, directory, name))
    if (mounts.length > 0) await deployment.copyFiles(host, directory, mounts)
  })
  await Promise.all(provisions)
  return parsed.command === 'up' && built.size > 0 ? args.filter((word) => word !== '--build') : args
}

/** The image of each service that Compose would certainly build. Images that Compose builds later are copied when their containers are created. */
async function imagesToBuild(
  { images }: ProxyContext,
  { project, services }: LocalProject,
  parsed: ComposeArguments,
): Promise<Map<string, string>> {
  const built = new Map<string, string>()
  if (
    parsed.command !== 'up' ||
    ['no-build', 'compatibility', 'quiet-build'].some((name) => isSet(parsed, name)) ||
    process.env.COMPOSE_COMPATIBILITY
  )
    return built
  for (const name of services) {
    const { build, image } = project.services[name] ?? {}
    const imageName = image ?? `${project.name}-${name}`
    // With a name in the file, Compose tries to pull a missing image first.
    const isNeeded = async (): Promise<boolean> =>
      image === undefined && (await images.inspect(imageName)) === undefined
    if (build !== undefined && (isSet(parsed, 'build') || (await isNeeded()))) built.set(name, imageName)
  }
  return built
}
