/**
 * Runs the `watches` of the configuration: each follows its target and passes every new state to its handler, one at a time.
 * A reload keeps watches that have not changed, so that no handler gets a state twice.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { type WatchResult, watch } from '../client/watch.ts'
import { watchTarget } from '../client/watch-target.ts'
import type { WatchDefinition, WatchHandler } from '../config/watch-definitions.ts'
import type { Log, Probe } from '../io/io.ts'
import type { ProcessRunner } from '../io/node-process-runner.ts'
import type { ClientFactory } from './in-process-clients.ts'

interface ConfiguredWatchesOptions {
  inside: ClientFactory
  programs: ProcessRunner
  /** Sends the requests of HTTP handlers. */
  probe: Probe
  log: Log
}

const outputMax = 4096

export class ConfiguredWatches {
  readonly #options: ConfiguredWatchesOptions
  /** The running watches by definition. A watch that is defined twice runs twice. */
  readonly #running = new Map<string, AbortController>()

  constructor(options: ConfiguredWatchesOptions) {
    this.#options = options
  }

  /** Starts new watches, stops removed ones and keeps the others. */
  set(definitions: readonly WatchDefinition[]): void {
    const wanted = new Map<string, WatchDefinition>()
    for (const definition of definitions) {
      let name = JSON.stringify(definition)
      while (wanted.has(name)) name += ' again'
      wanted.set(name, definition)
    }
    for (const [name, ending] of this.#running) {
      if (wanted.has(name)) continue
      ending.abort()
      this.#running.delete(name)
    }
    for (const [name, definition] of wanted) {
      if (this.#running.has(name)) continue
      const ending = new AbortController()
      this.#running.set(name, ending)
      void this.#follow(definition, ending.signal)
    }
  }

  async #follow(
    { parameters, datacenter, token, stale, handler }: WatchDefinition,
    signal: AbortSignal,
  ): Promise<void> {
    const { inside, log } = this.#options
    const target = watchTarget(parameters)
    const client = inside({
      ...(datacenter === '' ? {} : { datacenter }),
      ...(token === '' ? {} : { token }),
      ...(stale ? { stale } : {}),
    })
    const states = watch(client, target, {
      signal,
      pause: (wait) => pause(wait, undefined, { signal, ref: false }),
      onError: ({ message }, wait) => {
        log('warn', 'agent', `Watch errored: ${message}`, { type: target.type, retry: `${wait / 1000}s` })
      },
    })
    for await (const seen of states) await this.#report(handler, seen, signal)
  }

  async #report(handler: WatchHandler, { index, value }: WatchResult, signal: AbortSignal): Promise<void> {
    const { programs, probe, log } = this.#options
    const state = JSON.stringify(value)
    if (handler.kind === 'http') {
      const { url, method, timeout, tlsSkipVerify } = handler
      const headers = { 'content-type': ['application/json'], 'x-consul-index': [index], ...handler.headers }
      const request = { url, method, headers, body: state, timeout, tlsSkipVerify, outputMax }
      const { status, output } = await probe({ kind: 'http', ...request })
      if (status === 'passing') log('trace', 'agent', 'http watch handler output', { watch: url, output })
      else log('error', 'agent', 'http watch handler failed', { watch: url, output })
      return
    }
    const { args } = handler
    const environment = { CONSUL_INDEX: index }
    const ended = await programs.exec({ args, input: `${state}\n`, environment, outputMax, signal })
    if (signal.aborted) return
    const failure = 'reason' in ended ? ended.reason : ended.code === 0 ? undefined : `exit status ${ended.code}`
    if (failure !== undefined) {
      log('error', 'agent', 'Failed to run watch handler', { watch_handler: args.join(' '), error: failure })
    }
    if ('output' in ended) {
      log('debug', 'agent', 'watch handler output', { watch_handler: args.join(' '), output: ended.output })
    }
  }
}
