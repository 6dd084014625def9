/** `docker rollcall compose`: checks what the command needs, and then runs Compose against a proxy that lives as long as the command. */

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { print } from 'registrator/print'
import type { Cluster } from '../../engine/cluster.ts'
import { messageOf, Refusal } from '../../model/errors.ts'
import { composeIdentity, pathsLabel } from '../../model/labels.ts'
import type { HostContainer } from '../../model/observed-record.ts'
import type { ServicePlacement } from '../../model/placement/placement.ts'
import { listOf } from '../../model/placement/wording.ts'
import { backupObstacles } from '../../operations/backups/backup-obstacles.ts'
import {
  failoverWarnings,
  obstaclesIn,
  outdatedContainers,
  plannedStandbys,
} from '../../operations/failover/standby-choices.ts'
import type { Deployment } from '../../operations/projects/deployment.ts'
import { containersOf, type ProjectState } from '../../operations/projects/project-state.ts'
import type { ProxyContext } from '../../proxy/call.ts'
import { unknownSummary } from '../../proxy/container-directory.ts'
import { runDocker } from '../../proxy/docker-cli.ts'
import { createProxy, type DockerProxy } from '../../proxy/proxy.ts'
import { isPerHostVolume } from '../../proxy/resource-routes.ts'
import { type ComposeArguments, isSet, parseComposeArguments, requestedScales } from './compose-arguments.ts'
import { warnOfFormerData, warnOfUncoveredData } from './data-warnings.ts'
import { type LocalProject, readInput, readLocalProject } from './local-project.ts'
import { withoutPipes } from './piped-files.ts'
import { planProject, previewProject } from './plan.ts'
import { Preparation } from './preparation.ts'
import { rolloutOf, runRollout } from './rolling-up.ts'
import { runningTable } from './tables.ts'

const creatingCommands = ['up', 'create', 'run', 'scale', 'watch']
const changingCommands = ['down', 'stop', 'start', 'restart', 'kill', 'rm', 'pause', 'unpause']

/** @param options more options of the command */
type RunCompose = (options?: readonly string[]) => Promise<number>

/** Whether Compose talks to Docker for this command line. */
export function needsCluster(args: readonly string[]): boolean {
  const parsed = parseComposeArguments(args)
  return !isSet(parsed, 'help') && !['', 'help', 'version'].includes(parsed.command)
}

interface ComposeCommand {
  args: string[]
  parsed: ComposeArguments
  input: string | undefined
  /** Only for the commands that need the project. */
  local: Promise<LocalProject> | undefined
}

/** Begins to read the project, which takes about as long as the logins to the hosts. */
export async function prepareCompose(words: string[]): Promise<ComposeCommand> {
  const args = await withoutPipes(words)
  const parsed = parseComposeArguments(args)
  const input = await readInput(parsed)
  const others = isSet(parsed, 'dry-run') ? [] : [...changingCommands, 'pull', 'build']
  const local = [...creatingCommands, ...others].includes(parsed.command) ? readLocalProject(parsed, input) : undefined
  // A failure of the logins is reported first.
  local?.catch(() => {})
  return { args, parsed, input, local }
}

