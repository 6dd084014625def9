/**
 * Hides the pauses of backups and mirrors from `docker exec`. Docker does not know of such a pause, so it accepts the start, and runc refuses
 * it. Docker then reports the refusal like the output of a command that has failed, and never starts that exec instance again.
 *
 * The proxy therefore creates a successor, which answers to the client's ID. No command runs twice, because only an instance without a process
 * gets a successor. No input is lost, because the client gets its response, and the engine the input, only when the process exists.
 */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { Millis } from 'registry/model'
import type { Host } from 'rollcall-core/engine/hosts'
import { longestPause } from 'rollcall-core/model/backups/backup-policy'
import type { Resources } from '../resources/resources.ts'

/** The engine's response to one request to start an exec instance. */
interface StartReply {
  /** Whether the response may mean that runc refused the exec because the container was frozen. */
  mayBeRefusal: boolean
  /** What follows the headers. */
  output: Readable
}

interface Creation {
  /** With the API version. */
  path: string
  body: unknown
}

/** The response to `GET /exec/ID/json`. */
interface ExecDetails {
  Pid: number
  ExitCode: number | null
}

const refusalPattern = /OCI runtime exec failed: .*paused container/
const pollIntervalMin: Millis = 10
const pollIntervalMax: Millis = 100
const retryIntervalMin: Millis = 100
const retryIntervalMax: Millis = 1000
/** Longer than the default limit of a pause. */
const noticeDelay: Millis = 15_000
/** A pause that is ended by its guard exceeds its limit. */
const waitMax: Millis = longestPause + 5000

export class ExecInstances {
  readonly #resources: Pick<Resources, 'clock' | 'log'>
  /** The instances that have not been started, by ID. */
  readonly #creations = new Map<string, Creation>()
  /** The ID of the newest successor, by the client's ID. */
  readonly #successors = new Map<string, string>()

  constructor(resources: Pick<Resources, 'clock' | 'log'>) {
    this.#resources = resources
  }

  async create({ engine }: Host, creation: Creation): Promise<{ Id: string }> {
    const created = await engine.call<{ Id: string }>('POST', creation.path, creation.body)
    this.#creations.set(created.Id, creation)
    return created
  }

  /** @param path of a client's request for an exec instance @returns the path for the engine */
  currentPath(path: string): string {
    const id = idIn(path)
    return path.replace(`/exec/${id}/`, `/exec/${this.#successors.get(id) ?? id}/`)
  }

  /**
   * @param path of the client's request
   * @param signal is aborted when the client hangs up
   * @param send sends that request with another path, and without standard input. The signal must close the connection
   * @returns the first reply that the client should see, with its output unread
   */
  async start<T extends StartReply>(
    host: Host,
    path: string,
    signal: AbortSignal,
    send: (path: string) => Promise<T>,
  ): Promise<T> {
    const { clock, log } = this.#resources
    const id = idIn(path)
    const creation = this.#creations.get(id)
    this.#creations.delete(id)
    const startedAt = clock.now()
    let hasNotified = false
    for (let interval = retryIntervalMin; ; interval = Math.min(2 * interval, retryIntervalMax)) {
      const reply = await send(this.currentPath(path))
      const waited = clock.now() - startedAt
      if (creation === undefined || !reply.mayBeRefusal || waited > waitMax) return reply
      if (!(await this.#hasFailedToStart(host, this.#successors.get(id) ?? id, reply.output, signal))) return reply
      const message = await buffer(reply.output)
      if (!refusalPattern.test(`${message}`)) return { ...reply, output: Readable.from([message]) }
      if (waited > noticeDelay && !hasNotified) {
        log(`Waiting for ${host.name}, which has paused the container to copy its data`)
        hasNotified = true
      }
      await clock.pause(interval, signal)
      // This fails if a user has paused or stopped the container meanwhile.
      const successor = await host.engine.call<{ Id: string }>('POST', creation.path, creation.body)
      this.#successors.set(id, successor.Id)
    }
  }

  /** Waits until the process exists or the engine has given up. A command may print nothing until it has read its input. */
  async #hasFailedToStart({ engine }: Host, id: string, output: Readable, signal: AbortSignal): Promise<boolean> {
    for (let interval = pollIntervalMin; ; interval = Math.min(2 * interval, pollIntervalMax)) {
      const hasReplied = output.readableLength > 0 || !output.readable
      const details = await engine.call<ExecDetails>('GET', `/exec/${id}/json`).catch(() => undefined)
      if (details?.Pid !== 0) return false
      if (details.ExitCode !== null) return true
      if (hasReplied) return false
      await this.#resources.clock.pause(interval, signal)
    }
  }
}

const idIn = (path: string): string => /\/exec\/([^/]+)\//.exec(path)?.[1] ?? ''
