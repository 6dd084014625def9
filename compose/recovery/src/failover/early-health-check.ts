/**
 * Runs the health check of a container that has just started, every second until the check passes or Docker has a verdict. Docker runs its
 * first check only after a whole interval, and the container's settings must stay those of the deployment.
 *
 * A failure has no effect. A pass starts the container's dependents, and reaches DNS and Traefik as an event, which
 * registrator/src/docker/early-passes.ts reads.
 */
import { earlyPassCommand } from 'registry/container-marks'
import type { Millis } from 'registry/model'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import type { FailoverContext } from './failover-context.ts'

const checkInterval: Millis = 1000
/** Docker's default for both the interval and the timeout. */
const dockerDefault: Millis = 30_000
/** Covers Docker's default `start_interval`, and the start of its check. */
const verdictMargin: Millis = 5000
/** Docker's API cannot end a command, so each check that hangs stays in the container. */
const timeoutsMax = 3

export class EarlyHealthCheck {
  /** Whether further calls of `step` have no effect. */
  hasEnded = false
  readonly #context: Pick<FailoverContext, 'engine' | 'clock'>
  readonly #id: string
  /** The check that has begun, and the `StartedAt` of the container at that time. */
  #running: { exec: string; startedAt: string } | undefined
  #begunAt: Millis = -Infinity
  #timeouts = 0
  /** The `StartedAt` of the container when the check passed. */
  #passedIn: string | undefined

  /** @param id of the container */
  constructor(context: Pick<FailoverContext, 'engine' | 'clock'>, id: string) {
    this.#context = context
    this.#id = id
  }

  /** Whether the check has passed since the container's last start, and Docker has no verdict yet. */
  vouchesFor({ State }: ContainerDetails): boolean {
    return State.Health?.Status === 'starting' && State.StartedAt === this.#passedIn
  }

  /** Call several times a second. Never waits for the check. @returns whether the check has just passed */
  async step(): Promise<boolean> {
    const { engine, clock } = this.#context
    if (this.hasEnded || (this.#running === undefined && clock() - this.#begunAt < checkInterval)) return false
    const container = await engine.containers.find(this.#id)
    if (container?.State.Status === 'restarting') return false
    if (!container?.State.Running || container.State.Health?.Status !== 'starting') this.hasEnded = true
    else if (this.#running?.startedAt === container.State.StartedAt) return this.#collect(container, this.#running.exec)
    // A check that cannot start has failed, and Docker's own check reports the reason.
    else await this.#begin(container).catch(() => {})
    return false
  }

  /** Like Docker's own check, an exec has the user, the working directory and the environment of the container. */
  async #begin({ Config, State }: ContainerDetails): Promise<void> {
    const { engine, clock } = this.#context
    const [kind, ...words] = Config.Healthcheck?.Test ?? []
    const shell = Config.Shell?.length ? Config.Shell : ['/bin/sh', '-c']
    this.#running = undefined
    this.#begunAt = clock()
    const exec = await this.#createExec(kind === 'CMD-SHELL' ? [...shell, ...words] : words)
    await engine.call('POST', `/exec/${exec}/start`, { Detach: true })
    this.#running = { exec, startedAt: State.StartedAt }
  }

  async #collect({ Config, State }: ContainerDetails, exec: string): Promise<boolean> {
    const { engine, clock } = this.#context
    const { Interval, StartInterval = 0, Timeout } = Config.Healthcheck ?? {}
    const timeout = millisOf(Timeout)
    const result = await engine.find<{ ExitCode: number | null; Running: boolean }>(`/exec/${exec}/json`)
    const isRunning = result !== undefined && (result.Running || result.ExitCode === null)
    if (isRunning && clock() - this.#begunAt <= timeout) return false
    this.#running = undefined
    if (isRunning) this.hasEnded = ++this.#timeouts >= timeoutsMax
    if (isRunning || result?.ExitCode !== 0) return false
    this.#passedIn = State.StartedAt
    const lifetime = Math.max(millisOf(Interval), StartInterval / 1e6) + timeout + verdictMargin
    await this.#createExec([earlyPassCommand, State.StartedAt, `${Math.ceil(lifetime)}`])
    this.hasEnded = true
    return true
  }

  async #createExec(Cmd: readonly string[]): Promise<string> {
    return (await this.#context.engine.call<{ Id: string }>('POST', `/containers/${this.#id}/exec`, { Cmd })).Id
  }
}

const millisOf = (nanoseconds: number | undefined): Millis => (nanoseconds ? nanoseconds / 1e6 : dockerDefault)
