/**
 * The last known state of an engine's containers, and of the swarm services they are tasks of. An event or a difference in the
 * container list only marks a container as dirty; `refresh` inspects the dirty ones, and all of them after a lost event stream.
 * Losing the engine forgets nothing.
 *
 * The list costs the engine more with each container. An engine loses events when there are many, and in the moment of subscribing, so a
 * quiet one is asked less often.
 */

import { isDeepStrictEqual } from 'node:util'
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'
import type { Metrics } from '../metrics.ts'
import type { Container } from './container.ts'
import { ExitedContainers, StoppingContainers } from './container-exits.ts'
import {
  type ContainerSummary,
  type Engine,
  EngineTimeout,
  InspectError,
  type Subscription,
  usualSetUp,
} from './engine.ts'
import { Inspections, type InspectResults } from './inspections.ts'
import { type SwarmService, swarmServiceId } from './swarm.ts'

interface WatchOptions {
  engine: Engine
  log: Log
  metrics: Pick<Metrics, 'events' | 'streamEnds'>
  clock: () => Millis
  /** Keep the whole inspect response of each container, which takes ten times the memory of the rest. */
  keepInspected: boolean
  /** Called when a `refresh` may find something new; undefined: does not subscribe to events. */
  onChange: (() => void) | undefined
  onStreamEnd?: () => void
}

/** Undefined if this engine is no manager of the swarm and cannot inspect its services. */
type Service = SwarmService | undefined | InspectError

/** An engine is quiet after this time without an event. */
const quietAfter: Millis = 10_000
/** Pauses between two requests to a quiet engine. The ping finds a dead connection, which may never report its end. */
const quietPauses = { ping: 8_000, list: 60_000 }

export class ContainerWatch {
  readonly #options: WatchOptions
  readonly #inspections: Inspections
  readonly #stopping = new StoppingContainers()
  readonly #ended = new ExitedContainers()
  /** How each container ended last, as far as the current event stream has told. */
  readonly #ends = new Map<string, 'stopped' | 'alone'>()
  #subscription: Subscription | undefined
  #identity: { id: string; name: string } | undefined
  /** The engine's settings at the last connection. */
  setUp = usualSetUp
  /** The event stream has ended or a connection failed, and the engine has not answered since. A slow engine does not count. */
  isDisconnected = false
  #containers: Map<string, Container> | undefined
  #listed = new Map<string, ContainerSummary>()
  /** Why inspecting a container failed, by its id. */
  readonly #inspectErrors = new Map<string, string>()
  /** Swarm services by id: those that containers of this engine are tasks of. */
  #services = new Map<string, Service>()
  #needsFullScan = true
  #dirty = new Set<string>()
  #listedAt: Millis = 0
  #askedAt: Millis = 0
  /** Time of the last event, connection or late inspection. */
  #activeAt: Millis = 0
  /** An event has arrived, and no list of the quiet engine has shown a change since. */
  #trustsEvents = false

  constructor(options: WatchOptions) {
    this.#options = options
    const inspect = async (id: string) => {
      const container = await options.engine.inspect(id)
      if (container === undefined || options.keepInspected) return container
      const { inspected: _, ...rest } = container
      return rest
    }
    this.#inspections = new Inspections(inspect, () => this.#noteActivity())
  }

  /** The event stream is open and has been silent for a while, and nothing is left to inspect. */
  get isQuiet(): boolean {
    const isCurrent = this.#subscription !== undefined && !this.#needsFullScan && this.#dirty.size === 0
    return isCurrent && this.#options.clock() - this.#activeAt >= quietAfter
  }

  /** Undefined until the first `refresh`. */
  get identity(): { id: string; name: string } | undefined {
    return this.#identity
  }

  /** Undefined until the first `refresh`. */
  get containers(): Container[] | undefined {
    if (this.#containers === undefined) return undefined
    return [...this.#containers.values()].map((container) => {
      const exitCode = this.#ended.exitCodeOf(container)
      const end = this.#ends.get(container.id)
      const state =
        exitCode === undefined || !container.state.running
          ? container.state
          : { running: false, paused: false, exitCode }
      if (!state.running) return { ...container, state: { ...state, ...(end && { end }) } }
      return this.#stopping.has(container) ? { ...container, state: { ...container.state, stopping: true } } : container
    })
  }

