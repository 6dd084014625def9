/** Follows the part of a rotation that the agents carry out. */
import { UnexpectedAnswer } from 'registry/client'
import type { RotationPhase, RotationStatus } from 'registry/rotation'
import { Refusal } from 'rollcall-core/model/errors'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { fail } from 'rollcall-installer/lib/errors'
import type { Resources } from '../../../resources/resources.ts'
import { awaitNoObstacle } from '../connected-cluster.ts'

/** The agents need a few seconds for each phase. */
const timeoutSeconds = 90

export const readRotation = ({ registry }: Resources): Promise<RotationStatus> =>
  inRegistry(() =>
    registry.security.rotation().catch((error) => {
      if (!(error instanceof UnexpectedAnswer && error.status === 404)) throw error
      throw new Refusal('the hosts are too old to replace their secrets; run "docker rollcall host upgrade" first')
    }),
  )

export async function awaitPhase(cluster: Resources, wanted: RotationPhase): Promise<RotationStatus> {
  const obstacle = await awaitNoObstacle(cluster.clock, timeoutSeconds, async () => {
    const { Phase, Waiting } = await readRotation(cluster)
    if (Phase === wanted) return undefined
    const [first] = Waiting
    if (first === undefined) return `the agents are still in the phase "${Phase}"; see "docker rollcall status"`
    const reasons = Waiting.map(({ Node, Reason }) => `${Node} ${Reason}`).join('\n')
    return `${reasons}\nThe old secrets stay valid until every host has followed. If ${first.Node} is gone, run "docker rollcall host remove ${first.Node}".`
  })
  if (obstacle) fail(obstacle)
  return readRotation(cluster)
}
