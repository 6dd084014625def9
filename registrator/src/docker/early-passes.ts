/**
 * The health checks that a takeover has seen pass before Docker has run them. Docker's API cannot hasten a check or accept a result, so the
 * recovery process announces each pass as an event. A pass replaces only the status `starting`, only in the same run of the container, and
 * only until Docker's own check is overdue. After a lost event, the container waits for Docker.
 */
import { earlyPassCommand } from 'registry/container-marks'

/** For the filter of a subscription. Docker matches the beginning of an action if the filter also has `health_status`. */
export const earlyPassEvent = `exec_create: ${earlyPassCommand}`

const timerMax = 2 ** 31 - 1

export class EarlyPasses {
  /** By the ID of the container. */
  readonly #passes = new Map<string, { startedAt: string; expiry: NodeJS.Timeout }>()

  /** Call with each event of a container. @param onExpiry called when the container must be inspected again */
  note(id: string, action: string, onExpiry: () => void): void {
    if (!action.startsWith(`${earlyPassEvent} `)) return
    const [startedAt = '', lifetime] = action.slice(earlyPassEvent.length + 1).split(' ')
    const expire = (): void => {
      this.#passes.delete(id)
      onExpiry()
    }
    clearTimeout(this.#passes.get(id)?.expiry)
    this.#passes.set(id, { startedAt, expiry: setTimeout(expire, Math.min(Number(lifetime) || 0, timerMax)).unref() })
  }

  /** The `StartedAt` of the run in which the container has passed its check. */
  runOf(id: string): string | undefined {
    return this.#passes.get(id)?.startedAt
  }

  /** @param status of the container's health, as Docker reports it */
  statusOf<T extends string | undefined>(id: string, startedAt: string, status: T): T | 'healthy' {
    return status === 'starting' && this.runOf(id) === startedAt ? 'healthy' : status
  }
}
