/** Keeps new runs of scheduled jobs off one host. A session owns the key, so a hold ends within a minute if this process dies. */
import { randomUUID } from 'node:crypto'
import type { Millis } from 'registry/model'
import { jobHoldsPrefix } from 'registry/scheduled-jobs'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Cluster } from '../../engine/cluster.ts'

const sessionTtl: Millis = 30_000
const renewalInterval: Millis = 3000

/** No run begins on the host until the work has ended. Another host of a job takes the runs that become due. */
export async function withoutNewRuns<T>(
  { registry }: Pick<Cluster, 'registry'>,
  host: string,
  work: () => Promise<T>,
): Promise<T> {
  const session = await inRegistry(() =>
    registry.session.create({
      Name: `docker rollcall: no new runs on ${host}`,
      TTL: `${sessionTtl}ms`,
      LockDelay: '1ms',
      Behavior: 'delete',
      // The agent that creates the session may be on the host that reboots.
      NodeChecks: [],
    }),
  )
  const timer = setInterval(() => registry.session.renew(session).catch(() => {}), renewalInterval).unref()
  try {
    // Each command has its own key, so two commands never end each other's hold.
    await inRegistry(() => registry.kv.put(`${jobHoldsPrefix}${host}/${randomUUID()}`, '', { acquire: session }))
    return await work()
  } finally {
    clearInterval(timer)
    await registry.session.destroy(session).catch(() => {})
  }
}
