/** Decides which of a project's containers leave a drained host, and why the others stay. Pure. */

import { isFenced } from 'rollcall-core/model/failover/failover-policy'
import { anchorOf } from 'rollcall-core/model/placement/drained-hosts'
import { groupsOf } from 'rollcall-core/model/placement/groups'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { isJob } from 'rollcall-core/model/revision'
import { obstacleToOverlap } from 'rollcall-core/model/service-notes'
import { placeProject } from '../../model/placement/placement.ts'
import type { Original } from './original.ts'

/** Something that stays on the host. */
export interface Leftover {
  subject: string
  reason: string
  /** What the user can do. */
  advice: string
}

export const moveCommand = (project: string, service: string): string =>
  `docker rollcall move ${project} ${service} HOST`

/** @param input from `currentInput` */
export function planDrain(
  input: PlacementInput,
  originals: readonly Original[],
  host: string,
): { moves: { original: Original; target: string }[]; leftovers: Leftover[] } {
  const plan: ReturnType<typeof planDrain> = { moves: [], leftovers: [] }
  const project = input.project.name
  const groups = groupsOf(input, 'ignore')
  const elsewhere = Object.entries(input.previous).map(([service, replicas]) => [
    service,
    Object.fromEntries(Object.entries(replicas).filter(([, each]) => each !== host)),
  ])
  const { services, conflicts } = placeProject({ ...input, existing: Object.fromEntries(elsewhere) })
  for (const [service, replicas] of Map.groupBy(originals, ({ identity }) => identity.service)) {
    const group = groups.find((each) => each.services.includes(service))
    const leftoverOf = (original: Original, target: string): Omit<Leftover, 'subject'> | undefined => {
      const anchor = group && anchorOf(input, group, service)
      if (anchor !== undefined) return { reason: anchor.reason, advice: anchor.remedy ?? moveCommand(project, service) }
      const tie = group?.ties.find((each) => each.services.includes(service))
      if (tie !== undefined) return { reason: tie.reason, advice: moveCommand(project, service) }
      if (target !== host) return obstacleToCopy(original, originals)
      const conflict = conflicts.find((each) => each.services.includes(service))?.message
      const { reason = conflict, remedy = '' } = services[service]?.anchor ?? {}
      const advice = `${remedy || 'Add a suitable host, or change the service.'} Then run: docker rollcall compose up -d --force-recreate ${service} && docker rollcall drain ${host}`
      return { reason: `no other host suits ${service}: ${reason}`, advice }
    }
    for (const [at, original] of replicas.entries()) {
      if (original.host.name !== host) continue
      const target = services[service]?.replicas[at + 1] ?? host
      const leftover = leftoverOf(original, target)
      if (leftover === undefined) plan.moves.push({ original, target })
      else plan.leftovers.push({ subject: original.name, ...leftover })
    }
  }
  return plan
}

/** Why no command can move the container in its present state. @param again the command to repeat */
export function obstacleInState(
  { name, identity: { service }, summary }: Original,
  originals: readonly Original[],
  again: string,
): Omit<Leftover, 'subject'> | undefined {
  if (summary.State === 'paused')
    return { reason: 'it is paused', advice: `docker --context rollcall unpause ${name} && ${again}` }
  if (summary.State !== 'running') return undefined
  return isJob(
    service,
    originals.map(({ summary }) => summary.Labels),
  )
    ? { reason: 'it is a job that is still running', advice: `When it has finished, run: ${again}` }
    : undefined
}

function obstacleToCopy(original: Original, originals: readonly Original[]): Omit<Leftover, 'subject'> | undefined {
  const {
    host,
    identity: { project, service },
    summary,
  } = original
  const obstacle = obstacleInState(original, originals, `docker rollcall drain ${host.name}`)
  const reason = obstacleToOverlap(summary.Labels, service)
  if (obstacle || summary.State !== 'running' || reason === undefined) return obstacle
  return {
    reason,
    advice: isFenced(summary.Labels)
      ? `docker rollcall failover ${project} ${service} && docker rollcall drain ${host.name}`
      : `docker rollcall compose rm --stop ${service} && docker rollcall compose up -d ${service}`,
  }
}
