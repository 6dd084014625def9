/** Containers that are stopping or have just exited. Docker reports both in events first; inspecting shows them late or never. */
import type { Millis } from 'registry/model'
import type { Container } from './container.ts'

/** Added to a container's stop timeout before we conclude that it ignores the signal. */
const grace: Millis = 2_000
const shutdownTimeout: Millis = 60_000

/**
 * INT and TERM count as a stop besides the container's own stop signal: `docker stop --signal` may send another one, and its event
 * looks like that of `docker kill --signal`. These two end a program by default; other signals mostly mean something else.
 */
const stopSignals: readonly (number | undefined)[] = [2, 15]

/**
 * Containers that got a stop signal and have not exited yet. An entry expires after the stop timeout: a container that ignores the
 * signal must get its services back.
 */
export class StoppingContainers {
  readonly #until = new Map<string, { startedAt: string; until: Millis }>()

  /** @returns whether it is a signal to stop */
  recordSignal({ id, stop, startedAt }: Container, signal: number, now: Millis): boolean {
    if (signal !== stop.signal && !stopSignals.includes(signal)) return false
    this.#until.set(id, { startedAt, until: now + stop.timeout + grace })
    return true
  }

  /** The host is about to stop Docker. If the host keeps running, the containers get their services back. */
  recordShutdown(containers: Iterable<Container>, now: Millis): void {
    for (const { id, startedAt } of containers) this.#until.set(id, { startedAt, until: now + shutdownTimeout })
  }

  /** False after a restart: entries hold for one start of the container. */
  has({ id, startedAt }: Container): boolean {
    return this.#until.get(id)?.startedAt === startedAt
  }

  /** Removes containers that ignored the signal. @returns whether there were any */
  expire(now: Millis): boolean {
    const stayed = [...this.#until].filter(([, { until }]) => now >= until)
    for (const [id] of stayed) this.#until.delete(id)
    return stayed.length > 0
  }
}

/** Containers that have exited. Inspecting would show that only after the engine's clean-up, about 100 ms later. */
export class ExitedContainers {
  readonly #lives = new Map<string, { startedAt: string; exitCode: number }>()

  add({ id, startedAt }: Container, exitCode: number): void {
    this.#lives.set(id, { startedAt, exitCode })
  }

  /** Undefined without an exit event since this start of the container. */
  exitCodeOf({ id, startedAt }: Container): number | undefined {
    const life = this.#lives.get(id)
    return life?.startedAt === startedAt ? life.exitCode : undefined
  }

  /** @param runs whether the engine still reports the container as running; the other entries are removed */
  retain(runs: (id: string) => boolean): void {
    for (const id of [...this.#lives.keys()]) if (!runs(id)) this.#lives.delete(id)
  }
}
