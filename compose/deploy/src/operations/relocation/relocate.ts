/** Moves a container without data to another host. */

import { nameInPhase } from 'registry/replacements'
import type { Host } from '../../engine/hosts.ts'
import { inspect } from '../../engine/hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import type { Deployment } from '../projects/deployment.ts'
import { startFirst } from '../updates/replacement.ts'
import { createCopy, prepareCopy } from './container-copy.ts'
import type { Original } from './original.ts'

/** A running container serves until its copy is ready. The copy of a stopped container or of a finished job is not started. */
export async function relocate(
  resources: Resources,
  deployment: Deployment,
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
  const change = (action: string) => target.engine.call('POST', `/containers/${successor.id}/${action}`)
  if (overlapsPredecessor) {
    await startFirst(resources, { name, predecessor: { host, id: summary.Id }, successor })
  } else {
    await change(`rename?name=${nameInPhase(name, 'ready')}`)
    await host.engine.containers.remove(summary.Id, { force: true })
    await change(`rename?name=${name}`)
    // A container that keeps failing never becomes ready, but must keep trying.
    if (State.Status === 'restarting') await change('start')
  }
  await deployment.observe()
}
