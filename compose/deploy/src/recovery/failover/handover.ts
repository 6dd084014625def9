/**
 * The owner's side of a planned takeover. Most data reaches the standby before anything stops, and the rest follows in a last round.
 * Without a working mirror, backups take the place of the rounds.
 */
import type { Millis } from 'registry/model'
import { type Ownership, withSwappedHosts } from 'registry/ownership'
import type { FailoverUnit } from './failover-unit.ts'
import type { SendRound } from './unit-rounds.ts'

/** After `up` or a takeover, the standby needs a moment. */
const readinessTimeout: Millis = 20_000
/** After a longer round, another round sends what has changed meanwhile. */
const shortRound: Millis = 5000
const roundsMax = 3

/**
 * Resolves when the standby is the owner. After a failure, the unit starts its containers again.
 * @param deadline nothing is stopped after this time
 */
export function handOver(unit: FailoverUnit, clock: () => Millis, deadline: Millis): Promise<void> {
  const run = (sendRound?: SendRound): Promise<void> => copyAndSwap(unit, clock, deadline, sendRound)
  return unit.rounds ? unit.rounds.whileHeld(run) : run()
}

async function copyAndSwap(
  unit: FailoverUnit,
  clock: () => Millis,
  deadline: Millis,
  sendRound: SendRound | undefined,
): Promise<void> {
  const { machine, plan } = unit
  const { epoch, standby } = machine.current ?? {}
  const confirmed = (): Ownership => {
    const { current } = machine
    if (!current || !standby || !unit.isInCharge || current.epoch !== epoch || current.standby !== standby)
      throw new Error('the owner or the standby has changed')
    if (!machine.isPeerResponding(clock())) throw new Error(`${standby} does not respond`)
    if (unit.peerState.isShuttingDown) throw new Error(`${standby} is shutting down`)
    if (unit.rounds?.obstacle) throw new Error(`${unit.rounds.state?.problem?.text}. Run "docker rollcall status"`)
    return current
  }
  const untilStandbyHas = (outdatedCounter: number): Promise<void> => {
    // The last reply may be from before the standby has begun to shut down.
    const { peerState } = unit
    let readyAt = clock()
    return unit.until(() => {
      confirmed()
      if (clock() > deadline) throw new Error(`${standby} was not ready in time`)
      const { acceptsRounds, unpackedCounter } = unit.peerState
      // A standby of release 0.8.0 may need a long time to unpack the backup.
      const isMissing = acceptsRounds !== undefined && unpackedCounter <= outdatedCounter
      const shortage = isMissing ? `${standby} can use neither rounds nor backups. Run "docker rollcall status"` : ''
      const obstacle = unit.ownObstacle || (machine.peerObstacle === '' ? shortage : machine.peerObstacle)
      if (obstacle === '') readyAt = clock()
      else if (clock() - readyAt > readinessTimeout) throw new Error(obstacle)
      return obstacle === '' && unit.peerState !== peerState && unpackedCounter > outdatedCounter
    })
  }
  await unit.read()
  const begin = clock()
  await unit.until(() => machine.peerObstacle !== undefined || clock() - begin > readinessTimeout)
  confirmed()
  let hasMirror = await catchUp(sendRound, clock)
  confirmed()
  if (plan.data && !hasMirror) {
    await untilStandbyHas(await unit.backUp())
    // A standby that has handed the unit over accepts rounds only after a backup.
    hasMirror = await catchUp(sendRound, clock)
  }
  await untilStandbyHas(-1)
  await unit.whileStopped(async () => {
    const lastRound = hasMirror ? await sendRound?.() : undefined
    const outdatedCounter = plan.data && !hasMirror ? await unit.backUp() : undefined
    await unit.read()
    return { ...withSwappedHosts(confirmed()), isLossless: true, lastRound, outdatedCounter }
  })
}

/** @returns whether the mirror works */
async function catchUp(sendRound: SendRound | undefined, clock: () => Millis): Promise<boolean> {
  for (let count = 1, duration = Infinity; sendRound && count <= roundsMax && duration > shortRound; count++) {
    const start = clock()
    // The unit reports why a round has failed.
    if ((await sendRound().catch(() => undefined)) === undefined) return false
    duration = clock() - start
  }
  return sendRound !== undefined
}
