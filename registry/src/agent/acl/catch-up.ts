/**
 * An agent authorizes requests from its copy of the state, which can lag behind a write that another agent has confirmed. Clients do
 * not retry a refusal, so the agent catches up with the leader before it refuses.
 *
 * Wrong secrets stay cheap: all waiting requests share one round trip, and requests do not wait while the leader is known to be unreachable.
 */
import { AclNotFound, NoTokensYet, PermissionDenied } from '../../errors.ts'
import type { Clock } from '../../io/io.ts'
import { sharedRuns } from '../../lib/shared-runs.ts'
import type { Millis } from '../../model.ts'
import type { AclApi } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'

interface CatchUpOptions {
  clock: Pick<Clock, 'now'>
  deadlines: Deadlines
  /** Resolves when this agent's store has everything that the leader has committed. */
  waitUntilFresh: () => Promise<void>
  /** How long ago this agent heard from a leader; infinite: never. */
  lastContact: () => Millis
  /** In a secondary datacenter, resolves when the leader has the changes of the primary datacenter. */
  copyFromPrimary: () => Promise<unknown> | undefined
}

/** Long enough for an election. */
const timeout: Millis = 2_000

/** Returns the implementation of `AclApi.catchUp`. */
export function catchUpWithLeader(options: CatchUpOptions): AclApi['catchUp'] {
  const { clock, deadlines, waitUntilFresh, lastContact, copyFromPrimary } = options
  let failedAt: Millis = Number.NEGATIVE_INFINITY
  const update = async () => {
    // Without the primary datacenter, the leader's own state is still worth waiting for.
    await copyFromPrimary()?.catch(() => {})
    await waitUntilFresh()
    return true
  }
  return sharedRuns(async () => {
    const now = clock.now()
    if (now - lastContact() <= failedAt) return false
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const cancel = deadlines.at(now + timeout, () => resolve(false))
    update().then(resolve, () => resolve(false))
    const isCurrent = await promise
    cancel()
    if (!isCurrent) failedAt = clock.now()
    return isCurrent
  })
}

/** Runs `act`. If access control refuses, catches up, and runs `act` again if that changed any token, policy or role. */
export function retryIfRefused<T>(acl: Pick<AclApi, 'catchUp' | 'revision'>, act: () => T): T | Promise<Awaited<T>> {
  const { revision } = acl
  const retry = async (error: unknown): Promise<Awaited<T>> => {
    const refusal = isRefusal(error) ? error : (error as Error | undefined)?.cause
    if (!isRefusal(refusal) || refusal instanceof NoTokensYet) throw error
    const isCurrent = await acl.catchUp()
    if (acl.revision !== revision) return await act()
    throw isCurrent || refusal instanceof PermissionDenied ? error : new NoTokensYet(unverified)
  }
  try {
    const result = act()
    return result instanceof Promise ? result.catch(retry) : result
  } catch (error) {
    return retry(error)
  }
}

const isRefusal = (error: unknown): boolean => error instanceof AclNotFound || error instanceof PermissionDenied

const unverified = 'No cluster leader: this agent does not know the token, and cannot reach a leader to verify it'
