/** `docker rollcall move PROJECT SERVICE HOST`: moves a service and its data. Repeating the command finishes or undoes an interrupted move. */

import { print } from 'registrator/print'
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { type MoveRecord, moveCommand, unfinishedMove } from 'rollcall-core/model/moves/move-record'
import { beginMove, type Outcome } from 'rollcall-core/model/moves/steps'
import { hostBoundPortsOf } from 'rollcall-core/model/placement/ports'
import { notesIn, obstacleToOverlap } from 'rollcall-core/model/service-notes'
import type { Cluster } from '../../engine/cluster.ts'
import { HostDisk } from '../../helper/host-disk.ts'
import { HostSessions } from '../../helper/host-sessions.ts'
import { relocationObstacle } from '../../model/clones/clone-refusals.ts'
import { planMove } from '../../operations/moves/move-plan.ts'
import { type MoveContext, Mover } from '../../operations/moves/mover.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { ProjectState } from '../../operations/projects/project-state.ts'
import { modelOf } from '../../operations/relocation/container-model.ts'
import { obstacleInState } from '../../operations/relocation/drain-plan.ts'
import { inspectProject, type Original } from '../../operations/relocation/original.ts'
import { relocate } from '../../operations/relocation/relocate.ts'
import { checkMove } from '../../operations/relocation/suitability.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { deferInterruption } from '../interruption.ts'
import { hostNamed } from './hosts.ts'

interface Order {
  service: string
  target: string
  /** Shows the plan, and returns when the user has agreed. @throws Refusal if there are conflicts */
  approve(lines: string[], conflicts: string[], originals: Original[]): Promise<void>
}

export async function move(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags } = parseOperands('move', args)
  const [project = '', service = '', target = ''] = operands
  if (operands.length !== 3 || operands.includes(''))
    throw new UsageError('move requires a project, a service and a host')
  await moveTo(resources, { project, service, target, isConfirmed: flags.has('yes') })
  return 0
}

export async function moveTo(
  resources: Resources,
  { project, service, target, isConfirmed }: { project: string; service: string; target: string; isConfirmed: boolean },
): Promise<void> {
  const deployment = await beginDeployment(resources, project, { resumesMove: true })
  const disks = new HostSessions((host) => HostDisk.of(host, `rollcall-move-${project}`, 'host'))
  const diskOf = (host: Host): HostDisk => disks.of(host)
  const interruption = deferInterruption('move', resources.log, () => deployment.state.record.move === undefined)
  const context: MoveContext = { resources, deployment, diskOf, signal: interruption.signal }
  const approve: Order['approve'] = async (lines, conflicts, originals) => {
    const services = listOf(originals.map(({ identity }) => identity.service))
    if (conflicts.length > 0)
      throw new Refusal([`cannot move ${services} to ${target}:`, ...union(conflicts)].join('\n  - '))
    const sentences = lines.map((line) => line.replace(/^(the)\b/, 'The'))
    print([`Moving ${services} of project ${project} to ${target}:`, ...sentences].join('\n  - '))
    await confirm('Continue?', isConfirmed)
    deployment.history.describe('move')
    for (const { identity, details } of originals)
      await deployment.history.attempt(identity.service, details.Config.Image, details.Image, target)
  }
  try {
    const unfinished = deployment.state.record.move
    if (unfinished !== undefined) {
      if (unfinished.service !== service || unfinished.target !== target) throw unfinishedMove(project, unfinished)
      resources.log(`Resuming the move of ${service} from ${unfinished.source} to ${target}`)
      deployment.history.describe('move')
      const mover = new Mover(context, unfinished)
      if ((await settle(context, unfinished, mover, mover.resume())) === 'moved') return
      await deployment.observe()
      interruption.signal.throwIfAborted()
    }
    await deployment.jobContainers.restore()
    await moveService(context, { service, target, approve })
  } catch (error) {
    deployment.history.fail(messageOf(error))
    throw error
  } finally {
    await disks.close()
    await deployment.end()
    interruption.end()
  }
}

/** A service with failover must keep two permitted hosts. */
function adviceWithoutOverlap({ name, record }: ProjectState, service: string, target: string): string {
  const { owner, standby } = record.failovers?.[service] ?? {}
  const failover = `docker rollcall failover ${name} ${service}`
  if (standby === target) return `Run: ${failover}`
  return owner
    ? `Set its label rollcall.host to ${owner},${target}, and run: docker rollcall compose up -d && ${failover}`
    : `Set its label rollcall.host to ${target}, and run: docker rollcall compose up -d --force-recreate ${service}`
}