  /** Swarm services by id, without those that could not be inspected. */
  get services(): Map<string, SwarmService> {
    const known = (service: SwarmService | InspectError | undefined) =>
      service !== undefined && !(service instanceof InspectError)
    return new Map([...this.#services].filter((entry): entry is [string, SwarmService] => known(entry[1])))
  }

  /** Ids of containers and services that exist and were never inspected successfully. */
  get unknown(): string[] {
    const containers = [...this.#listed.keys()].filter((id) => this.#containers?.has(id) !== true)
    return [
      ...containers,
      ...[...this.#services].flatMap(([id, service]) => (service instanceof InspectError ? [id] : [])),
    ]
  }

  /** Log messages about containers and services that could not be inspected. */
  get warnings(): string[] {
    const services = [...this.#services.values()]
    const stays = 'so its services are left unchanged'
    return [
      ...[...this.#inspectErrors].map(([id, message]) => {
        const { name = id } = this.#listed.get(id) ?? {}
        return `container ${name}: cannot inspect the container, ${stays}; try docker inspect ${name}: ${message}`
      }),
      ...[...this.#services].flatMap(([id, service]) =>
        service instanceof InspectError
          ? [`swarm service ${id}: cannot inspect the service, ${stays}: ${service.message}`]
          : [],
      ),
      ...(services.includes(undefined)
        ? [
            'this Docker daemon is not a swarm manager, so the ports that the swarm publishes are unknown; also run a registrator on a manager',
          ]
        : []),
    ]
  }

  /** Treats all containers as stopping. */
  expectShutdown(): void {
    this.#stopping.recordShutdown(this.#containers?.values() ?? [], this.#options.clock())
    this.#noteActivity()
  }

  /** The next `refresh` inspects everything. */
  requestFullScan(): void {
    this.#needsFullScan = true
  }

  tick(now: Millis): void {
    this.#inspections.tick(now)
    if (this.#stopping.expire(now)) this.#options.onChange?.()
  }

  close(): void {
    this.#subscription?.close()
    this.#subscription = undefined
  }

  /** @throws Error when the engine does not answer; the next call subscribes and inspects everything again */
  async refresh(): Promise<void> {
    const now = this.#options.clock()
    // An engine that never sent an event may be unable to, like Podman without a log of events.
    const isKnown = this.isQuiet && this.#trustsEvents && now - this.#listedAt < quietPauses.list
    if (isKnown && now - this.#askedAt < quietPauses.ping) return
    this.#askedAt = now
    try {
      if (isKnown) return await this.#options.engine.ping()
      this.#listedAt = now
      // Subscribe before listing, so that no change is missed in between.
      if (this.#subscription === undefined) await this.#connect()
      const all = this.#needsFullScan || this.#containers === undefined
      const dirty = this.#dirty
      this.#dirty = new Set()
      this.#needsFullScan = false
      const before = this.#listed
      await this.#refreshContainers(dirty, all)
      // The stream may be dead although the engine answers, for example behind a proxy.
      if (this.isQuiet && !isDeepStrictEqual(before, this.#listed)) this.#trustsEvents = false
      await this.#refreshSwarmServices((id) => all || dirty.has(id))
      this.isDisconnected = this.#subscription === undefined && this.#options.onChange !== undefined
    } catch (error) {
      const hasAnswered = 'statusCode' in (error as Error)
      this.isDisconnected ||= !hasAnswered && !(error instanceof EngineTimeout)
      this.#needsFullScan = true
      this.close()
      throw error
    }
  }

  #noteActivity(): void {
    this.#activeAt = this.#options.clock()
    this.#options.onChange?.()
  }

  async #connect(): Promise<void> {
    const { engine, log, clock, onChange } = this.#options
    if (onChange !== undefined) await this.#subscribe()
    this.#activeAt = clock()
    this.#needsFullScan = true
    const identity = await engine.identity()
    if (this.#identity?.id !== identity.id) log('info', `watching Docker daemon ${identity.id} on ${identity.name}`)
    else log('info', 'reconnected to Docker')
    this.setUp = await engine.setUp()
    this.#identity = identity
  }

  async #subscribe(): Promise<void> {
    const { engine, log, metrics, clock } = this.#options
    this.#ends.clear()
    this.#subscription = await engine.subscribe(
      (id, signal, exitCode, isStop) => {
        metrics.events++
        this.#trustsEvents = true
        const known = this.#containers?.get(id)
        if (known === undefined || this.#dirty.has(id) || this.#inspections.isPending(id)) this.#dirty.add(id)
        // After a signal or an exit the engine delays its inspect response until the container has ended or is cleaned up.
        else if (signal === undefined && exitCode === undefined) this.#dirty.add(id)
        if (known !== undefined && signal !== undefined) this.#stopping.recordSignal(known, signal, clock())
        if (known !== undefined && exitCode !== undefined) this.#ended.add(known, exitCode)
        if (isStop === true) this.#ends.set(id, 'stopped')
        else if (exitCode !== undefined) this.#ends.set(id, known && this.#stopping.has(known) ? 'stopped' : 'alone')
        this.#noteActivity()
      },
      (reason) => {
        metrics.streamEnds++
        log('warn', `lost the connection to Docker: ${reason.message}`)
        this.#subscription = undefined
        this.isDisconnected = true
        this.#options.onStreamEnd?.()
        this.#noteActivity()
      },
    )
  }

  /** @param dirty ids that events named. @param all inspect every container */
  async #refreshContainers(dirty: ReadonlySet<string>, all: boolean): Promise<void> {
    // Containers named by events are inspected at once, in parallel with the list request.
    const early = all ? [] : [...dirty].filter((id) => this.#listed.has(id) || isContainerId(id))
    const [answers, listed] = await this.#inspectBesideList(early, this.#options.engine.list())
    const known = this.#containers ?? new Map<string, Container>()
    const isWanted = (id: string) =>
      // Engines drop events when the subscriber reads slowly, so a changed fingerprint counts as well.
      all || !known.has(id) || listed.get(id)?.fingerprint !== this.#listed.get(id)?.fingerprint
    const late = [...listed.keys()].filter((id) => isWanted(id) && !early.includes(id))
    const { containers, failures } = await this.#inspect(late)
    for (const [id, container] of containers) answers.containers.set(id, container)
    for (const [id, failure] of failures) answers.failures.set(id, failure)
    const wanted = [...early, ...late]
    const isAsked = (id: string) => answers.containers.has(id) || this.#inspections.isPending(id)
    for (const id of wanted) if (!isAsked(id)) this.#dirty.add(id)
    for (const error of answers.failures.values()) if (!(error instanceof InspectError)) throw error
    // A container may have been removed after it was listed.
    for (const [id, container] of answers.containers) if (container === undefined) listed.delete(id)
    for (const id of this.#inspectErrors.keys())
      if (answers.containers.has(id) || !listed.has(id)) this.#inspectErrors.delete(id)
    for (const [id, { message }] of answers.failures) if (listed.has(id)) this.#inspectErrors.set(id, message)
    for (const id of this.#inspectErrors.keys()) this.#dirty.add(id)
    this.#listed = listed
    const now = new Map([...known, ...answers.containers])
    this.#containers = new Map(
      [...listed.keys()].flatMap((id) => {
        const container = now.get(id)
        return container === undefined ? [] : [[id, container] as const]
      }),
    )
    this.#ended.retain((id) => this.#containers?.get(id)?.state.running === true)
    for (const id of this.#ends.keys()) if (!listed.has(id) && !this.#dirty.has(id)) this.#ends.delete(id)
  }

  #inspect(ids: readonly string[]): Promise<InspectResults> {
    // The pending inspection may have begun before the latest event: inspect again.
    for (const id of ids) if (this.#inspections.isPending(id)) this.#dirty.add(id)
    return this.#inspections.inspectAll(ids)
  }

  /** Waits for both, even if one fails. The list also proves that the engine answers: a dead connection may never report its end. */
  async #inspectBesideList<T>(ids: readonly string[], list: Promise<T>): Promise<[InspectResults, T]> {
    const [answers, listed] = await Promise.allSettled([this.#inspect(ids), list])
    if (answers.status === 'rejected') throw answers.reason
    if (listed.status === 'rejected') throw listed.reason
    return [answers.value, listed.value]
  }

  /** The services that running containers are tasks of. */
  async #refreshSwarmServices(changed: (id: string) => boolean): Promise<void> {
    const running = [...(this.#containers ?? new Map<string, Container>()).values()].filter(
      ({ state }) => state.running,
    )
    const services = new Map<string, Service>()
    for (const id of new Set(running.flatMap((container) => swarmServiceId(container) ?? []))) {
      const known = this.#services.get(id)
      const isCurrent = this.#services.has(id) && !(known instanceof InspectError) && !changed(id)
      services.set(id, isCurrent ? known : await this.#fetchSwarmService(id, known))
    }
    this.#services = services
  }

  /** @param known the last state, which is used as long as the swarm has no leader */
  async #fetchSwarmService(id: string, known: Service): Promise<Service> {
    try {
      const service = await this.#options.engine.service(id)
      if (service !== 'gone') return service
      return known instanceof InspectError || known === undefined ? { id, name: '', labels: {}, published: [] } : known
    } catch (error) {
      if (!(error instanceof InspectError)) throw error
      this.#dirty.add(id)
      return known ?? error
    }
  }
}

/** Events also name swarm services, whose ids are shorter. */
function isContainerId(id: string): boolean {
  return /^[0-9a-f]{64}$/.test(id)
}
