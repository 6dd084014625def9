/**
 * Decides when a `Deployment` begins and ends. Docker's API does not tell where a client's command ends, so a deployment lasts until the
 * project has not been changed for a few seconds. `docker rollcall compose` knows the command, and announces it.
 * A detached `up` also knows its end, and finishes its deployment itself.
 */
import { statSync } from 'node:fs'
import { messageOf } from 'rollcall-core/model/errors'
import type { ComposeIdentity } from 'rollcall-core/model/labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { FileSource } from '../operations/projects/deployed-files.ts'
import type { Deployment } from '../operations/projects/deployment.ts'
import { beginDeployment } from '../operations/projects/deployment.ts'
import type { ProjectModel } from '../operations/projects/project-planner.ts'
import type { Resources } from '../resources/resources.ts'
import { readProject } from './docker-cli.ts'
import { expandDataKeys, modelWith, readVariables } from './variables.ts'

const idleTimeout = 5000

/** The Compose command that this proxy serves. */
interface Announcement extends ProjectModel {
  /** The hosts of each service's containers, if the command creates containers or pulls images. */
  hosts: Record<string, string[]>
  /** Runs before each change to a container. */
  prepare?(): Promise<void>
}

interface OpenDeployment {
  deployment: Promise<Deployment>
  models: Map<string, Promise<ProjectModel | undefined>>
  pendingChanges: number
  timer?: NodeJS.Timeout
}

export class Deployments {
  announcement: Announcement | undefined
  readonly #resources: Resources
  readonly #open = new Map<string, OpenDeployment>()
  /** A deployment begins only after its predecessor has ended. */
  readonly #queues = new SerialQueues()
  readonly #endings = new Set<Promise<unknown>>()

  constructor(resources: Resources) {
    this.#resources = resources
  }

  /** Runs a change under the project's lock. @param project '' for a container that belongs to no project */
  async change<T>(
    project: string,
    work: (deployment: Deployment) => Promise<T>,
    options: { areImagesRecorded?: boolean } = {},
  ): Promise<T> {
    const begin = (): Promise<Deployment> => beginDeployment(this.#resources, project, options)
    if (project === '') return work(await begin())
    const open: OpenDeployment = this.#open.get(project) ?? {
      deployment: this.#queues.run(project, begin),
      models: new Map(),
      pendingChanges: 0,
    }
    this.#open.set(project, open)
    clearTimeout(open.timer)
    open.pendingChanges++
    let timeout = 0
    try {
      const deployment = await open.deployment
      await deployment.confirmLock()
      timeout = idleTimeout
      return await work(deployment)
    } finally {
      if (--open.pendingChanges === 0) open.timer = setTimeout(() => this.#end(project), timeout)
    }
  }

  /** Stops the timer of the project's deployment. The caller must finish that deployment, and release its lock. */
  detach(project: string): void {
    clearTimeout(this.#open.get(project)?.timer)
    this.#open.delete(project)
  }

  /** Whether this process holds the project's lock, or waits for the lock. */
  isOpen(project: string): boolean {
    return this.#open.has(project)
  }

  /** Like `change`, for a request of Compose. Unless the command was announced, it may concern any service, so all hosts of the project must be reachable. */
  changeByCompose<T>(project: string, work: (deployment: Deployment) => Promise<T>): Promise<T> {
    return this.change(project, async (deployment) => {
      const advice = 'To change only other services, use `docker rollcall compose` with their names.'
      if (this.announcement?.project.name !== project) {
        await deployment.requireHostsOf(undefined, advice)
        deployment.requireUnambiguous(undefined)
      }
      return work(deployment)
    })
  }

  /** The project of a container, as announced or as read from the files that its labels name. Call during a change. */
  modelOf(identity: ComposeIdentity): Promise<ProjectModel | undefined> {
    const { project, directory, files, environmentFiles } = identity
    const { announcement } = this
    if (announcement?.project.name === project) return Promise.resolve({ ...announcement, directory })
    const key = JSON.stringify(
      [...files, ...environmentFiles, `${directory}/.env`].map((file) => [file, modificationTime(file)]),
    )
    const models = this.#open.get(project)?.models
    const options = [
      '-p',
      project,
      '--project-directory',
      directory,
      ...files.flatMap((file) => ['-f', file]),
      ...environmentFiles.flatMap((file) => ['--env-file', file]),
    ]
    const readExpanded = async (): Promise<ComposeProject> => {
      const read = await readProject(options, directory)
      await expandDataKeys(read, directory, environmentFiles)
      return read
    }
    const model =
      models?.get(key) ??
      Promise.all([readExpanded(), readVariables(directory, environmentFiles)]).then(
        ([read, variables]) => modelWith(read, directory, variables),
        (error) => {
          this.#resources.log(
            `Warning: cannot read project ${project}, so its containers are placed one by one: ${messageOf(error)}`,
          )
          return undefined
        },
      )
    models?.set(key, model)
    return model
  }

  /** Whether a container's project asks for rolling updates of all services. */
  async asksForRolling(identity: ComposeIdentity): Promise<boolean> {
    return (await this.modelOf(identity))?.isRolling === true
  }

  /** The local project directories for a container: the command's directory, and the directory in the container's labels. */
  localSourcesOf({ project, directory, files }: ComposeIdentity): FileSource[] {
    const exists = files.length > 0 && files.every((file) => modificationTime(file) !== undefined)
    return [
      ...(this.announcement?.project.name === project ? [this.announcement] : []),
      ...(exists ? [{ directory }] : []),
    ]
  }

  /** A client that connects may be the next command, for which earlier plans and copies are outdated. */
  endIdle(): void {
    for (const [project, { pendingChanges }] of this.#open) if (pendingChanges === 0) void this.#end(project)
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open.keys()].map((project) => this.#end(project)))
    await Promise.all(this.#endings)
  }

  async #end(project: string): Promise<void> {
    const open = this.#open.get(project)
    if (open === undefined) return
    clearTimeout(open.timer)
    this.#open.delete(project)
    const ending = this.#queues.run(project, () =>
      open.deployment.then(
        (deployment) => deployment.end(),
        () => {},
      ),
    )
    this.#endings.add(ending)
    await ending
    this.#endings.delete(ending)
  }
}

function modificationTime(file: string): number | undefined {
  try {
    return statSync(file).mtimeMs
  } catch {
    return undefined
  }
}
