/** The writes that a takeover from a unit's mirror may lose. The figures count as in `Takeover`, so that a takeover reports no more. */
import { recoveryService } from '../../api/backup-reports.ts'
import {
  backupLeadMax,
  currentMirror,
  type MirrorLoss,
  type MirrorProblem,
  type Ownership,
  outdatesMirror,
} from '../../api/ownership.ts'
import type { Millis } from '../../model.ts'
import type { HostState } from '../cluster-state.ts'
import { isPassingOn } from '../sites.ts'

/**
 * An owner that is cut off may write until the standby's last promise ends, and sends no rounds meanwhile. A recovery process that stops
 * gets the long promise. The times are those of the recovery process.
 */
const promises = { usual: 15_000, long: 300_000 }

/**
 * Undefined if a takeover would not start from a mirror. If the choice is open, the figure also covers the backup, which is then newer.
 * @param backupAt the time of the newest usable backup on the standby; 0 if there is none
 */
export function mirrorLoss(
  ownership: Ownership | undefined,
  owner: HostState,
  backupAt: Millis,
  now: Millis,
): MirrorLoss | undefined {
  const mirror = ownership && currentMirror(ownership)
  if (mirror === undefined || mirror.loss === 0) return undefined
  const { loss, problem } = mirror
  const sendsRounds = owner.isSilent || isPassingOn(owner, recoveryService)
  const lossAt = (age: Millis): MirrorLoss =>
    sendsRounds
      ? { powerCut: age, cutOff: age + promises.usual }
      : { powerCut: age + promises.long, cutOff: age + promises.long }
  if (problem === undefined || !stopsRounds(problem)) return lossAt(loss)
  // The last round is from before the first failure.
  const failedAt = Math.min(problem.since, now)
  return outdatesMirror(backupAt, failedAt) ? undefined : lossAt(now - (failedAt - loss))
}

/**
 * A restarted owner knows no age until its first round, but the standby may still have a mirror, and prefers it to a slightly newer backup.
 * @returns the most that such a mirror may lose; otherwise 0
 */
export const unmeasuredMirrorLoss = (ownership: Ownership | undefined, backupAt: Millis, now: Millis): Millis =>
  ownership && currentMirror(ownership)?.loss === 0 ? now - backupAt + backupLeadMax : 0

/** Whether a unit that usually starts from its mirror may have to restore a backup. @param backupAt as in `mirrorLoss` */
export function mayRestoreBackup(ownership: Ownership | undefined, backupAt: Millis, now: Millis): boolean {
  const mirror = ownership && currentMirror(ownership)
  if (mirror === undefined || backupAt === 0) return false
  const { loss, problem } = mirror
  const measuredAt = problem && stopsRounds(problem) ? Math.min(problem.since, now) : now
  return loss === 0 || outdatesMirror(backupAt, measuredAt - loss)
}

/** The greatest age that the mirror has reached lately. Undefined unless rounds arrive. */
export function mirrorAge(ownership: Ownership): Millis | undefined {
  const { loss = 0, problem } = currentMirror(ownership) ?? {}
  return loss === 0 || (problem && stopsRounds(problem)) ? undefined : loss
}

const stopsRounds = ({ kind }: MirrorProblem): boolean => kind !== 'repaired'
