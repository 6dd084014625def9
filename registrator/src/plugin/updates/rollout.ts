/**
 * The rolling updates of one `docker rollcall compose up`. Compose first recreates all changed containers, and then starts them in the
 * order of their dependencies. The rollout keeps the previous containers running through the first step, and replaces each container when
 * Compose starts its successor. Only this run of Compose sees the previous containers as removed.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { splitPhase } from 'registry/replacements'
import type { ContainerSummary } from '../engines/docker-shapes.ts'
import type { Host } from '../engines/hosts.ts'
import { composeIdentity } from '../engines/labels.ts'
import { messageOf, PluginError } from '../errors.ts'
import type { ComposeProject } from '../placement/compose-project.ts'
import type { Deployment } from '../projects/deployment.ts'
import type { Resources } from '../projects/resources.ts'
import { faultOf, faultReport, inspect } from './container-state.ts'
import { mayRollBack, type UpdatePolicy } from './policy.ts'
import { type ContainerOnHost, discard, type Replacement, startFirst, stopFirst } from './replacement.ts'

export interface RolloutSettings {
  project: ComposeProject
  policies: Record<string, UpdatePolicy>
  /** Compose's `--wait-timeout`. */
  timeout: Millis | undefined
}

interface Update extends Pick<Replacement, 'name' | 'predecessor' | 'successor'> {
  service: string
  /** Set when Compose starts the successor. */
  result?: Promise<void>
}

export class Rollout {
  readonly #resources: Resources
  readonly #deployment: Deployment
  readonly #settings: RolloutSettings
  readonly #updates: Update[] = []
  /** The containers that Compose takes for stopped, by ID. */
  readonly #postponedStops = new Map<string, { host: Host; query: string }>()
  /** The latest batch of each service. */
  readonly #batches = new Map<string, Promise<void>[]>()
  /** The containers that Compose has started in the ordinary way. */
  readonly #started: ContainerOnHost[] = []
  readonly #failures: string[] = []
  readonly #cancellation = new AbortController()

  constructor(resources: Resources, deployment: Deployment, settings: RolloutSettings) {
    this.#resources = resources
    this.#deployment = deployment
    this.#settings = settings
  }

