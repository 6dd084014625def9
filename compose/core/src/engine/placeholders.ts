/** Removes the containers that stand in for a unit on a host, and restores the tags of the images that placeholders keep. */
import { dataUnit } from 'registry/ownership'
import { type FailoverPlan, placeholderNameOf } from '../model/failover/failover-plan.ts'
import type { Engine } from './engine.ts'

export async function removePlaceholders(
  { engine }: { engine: Engine },
  unit: Pick<FailoverPlan, 'project' | 'service'>,
): Promise<void> {
  const first = placeholderNameOf(unit)
  if (unit.service !== dataUnit) return engine.containers.discard(first)
  // An earlier plan may have had more containers.
  const own = (await engine.containers.list({})).filter(({ Names }) => Names[0]?.replace(/\d+$/, '1') === `/${first}`)
  await Promise.all(own.map(({ Id }) => engine.containers.discard(Id)))
}

/** `docker image prune --all` removes all but one tag of an image that is in use, also by a placeholder. @param name ends with a tag */
export async function restoreTag(engine: Engine, name: string, imageId: string): Promise<void> {
  if ((await engine.find(`/images/${name}/json`)) || !(await engine.find(`/images/${imageId}/json`))) return
  const [repo = '', tag = ''] = name.split(/:(?=[^:]*$)/)
  await engine.call('POST', `/images/${imageId}/tag?${new URLSearchParams({ repo, tag })}`)
}
