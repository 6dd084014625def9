/** This host's container of a service with failover. The container is known by its ID, so no container of the plugin is mistaken for it. */

import { generationLabel, generationOf } from 'registry/replacements'
import { createWithNetworks, injectFiles } from '../../engine/container-creation.ts'
import type { ContainerDetails } from '../../model/docker-shapes.ts'
import { type FailoverPlan, permitPathOf } from '../../model/failover/failover-plan.ts'
import { takeoverLabel } from '../../model/labels.ts'
import type { FailoverContext } from '../context.ts'
import { removePlaceholder } from './placeholder.ts'

/** Whether Docker has tried to start the container after a reboot. */
export const awaitsPermit = ({ State }: ContainerDetails, plan: FailoverPlan): boolean =>
  !State.Running && State.Error?.includes(permitPathOf(plan)) === true

/** Does not start the container. @returns its ID */
export async function createSuccessor(context: FailoverContext, plan: FailoverPlan, epoch: number): Promise<string> {
  const { engine } = context
  const { name, request, injectedFiles } = structuredClone(plan.container) as NonNullable<FailoverPlan['container']>
  // The highest generation gets the name and the addresses.
  request.Labels[generationLabel] = `${generationOf(request.Labels) + epoch - plan.epoch}`
  request.Labels[takeoverLabel] = 'true'
  const [leftover] = await Promise.all([engine.containers.find(name), removePlaceholder(context, plan)])
  if (leftover?.State.Status === 'created' && takeoverLabel in (leftover.Config.Labels ?? {}))
    await engine.containers.remove(leftover.Id)
  const { Id } = await createWithNetworks(engine, `/containers/create?name=${name}`, request)
  await injectFiles(engine, Id, injectedFiles)
  return Id
}
