/**
 * What one deployment does with its project's revisions. A revision has the last successful deployment of each service. A failure to store
 * a revision never fails the command: the record keeps the services marked, so the next `up` tries again.
 */

import { hostname } from 'node:os'
import { cloneLabel } from 'registry/clones'
import { during } from 'rollcall-core/engine/activities'
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { composeIdentity, mountsInLabels } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { Revision, RevisionList } from 'rollcall-core/model/revision'
import { configHashOf, isJob, keptRevisionsMax } from 'rollcall-core/model/revision'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Completed } from '../../model/completed-step.ts'
import { hasUncommittedChanges } from '../../resources/files/checkout.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions, saveRevisions } from '../../store/revision-records.ts'
import { userName } from '../../store/user-name.ts'
import type { ProjectWithFiles } from '../projects/deployed-files.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf } from '../projects/project-state.ts'
import { inspectProject } from '../relocation/original.ts'
import { captureService, fingerprintOf, keepImages } from './capture.ts'
import { copiesIn, dropMissingCopies, pruneRevisions, spreadRevisions } from './revision-copies.ts'

export type ProjectWithRevisions = ProjectWithFiles & { revisions: ProjectRevisions }

export class ProjectRevisions {
  readonly #resources: Resources
  readonly #deployment: ProjectWithFiles
  readonly #session: string | undefined
  readonly #queues = new SerialQueues()
  /** The IDs of the containers at the start. */
  readonly #formerIds: string[]
  /** The services that this command has deployed, each with its project if the containers are known to match that project. */
  readonly #deployed = new Map<string, ProjectModel | undefined>()
  readonly #replaced = new Set<string>()
  /** The services whose read-only files this command has changed. */
  readonly #edited = new Set<string>()
  #declaredServices: string[] | undefined
  #removesProject = false
  #first: Promise<void> | undefined

  /** @param session undefined for containers that belong to no project */
  constructor(resources: Resources, deployment: ProjectWithFiles, session: string | undefined) {
    const { state } = deployment
    this.#resources = resources
    this.#deployment = deployment
    this.#session = session
    this.#formerIds = containersOf(state).map(({ container }) => container.Id)
  }

