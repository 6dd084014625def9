/**
 * What one run of `docker compose up` takes for done during a rolling update. Compose first recreates all changed containers, and then
 * starts them in the order of their dependencies. The previous containers must keep running through the first step, so Compose's requests
 * to stop and remove them do not reach the hosts. Other clients see the containers as they are.
 */

import { posix } from 'node:path'
import { splitPhase } from 'registry/replacements'
import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { referencesOf } from 'rollcall-core/model/placement/requirements'
import { requestedMounts } from 'rollcall-core/model/requested-project'

/** Compose's labels that differ between two equal containers. Any other label of Compose may be its reason for a recreation. */
const incidentalLabel = /^com\.docker\.compose\.(project\..*|replace|version|depends_on|image\.builder)$/

export class ComposeView {
  readonly #project: ComposeProject
  readonly #forcesRecreation: boolean
  /** By ID. A kept container is unchanged, and stands in for its own successor. */
  readonly #roles = new Map<string, 'predecessor' | 'successor' | 'kept' | 'stopped'>()
  readonly #postponedStops = new Map<string, { host: Host; query: string }>()
  readonly #recreatedServices = new Set<string>()

  /** @param forcesRecreation the user has asked to recreate unchanged containers */
  constructor(project: ComposeProject, forcesRecreation: boolean) {
    this.#project = project
    this.#forcesRecreation = forcesRecreation
  }

  isRunning({ Id, State }: ContainerSummary): boolean {
    return State === 'running' && this.#roles.get(Id) !== 'stopped'
  }

  /**
   * Call when Compose recreates a container on its host. Some releases of Compose recreate all dependents of a recreated service, which
   * would interrupt the reverse proxy. @returns whether the container keeps running instead
   */
  keeps(service: string, container: ContainerSummary, request: ContainerRequest): boolean {
    const definition = this.#project.services[service] ?? {}
    // With an older API, the request has only the first network.
    const networks = Object.keys(definition.networks ?? {}).flatMap((key) => this.#project.networks?.[key]?.name ?? [])
    const isKept =
      !this.#forcesRecreation &&
      this.isRunning(container) &&
      isUnchanged(container, request, networks) &&
      Object.keys(definition.depends_on ?? {}).some((dependency) => this.#recreatedServices.has(dependency)) &&
      referencesOf(definition).length === 0
    if (isKept) this.#roles.set(container.Id, 'kept')
    return isKept
  }

  noteRecreation(service: string): void {
    this.#recreatedServices.add(service)
  }

  noteReplacement(predecessorId: string, successorId: string): void {
    this.#roles.set(predecessorId, 'predecessor').set(successorId, 'successor')
  }

  /** Leaves out the predecessors, and gives the successors their final names. */
  present(containers: readonly ContainerSummary[]): ContainerSummary[] {
    return containers
      .filter(({ Id }) => this.#roles.get(Id) !== 'predecessor')
      .map((each) => ({ ...each, Names: each.Names.map((name) => `/${splitPhase(name).name}`) }))
  }

  /**
   * Returns true if the request must not reach the host. Some releases of Compose stop the dependents of a recreated service before they
   * know whether to recreate those dependents, so every stop waits until the next request shows its purpose.
   */
  async intercepts({ host, id }: ContainerOnHost, action: string, query: string): Promise<boolean> {
    if (action === 'stop') this.#postponedStops.set(id, { host, query })
    const role = this.#roles.get(id)
    if (action === 'stop' || role === 'kept' || role === 'predecessor') return true
    if (role === 'successor') return action === 'rename'
    const stopQuery = this.stopQueryOf(id)
    if (stopQuery === undefined) return false
    this.#postponedStops.delete(id)
    this.#roles.set(id, 'stopped')
    await host.engine.containers.stop(id, stopQuery)
    return false
  }

  /** Has the timeout with which Compose wanted to stop the container. */
  stopQueryOf(id: string): string | undefined {
    return this.#postponedStops.get(id)?.query
  }

  /** Restarts a container that Compose has stopped and that still runs, if its `depends_on` has `restart: true`. */
  async restartIfWanted(service: string, container: ContainerSummary): Promise<void> {
    const stop = this.#postponedStops.get(container.Id)
    const dependencies = Object.values(this.#project.services[service]?.depends_on ?? {})
    const isWanted = dependencies.some((each) => (each as { restart?: boolean }).restart)
    if (stop && isWanted && this.isRunning(container) && this.#roles.get(container.Id) !== 'predecessor')
      await stop.host.engine.containers.restart(container.Id, stop.query)
  }
}

/** The hash in Compose's labels does not cover the names of volumes and networks. */
function isUnchanged(
  { Labels, Mounts, NetworkSettings }: ContainerSummary,
  request: ContainerRequest,
  networks: string[],
): boolean {
  const labels = Object.keys(request.Labels).filter(
    (name) => name.startsWith('com.docker.compose.') && !incidentalLabel.test(name),
  )
  const volumes = requestedMounts(request).filter(({ type }) => type === 'volume')
  return (
    labels.every((name) => request.Labels[name] === Labels[name]) &&
    volumes.every(({ source, target }) =>
      Mounts?.some(({ Name, Destination }) => Name === source && Destination === posix.resolve(target)),
    ) &&
    networks.every((name) => NetworkSettings?.Networks?.[name] !== undefined)
  )
}
