/**
 * The signals of an agent's process: SIGINT and SIGTERM end it, SIGHUP reloads the configuration, SIGUSR1 prints the metrics.
 */
import inspector from 'node:inspector'
import type { Agent } from '../agent/agent.ts'
import type { Telemetry } from '../agent/metrics/telemetry.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { Refused } from '../errors.ts'
import type { Log } from '../io/io.ts'
import type { Millis } from '../model.ts'
import type { ConfigReload } from './config-reload.ts'
import { telemetryDump } from './telemetry-sinks.ts'
import { withTimeout } from './with-timeout.ts'

/**
 * How long a stop may take before the process ends all the same: everything acknowledged is on disk already. A leader without
 * others that take over in time needs the most. Docker and most supervisors kill after 10 s.
 */
const stopTimeout: Millis = 5_000
const leaveTimeout: Millis = 1_500
/** The least time that is left for closing, however long the leave took. */
const closeTimeout: Millis = 500

/** Listens from the very start: the first process of a container gets no signal that it does not handle. */
export class AgentSignals {
  readonly #config: AgentConfig
  readonly #log: Log
  #agent: Agent | undefined
  #telemetry: Telemetry | undefined
  #resolve = (_code: number) => {}
  #stoppingSince: Millis | undefined

  constructor(config: AgentConfig, log: Log, reload: ConfigReload) {
    this.#config = config
    this.#log = log
    process.on('SIGINT', () => this.#stop('SIGINT'))
    process.on('SIGTERM', () => this.#stop('SIGTERM'))
    // By default SIGUSR2 would end the process.
    process.on('SIGUSR2', () => log('info', 'agent', 'Caught signal: SIGUSR2; ignoring it'))
    // A SIGUSR1 that came before `main.ts` listened has opened the debugger, or is about to.
    setImmediate(() => {
      const isWanted = /--inspect/.test([...process.execArgv, process.env.NODE_OPTIONS].join(' '))
      if (inspector.url() !== undefined && !isWanted) inspector.close()
    })
    process.on('SIGUSR1', () => {
      const { finished = [], latest } = this.#telemetry ?? {}
      const intervals = finished.length === 0 && latest !== undefined ? [latest] : finished
      process.stderr.write(
        intervals
          .flatMap(telemetryDump)
          .map((line) => `${line}\n`)
          .join(''),
      )
    })
    process.on('SIGHUP', () => {
      log('info', 'agent', 'Caught signal: hangup')
      reload.run().catch((error: Error) => {
        // ConfigReload has logged a refusal.
        if (!(error instanceof Refused)) log('error', 'agent', `Failed to reload configs: ${error.message}`)
      })
    })
  }

  /** Whether SIGINT or SIGTERM came. */
  get isStopping(): boolean {
    return this.#stoppingSince !== undefined
  }

  /** How long closing may take now. */
  get remainingTime(): Millis {
    const elapsed = this.#stoppingSince === undefined ? 0 : performance.now() - this.#stoppingSince
    return Math.max(closeTimeout, stopTimeout - elapsed)
  }

  /** From now on SIGINT and SIGTERM stop this agent. Resolves to the exit code, after the agent has left if it should. */
  listen(agent: Agent, telemetry: Telemetry): Promise<number> {
    this.#agent = agent
    this.#telemetry = telemetry
    return new Promise((resolve) => {
      this.#resolve = resolve
    })
  }

  #stop(name: 'SIGINT' | 'SIGTERM'): void {
    // A second signal ends the process at once; so does the first one before the agent runs.
    if (this.#stoppingSince !== undefined) process.exit(1)
    if (this.#agent === undefined) process.exit(0)
    this.#stoppingSince = performance.now()
    this.#log('info', 'agent', `Caught signal: ${name === 'SIGINT' ? 'interrupt' : 'terminated'}`)
    const { skipLeaveOnInterrupt, leaveOnTerminate } = this.#config
    const shouldLeave = name === 'SIGINT' ? !skipLeaveOnInterrupt : leaveOnTerminate
    void this.#end(this.#agent, shouldLeave)
  }

  async #end(agent: Agent, shouldLeave: boolean): Promise<void> {
    await agent.containers.awaitRegistrator()
    this.#stoppingSince = performance.now()
    if (shouldLeave) {
      this.#log('info', 'agent', 'Gracefully shutting down agent...')
      const onTimeout = () =>
        this.#log(
          'warn',
          'agent',
          'timed out leaving the cluster; the other agents will detect that this agent has stopped',
        )
      const left = agent.leave().catch(() => undefined)
      await withTimeout(leaveTimeout + this.#config.leaveDrain, left, onTimeout)
    }
    this.#resolve(0)
  }
}
