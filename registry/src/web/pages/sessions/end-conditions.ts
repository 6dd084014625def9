/** When a session ends by itself. */
import { type Session, serfHealthId } from '../../../model.ts'
import { duration } from '../../parts/durations.ts'

/** Parts of a sentence: `when it is not renewed for 15 seconds`. Never empty: a session ends with its host. */
export function endings({ node, lasts, nodeChecks, serviceChecks, checks }: Session): string[] {
  const others = new Set([...(nodeChecks ?? []), ...(serviceChecks ?? []), ...(checks ?? [])])
  const isHealthNeeded = others.delete(serfHealthId)
  return [
    ...(lasts > 0 ? [`when it is not renewed for ${duration(lasts)}`] : []),
    isHealthNeeded ? `when ${node} fails` : `when ${node} leaves`,
    ...[...others].map((check) => `when the check "${check}" fails`),
  ]
}