export async function compose(cluster: Cluster, words: string[], prepared?: ComposeCommand): Promise<number> {
  const { args, parsed, input, local } = prepared ?? (await prepareCompose(words))
  let isComposeRunning = false
  // On a terminal, Compose would draw its progress over these lines.
  const postponedLines: string[] = []
  const drawsProgress =
    process.stderr.isTTY &&
    [...creatingCommands, ...changingCommands].includes(parsed.command) &&
    !staysAttached(parsed)
  const log = (line: string): void =>
    void (drawsProgress && isComposeRunning ? postponedLines.push(line) : cluster.log(line))
  const proxy = createProxy({ ...cluster, log, inform: log })
  // Only the user can enter the directory.
  const directory = mkdtempSync(join(tmpdir(), 'rollcall-'))
  const socket = join(directory, 'docker.sock')
  const run: RunCompose = async (options = []) => {
    isComposeRunning = true
    try {
      return await runDocker(socket, ['compose', ...args.toSpliced(parsed.commandEnd, 0, ...options)], input)
    } finally {
      isComposeRunning = false
      for (const line of postponedLines.splice(0)) cluster.log(line)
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
    return await runCommand(proxy, parsed, local, run)
  } finally {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
    await proxy.close()
    proxy.server.close().closeAllConnections()
    rmSync(directory, { recursive: true, force: true })
  }
}

const staysAttached = (parsed: ComposeArguments): boolean =>
  ['up', 'run', 'watch'].includes(parsed.command) && !['detach', 'wait', 'no-start'].some((name) => isSet(parsed, name))

async function runCommand(
  proxy: DockerProxy,
  parsed: ComposeArguments,
  reading: ComposeCommand['local'],
  run: RunCompose,
): Promise<number> {
  const { context } = proxy
  const { deployments } = context
  const { command } = parsed
  const creates = creatingCommands.includes(command)
  const changes = creates || changingCommands.includes(command)
  // The other commands also work with only a project name.
  const local = await reading?.catch((error) => (creates ? Promise.reject(error) : undefined))
  if (local === undefined) return run()
  if (isSet(parsed, 'dry-run')) return dryRun(context, parsed, local, run)
  deployments.announcement = {
    ...local,
    hosts: Object.fromEntries(command === 'build' ? local.services.map((name) => [name, []]) : []),
  }
  if (command === 'pull')
    deployments.announcement.hosts = hostsOf((await planProject(context, local)).services, local.services)
  return changes ? changeProject(proxy, parsed, local, run) : run()
}

/** Runs a command that creates or changes containers under the project's lock. @returns the exit status */
export async function changeProject(
  proxy: DockerProxy,
  parsed: ComposeArguments,
  local: LocalProject,
  runCompose: RunCompose,
): Promise<number> {
  const { context } = proxy
  const { deployments } = context
  const { command } = parsed
  let scales: string[] = []
  let current: Deployment | undefined
  let before: HostContainer[] = []
  const run: RunCompose = () => runCompose(scales)
  const outcome = await deployments.change(local.project.name, async (deployment) => {
    current = deployment
    before = containersOf(deployment.state)
    await requireChangeable(context, deployment, local, parsed)
    if (command === 'down' && parsed.operands.length === 0) deployment.revisions.noteRemoval()
    if (!creatingCommands.includes(command)) return run()
    await deployment.planner.countContainers(local)
    scales = scaleOptions(parsed, local)
    const rolls = command === 'up' && !staysAttached(parsed) && !isSet(parsed, 'no-start')
    const rollout = rolls ? rolloutOf(context, deployment, local, parsed) : undefined
    const hosts = hostsOf(await checkedPlacement(context, deployment, local, command), local.services)
    const preparation = new Preparation(context, local, parsed, hosts)
    await preparation.check(deployment)
    await deployment.revisions.storeFirst()
    deployments.announcement = { ...local, hosts, prepare: () => preparation.run({ withImages: true }) }
    // A command that stays attached to containers must not keep the lock.
    if (staysAttached(parsed)) return preparation
    const status = await (rollout ? runRollout(context, deployment, rollout, run) : run())
    if (status === 0) await preparation.run({ withImages: false })
    if (status === 0 && command === 'up') {
      deployment.revisions.noteSuccess(local, !isSet(parsed, 'no-recreate'))
      await deployment.observe()
      for (const service of local.services) deployment.backups.noteModel(service, local)
      await context.volumes.confirmAdoption(
        deployment.state.containers.filter(
          ({ container: { Labels } }) =>
            !(pathsLabel in Labels) && local.services.includes(composeIdentity(Labels)?.service ?? ''),
        ),
      )
      print(`\n${runningTable(allContainers(deployment.state), context.hosts.all)}`)
      warnOfUncoveredData(deployment, local)
    }
    if (command !== 'up') return status
    // A service may have failed because it has lost its data.
    if (status !== 0) await deployment.observe().catch(() => {})
    await warnOfFormerData(context, deployment, local, before)
    return status
  })
  const warnOfData = (): Promise<void> =>
    deployments.change(local.project.name, async (deployment) => {
      await deployment.observe()
      warnOfUncoveredData(deployment, local)
      await warnOfFormerData(context, deployment, local, before)
    })
  if (typeof outcome !== 'number') return runAttached(proxy, parsed, outcome, run, warnOfData)
  if (outcome !== 0 || command !== 'up') return outcome
  // A pipeline must notice that the project runs without its backups or standbys.
  await deployments.close()
  if (current?.unprotectedServices.length)
    context.log(
      `Error: cannot set up the backups or the standby of ${listOf(current.unprotectedServices)}. When the cluster works again, run "docker rollcall compose up -d".`,
    )
  return Number(deployments.lacksProtection)
}

/** @throws Refusal with all obstacles to the placement, the backups and the failover */
async function checkedPlacement(
  context: ProxyContext,
  deployment: Deployment,
  local: LocalProject,
  command: string,
): ReturnType<Deployment['place']> {
  const { state, backups } = deployment
  const obstacles: string[] = []
  const placed = await deployment.place(local, local.services).catch((error) => {
    if (!(error instanceof Refusal)) throw error
    obstacles.push(error.message)
    return {}
  })
  const names = command === 'run' ? [] : local.services
  const selected = Object.fromEntries(Object.entries<ServicePlacement>(placed).filter(([name]) => names.includes(name)))
  const standbys = await plannedStandbys(context, backups.recovery, deployment, local, names, placed)
  obstacles.push(...(await backupObstacles(context, backups.recovery, local, selected)), ...obstaclesIn(standbys))
  if (obstacles.length > 0) throw new Refusal(obstacles.join('\n'))
  if (command !== 'up') return placed
  for (const warning of failoverWarnings(state, local, standbys)) deployment.warn(warning)
  context.images.composeLabels.outdatedIds = outdatedContainers(state, local).map(({ container }) => container.Id)
  return placed
}

/** The options that tell Compose the counts of global services. @throws Refusal if Compose would reduce such a service to one container */
function scaleOptions(parsed: ComposeArguments, { project, services }: LocalProject): string[] {
  const { command, operands } = parsed
  const isScaled = (name: string): boolean => requestedScales(parsed).some(([service]) => service === name)
  const global = Object.entries(project.services).flatMap(([name, { deploy, scale }]): [string, number][] =>
    deploy?.mode === 'global' && scale !== undefined && services.includes(name) && !isScaled(name)
      ? [[name, scale]]
      : [],
  )
  if (command === 'up' || command === 'create') return global.map(([name, count]) => `--scale=${name}=${count}`)
  const [name] = global.find(([name]) => command !== 'run' || name !== operands[0]) ?? []
  if (name === undefined) return []
  const advice = command === 'watch' ? 'Run "up --watch" instead.' : 'Start the project with "up", then add --no-deps.'
  throw new Refusal(`"${command}" would leave only one container of the global service ${name}. ${advice}`)
}

async function requireChangeable(
  context: ProxyContext,
  deployment: Deployment,
  local: LocalProject,
  parsed: ComposeArguments,
): Promise<void> {
  const { command, operands } = parsed
  const removesOrphans = local.removesOrphans && [...creatingCommands, 'down', 'kill'].includes(command)
  const services = removesOrphans || (command === 'down' && operands.length === 0) ? undefined : local.services
  await deployment.requireHostsOf(services)
  deployment.requireUnambiguous(services)
  // Compose removes the volumes last.
  const removesVolumes =
    command === 'down' && services === undefined && (isSet(parsed, 'volumes') || isSet(parsed, 'v'))
  for (const { name, external } of removesVolumes ? Object.values(local.project.volumes ?? {}) : [])
    if (name && !external)
      await context.volumes.planRemoval(name, { isNamed: false, isPerHost: isPerHostVolume(context, deployment, name) })
  if (['start', 'restart'].includes(command))
    await deployment.requireDataOf(({ Labels }) => {
      const identity = composeIdentity(Labels)
      return identity?.isOneOff === false && local.services.includes(identity.service)
    })
}

function runAttached(
  { server, context }: DockerProxy,
  parsed: ComposeArguments,
  preparation: Preparation,
  run: RunCompose,
  warnOfData: () => Promise<void>,
): Promise<number> {
  const refresh = (): void =>
    void preparation.run({ withImages: false }).catch((error) => {
      context.log(`Warning: ${messageOf(error)}`)
      // Ctrl-C must still stop the containers.
      delete context.deployments.announcement?.prepare
    })
  let warnings: Promise<void> | undefined
  const onRequest = ({ url = '' }: IncomingMessage): void => {
    // Compose may change no container, and only follow the running containers.
    if (/\/(attach|logs|events)\?/.test(url)) refresh()
    // Compose creates all containers before it attaches to the first.
    if (parsed.command === 'up' && /\/(attach|logs)\?/.test(url))
      warnings ??= warnOfData().catch((error) => context.log(`Warning: ${messageOf(error)}`))
  }
  server.on('request', onRequest).on('upgrade', onRequest)
  if (parsed.command === 'watch' || isSet(parsed, 'watch')) preparation.watch()
  if (parsed.command === 'watch') refresh()
  return run().finally(() => Promise.all([preparation.close(), warnings]))
}

/** In a dry run, Compose sends no request that the proxy could refuse. */
async function dryRun(
  context: ProxyContext,
  parsed: ComposeArguments,
  local: LocalProject,
  run: RunCompose,
): Promise<number> {
  const { table, warnings, errors } = await previewProject(context, local)
  if (errors.length > 0) throw new Refusal(errors.join('\n'))
  for (const warning of warnings) context.log(`Warning: ${warning}`)
  const status = await run(scaleOptions(parsed, local))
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
