/**
 * Reports this host's containers of multi-host projects, and their failed DNS lookups, to the agent. It sends the report after each change,
 * and repeats it while Docker answers. If the repetitions stop, the cluster shows the containers as unknown.
 */
import { isDeepStrictEqual } from 'node:util'
import type { Client } from 'registry/client'
import { type ReportedContainer, reportLease } from 'registry/container-reports'
import type { Millis } from 'registry/model'
import { oneOffServiceOf, serviceOf } from 'registry/project-words'
import { Reconciler } from 'registry/reconciler'
import { ContainerWatch } from '../../docker/container-watch.ts'
import type { Engine } from '../../docker/engine.ts'
import type { Log } from '../../log.ts'
import type { Lookup } from '../names/container-names.ts'
import { ContainerHistory } from './container-history.ts'
import { FailedLookups } from './failed-lookups.ts'

interface ReporterOptions {
  /** The listed and the deployed projects. Undefined while they are not known. */
  projects: () => readonly string[] | undefined
  engine: Engine
  agent: Pick<Client['agent'], 'containerReport' | 'reportContainers' | 'tellNotices'>
  log: Log
  clock: () => Millis
  wallClock: () => Millis
}

/** The interval between two calls of `tick`. Docker's events within it share one report. */
export const reporterTick: Millis = 500
const repeatInterval: Millis = reportLease / 4
/** The interval between two rounds without an event. `ContainerWatch` asks a quiet Docker less often. */
const refreshInterval: Millis = repeatInterval / 2

const rememberedNamesMax = 1_000

export class ContainerReporter {
  readonly #options: ReporterOptions
  readonly #watch: ContainerWatch
  readonly #history: ContainerHistory
  readonly #failedLookups = new FailedLookups()
  /** The services behind aliases and container names, which Docker forgets when a container is removed. */
  readonly #servicesByName = new Map<string, string>()
  readonly #reconciler: Reconciler
  #projects: readonly string[] = []
  #containers: readonly ReportedContainer[] | undefined
  #sent: { projects: unknown; containers: unknown; notices: unknown; at: Millis } | undefined
  #failure = ''

  constructor(options: ReporterOptions) {
    const { engine, log, clock } = options
    this.#options = options
    this.#history = new ContainerHistory(() => this.#projects)
    const inspect: Engine['inspect'] = async (id) => {
      const container = await engine.inspect(id)
      return container && { ...container, env: [], command: [] }
    }
    const onChange = () => this.#reconciler.wake()
    this.#watch = new ContainerWatch({
      engine: { ...engine, inspect },
      log,
      metrics: { events: 0, streamEnds: 0 },
      clock,
      keepInspected: false,
      onChange,
    })
    this.#reconciler = new Reconciler({
      work: () => this.#report(),
      every: refreshInterval,
      backOffMin: 500,
      backOffMax: 1_000,
      random: { fraction: () => 0 },
      onFailure: (error) => {
        const { message } = error as Error
        if (message !== this.#failure) log('warn', `cannot report the project containers, retrying: ${message}`)
        this.#failure = message
        this.#sent = undefined
      },
    })
  }

  tick(): void {
    const now = this.#options.clock()
    this.#watch.tick(now)
    // The grace period ends without an event.
    if (this.#containers?.some(({ phase }) => phase === 'changing')) this.#reconciler.wake()
    if (`${this.#options.projects() ?? this.#projects}` !== `${this.#projects}`) this.#reconciler.wake()
    this.#reconciler.tick(now)
  }

  noteLookup({ client, name, destination }: Lookup): void {
    const { clock, wallClock } = this.#options
    // A container asks in its first milliseconds, before it is in the report.
    const asker = { project: client.project, name: client.name, service: serviceOf(client) }
    const [target] = destination?.containers ?? []
    const key = `${client.project}/${name}`
    const service = target === undefined ? (this.#servicesByName.get(key) ?? name) : serviceOf(target)
    if (target !== undefined) this.#servicesByName.set(key, service)
    if (this.#servicesByName.size > rememberedNamesMax)
      this.#servicesByName.delete(this.#servicesByName.keys().next().value as string)
    if (oneOffServiceOf(client) !== undefined || !/^[\w.-]+$/.test(service)) return
    if (target !== undefined && this.#history.noteLookup(asker, service, clock())) this.#reconciler.wake()
    const isFound = destination?.outcome !== 'internal' && destination?.containers.some(({ isRunning }) => isRunning)
    if (isFound) this.#failedLookups.forget(client.project, service)
    else this.#failedLookups.record(asker, service, clock(), wallClock())
  }

  async #report(): Promise<void> {
    const { agent, clock } = this.#options
    const projects = this.#options.projects()
    if (projects === undefined) return
    this.#projects = projects
    // A host without projects only withdraws its last report.
    if (projects.length === 0 && isDeepStrictEqual(projects, this.#sent?.projects)) return
    if (projects.length > 0) await this.#watch.refresh()
    if (this.#containers === undefined) {
      const former = await agent.containerReport()
      this.#history.restore(former.containers, clock())
    }
    const now = clock()
    const containers = this.#history.update(this.#watch.containers ?? [], now)
    const notices = this.#failedLookups.notices(containers, now)
    this.#containers = containers
    const sent = this.#sent
    const isDue = sent === undefined || now - sent.at >= repeatInterval
    const isReported = !isDue && isDeepStrictEqual([projects, containers], [sent.projects, sent.containers])
    if (!isReported) await agent.reportContainers({ projects, containers })
    if ((isDue && notices.length > 0) || !isDeepStrictEqual(notices, sent?.notices))
      await agent.tellNotices('network-lookups', notices)
    this.#sent = { projects, containers, notices, at: isReported ? sent.at : now }
    this.#failure = ''
  }
}