  /** Call before the first change. Gives a project that was deployed without revisions a revision to return to. */
  storeFirst(): Promise<void> {
    const { state } = this.#deployment
    const isUnchanged = Object.values(state.record.services).every(({ hasChanged }) => !hasChanged)
    this.#first ??= this.#attempt('store a revision of the running project', async () => {
      // A rollback could not bring the containers of a clone back, because their network is removed.
      const hasClonedContainers = state.containers.some(({ container }) => cloneLabel in container.Labels)
      if (this.#formerIds.length === 0 || !isUnchanged || hasClonedContainers) return
      const list = await this.#list()
      if (list.revisions.length === 0) await this.#store(list, '')
    })
    return this.#first
  }

  /** Spares `storeFirst` its request. */
  noteExisting(): void {
    this.#first ??= Promise.resolve()
  }

  /** Call before a container of the service is created. */
  noteCreation(service: string, model: ProjectModel | undefined): void {
    const record = serviceRecordIn(this.#deployment.state.record, service)
    record.hasChanged = true
    delete record.isStopped
    this.#replaced.add(service)
    this.#deployed.set(service, model)
  }

  noteChangedFiles(service: string): void {
    serviceRecordIn(this.#deployment.state.record, service).hasChanged = true
    this.#edited.add(service)
  }

  /** Call when `up` has succeeded. @param isCurrent whether Compose has recreated all outdated containers */
  noteSuccess(model: ProjectModel & { services: string[] }, isCurrent: boolean): void {
    this.#declaredServices = Object.keys(model.project.services)
    for (const service of model.services)
      if (isCurrent || !this.#deployed.has(service)) this.#deployed.set(service, isCurrent ? model : undefined)
  }

  /** Call for `down`. */
  noteRemoval(): void {
    this.#removesProject = true
  }

  /** Records a successful rollback. @returns the number of the revision that now runs */
  async noteRollback(list: RevisionList, { number, services, commit }: Revision): Promise<number> {
    const copies = copiesIn(list)
    if (number !== list.revisions.at(-1)?.number)
      this.#append(list, { by: this.#user(), services: structuredClone(services), restores: number, commit })
    for (const record of Object.values(this.#deployment.state.record.services)) delete record.hasChanged
    this.#deployed.clear()
    this.#replaced.clear()
    await this.#save(list, copies, '')
    return list.revisions.at(-1)?.number ?? number
  }

  /** Gives the previous containers of a service on this host the files of the latest revision again. Never fails. */
  restoreFiles(service: string, host: Host): Promise<void> {
    return this.#attempt(`restore the files of ${service} on ${host.name}`, async () => {
      const { state, files } = this.#deployment
      const latest = (await this.#list()).revisions.at(-1)
      const entry = latest?.services[service]
      const isFormer = ({ container }: HostContainer): boolean => this.#formerIds.includes(container.Id)
      const former = containersOf(state, service).find((each) => each.host === host.name && isFormer(each))
      const labels = former?.container.Labels ?? {}
      if (!latest || !entry || mountsInLabels(labels).every(({ isData }) => isData)) return
      const stored = await this.#deployment.revisionFiles.read(latest.number, service, entry, true)
      if (!stored.revision.containers.some(({ request }) => configHashOf(request.Labels) === configHashOf(labels)))
        return
      // Successors that have been discarded are still in the state.
      await this.#deployment.observe()
      const allLabels = containersOf(state).map(({ container }) => container.Labels)
      const isServing = ({ container: { State, Labels } }: HostContainer): boolean =>
        State === 'running' && !isJob(composeIdentity(Labels)?.service ?? '', allLabels)
      const updated = containersOf(state)
        .filter((each) => each.host === host.name && !isFormer(each) && isServing(each))
        .flatMap(({ container }) => mountsInLabels(container.Labels))
      const mounts = stored.revision.mounts.filter(({ path }) => !updated.some((each) => each.path === path))
      await files.restore(host, stored, mounts)
    })
  }

  /** Call before the host gets files or tags of the project's revisions, so that `down` removes them. */
  async noteHost({ name }: Host): Promise<RevisionList> {
    const list = await this.#list()
    if (!list.hosts.includes(name)) await this.#write({ ...list, hosts: [...list.hosts, name] })
    return list
  }

  /** Stores, copies or removes the revisions. Never fails. */
  async conclude(_after: Completed<'observation'>): Promise<Completed<'revision'>> {
    const { state, history } = this.#deployment
    const hasFailed = history.hasFailed()
    const ids = containersOf(state).map(({ container }) => container.Id)
    const isUnfinished = (service: string): boolean =>
      containersOf(state, service).some(({ container }) => this.#formerIds.includes(container.Id))
    const hasFailedUpdate = hasFailed && [...this.#replaced].some(isUnfinished)
    for (const service of hasFailedUpdate ? union([...this.#replaced], [...this.#edited]) : [])
      for (const host of await this.#resources.hosts.reachable())
        if (containersOf(state, service).some((each) => each.host === host.name)) await this.restoreFiles(service, host)
    const isEmpty = state.record.containers.length === 0 && this.#replaced.size === 0 && !state.record.restore
    if (isEmpty && (this.#removesProject || this.#formerIds.length > 0))
      await this.#attempt('remove the revisions', () => this.removeAll())
    else if (!hasFailed && this.#deployed.size > 0)
      await this.#attempt('store a revision', async () => this.#store(await this.#list(), this.#user()))
    else if (
      this.#replaced.size === 0 &&
      ids.some((id) => !this.#formerIds.includes(id)) &&
      !state.record.move &&
      !state.record.restore
    )
      await this.#attempt('copy the revisions', () => this.follow())
    return { step: 'revision' }
  }

  /** Copies the revisions after a move, or after a change of the hosts. */
  async follow({ verifiesCopies = false } = {}): Promise<void> {
    const list = await this.#list()
    if (list.revisions.length === 0) return
    const stored = JSON.stringify(list)
    if (verifiesCopies) await dropMissingCopies(this.#resources, this.#deployment, list)
    const originals = await inspectProject(this.#resources, this.#deployment.state)
    await keepImages(originals.filter(({ summary }) => !this.#formerIds.includes(summary.Id)))
    await this.#save(list, copiesIn(list), stored)
  }

  async #store(list: RevisionList, by: string): Promise<void> {
    const { state } = this.#deployment
    const before = JSON.stringify(list)
    const copies = copiesIn(list)
    const latest = list.revisions.at(-1)
    const services = structuredClone(latest?.services ?? {})
    const outdated: string[] = []
    for (const service of union(Object.keys(services), Object.keys(state.record.services))) {
      const containers = containersOf(state, service)
      const recorded = state.record.containers.filter(({ Labels }) => composeIdentity(Labels)?.service === service)
      const { hasChanged } = state.record.services[service] ?? {}
      const entry = services[service]
      const isDeployed = this.#deployed.has(service)
      // A rollback would remove the containers of a service that its revision lacks.
      if (recorded.length > containers.length && entry === undefined)
        throw new Refusal(`a host of ${service} is unreachable`)
      if (recorded.length === 0 && (isDeployed || this.#declaredServices?.includes(service) === false))
        delete services[service]
      if (containers.length === 0 || recorded.length > containers.length) continue
      // Services can share files, so a revision has the current files of every service whose containers it has.
      const hasSameContainers = entry?.fingerprint === fingerprintOf(containers)
      if (hasSameContainers ? hasChanged : isDeployed || entry === undefined) outdated.push(service)
      else if (isDeployed && entry && containers.some(({ container }) => container.State === 'running'))
        entry.isRunning = true
    }
    if (outdated.length > 0) await this.#capture(list, services, outdated)
    const hashesOf = (entries: Revision['services'] = {}): string =>
      JSON.stringify(
        Object.entries(entries)
          .map(([name, { hash }]) => [name, hash])
          .sort(),
      )
    const isNew = hashesOf(services) !== hashesOf(latest?.services)
    if (isNew) this.#append(list, { by, services, commit: await this.#commit() })
    else if (latest) latest.services = services
    await this.#save(list, copies, before)
    for (const service of outdated) delete serviceRecordIn(state.record, service).hasChanged
    if (isNew)
      this.#resources.inform?.(`Stored ${by ? '' : 'the running project as '}revision ${list.revisions.at(-1)?.number}`)
  }

  async #capture(list: RevisionList, services: Revision['services'], names: readonly string[]): Promise<void> {
    const all = await inspectProject(this.#resources, this.#deployment.state)
    const hosts = union(all.flatMap(({ host, identity }) => (names.includes(identity.service) ? host : [])))
    await this.#deployment.revisionFiles.requireHelpers(hosts)
    // `down` must find the files, even if this process dies.
    if (hosts.some(({ name }) => !list.hosts.includes(name))) {
      list.hosts = union(
        list.hosts,
        hosts.map(({ name }) => name),
      )
      await this.#write(list)
    }
    for (const service of names) {
      const before = services[service]
      const stored =
        before &&
        (await this.#deployment.revisionFiles
          .read(list.revisions.at(-1)?.number ?? 0, service, before, false)
          .catch(() => {}))
      const capture = { service, all, previous: stored?.revision, model: this.#deployed.get(service) }
      const entry = await captureService(this.#deployment, capture)
      services[service] = { ...entry, hosts: union(entry.hosts, entry.hash === before?.hash ? before.hosts : []) }
    }
  }

  async #commit(): Promise<string | undefined> {
    const { commit, directory = '' } = [...this.#deployed.values()].find(Boolean) ?? {}
    return commit && (await hasUncommittedChanges(directory)) ? `${commit} (with uncommitted changes)` : commit
  }

  #append(list: RevisionList, revision: Omit<Revision, 'number' | 'at'>): void {
    const number = (list.revisions.at(-1)?.number ?? 0) + 1
    const at = new Date(Date.now()).toISOString().replace(/\.\d+/, '')
    list.revisions = [...list.revisions, { number, at, ...revision }].slice(-keptRevisionsMax)
  }

  /** @param formerCopies and `stored` describe the list in the registry */
  async #save(list: RevisionList, formerCopies: readonly string[], stored: string): Promise<void> {
    await spreadRevisions(this.#resources, this.#deployment, list)
    if (JSON.stringify(list) !== stored) await this.#write(list)
    if (formerCopies.some((copy) => !copiesIn(list).includes(copy)))
      await pruneRevisions(this.#resources, this.#deployment, list)
  }

  /** Also removes the tags that keep the images. */
  async removeAll(): Promise<void> {
    for (const record of Object.values(this.#deployment.state.record.services)) {
      delete record.hasChanged
      delete record.isStopped
    }
    delete this.#deployment.state.record.updateMarks
    const list = { ...(await this.#list()), revisions: [] }
    if (list.hosts.length === 0) return
    await this.#write(list)
    await pruneRevisions(this.#resources, this.#deployment, list)
    await this.#write(list)
  }

  #list(): Promise<RevisionList> {
    return readRevisions(this.#resources.registry, this.#deployment.state.name)
  }

  #write(list: RevisionList): Promise<void> {
    return saveRevisions(this.#resources.registry, this.#deployment.state.name, list, this.#session as string)
  }

  #user(): string {
    return `${userName()}@${hostname()}`
  }

  #attempt(purpose: string, work: () => Promise<void>): Promise<void> {
    if (this.#session === undefined) return Promise.resolve()
    return during(`Waiting for the hosts to ${purpose}`, () => this.#queues.run('', work)).catch((error) =>
      this.#deployment.warn(`cannot ${purpose}: ${messageOf(error)}`),
    )
  }
}
