/** `docker rollcall drain HOST` and `undrain HOST`. A drain keeps no progress of its own, so repeating the command continues it. */

import { print } from 'registrator/print'
import { dataUnit } from 'registry/ownership'
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { composeIdentity, mountsLabel } from 'rollcall-core/model/labels'
import { listOf } from 'rollcall-core/model/lists'
import { dataPathsOf } from 'rollcall-core/model/observed-record'
import { abandonAdvice } from 'rollcall-core/model/placement/wording'
import type { Cluster } from '../../engine/cluster.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { modelOf } from '../../operations/relocation/container-model.ts'
import { type Leftover, planDrain } from '../../operations/relocation/drain-plan.ts'
import { inspectProject } from '../../operations/relocation/original.ts'
import { relocate } from '../../operations/relocation/relocate.ts'
import { remainingData } from '../../operations/relocation/remaining-data.ts'
import { currentInput } from '../../operations/relocation/suitability.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { markedHosts, markHost, unmarkHost } from '../../store/host-records.ts'
import { failOver } from './failover.ts'
import { hostNamed, parseHostArguments } from './hosts.ts'
import { protectProjects } from './protect.ts'

interface Outcome {
  leftovers: Leftover[]
  hasFailed: boolean
}

/** Exits with status 0 if the host is empty, 3 if containers or data have to stay, and 1 after a failure. */
export async function drain(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { name } = parseHostArguments('drain', args)
  return (await drainHost(resources, name)) === 'empty' ? 0 : 3
}

export async function drainHost(resources: Resources, name: string): Promise<'empty' | 'has-leftovers'> {
  const host = hostNamed(resources, name)
  await markHost(resources.registry, name, 'drained')
  resources.log(`${name} is drained, and gets no new containers.`)
  const everywhere = await resources.inventory.containers()
  const containers = everywhere.filter((each) => each.host === host)
  const failure = resources.hosts.failureOf(host)
  if (failure !== undefined) {
    throw new Refusal(
      `cannot move containers: ${failure.message}. Run the command again when ${name} is back. ${abandonAdvice(name)}`,
    )
  }
  const records = await resources.records.projects()
  const outcome: Outcome = { leftovers: [], hasFailed: false }
  const senders = [...records].flatMap(([project, { backups = {} }]) =>
    Object.values(backups).some(({ receiver }) => receiver?.name === name) ? project : [],
  )
  if (senders.length > 0)
    resources.log(
      `${name} keeps the backups of ${listOf(senders)} that it has received until another host has them. If there is such a host, it gets the new backups, and the earlier backups after an hour or at "docker rollcall protect".`,
    )
  const owners = [...records].flatMap(([project, { failovers = {} }]) =>
    Object.values(failovers).some(({ hosts }) => name in hosts) ? project : [],
  )
  const withJobs = [...records].flatMap(([project, { scheduledJobs = {} }]) =>
    Object.values(scheduledJobs).some(({ hosts }) => hosts.includes(name)) ? project : [],
  )
  const deployed = new Set([...senders, ...owners, ...withJobs])
  for (const { value: container } of containers) {
    const { Id, Labels, Names, State, Mounts } = container
    const { project = '', isOneOff = true } = composeIdentity(Labels) ?? {}
    const subject = Names[0]?.slice(1) ?? ''
    const hasData = Mounts?.some(({ Type }) => Type === 'volume') || dataPathsOf(container, '').length > 0
    if (records.faults.has(project)) deployed.add(project)
    else if (records.get(project)?.clone?.isIsolated) continue
    else if (records.get(project)?.outdatedContainers?.[Id])
      outcome.leftovers.push({
        subject,
        reason: 'a move could not remove it',
        advice: `On ${name}, run: docker rm ${subject}`,
      })
    else if (!isOneOff && (records.has(project) || mountsLabel in Labels)) deployed.add(project)
    else if (State === 'running') {
      const reason = 'it is not a service of a project that docker rollcall has deployed'
      outcome.leftovers.push({ subject, reason, advice: `docker --context rollcall stop ${subject}` })
    } else if (hasData) {
      const advice = `Copy the data that you need, and then run: docker --context rollcall rm ${subject}`
      outcome.leftovers.push({ subject, reason: 'it is stopped, but mounts data of this host', advice })
    }
  }
  const running = containers.flatMap(({ value }) => (value.State === 'running' && composeIdentity(value.Labels)) || [])
  const isRunning = (project: string, service: string): boolean =>
    running.some((each) => each.project === project && each.service === service)
  for (const project of [...deployed].sort()) {
    const fail = (error: unknown): void => {
      outcome.hasFailed = true
      resources.log(`Error: cannot drain project ${project}: ${messageOf(error)}`)
    }
    for (const [unit, { owner, standby, members }] of Object.entries(new Map(records).get(project)?.failovers ?? {}))
      if (members && owner === name && standby !== '' && (unit === dataUnit || isRunning(project, unit)))
        await failOver(resources, project, unit, true).catch(fail)
    await drainProject(resources, project, host, outcome).catch(fail)
  }
  const volumes = await resources.records.volumes('stale')
  for (const [subject, { message: advice }] of [...records.faults, ...volumes.faults])
    outcome.leftovers.push({ subject, reason: 'its record is unreadable, and may name data on this host', advice })
  outcome.leftovers.push(...(await remainingData(resources, host, everywhere)))
  const lines = outcome.leftovers.map(({ subject, reason, advice }) => `  ${subject}: ${reason}\n    ${advice}`)
  if (lines.length > 0) print(`Staying on ${name}:\n${lines.join('\n')}`)
  if (outcome.hasFailed) throw new Refusal(`some containers are still on ${name}. Run the command again to continue.`)
  if (lines.length > 0) return 'has-leftovers'
  print(`Nothing is left on ${name}. To use the host again, run "docker rollcall undrain ${name}".`)
  return 'empty'
}

async function drainProject(resources: Resources, project: string, host: Host, outcome: Outcome): Promise<void> {
  const deployment = await beginDeployment(resources, project)
  const { history, planner, state } = deployment
  try {
    const [ambiguity] = planner.ambiguities()
    if (ambiguity !== undefined) throw new Refusal(ambiguity.message)
    await deployment.jobContainers.restore()
    const originals = await inspectProject(resources, state)
    const { moves, leftovers } = planDrain(
      await currentInput(deployment, modelOf(state, originals)),
      originals,
      host.name,
    )
    outcome.leftovers.push(...leftovers)
    if (moves.length > 0) history.describe('drain')
    for (const { original, target } of moves) {
      const { name, identity, details } = original
      resources.log(`Moving ${name} to ${target}`)
      await history.attempt(identity.service, details.Config.Image, details.Image, target)
      try {
        await relocate(resources, deployment, original, deployment.reachableHost(target, identity.service))
      } catch (error) {
        outcome.hasFailed = true
        history.fail(messageOf(error))
        resources.log(`Error: cannot move ${name}: ${messageOf(error)}`)
      }
    }
  } finally {
    await deployment.end()
  }
}

/** Also accepts a drained host that has left the cluster. */
export async function undrain(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { name } = parseHostArguments('undrain', args)
  if ((await markedHosts(cluster.registry, 'abandoned')).has(name))
    throw new Refusal(`${name} was abandoned. To use the host again, run "docker rollcall readmit ${name}".`)
  if (!(await markedHosts(cluster.registry, 'drained')).has(name)) hostNamed(cluster, name)
  await unmarkHost(cluster.registry, name, 'drained')
  print(`${name} takes new containers. Existing containers stay where they are.`)
  await protectProjects(resources)
  return 0
}
