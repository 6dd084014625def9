/**
 * Detects a stale mount of Docker's socket. An engine creates a new socket when it restarts. A container that mounts the socket
 * itself, and not its folder, keeps the old one, where nothing listens any more. Only a restart of the container mounts the new
 * socket, so the process has to exit and leave the restart to Docker's restart policy.
 */
import type { Millis } from 'registry/model'

/** Delay of the exit: a starting engine may not restart the container, and heartbeats should outlast a restart. */
const gracePeriod: Millis = 30_000

export class StaleSocketTimer {
  #since: Millis | undefined

  /** @param isStale the mounted socket was replaced, and nothing listens there. @returns whether the process should exit */
  tick(now: Millis, isStale: boolean): boolean {
    this.#since = isStale ? (this.#since ?? now) : undefined
    return this.#since !== undefined && now - this.#since >= gracePeriod
  }
}
