/**
 * Follows the logs of a project's containers on one host. Polls the list of containers, which finds new and restarted containers and
 * also shows that the host still responds. Uses only Docker's API, so the host's release does not matter.
 */
import { setMaxListeners } from 'node:events'
import { json } from 'node:stream/consumers'
import { type LogEntry, type LogMessage, type LogSource, logLinesMax } from 'registry/container-logs'
import { filterQuery } from 'rollcall-core/engine/filters'
import { hostTimeout } from 'rollcall-core/engine/host-timeout'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerDetails, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { composeIdentity, isRollcallService, projectLabel } from 'rollcall-core/model/labels'
import type { Clock } from '../../engine/clock.ts'
import { LogDecoder } from './log-decoder.ts'

export interface LogSubscription {
  project: string
  /** '' for all services. */
  service: string
  /** The number of past lines of each container. */
  tail: number
  /** The time of the last line that the page has, by the container's short ID. */
  lastTimes: ReadonlyMap<string, string>
  /** Resolves when the connection has taken the message, so a slow browser slows the reading down. */
  send(message: LogMessage): Promise<void>
  /** An empty text removes the subject's warning. */
  warn(subject: string, text: string): void
  signal: AbortSignal
}

interface FollowedContainer {
  source: LogSource
  tail: number
  lastTime: string | undefined
  isReading: boolean
  /** The container's state when the last complete read began. */
  completed?: { status: string; startedAt: string }
}

const pollInterval = 2000
const warningDelay = 5000
/** Each running container takes a channel of the ssh connection. */
const containersMax = 50

export class HostLogs {
  readonly #host: Host
  readonly #subscription: LogSubscription
  readonly #clock: Clock
  /** By ID. Undefined before the first list. */
  #containers: Map<string, FollowedContainer> | undefined

  constructor(host: Host, subscription: LogSubscription, clock: Clock) {
    this.#host = host
    this.#subscription = subscription
    this.#clock = clock
  }

  /** Resolves when the subscription ends. */
  async follow(): Promise<void> {
    const { signal, warn } = this.#subscription
    let requests = new AbortController()
    signal.addEventListener('abort', () => requests.abort())
    while (!signal.aborted) {
      try {
        this.#update(await this.#list(requests), requests.signal)
      } catch (error) {
        const { name } = this.#host
        if (!requests.signal.aborted) warn(name, `Cannot read the logs on ${name} (${messageOf(error)}). Retrying.`)
        for (const id of this.#containers?.keys() ?? []) warn(id, '')
        // The streams of a host that has lost power would never end.
        requests.abort()
        requests = new AbortController()
      }
      await this.#clock.pause(pollInterval, signal).catch(() => {})
    }
  }

  /** The running containers come first, and then the newest. Aborts the requests if the host stays silent. */
  async #list(requests: AbortController): Promise<ContainerSummary[]> {
    const { project, service, warn } = this.#subscription
    const { name } = this.#host
    const timers = new AbortController()
    const after = (delay: number, action: () => void): void =>
      void this.#clock.pause(delay, timers.signal).then(action, () => {})
    after(warningDelay, () => warn(name, `${name} is not responding. Its logs will continue when it responds.`))
    after(hostTimeout(), () => requests.abort())
    const path = `/containers/json?all=1&${filterQuery({ label: [`${projectLabel}=${project}`] })}`
    const all = await this.#get<ContainerSummary[]>(path, requests.signal).finally(() => timers.abort())
    return all
      .filter(({ Labels }) => {
        const identity = composeIdentity(Labels)
        return identity && !isRollcallService(Labels) && (service === '' || identity.service === service)
      })
      .sort((a, b) => Number(b.State === 'running') - Number(a.State === 'running') || b.Created - a.Created)
  }

  #update(summaries: readonly ContainerSummary[], signal: AbortSignal): void {
    const { warn } = this.#subscription
    const { name } = this.#host
    const excess = `Following only ${containersMax} of ${summaries.length} containers on ${name}. Select a service, or run "docker rollcall compose logs".`
    warn(name, summaries.length > containersMax ? excess : '')
    const containers = new Map<string, FollowedContainer>()
    for (const [index, summary] of summaries.entries()) {
      const container = this.#containers?.get(summary.Id) ?? this.#newContainer(summary)
      containers.set(summary.Id, container)
      const mayHaveLines = summary.State === 'running' || summary.Status !== container.completed?.status
      if (index < containersMax && mayHaveLines && !container.isReading) void this.#read(container, summary, signal)
    }
    for (const id of this.#containers?.keys() ?? []) if (!containers.has(id)) warn(id, '')
    this.#containers = containers
  }

  /** A container's own name changes during a rolling update, so the source is named after the labels. */
  #newContainer({ Id, Labels }: ContainerSummary): FollowedContainer {
    const { service, number, isOneOff } = composeIdentity(Labels) ?? {}
    const source = { id: Id.slice(0, 12), name: `${service}-${isOneOff ? 'run' : number}`, host: this.#host.name }
    const tail = this.#containers ? logLinesMax : this.#subscription.tail
    return { source, tail, lastTime: this.#subscription.lastTimes.get(source.id), isReading: false }
  }

  async #read(container: FollowedContainer, summary: ContainerSummary, signal: AbortSignal): Promise<void> {
    const { name, host } = container.source
    container.isReading = true
    try {
      const details = await this.#get<ContainerDetails>(`/containers/${summary.Id}/json`, signal)
      const startedAt = details.State.StartedAt
      if (summary.State === 'running' || startedAt !== container.completed?.startedAt) {
        delete container.completed
        await this.#sendLines(container, details, signal)
      }
      container.completed = { status: summary.Status, startedAt }
    } catch (error) {
      const isRemoved = error instanceof PluginError && [404, 409].includes(error.status)
      const text = `Cannot read the log of ${name} on ${host} (${messageOf(error).replace(`${host}: `, '')}). Retrying.`
      const isExpected = isRemoved || signal.aborted || !this.#containers?.has(summary.Id)
      this.#subscription.warn(summary.Id, isExpected ? '' : text)
    } finally {
      container.isReading = false
    }
  }

  /** Resolves when the container has stopped. */
  async #sendLines(container: FollowedContainer, { Id, Config }: ContainerDetails, signal: AbortSignal): Promise<void> {
    const { source, lastTime, tail } = container
    const range = lastTime ? `tail=${logLinesMax}&since=${nextNanosecond(lastTime)}` : `tail=${tail}`
    const response = await this.#open(`/containers/${Id}/logs?follow=1&stdout=1&stderr=1&timestamps=1&${range}`, signal)
    this.#subscription.warn(Id, '')
    const send = async (entries: LogEntry[]): Promise<void> => {
      for (const [time] of entries) if (time > (container.lastTime ?? '')) container.lastTime = time
      if (entries.length > 0) await this.#subscription.send({ type: 'lines', source, entries })
    }
    const decoder = new LogDecoder(Config.Tty === true)
    for await (const chunk of response) await send(decoder.write(chunk))
    await send(decoder.end())
  }

  async #get<T>(path: string, signal: AbortSignal): Promise<T> {
    return (await json(await this.#open(path, signal))) as T
  }

  #open(path: string, signal: AbortSignal): Promise<AsyncIterable<Buffer>> {
    setMaxListeners(0, signal)
    return this.#host.engine.stream({ method: 'GET', path, signal })
  }
}

/** Docker's `since` includes the given time. */
function nextNanosecond(time: string): string {
  const digits = String(BigInt(time.replace('.', '')) + 1n).padStart(10, '0')
  return `${digits.slice(0, -9)}.${digits.slice(-9)}`
}