  /** Undefined if Compose replaces this container in its own way. */
  policyFor(service: string, predecessor: ContainerSummary | undefined): UpdatePolicy | undefined {
    const policy = predecessor?.State === 'running' ? this.#settings.policies[service] : undefined
    if (policy?.reason && this.#settings.project.services[service]?.deploy?.update_config?.order === 'start-first')
      this.#deployment.warn(`${service} stops before its replacement starts, because it ${policy.reason}.`)
    return policy?.order === 'recreate' ? undefined : policy
  }

  add(update: Update): void {
    this.#updates.push(update)
  }

  /** Shows Compose what it expects: no predecessors, and successors under their final names. */
  present<T extends { Id: string; Names: string[] }>(containers: readonly T[]): T[] {
    return containers
      .filter(({ Id }) => !this.#updates.some(({ predecessor }) => predecessor.id === Id))
      .map((each) => ({ ...each, Names: each.Names.map((name) => `/${splitPhase(name).name}`) }))
  }

  /**
   * Returns true if the request must not reach the host. Some releases of Compose stop all dependents of a recreated service, even
   * before they recreate those dependents, so every stop waits until the next request shows its purpose.
   */
  async intercepts({ host, id }: ContainerOnHost, action: string, query: string): Promise<boolean> {
    const { policies } = this.#settings
    if (action === 'stop' && Object.values(policies).some(({ order }) => order !== 'recreate')) {
      this.#postponedStops.set(id, { host, query })
      return true
    }
    if (action === 'remove' && this.#updates.some(({ predecessor }) => predecessor.id === id)) return true
    if (action === 'rename' && this.#updates.some(({ successor }) => successor.id === id)) return true
    const stop = this.#postponedStops.get(id)
    if (this.#postponedStops.delete(id)) await host.engine.call('POST', `/containers/${id}/stop${stop?.query}`)
    return false
  }

  /** Returns false if the container replaces nothing. Compose starts replicas one by one, so only the last of a batch waits for the batch. */
  async start(container: ContainerOnHost): Promise<boolean> {
    const update = this.#updates.find(({ successor }) => successor.id === container.id)
    if (update === undefined) {
      this.#started.push(container)
      return false
    }
    const { service } = update
    const policy = this.#settings.policies[service] as UpdatePolicy
    let batch = this.#batches.get(service) ?? []
    if (batch.length >= policy.parallelism) {
      await Promise.all(batch)
      await pause(policy.delay, undefined, { signal: this.#cancellation.signal })
      batch = []
    }
    await this.#deployment.confirmLock()
    const started = Promise.withResolvers<void>()
    update.result = this.#replace(update, policy, started.resolve)
    this.#batches.set(service, batch)
    batch.push(update.result)
    const isLast =
      batch.length >= policy.parallelism || this.#updates.every((each) => each.service !== service || each.result)
    // Compose runs this hook when the request returns, and the container may need the hook to become ready.
    const hasHook = this.#settings.project.services[service]?.post_start?.length
    await Promise.race([Promise.all(batch), ...(isLast && !hasHook ? [] : [started.promise])])
    return true
  }

  /**
   * Call when Compose has exited. Removes the successors that have not started.
   * @returns the reports of the containers that have failed
   */
  async finish(hasSucceeded: boolean): Promise<string[]> {
    if (!hasSucceeded) this.#cancellation.abort()
    await Promise.allSettled(this.#updates.map(({ result }) => result))
    // If this fails, the next command removes the container.
    await Promise.allSettled(this.#updates.map(({ result, successor }) => result ?? discard(successor)))
    if (hasSucceeded) await this.#restartDependents()
    for (const container of hasSucceeded ? [] : this.#started) {
      const details = await inspect(container).catch(() => undefined)
      const isCompleted = details?.State.Status === 'exited' && details.State.ExitCode === 0
      const fault = details && !isCompleted && faultOf(details)
      if (fault) this.#failures.push(await faultReport(container, fault))
    }
    return this.#failures
  }

  /** The services that still have containers of their previous version. Call after `finish`. */
  get outdatedServices(): string[] {
    const remaining = this.#updates.filter(({ predecessor }) =>
      this.#deployment.state.containers.some(({ container }) => container.Id === predecessor.id),
    )
    return [...new Set(remaining.map(({ service }) => service))].sort()
  }

  async #replace(update: Update, policy: UpdatePolicy, onStarted: () => void): Promise<void> {
    const replacement: Replacement = {
      ...update,
      ...{ onStarted, monitor: policy.monitor, timeout: this.#settings.timeout, signal: this.#cancellation.signal },
      stopQuery: this.#postponedStops.get(update.predecessor.id)?.query,
    }
    const hasReplicas = this.#updates.some((each) => each !== update && each.service === update.service)
    try {
      if (policy.order === 'start-first') await startFirst(this.#resources, replacement)
      else await stopFirst(this.#resources, replacement, hasReplicas, (isRunning) => mayRollBack(policy, isRunning))
    } catch (error) {
      const report = messageOf(error)
      const isCancelled = (error as { cause?: { status?: number } }).cause?.status === 499
      if (!isCancelled) this.#failures.push(report)
      throw new PluginError(500, `cannot update ${update.name}`)
    }
  }

  /** Honours `restart: true` in `depends_on`. */
  async #restartDependents(): Promise<void> {
    for (const [id, { host, query }] of this.#postponedStops) {
      const { container } = this.#deployment.state.containers.find((each) => each.container.Id === id) ?? {}
      const service = this.#settings.project.services[composeIdentity(container?.Labels ?? null)?.service ?? '']
      const asksForRestart = Object.values(service?.depends_on ?? {}).some(
        (each) => (each as { restart?: boolean }).restart,
      )
      const isReplaced = this.#updates.some(({ predecessor }) => predecessor.id === id)
      const isServer = container?.State === 'running'
      if (asksForRestart && isServer && !isReplaced) await host.engine.call('POST', `/containers/${id}/restart${query}`)
    }
  }
}
