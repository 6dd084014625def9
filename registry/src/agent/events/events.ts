/**
 * User events of this datacenter: sends them through the LAN pool, and stores the latest whose filters match this node. Filters
 * are regular expressions for the name of the node, its services and their tags; each agent evaluates them for itself.
 */
import { BadRequest, Refused, Stopped } from '../../errors.ts'
import { BadPattern, compilePattern, effortMax, type Pattern, PatternTooCostly } from '../../formats/pattern.ts'
import type { Gossip } from '../../gossip/gossip.ts'
import type { Io } from '../../io/io.ts'
import type { Millis, NodeName, UserEvent } from '../../model.ts'
import type { EventsApi, LocalService, UserEventDraft } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { eventSizeError } from './event-size.ts'

/** The most events in the list, as in Consul. */
const listedMax = 256
/** The event that `consul exec` sends. It is not listed. */
const remoteExecution = '_rexec'

interface EventsOptions {
  io: Io
  deadlines: Deadlines
  node: NodeName
  services(): LocalService[]
  /** Sends the event by gossip, which also delivers it to `receive` of this agent. */
  gossip(fire: (gossip: Gossip, now: Millis) => UserEvent): UserEvent
}

export class Events implements EventsApi {
  readonly #options: EventsOptions
  #list: readonly UserEvent[] = []
  readonly #waiters = new Set<() => void>()
  #execute: (event: UserEvent) => void = () => {}
  #stopped = false

  constructor(options: EventsOptions) {
    this.#options = options
  }

  get list(): readonly UserEvent[] {
    return this.#list
  }

  fire(draft: UserEventDraft): UserEvent {
    if (this.#stopped) throw new Stopped()
    filtersOf(draft)
    const { io, gossip } = this.#options
    const event = { ...draft, id: io.random.uuid() }
    return gossip((pool, now) => {
      const reason = eventSizeError({ ...event, ltime: pool.eventClock })
      if (reason !== undefined) {
        throw new Refused(`1 error occurred:\n\t* error broadcasting event to segment "": ${reason}\n\n`)
      }
      return pool.fire(event, now)
    })
  }

  waitForEvent(wait: Millis, signal?: AbortSignal): Promise<void> {
    if (this.#stopped) return Promise.reject(new Stopped())
    const { deadlines, io } = this.#options
    const subscribe = (onEvent: () => void) => {
      this.#waiters.add(onEvent)
      return () => this.#waiters.delete(onEvent)
    }
    return deadlines.untilEvent(io.clock.now() + wait, subscribe, signal)
  }

  /** Sets the handler for events of `consul exec` for this node; until then they are ignored. */
  onExecution(execute: (event: UserEvent) => void): void {
    this.#execute = execute
  }

  /** Called by gossip once for each event. */
  receive(event: UserEvent): void {
    if (!this.#matches(event)) return
    if (event.name === remoteExecution) {
      this.#execute(event)
      return
    }
    this.#options.io.log('debug', 'agent', 'new event', { event_name: event.name, event_id: event.id })
    this.#list = [...this.#list.slice(1 - listedMax), event]
    for (const wake of [...this.#waiters]) wake()
  }

  /** Ends all waits. */
  stop(): void {
    this.#stopped = true
    for (const wake of [...this.#waiters]) wake()
  }

  #matches(event: UserEvent): boolean {
    const { io, node, services } = this.#options
    // One limit for all services: the sender does not know how many are registered here.
    const effort = { left: effortMax }
    try {
      const filters = filtersOf(event)
      if (filters.node?.matches(node, effort) === false) return false
      const { service, tag } = filters
      if (service === undefined) return true
      return services().some(({ definition: { id, name, tags } }) => {
        // Consul compares only ids, though its documentation says names. They are mostly the same.
        if (!service.matches(id, effort) && !service.matches(name, effort)) return false
        return tag === undefined || tags.some((each) => tag.matches(each, effort))
      })
    } catch (error) {
      if (!(error instanceof Refused) && !(error instanceof PatternTooCostly)) throw error
      const fields = { event_name: event.name, event_id: event.id }
      io.log('warn', 'agent', `ignoring an event whose filters cannot be evaluated: ${error.message}`, fields)
      return false
    }
  }
}

interface Filters {
  node: Pattern | undefined
  service: Pattern | undefined
  tag: Pattern | undefined
}

/** @throws Refused in Consul's words */
function filtersOf({ name, nodeFilter, serviceFilter, tagFilter }: UserEventDraft): Filters {
  if (name === '') throw new BadRequest('User event missing name')
  if (tagFilter !== '' && serviceFilter === '') throw new Refused('Cannot provide tag filter without service filter')
  return {
    node: filterOf('node', nodeFilter),
    service: filterOf('service', serviceFilter),
    tag: filterOf('tag', tagFilter),
  }
}

function filterOf(kind: string, text: string): Pattern | undefined {
  if (text === '') return undefined
  try {
    return compilePattern(text)
  } catch (error) {
    if (!(error instanceof BadPattern)) throw error
    throw new Refused(`Invalid ${kind} filter: ${error.message}`, { cause: error })
  }
}
