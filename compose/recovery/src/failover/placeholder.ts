/**
 * The container that stands in for a container of a unit on the unit's other hosts. It only sleeps, but no prune removes the image, the networks or the addresses
 * of a running container. A stopped copy of the service would be pruned, and Compose would mistake it for the service.
 */

import { createWithNetworks } from 'rollcall-core/engine/container-creation'
import { restoreTag } from 'rollcall-core/engine/placeholders'
import { type FailoverPlan, type PlannedContainer, placeholderNameOf } from 'rollcall-core/model/failover/failover-plan'
import { jsonLabel } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import { placeholderRequest, planLabel } from '../model/placeholder-request.ts'
import type { FailoverContext } from './failover-context.ts'

/** The digests of each image of a container. */
const notesSchema = z.array(z.object({ target: z.string(), version: z.array(z.string()) }))

/** @returns the positions in the plan of the containers that lack a running placeholder */
export async function missingPlaceholders({ engine }: FailoverContext, plan: FailoverPlan): Promise<number[]> {
  const found = await Promise.all(plan.containers.map((_, at) => engine.containers.find(placeholderNameOf(plan, at))))
  return found.flatMap((each, at) => (each?.Config.Labels?.[planLabel] === plan.id && each.State.Running ? [] : at))
}

/** Gives the images the names that the plan uses. A former owner has had no placeholders, but its containers have kept the images. */
export async function restoreTags({ engine }: Pick<FailoverContext, 'engine'>, plan: FailoverPlan): Promise<void> {
  for (const [at, { request }] of plan.containers.entries()) {
    if (await engine.find(`/images/${request.Image}/json`)) continue
    const placeholder = await engine.containers.find(placeholderNameOf(plan, at))
    const notes = jsonLabel<z.infer<typeof notesSchema>>(request.Labels, 'rollcall.deploy.images', notesSchema)
    const digests = notes?.find(({ target }) => target === '')?.version ?? []
    for (const id of placeholder?.Config.Labels?.[planLabel] === plan.id ? [placeholder.Image] : digests)
      await restoreTag(engine, request.Image, id)
  }
}

/** Call after `copyPlaceholderProgram`. */
export async function startPlaceholder(
  { engine }: FailoverContext,
  plan: FailoverPlan,
  position: number,
): Promise<void> {
  const { request } = plan.containers[position] as PlannedContainer
  const name = placeholderNameOf(plan, position)
  await engine.containers.discard(name)
  const placeholder = placeholderRequest(request, plan.id)
  const { Id } = await createWithNetworks(engine, `/containers/create?name=${name}`, placeholder)
  await engine.containers.start(Id)
}