async function moveService(context: MoveContext, order: Order): Promise<void> {
  const { resources, deployment, diskOf } = context
  const { service } = order
  const { state } = deployment
  if (state.record.clone?.isIsolated) throw new Refusal(relocationObstacle(state.name, state.record.clone))
  const target = deployment.reachableHost(
    hostNamed(resources, order.target).name,
    service,
    'Try again when it is back.',
  )
  await deployment.requireHostsOf([service], 'A move needs the host that runs the service.')
  const [ambiguity] = deployment.planner.ambiguities()
  if (ambiguity !== undefined) throw new Refusal(ambiguity.message)
  const all = await inspectProject(resources, state)
  const hosts = union(all.flatMap(({ identity, host }) => (identity.service === service ? host : [])))
  if (all.length === 0 && Object.keys(state.record.services).length === 0) {
    const projects = [...(await resources.records.projects()).keys()].filter((name) => name !== state.name)
    throw new PluginError(
      404,
      `there is no project ${JSON.stringify(state.name)}. Recorded projects: ${projects.join(', ') || 'none'}`,
    )
  }
  if (hosts.length === 0) {
    const services = listOf(all.map(({ identity }) => identity.service)) || 'none'
    throw new PluginError(
      404,
      `project ${state.name} has no container of a service ${JSON.stringify(service)}. Services with containers: ${services}. After \`down\`, run \`docker rollcall compose up\` first.`,
    )
  }
  const sources = hosts.filter((host) => host !== target)
  const [source] = sources
  if (source === undefined) return print(`${service} is on ${target.name} already.`)
  const model = modelOf(state, all)
  const checks = await Promise.all(sources.map(({ name }) => checkMove(deployment, model, service, name, target.name)))
  const services = union(...checks.map((check) => check.services))
  const conflicts = checks.flatMap((check) => check.conflicts)
  const data = checks.flatMap((check) => check.data)
  const originals = all.filter(({ identity, host }) => services.includes(identity.service) && host !== target)
  for (const original of originals) {
    const obstacle = obstacleInState(original, all, `docker rollcall move ${state.name} ${service} ${target.name}`)
    if (obstacle)
      conflicts.push(`${original.name}: ${obstacle.reason}. ${obstacle.advice.replace(/^docker/, 'Run: $&')}`)
  }
  const hasVolumes = originals.some(({ summary }) => summary.Mounts?.some(({ Type }) => Type === 'volume'))
  const hasData = data.length > 0 || hasVolumes
  const hooked = listOf(
    originals.flatMap(({ identity, summary }) =>
      summary.State === 'running' && notesIn(summary.Labels)?.hasHooks ? identity.service : [],
    ),
  )
  const notes = [
    ...services.flatMap((name) =>
      union(
        hostBoundPortsOf(model.project.services[name], name).map(({ port, protocol }) => `${port}/${protocol}`),
      ).map((port) => `From now on, clients reach port ${port} of ${name} at the address of ${target.name}.`),
    ),
    ...union(...checks.map(({ pins }) => pins)).map((pin) =>
      hasData
        ? `Edit the Compose file before the next \`up\`: ${pin}`
        : `Edit the Compose file, or ${service} leaves ${target.name} when it is next recreated: ${pin}`,
    ),
  ]

  if (!hasData && services.length === 1) {
    const [obstacle] = originals.flatMap(
      ({ summary }) => (summary.State === 'running' && obstacleToOverlap(summary.Labels, service)) || [],
    )
    if (obstacle) conflicts.push(`${obstacle}. ${adviceWithoutOverlap(state, service, target.name)}`)
    const lines = originals.map(
      ({ name, host }) => `Start ${name} on ${target.name}, and then remove it from ${host.name}.`,
    )
    await order.approve([...lines, ...notes], conflicts, originals)
    for (const original of originals) await relocate(resources, deployment, original, target)
    return print(`Moved ${service} to ${target.name}.`)
  }
  if (hosts.length > 1)
    throw new Refusal(
      `cannot move ${service}: it has separate data on ${listOf(hosts.map(({ name }) => name))}, and a move cannot merge data.`,
    )
  await deployment.requireHostsOf(services, 'A move needs the host that runs the service.')
  const dataMounts = originals.flatMap(({ projectMounts }) => projectMounts).filter(({ isData }) => isData)
  if (dataMounts.length > 0)
    for (const host of [source, target]) await deployment.adoptions.verify(host, undefined, dataMounts)
  const plan = await planMove(resources, state, { service, source, target, originals }, diskOf)
  if (hooked)
    notes.push(
      `The move does not run the post_start and pre_stop hooks of ${hooked}. To run post_start afterwards: docker rollcall compose up -d --force-recreate --no-deps ${services.join(' ')}`,
    )
  await order.approve([...plan.lines, ...notes], [...conflicts, ...plan.conflicts], plan.originals)
  const mover = new Mover(context, plan.record, plan)
  const moving = beginMove(mover, (error) => {
    deployment.history.fail(messageOf(error))
    resources.log(`Undoing the move: ${messageOf(error)}`)
  })
  if ((await settle(context, plan.record, mover, moving)) === 'undone')
    throw new PluginError(500, `${service} was not moved.`)
}

/** Tells the user where the service is, and what is left to do. */
async function settle(
  { deployment, resources }: MoveContext,
  move: MoveRecord,
  mover: Mover,
  moving: Promise<Outcome | 'lost'>,
): Promise<Outcome> {
  const { source, target } = move
  const command = moveCommand(deployment.state.name, move)
  const fail = (error: unknown): never => {
    const advice = unfinishedMove(deployment.state.name, move).message.replace(/^t/, 'T')
    throw new PluginError(500, [...mover.faults, messageOf(error), advice].join('\n'), { cause: error })
  }
  const outcome = await moving.catch(fail)
  if (outcome === 'lost') throw new PluginError(500, await mover.fallBack().catch(fail))
  const services = listOf(move.containers.map(({ service }) => service))
  const hasLeft = (host: string): boolean => !resources.hosts.all.some(({ name }) => name === host)
  if (outcome === 'undone') {
    if (hasLeft(source))
      throw new PluginError(
        500,
        `${services} was not moved: ${source} has left the cluster with the data. Restore the data from a backup, and run \`docker rollcall compose up -d\`.`,
      )
    print(`The move is undone. ${source} still has ${services}.`)
    if (hasLeft(target)) throw new PluginError(500, `${services} was not moved: ${target} has left the cluster.`)
    return outcome
  }
  print(`Moved ${services} to ${target}.`)
  if (mover.removals.size > 0)
    print([`When you no longer need the old copy, run as root on ${source}:`, ...mover.removals].join('\n  '))
  if (mover.faults.length === 0) return outcome
  const back = command.replace(/\S+$/, source)
  throw new PluginError(
    500,
    `${mover.faults.join('\n')}\nThe current data is on ${target}, where clients may have written. Repair the service there, or take it back with \`${back}\`.`,
  )
}
