/**
 * The order of a move. Each step is recorded before it is taken, and can be repeated.
 *
 *   preparing → copying ═► publishing → starting → retiring
 *       │          │           │ only if the copy is lost
 *       │          └─► restoring ◄┘
 *       └────────────► discarding
 *
 * Recording `publishing` is the commit point. Until then the data on the source is untouched, and any failure undoes the move. From
 * `starting` on, clients may have written to the target, so the source never runs again.
 */
import { HostUnreachable } from '../errors.ts'

export type Step = 'preparing' | 'copying' | 'publishing' | 'starting' | 'retiring' | 'restoring' | 'discarding'

export interface MoveActions {
  /** Fails unless this process holds the project's lock. After a failure, the step may or may not have been recorded. */
  record(step: Step): Promise<void>
  /** Creates images, files, empty volumes and containers on the target. */
  prepare(): Promise<void>
  /** Stops the old containers so that no restart policy starts them. Copies the data to staging directories, and verifies it. */
  copy(): Promise<void>
  /** Renames the copies to their final paths. @returns false if they are lost */
  publish(): Promise<boolean>
  start(): Promise<void>
  /** Fails only if an old container may still run. */
  removeOldContainers(): Promise<void>
  /** Renames the data on the source, so that no container finds it. Fails only if the source is unreachable. */
  setAside(): Promise<void>
  /** Starts the old containers again. */
  restore(): Promise<void>
  /** Removes what the move has created on the target. */
  discard(): Promise<void>
  /** Records where the services and their data are, and removes the move from the record. */
  conclude(outcome: Outcome): Promise<void>
}

export type Outcome = 'moved' | 'undone'

/** @param onFailure learns why the move is about to be undone */
export async function beginMove(actions: MoveActions, onFailure: (error: unknown) => void): Promise<Outcome> {
  let step: Step = 'preparing'
  await actions.record(step)
  try {
    await actions.prepare()
    await actions.record('copying')
    step = 'copying'
    await actions.copy()
  } catch (error) {
    onFailure(error)
    return resumeMove(actions, step)
  }
  // If this write fails, only the next command can tell whether the move is committed.
  await actions.record('publishing')
  return resumeMove(actions, 'publishing')
}

/** Undoes a move that has not reached the commit point, and finishes any other move. */
export async function resumeMove(actions: MoveActions, step: Step): Promise<Outcome> {
  const next = await take(actions, step)
  if (next === 'moved' || next === 'undone') {
    await actions.conclude(next)
    return next
  }
  await actions.record(next)
  return resumeMove(actions, next)
}

async function take(actions: MoveActions, step: Step): Promise<Step | Outcome> {
  switch (step) {
    case 'preparing':
      return 'discarding'
    case 'copying':
      return 'restoring'
    case 'restoring':
      await actions.restore()
      return 'discarding'
    case 'discarding':
      await actions.discard()
      return 'undone'
    case 'publishing':
      return (await actions.publish()) ? 'starting' : 'restoring'
    case 'starting':
      // The old containers are stopped and have no restart policy, so the service need not wait for an unreachable source.
      await actions.removeOldContainers().then(
        // The next step tries again, and reports the error.
        () => actions.setAside().catch(() => {}),
        (error) => (error instanceof HostUnreachable ? undefined : Promise.reject(error)),
      )
      await actions.start()
      return 'retiring'
    case 'retiring':
      await actions.removeOldContainers()
      await actions.setAside()
      return 'moved'
  }
}
