/** A bench on which scheduled jobs run, Docker prunes, and Compose works with or without the project's file. */
import assert from 'node:assert/strict'
import { type JobState, parseJob } from 'registry/scheduled-jobs'
import { PluginError } from 'rollcall-core/model/errors'
import { runCommand } from '../../deploy/src/cli/commands/compose.ts'
import { parseComposeArguments } from '../../deploy/src/cli/commands/compose-arguments.ts'
import { performCommand } from '../compose-commands.ts'
import type { ContainerDouble } from '../container-double.ts'
import { publishedNames } from '../image-store.ts'
import { resolvedProject } from '../project-file.ts'
import type { ComposeRun } from '../rolling-bench.ts'
import { UnitBench } from '../unit-bench.ts'
import type { PruneKind } from './job-sequence.ts'

/** How Compose is called: by the plugin with the project's file or with only its name, or through the Docker context. */
type Caller = 'file' | 'name' | 'context'

export interface StartedRun {
  service: string
  host: string
  image: string
  /** The variable `OUTPUT`. */
  variable: string | undefined
  /** The secret `token`. */
  secret: string | undefined
}

const minute = 60_000

export class JobBench extends UnitBench {
  override settings: unknown = undefined
  /** The value of the variable behind the secret `token`. */
  token = 'first'
  readonly #runs: StartedRun[] = []
  readonly #seenServices = new Set<string>()

  constructor() {
    super()
    this.time = Math.ceil(this.time / minute) * minute
    this.program = (service, container) => this.#noteStart(service, container)
  }

  /** The containers of the runs that have not ended. */
  get liveRuns(): ContainerDouble[] {
    return this.containers.filter(({ isRunning, Labels }) => isRunning && 'rollcall.deploy.run' in Labels)
  }

  /** Lets the hosts start the runs that are due, record their results, and remove their containers. @returns the starts since the last call */
  async step(): Promise<StartedRun[]> {
    for (let round = 0; round < 4; round++)
      for (const { worker } of [...this.processes.values()]) await worker.runJobs()
    return this.#runs.splice(0)
  }

  nextMinute(): Promise<StartedRun[]> {
    this.time += minute
    return this.step()
  }

  async job(service: string): Promise<JobState | undefined> {
    return parseJob((await this.agent.client.kv.text(`rollcall/deploy/jobs/shop/${service}`)) ?? '')
  }

  /** Like `docker KIND prune --all` on the running hosts. `system` spares the volumes. */
  dockerPrune(kind: PruneKind, hosts: readonly string[] = this.engines.map(({ name }) => name)): void {
    for (const engine of this.engines.filter(({ name, isDown }) => hosts.includes(name) && !isDown)) {
      if (kind === 'container' || kind === 'system') engine.pruneContainers()
      if (kind === 'network' || kind === 'system') engine.pruneNetworks()
      if (kind === 'volume') engine.pruneVolumes()
      if (kind === 'image' || kind === 'system') {
        engine.images?.prune()
        // Docker also removes all but one tag of an image that is in use.
        for (const { ImageID } of engine.containers) engine.images?.find(ImageID)?.RepoTags.splice(1)
      }
      engine.onChange()
    }
  }

  /** Runs a command of Compose that creates nothing. @returns the output */
  async verb(line: string, caller: Caller = 'file'): Promise<string> {
    const args = line.split(' ')
    const parsed = parseComposeArguments(args)
    const project = this.#project()
    const services = this.#selection(args, caller)
    const local = { project, services, directory: this.directory, isRolling: false, removesOrphans: false }
    this.log.length = 0
    this.time += 1000
    await this.command(
      async (client, _context, proxy) => {
        const run = { project, directory: this.directory, client, server: proxy.server, clock: this.clock }
        const compose = (): Promise<number> => performCommand(run, args, services).then(() => 0)
        if (caller === 'context') return compose()
        const reading = caller === 'file' ? Promise.resolve(local) : Promise.reject(new PluginError(400, 'no file'))
        return runCommand(proxy, { parsed, input: undefined, local: reading }, compose)
      },
      { isAnnounced: false },
    )
    await this.agent.expireSessions()
    return this.log.join('\n')
  }

  /** Runs `up` or `create`, and checks its exit status. Like Compose, leaves out the services of inactive profiles. @returns the output */
  async deployFile(line = 'up -d --remove-orphans', status = 0): Promise<string> {
    const args = line.split(' ')
    const services = this.#selection(args, 'file')
    const compose = (run: ComposeRun): Promise<number> => {
      const selected = Object.entries(run.project.services).map(([name, service]) => [
        name,
        { ...service, profiles: services.includes(name) ? undefined : ['inactive'] },
      ])
      return performCommand(
        { ...run, project: { ...run.project, services: Object.fromEntries(selected) } },
        args,
        services,
      )
        .then(
          () => 0,
          (error) => (error instanceof PluginError ? Math.sign(this.log.push(error.message)) : Promise.reject(error)),
        )
        .finally(() => this.beforeComposeExits())
    }
    this.time += 1000
    const actual = await this.runCompose(this.#project(), args, compose, services)
    assert.equal(actual, status, `${line}\n${this.log.join('\n')}`)
    return this.log.join('\n')
  }

  #project(): ComposeRun['project'] {
    const project = resolvedProject('shop', this.directory, this.file)
    if (this.settings !== undefined) project['x-rollcall'] = this.settings
    if (project.secrets?.token) project.secrets.token.content = this.token
    return project
  }

  /** Without the file, Compose knows no profiles, and takes the services from the containers. */
  #selection(args: readonly string[], caller: Caller): string[] {
    for (const name of Object.keys(this.file)) this.#seenServices.add(name)
    const known = caller === 'name' ? [...this.#seenServices] : Object.keys(this.file)
    const named = args.filter((word) => known.includes(word))
    return named.length > 0 ? named : known.filter((name) => caller === 'name' || !this.file[name]?.keys?.profiles)
  }

  #noteStart(service: string, container: ContainerDouble): void {
    if (!('rollcall.deploy.run' in container.Labels)) return
    this.#runs.push({
      service,
      host: this.engines.find(({ containers }) => containers.includes(container))!.name,
      image: publishedNames.get(container.ImageID)!,
      variable: container.variable('OUTPUT'),
      secret: container.files.get('/run/secrets/token'),
    })
  }
}
