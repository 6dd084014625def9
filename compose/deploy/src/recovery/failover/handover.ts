/** The owner's side of a planned takeover. Most data reaches the standby before anything stops, and the rest follows in a last backup. */
import type { Millis } from 'registry/model'
import { type Ownership, withSwappedHosts } from 'registry/ownership'
import type { FailoverUnit } from './failover-unit.ts'

/** After `up` or a takeover, the standby needs a moment. */
const readinessTimeout: Millis = 20_000

/**
 * Resolves when the standby is the owner. After a failure, the unit starts its containers again.
 * @param deadline nothing is stopped after this time
 */
export async function handOver(unit: FailoverUnit, clock: () => Millis, deadline: Millis): Promise<void> {
  const { machine, plan } = unit
  const { epoch, standby } = machine.current ?? {}
  const confirmed = (): Ownership => {
    const { current } = machine
    if (!current || !standby || !unit.isInCharge || current.epoch !== epoch || current.standby !== standby)
      throw new Error('the owner or the standby has changed')
    if (!machine.isPeerResponding(clock())) throw new Error(`${standby} does not respond`)
    if (unit.peerState.isShuttingDown) throw new Error(`${standby} is shutting down`)
    return current
  }
  await unit.read()
  const begin = clock()
  await unit.until(() => machine.peerObstacle !== undefined || clock() - begin > readinessTimeout)
  confirmed()
  const outdated = plan.data ? await unit.backUp() : -1
  let readyAt = clock()
  await unit.until(() => {
    confirmed()
    if (clock() > deadline) throw new Error(`${standby} was not ready in time`)
    const obstacle = unit.ownObstacle || machine.peerObstacle
    if (obstacle === '') readyAt = clock()
    else if (clock() - readyAt > readinessTimeout) throw new Error(obstacle)
    return obstacle === '' && unit.peerState.unpackedCounter > outdated
  })
  await unit.whileStopped(async () => {
    const outdatedCounter = plan.data && (await unit.backUp())
    await unit.read()
    return { ...withSwappedHosts(confirmed()), isLossless: true, outdatedCounter }
  })
}
