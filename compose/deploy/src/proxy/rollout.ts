/** The rolling updates of one `docker rollcall compose up`: replaces each container when Compose starts its successor. */

import type { Millis } from 'registry/model'
import { nameInPhase } from 'registry/replacements'
import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { composeIdentity, sharesDataLabel } from 'rollcall-core/model/labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { mayRollBack, type UpdatePolicy } from '../model/update-policy.ts'
import type { ProjectWithRevisions } from '../operations/revisions/project-revisions.ts'
import { faultOf, faultReport } from '../operations/updates/container-state.ts'
import { discard, type Replacement, startFirst, stopFirst } from '../operations/updates/replacement.ts'
import type { Resources } from '../resources/resources.ts'
import { ComposeView } from './compose-view.ts'

interface RolloutSettings {
  project: ComposeProject
  policies: Record<string, UpdatePolicy>
  /** Compose's `--wait-timeout`. */
  timeout: Millis | undefined
  /** The user has asked to recreate unchanged containers. */
  forcesRecreation: boolean
}

interface Update extends Pick<Replacement, 'name' | 'predecessor' | 'successor'> {
  service: string
  /** Set when Compose starts the successor. */
  result?: Promise<void>
}

export class Rollout {
  /** Undefined if Compose replaces all containers in its own way. */
  readonly view: ComposeView | undefined
  readonly #resources: Resources
  readonly #deployment: ProjectWithRevisions
  readonly #settings: RolloutSettings
  readonly #updates: Update[] = []
  /** The latest batch of each service. */
  readonly #batches = new Map<string, Promise<void>[]>()
  /** The containers that Compose has started in the ordinary way. */
  readonly #started: ContainerOnHost[] = []
  readonly #failures: string[] = []
  readonly #cancellation = new AbortController()

  constructor(resources: Resources, deployment: ProjectWithRevisions, settings: RolloutSettings) {
    this.#resources = resources
    this.#deployment = deployment
    this.#settings = settings
    const hasRollingServices = Object.values(settings.policies).some(({ order }) => order !== 'recreate')
    this.view = hasRollingServices ? new ComposeView(settings.project, settings.forcesRecreation) : undefined
  }

  /** Undefined if Compose replaces this container in its own way. */
  policyFor(service: string, predecessor: ContainerSummary | undefined): UpdatePolicy | undefined {
    const isRunning = predecessor && (this.view?.isRunning(predecessor) ?? predecessor.State === 'running')
    const policy = isRunning ? this.#settings.policies[service] : undefined
    if (policy?.reason && this.#settings.project.services[service]?.deploy?.update_config?.order === 'start-first')
      this.#deployment.warn(`${service} stops before its replacement starts, because it ${policy.reason}.`)
    return policy?.order === 'recreate' ? undefined : policy
  }

  /** For a service with a policy. @param create sends the request to the host */
  async createSuccessor<T extends { Id: string }>(
    update: Omit<Update, 'successor'>,
    host: Host,
    request: ContainerRequest,
    create: (name: string, overlapsPredecessor: boolean) => Promise<T>,
  ): Promise<T> {
    const { order, hasData } = this.#settings.policies[update.service] as UpdatePolicy
    if (hasData) request.Labels[sharesDataLabel] = 'true'
    const created = await create(nameInPhase(update.name, 'starting'), order === 'start-first')
    this.#updates.push({ ...update, successor: { host, id: created.Id } })
    this.view?.noteReplacement(update.predecessor.id, created.Id)
    const endpoints = Object.values(request.NetworkingConfig?.EndpointsConfig ?? {})
    if (order === 'start-first' && endpoints.length > 0 && !endpoints.some((each) => each?.IPAMConfig?.IPv4Address))
      this.#deployment.warn(
        `${update.service} gets a new address, because its network does not span hosts. Restart clients that resolve its name only once, such as nginx.`,
      )
    return created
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
      await this.#resources.clock.pause(policy.delay, this.#cancellation.signal)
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
    // Compose overlooks a successor whose host was unreachable when Compose listed the containers to start.
    for (const { name, successor, result } of hasSucceeded ? this.#updates : [])
      if (result === undefined)
        this.#failures.push(
          `Compose did not start the new container of ${name}. Check that ${successor.host.name} is reachable, and run the command again.`,
        )
    // If this fails, the next command removes the container.
    await Promise.allSettled(this.#updates.map(({ result, successor }) => result ?? discard(successor)))
    for (const { container } of hasSucceeded ? this.#deployment.state.containers : [])
      await this.view?.restartIfWanted(composeIdentity(container.Labels)?.service ?? '', container)
    for (const container of hasSucceeded ? [] : this.#started) {
      const details = await inspect(container).catch(() => undefined)
      const isCompleted = details?.State.Status === 'exited' && details.State.ExitCode === 0
      const fault = details && !isCompleted && faultOf(details)
      if (fault) this.#failures.push(await faultReport(container, fault))
    }
    return this.#failures
  }

  /** The containers that have not been replaced. Call after `finish`. */
  get remainingContainers(): string[] {
    const remaining = this.#updates.filter(({ predecessor }) =>
      this.#deployment.state.containers.some(({ container }) => container.Id === predecessor.id),
    )
    return remaining.map(({ name }) => name).sort()
  }

  async #replace(update: Update, policy: UpdatePolicy, onStarted: () => void): Promise<void> {
    const replacement: Replacement = {
      ...update,
      onStarted,
      monitor: policy.monitor,
      timeout: this.#settings.timeout,
      signal: this.#cancellation.signal,
      beforeReinstatement: () => this.#deployment.revisions.restoreFiles(update.service, update.predecessor.host),
      stopQuery: this.view?.stopQueryOf(update.predecessor.id),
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
}
