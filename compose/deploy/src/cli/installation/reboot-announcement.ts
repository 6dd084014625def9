/** Tells the agents and the owners of units that a reboot is planned. A reboot does not depend on the announcement, so no method fails. */
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import { type PlannedWork, plannedWorkKey, plannedWorkText } from 'registry/planned-work'
import type { Resources } from '../../resources/resources.ts'
import type { Laptop } from './laptop.ts'

/** Outlasts a reboot of the host through which this machine is connected. The session ends up to twice as late. */
const sessionTtl: Millis = 300_000
const renewalInterval: Millis = 30_000

export class RebootAnnouncement {
  readonly #laptop: Laptop
  readonly #work: Omit<PlannedWork, 'currentHost'>
  #session: string | undefined

  constructor(laptop: Laptop, work: Omit<PlannedWork, 'currentHost'>) {
    this.#laptop = laptop
    this.#work = work
  }

  /** Like `Laptop.withCluster`, and keeps the announcement alive meanwhile. */
  withCluster<T>(currentHost: string, work: (cluster: Resources) => Promise<T>): Promise<T> {
    return this.#laptop.withCluster(async (cluster) => {
      const renew = (): Promise<void> => this.#renew(cluster.registry, currentHost).catch(() => {})
      await renew()
      const timer = setInterval(renew, renewalInterval).unref()
      return work(cluster).finally(() => clearInterval(timer))
    })
  }

  async end(): Promise<void> {
    const session = this.#session
    if (session) await this.#laptop.withCluster(({ registry }) => registry.session.destroy(session)).catch(() => {})
  }

  async #renew({ session, kv }: Client, currentHost: string): Promise<void> {
    if (this.#session === undefined || !(await session.renew(this.#session)))
      this.#session = await session.create({
        Name: 'docker rollcall host reboot',
        TTL: `${sessionTtl}ms`,
        LockDelay: '1ms',
        Behavior: 'delete',
        NodeChecks: [],
      })
    await kv.put(plannedWorkKey, plannedWorkText({ ...this.#work, currentHost }), { acquire: this.#session })
  }
}
