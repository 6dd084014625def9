/** `docker rollcall compose`: checks what the command needs, and then runs Compose against a proxy that lives as long as the command. */

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { print } from 'registrator/print'
import { during, lendTerminal } from 'rollcall-core/engine/activities'
import { discardBackups } from 'rollcall-core/model/backups/removed-backups'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import type { Cluster } from '../../engine/cluster.ts'
import type { Deployment } from '../../operations/projects/deployment.ts'
import type { ProxyContext } from '../../proxy/call.ts'
import { runDocker } from '../../proxy/docker-cli.ts'
import type { CommandKind } from '../../proxy/job-view.ts'
import { createProxy, type DockerProxy } from '../../proxy/proxy.ts'
import { downClone } from '../clones/clone-down.ts'
import { adviseAfterUp, type FormerProject, formerProjectOf } from '../sites/site-advice.ts'
import { warnOfDangers } from '../warnings/dangers.ts'
import { localImageAdvice } from '../warnings/local-images.ts'
import {
  type ComposeArguments,
  creatingCommands,
  detachedIfWaiting,
  isSet,
  parseComposeArguments,
} from './compose-arguments.ts'
import { recordModes, reviewRemoval, warnOfFormerData, warnOfUncoveredData } from './data-warnings.ts'
import { type LocalProject, readInput, readLocalProject } from './local-project.ts'
import { withoutPipes } from './piped-files.ts'
import { planProject, previewProject } from './plan.ts'
import type { Preparation } from './preparation.ts'
import { hostsOf, placeAndAnnounce, requireChangeable, scaleOptions } from './project-checks.ts'
import { type RunCompose, up } from './up.ts'
import { reviewUp, type UpReview } from './up-review.ts'

const changingCommands = ['down', 'stop', 'start', 'restart', 'kill', 'rm', 'pause', 'unpause']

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
  const args = detachedIfWaiting(await withoutPipes(words))
  const parsed = parseComposeArguments(args)
  const input = await readInput(parsed)
  const others = isSet(parsed, 'dry-run') ? [] : [...changingCommands, 'pull', 'build']
  const local = [...creatingCommands, ...others].includes(parsed.command)
    ? during('Reading the project', () => readLocalProject(parsed, input))
    : undefined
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
  // Only the user can enter the directory. On macOS, the path of a socket has at most 103 bytes, which leaves 75 for TMPDIR.
  const directory = mkdtempSync(join(Buffer.byteLength(tmpdir()) > 75 ? '/tmp' : tmpdir(), 'rollcall-'))
  const socket = join(directory, 'docker.sock')
  const run: RunCompose = async (options = []) => {
    isComposeRunning = true
    // These requests overlap with the start of Compose.
    void Promise.allSettled([proxy.context.inventory.prepare(), proxy.context.networks.readIds()])
    try {
      return await lendTerminal(drawsProgress ? 'shared' : 'exclusive', () =>
        runDocker(socket, ['compose', ...args.toSpliced(parsed.commandEnd, 0, ...options)], input),
      )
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
    return await runCommand(proxy, { parsed, input, local }, run)
  } finally {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
    await proxy.close()
    proxy.server.close().closeAllConnections()
    rmSync(directory, { recursive: true, force: true })
  }
}

const staysAttached = (parsed: ComposeArguments): boolean =>
  ['up', 'run', 'watch'].includes(parsed.command) && !['detach', 'wait', 'no-start'].some((name) => isSet(parsed, name))

const isDetachedUp = (parsed: ComposeArguments): boolean =>
  parsed.command === 'up' && !staysAttached(parsed) && !isSet(parsed, 'dry-run')

/** `kill` applies only to running containers, and a plain `rm` only to stopped containers. */
function changingKindOf(parsed: ComposeArguments): CommandKind {
  const { command, operands } = parsed
  const isPlainRemoval = command === 'rm' && operands.length === 0 && !isSet(parsed, 'stop') && !isSet(parsed, 's')
  return command === 'kill' || isPlainRemoval ? 'sorting' : 'changing'
}

