/**
 * The unstarted containers of a project's scheduled jobs, and what a client does with them. Such a container only shows a job to Compose.
 * The latest revision defines the job, so a container that disappears without a client's request, as in a prune, is created again.
 */
import { haveSameContents, injectedFilesOf } from 'rollcall-core/engine/injected-files'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { isJobTemplate, runLabel } from 'rollcall-core/model/jobs/job-labels'
import { jobPlaceholderOf } from 'rollcall-core/model/jobs/job-plan'
import { isAnonymousVolume, serviceRecordIn } from 'rollcall-core/model/observed-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { notesIn } from 'rollcall-core/model/service-notes'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readJob } from 'rollcall-core/store/job-records'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { createFromSpecification } from '../create-container.ts'
import type { ProjectWithFailover } from '../failover/project-failover.ts'
import { containersOf } from '../projects/project-state.ts'

export class JobContainers {
  /** By service: why a job lacks its container, or the container that this command has created. */
  readonly faults = new Map<string, string>()
  /** Set by an `up` that starts the project. If that command fails, a job that it has not reached keeps its schedule. */
  expectsStarts = false
  readonly #resources: Resources
  readonly #deployment: ProjectWithFailover
  /** The services whose container a client has created, started or removed. */
  readonly #created = new Set<string>()
  readonly #started = new Set<string>()
  readonly #removed = new Set<string>()

  constructor(resources: Resources, deployment: ProjectWithFailover) {
    this.#resources = resources
    this.#deployment = deployment
  }

  /** Call before the container is created. */
  noteCreation(service: string): void {
    const { state } = this.#deployment
    this.#created.add(service)
    this.#started.delete(service)
    this.faults.delete(service)
    // Recorded at once, because this process may die.
    if (!this.#isScheduled(service) && containersOf(state, service).length === 0)
      serviceRecordIn(state.record, service).isStopped = true
  }

  noteStart(service: string): void {
    this.#started.add(service)
    delete this.#deployment.state.record.services[service]?.isStopped
  }

  /**
   * Unless the container has a successor, ends the job, and frees its images and networks.
   * @param removesRuns also frees the volumes of a current run. Compose must not have listed that run
   */
  async noteRemoval(service: string, { removesRuns = false } = {}): Promise<void> {
    if (this.#created.has(service) || this.#removed.has(service)) return
    this.#removed.add(service)
    const { state } = this.#deployment
    await this.#endRuns(service, removesRuns ? 'stopAndDiscard' : 'stop')
    const placeholder = jobPlaceholderOf({ project: state.name, service })
    for (const { host, value } of state.otherContainers)
      if (value.Names.includes(`/${placeholder}`)) await host.engine.containers.discard(placeholder)
  }

  /** Pauses the job, also if the job lacks its container. Compose leaves one-off containers running. */
  async stop(service: string): Promise<void> {
    if (!this.#isScheduled(service)) return
    serviceRecordIn(this.#deployment.state.record, service).isStopped = true
    await this.#endRuns(service, 'stop')
  }

  /** Whether a client has started the job. */
  isStarted(service: string): boolean {
    return this.#started.has(service)
  }

  /** Whether a client has removed the job. */
  isRemoved(service: string): boolean {
    return this.#removed.has(service) && !this.#created.has(service)
  }

  /** Creates the missing containers from the latest revision. Call only in a deployment that will `end`. Never fails. */
  async restore(): Promise<void> {
    const { record } = this.#deployment.state
    for (const service of record.move || record.restore ? [] : Object.keys(record.scheduledJobs ?? {})) {
      // The record also has the containers of unreachable hosts.
      if (this.isRemoved(service) || record.containers.some((each) => serviceOf(each) === service)) continue
      try {
        if (await this.#recreate(service)) await this.#deployment.observe()
        if (this.#created.has(service)) this.faults.set(service, 'its new container was removed. Run the command again')
        else this.faults.delete(service)
      } catch (error) {
        this.faults.set(service, `its container is missing, and cannot be created: ${messageOf(error)}`)
      }
    }
  }

  /** Call before the revision is stored. Never fails. @param stopped the services that a client has stopped */
  async conclude(stopped: readonly string[]): Promise<void> {
    const deployment = this.#deployment
    await this.restore()
    const settle = async (service: string): Promise<void> => {
      const record = serviceRecordIn(deployment.state.record, service)
      if (stopped.includes(service)) return this.stop(service)
      if (this.#started.has(service)) {
        // Newer releases of Compose write the secrets into a container at each start.
        if (!record.hasChanged && (await this.hasOtherSecrets(service)))
          deployment.revisions.noteCreation(service, undefined)
      } else if (this.#created.has(service) && !this.expectsStarts && !record.isStopped) {
        record.isStopped = true
        deployment.warn(`the job ${service} has a new container, and does not run until "start" or "up".`)
      }
    }
    for (const { container } of containersOf(deployment.state))
      if (isJobTemplate(container.Labels))
        await settle(serviceOf(container)).catch((error) => this.faults.set(serviceOf(container), messageOf(error)))
  }

  /** Whether the container's secrets and configs differ from those of the latest revision. Compose's hash does not cover their contents. */
  async hasOtherSecrets(service: string): Promise<boolean> {
    const [own] = containersOf(this.#deployment.state, service)
    if (own === undefined || !notesIn(own.container.Labels)?.injectedPaths?.length) return false
    const deployed = await this.#deployedContainer(service)
    const present = await injectedFilesOf(this.#deployment.reachableHost(own.host, service).engine, own.container)
    return deployed !== undefined && !(await haveSameContents(present, deployed.injectedFiles))
  }

  /** @returns false if the job has ended, or if its host was abandoned */
  async #recreate(service: string): Promise<boolean> {
    const { registry, images } = this.#resources
    const deployment = this.#deployment
    const { name: project, record, unobservedHosts } = deployment.state
    const [hostName] = Object.values(record.services[service]?.replicas ?? {})
    if (hostName === undefined || unobservedHosts.includes(hostName)) return false
    const { state: job } = await inRegistry(() => readJob(registry, { project, service }))
    const specification = job && (await this.#deployedContainer(service))
    if (specification === undefined || !isJobTemplate(specification.request.Labels)) return false
    const host = deployment.reachableHost(hostName, service)
    // Docker would create an empty volume.
    for (const { type, source } of requestedMounts(specification.request))
      if (type === 'volume' && source && !isAnonymousVolume(source) && !(await host.engine.volumes.find(source)))
        throw new Refusal(`${host.name} lacks the volume ${source}. Run "docker rollcall compose up -d"`)
    await createFromSpecification(this.#resources, deployment, specification, host, {
      predecessor: undefined,
      provideImage: (image) => images.provideKept(host, project, image),
    })
    return true
  }

  async #deployedContainer(service: string): Promise<ContainerSpecification | undefined> {
    const { state, revisionFiles } = this.#deployment
    const latest = (await readRevisions(this.#resources.registry, state.name)).revisions.at(-1)
    const entry = latest?.services[service]
    return entry && (await revisionFiles.read(latest.number, service, entry, false)).revision.containers[0]
  }

  async #endRuns(service: string, action: 'stop' | 'stopAndDiscard'): Promise<void> {
    for (const { host, container } of this.#deployment.state.containers) {
      if (!(runLabel in container.Labels) || serviceOf(container) !== service) continue
      const { containers } = this.#deployment.reachableHost(host, service).engine
      await containers[action](container.Id).catch((error) => error.status === 404 || Promise.reject(error))
    }
  }

  #isScheduled(service: string): boolean {
    return this.#deployment.state.record.scheduledJobs?.[service] !== undefined
  }
}
