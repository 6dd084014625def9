/** Finishes or undoes the replacements that an interrupted command has left. The caller holds the project's lock. */

import { splitPhase } from 'registry/replacements'
import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { composeIdentity, sharesDataLabel } from 'rollcall-core/model/labels'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { complete, discard, enterPhase, promote, reinstate, rollBack, withdraw } from './replacement.ts'

const phaseOf = ({ container }: HostContainer) => splitPhase(container.Names[0] ?? '')

function replicaOf({ container }: HostContainer): string {
  const identity = composeIdentity(container.Labels)
  return identity?.isOneOff === false ? `${identity.service} ${identity.number}` : container.Id
}

/** @returns whether a container has changed */
export async function recoverReplacements(resources: Resources, state: ProjectState): Promise<boolean> {
  const unfinished = [...Map.groupBy(state.containers, replicaOf).values()].filter((containers) =>
    containers.some((each) => phaseOf(each).phase),
  )
  for (const containers of unfinished) {
    const { name } = phaseOf(containers[0] as HostContainer)
    resources.log(`Cleaning up after the interrupted update of ${name}`)
    await recover(resources, containers).catch((error) => {
      throw new Refusal(`cannot clean up after the interrupted update of ${name}: ${messageOf(error)}`)
    })
  }
  return unfinished.length > 0
}

async function recover(resources: Resources, containers: HostContainer[]): Promise<void> {
  const locate = ({ host, container }: HostContainer): ContainerOnHost => ({
    host: resources.hosts.all.find(({ name }) => name === host) as Host,
    id: container.Id,
  })
  const next = containers.find((each) => /starting|ready/.test(phaseOf(each).phase ?? ''))
  const previous = containers.find((each) => each !== next)
  if (next === undefined) {
    // The successor may be on an unreachable host. Otherwise it is gone, and its predecessor serves again.
    const withdrawn = containers.find((each) => phaseOf(each).phase) as HostContainer
    const isReplaced = containers.length > 1
    return isReplaced ? discard(locate(withdrawn)) : reinstate(locate(withdrawn))
  }
  const { name, phase } = phaseOf(next)
  const { State, Labels, Status } = next.container
  const hasTouchedData = sharesDataLabel in Labels && State !== 'created'
  if (previous === undefined) {
    const keeps = phase === 'ready' || hasTouchedData
    return keeps ? enterPhase(locate(next), undefined) : discard(locate(next))
  }
  const replacement = { name, predecessor: locate(previous), successor: locate(next) }
  if (hasTouchedData) return complete(replacement)
  const isServing = phase === 'ready' && State === 'running' && !Status.includes('unhealthy')
  const isPromoted =
    isServing &&
    (await promote(resources, replacement, false).then(
      () => true,
      () => false,
    ))
  if (!isPromoted) return rollBack(resources, replacement)
  await withdraw(resources, replacement.predecessor)
  await complete(replacement)
}