/** Like `compose`, with a given proxy and a given Compose. */
export async function runCommand(
  proxy: DockerProxy,
  { parsed, input, local: reading }: Omit<ComposeCommand, 'args'>,
  run: RunCompose,
): Promise<number> {
  const { context } = proxy
  const { deployments } = context
  const { command } = parsed
  const creates = creatingCommands.includes(command)
  const changes = creates || changingCommands.includes(command)
  context.commandKind = changes && !isSet(parsed, 'dry-run') ? changingKindOf(parsed) : 'reading'
  const readAgain = (): Promise<LocalProject> => readLocalProject(parsed, input)
  const review = reading && isDetachedUp(parsed) ? await reviewUp(context, parsed, reading, readAgain) : undefined
  // The other commands also work with only a project name.
  const local = await reading?.catch((error) => (creates ? Promise.reject(error) : undefined))
  const projectName = parsed.options.get('project-name')?.at(-1) ?? process.env.COMPOSE_PROJECT_NAME
  const isDown = command === 'down' && !isSet(parsed, 'dry-run')
  if (isDown && (await downClone(context, local?.project.name ?? projectName, parsed))) return 0
  if (local === undefined && projectName && isDown)
    await deployments.change(projectName, (deployment) => reviewRemoval(context, deployment, undefined, parsed))
  if (local === undefined) return run()
  if (isSet(parsed, 'dry-run')) return dryRun(context, parsed, local, run)
  deployments.announcement = {
    ...local,
    hosts: Object.fromEntries(command === 'build' ? local.services.map((name) => [name, []]) : []),
  }
  if (command === 'pull')
    deployments.announcement.hosts = hostsOf((await planProject(context, local)).services, local.services)
  const status = await (changes ? changeProject(proxy, parsed, local, run, review) : run())
  if (status !== 0 && creates) for (const advice of await localImageAdvice(context, local)) context.log(advice)
  return status
}

/** Runs a command that creates or changes containers under the project's lock. @returns the exit status */
export async function changeProject(
  proxy: DockerProxy,
  parsed: ComposeArguments,
  local: LocalProject,
  runCompose: RunCompose,
  review?: UpReview,
): Promise<number> {
  const { context } = proxy
  const { deployments } = context
  const { command } = parsed
  if (isDetachedUp(parsed)) return up({ context, parsed, local, runCompose, review })
  const job = local.services.find((name) => hasSchedule(local.project.services[name]?.labels))
  if (command === 'up' && job !== undefined)
    throw new Refusal(
      `"up" cannot attach to ${job}, which runs only on its schedule. Add -d, or name only other services.`,
    )
  let former: FormerProject = { containers: [], isNew: false }
  const outcome = await deployments.change(local.project.name, async (deployment) => {
    former = formerProjectOf(deployment.state)
    await requireChangeable(context, deployment, local, parsed)
    if (command === 'down' || command === 'rm') await reviewRemoval(context, deployment, local, parsed)
    if (command === 'down' && parsed.operands.length === 0) deployment.revisions.noteRemoval()
    await prepareJobs(deployment, parsed, local.services)
    if (!creatingCommands.includes(command)) {
      const status = await runCompose()
      if (status === 0 && command === 'down' && (isSet(parsed, 'volumes') || isSet(parsed, 'v')))
        discardBackups(deployment.state.record, parsed.operands.length === 0 ? undefined : local.services)
      return status
    }
    const placed = await placeAndAnnounce(context, deployment, local, parsed)
    // A command that stays attached to containers must not keep the lock.
    if (staysAttached(parsed)) return placed
    const status = await runCompose(placed.scales)
    if (status === 0) await placed.preparation.run({ withImages: false })
    return status
  })
  if (typeof outcome === 'number') return outcome
  const warnOfData = (): Promise<void> =>
    deployments.change(local.project.name, async (deployment) => {
      await deployment.observe()
      recordModes(deployment, local)
      deployment.retention.note(local, 'deployed')
      warnOfUncoveredData(deployment, local)
      await warnOfFormerData(context, deployment, local, former.containers)
      await warnOfDangers(context, deployment, local)
      await adviseAfterUp(context, deployment, local, former)
    })
  return runAttached(proxy, parsed, outcome.preparation, () => runCompose(outcome.scales), warnOfData)
}

/** Compose acts only on containers, and would stop a job's dependencies before its run. */
async function prepareJobs(
  { jobContainers, jobs, state }: Deployment,
  { command, operands }: ComposeArguments,
  services: readonly string[],
): Promise<void> {
  await jobContainers.restore()
  for (const service of services.filter((name) => state.record.scheduledJobs?.[name]))
    if (command === 'down') await jobContainers.noteRemoval(service, { removesRuns: true })
    else if (command === 'stop') await jobContainers.stop(service)
  jobs.warnsOfActiveJobs = ['stop', 'down'].includes(command) && operands.length === 0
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
  const { table, warnings, errors, siteAdvice } = await previewProject(context, local)
  if (errors.length > 0) throw new Refusal(errors.join('\n'))
  for (const warning of warnings) context.log(`Warning: ${warning}`)
  const status = await run(scaleOptions(parsed, local))
  if (status === 0) print(`\n${table}`)
  if (status === 0 && parsed.command === 'up' && siteAdvice) context.log(`\n${siteAdvice}`)
  return status
}
