/** Moves a container without data to another host. */

import { nameInPhase } from 'registry/replacements'
import type { Host } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectWithFailover } from '../failover/project-failover.ts'
import { replaceIdle, startFirst } from '../updates/replacement.ts'
import { createCopy, prepareCopy } from './container-copy.ts'
import type { Original } from './original.ts'

/** A running container serves until its copy is ready. The copy of a stopped container or of a finished job is not started. */
export async function relocate(
  resources: Resources,
  deployment: ProjectWithFailover,
  original: Original,
  target: Host,
): Promise<void> {
  const { host, name, summary } = original
  await prepareCopy(resources, deployment, original, target)
  // The container may have ended since the command began.
  const { State } = await inspect({ host, id: summary.Id })
  const overlapsPredecessor = State.Status === 'running'
  const options = { name: nameInPhase(name, 'starting'), overlapsPredecessor }
  const successor = await createCopy(resources, deployment, original, target, options)
  const replacement = { name, predecessor: { host, id: summary.Id }, successor }
  if (overlapsPredecessor) await startFirst(resources, replacement)
  else await replaceIdle(replacement)
  // A container that keeps failing never becomes ready, but must keep trying.
  if (State.Status === 'restarting') await target.engine.containers.start(successor.id)
  await deployment.observe()
}
