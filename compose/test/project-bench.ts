/**
 * A cluster of doubles on which a test types command lines for the project `shop`. Each host has its own images, and the project's files are
 * really copied. While a bench is open, `Date.now` returns its time. Close several benches in reverse order.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dirname } from 'node:path'
import type { BackupReport } from 'registry/backup-reports'
import { proxyContainer } from 'registry/entry-point'
import { PluginError } from 'rollcall-core/model/errors'
import { clone } from '../deploy/src/cli/clones/clone.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { backup } from '../deploy/src/cli/commands/backup.ts'
import { runCommand } from '../deploy/src/cli/commands/compose.ts'
import { parseComposeArguments } from '../deploy/src/cli/commands/compose-arguments.ts'
import { drain, undrain } from '../deploy/src/cli/commands/drain.ts'
import { failover } from '../deploy/src/cli/commands/failover.ts'
import { forget } from '../deploy/src/cli/commands/forget.ts'
import { history } from '../deploy/src/cli/commands/history.ts'
import { jobs } from '../deploy/src/cli/commands/jobs.ts'
import { move } from '../deploy/src/cli/commands/move.ts'
import { notify } from '../deploy/src/cli/commands/notify.ts'
import { protect } from '../deploy/src/cli/commands/protect.ts'
import { prune } from '../deploy/src/cli/commands/prune.ts'
import { readmit } from '../deploy/src/cli/commands/readmit.ts'
import { restore } from '../deploy/src/cli/commands/restore.ts'
import { rollback } from '../deploy/src/cli/commands/rollback.ts'
import { HostDisk } from '../deploy/src/helper/host-disk.ts'
import { reportedBackups } from '../deploy/src/resources/backups/backup-list.ts'
import { manifestEntryOf, ProjectFiles } from '../deploy/src/resources/files/project-files.ts'
import { upload } from '../deploy/src/resources/files/upload.ts'
import { type Resources, resourcesOf } from '../deploy/src/resources/resources.ts'
import { markedHosts } from '../deploy/src/store/host-records.ts'
import type { HostName } from './backup-bench.ts'
import { performCommand } from './compose-commands.ts'
import type { ContainerDouble } from './container-double.ts'
import { FailoverBench } from './failover-bench.ts'
import { converseInProcess, diskInProcess } from './helper-in-process.ts'
import { ImageStore, publishedNames } from './image-store.ts'
import { type ProjectFile, resolvedProject } from './project-file.ts'
import type { Compose } from './rolling-bench.ts'

/** Only the doubles of restic see this URL. */
export const target = 's3:s3.invalid/backups'

export class ProjectBench extends FailoverBench {
  override directory = this.rootOf('laptop')
  override remembersUps = true
  /** Change the name to deploy a further project. */
  projectName = 'shop'
  file: ProjectFile = {}
  /** The value of `x-rollcall`. */
  settings: unknown
  /** The drivers and options of volumes, by their keys in the Compose file. */
  volumeKeys: Record<string, { driver?: string; driver_opts?: Record<string, string> }> = {}
  /** Runs when a container of the project starts. */
  program = (_service: string, _container: ContainerDouble): void => {}
  /** Runs when Compose has sent its last request, while the plugin still holds the project's lock. */
  beforeComposeExits = async (): Promise<void> => {}
  readonly #originals = { now: Date.now, of: HostDisk.of, env: process.env }

  /** @param world that of another bench, for a second cluster */
  constructor(world?: FailoverBench['world'], hostCount?: number) {
    super(world, hostCount)
    Date.now = () => this.time
    process.env = {
      ...process.env,
      DOCKER_CONFIG: this.rootOf('configuration'),
      AWS_ACCESS_KEY_ID: 'id',
      AWS_SECRET_ACCESS_KEY: 'key',
      ROLLCALL_BACKUP_PASSWORD: 'the saved password',
    }
    const [member] = this.agent.node.api.members('lan')
    this.agent.node.api.members = () => this.engines.flatMap(({ name, isDown }) => (isDown ? [] : { ...member!, name }))
    for (const engine of this.engines) {
      engine.images = new ImageStore(engine)
      engine.onStart = (container) => {
        const service = container.Labels['com.docker.compose.service']
        if (service === undefined) return
        for (const path of container.Mounts.map(({ Source }) => this.rootOf(engine.name) + Source))
          if (!fs.existsSync(path)) fs.mkdirSync(path, { recursive: true })
        this.program(service, container)
      }
    }
  }

  /** @param line without `docker rollcall` */
  override async type(line: string): Promise<number> {
    const [name = '', ...args] = line.split(' ')
    // A direct link between the helpers would need the hosts' addresses.
    HostDisk.of = (host) => Object.assign(diskInProcess(this.rootOf(host.name)), { linkTo: async () => false })
    this.formerHosts = /abandon|readmit/.test(name)
      ? []
      : [...(await markedHosts(this.agent.client, 'abandoned')).keys()]
    if (name === 'compose') return args[0] === '-p' ? this.#composeWithoutFile(args) : this.#compose(args)
    const commands: Record<string, typeof backup> = {
      abandon: (cluster) => abandon(cluster, args, (each) => this.withFiles(resourcesOf(each))),
      backup,
      clone,
      drain,
      failover,
      forget,
      history,
      jobs,
      move,
      notify,
      protect,
      prune,
      readmit,
      restore,
      rollback,
      undrain,
    }
    return this.runCommand(commands[name] ?? assert.fail(`the bench lacks the command "${name}"`), args)
  }

  /** Types a command, and checks its exit status. @returns the output */
  async expect(line: string, status = 0): Promise<string> {
    assert.equal(await this.type(line), status, `${line}\n${this.log.join('\n')}`)
    return this.log.join('\n')
  }

  /** Replaces the Compose file, and deploys it. */
  apply(file: ProjectFile, status = 0): Promise<string> {
    this.file = file
    return this.expect('compose up -d --remove-orphans', status)
  }

  /** Gives these hosts the container of Rollcall's Traefik, with its ports. */
  startTraefik(...hosts: HostName[]): void {
    for (const engine of hosts.map((host) => this.engineOf(host))) {
      const container = engine.create(proxyContainer, { Image: 'rollcall/traefik', Labels: {}, HostConfig: {} })
      engine.start(container)
      container.Ports = [80, 443].map((port) => ({ PrivatePort: port, PublicPort: port, Type: 'tcp' }))
    }
  }

  /** The container of a service on a running host. @param name `CLONE/SERVICE` for a service of an isolated clone */
  find(name: string): { host: HostName; container: ContainerDouble; image: string } | undefined {
    const [service, clone] = name.split('/').reverse()
    const found = this.engines.flatMap(({ name, isDown, containers }) =>
      containers
        .filter(({ Labels }) => !isDown && Labels['com.docker.compose.service'] === service)
        .filter(({ Labels }) => Labels['rollcall.clone'] === clone)
        .map((container) => ({ host: name as HostName, container, image: publishedNames.get(container.ImageID)! })),
    )
    return found.find(({ container }) => container.isRunning) ?? found[0]
  }

  /** `IMAGE running`, `IMAGE stopped` or `missing`. */
  stateOf(service: string): string {
    const found = this.find(service)
    return found ? `${found.image} ${found.container.isRunning ? 'running' : 'stopped'}` : 'missing'
  }

  /** @param path in the container */
  writeFile(service: string, path: string, content: string): void {
    const file = this.pathOf(service, path)
    fs.mkdirSync(dirname(file), { recursive: true })
    fs.writeFileSync(file, content)
  }

  readFile(service: string, path: string): string | undefined {
    const copied = this.find(service)?.container.files.get(path)
    if (copied !== undefined) return copied
    const file = this.pathOf(service, path)
    return fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : undefined
  }

  /** This machine's path for a path in a mount of the service. */
  pathOf(service: string, path: string): string {
    const { host, container } = this.find(service) ?? assert.fail(`${service} has no container`)
    const { Source, Destination } =
      container.Mounts.findLast(({ Destination }) => `${path}/`.startsWith(`${Destination}/`)) ??
      assert.fail(`${service} has no mount for ${path}`)
    return this.rootOf(host) + Source + path.slice(Destination.length)
  }

  /** Removes the unused volumes and images of the running hosts. */
  prune(): void {
    for (const engine of this.engines.filter(({ isDown }) => !isDown)) {
      const used = engine.containers.flatMap(({ Mounts }) => Mounts.map(({ Name }) => Name))
      for (const name of engine.volumes.keys()) if (!used.includes(name)) engine.volumes.delete(name)
      engine.images?.prune()
      engine.onChange()
    }
  }

  /** What the hosts tell `status`. */
  reports(): Promise<BackupReport[]> {
    return reportedBackups(this.cluster())
  }

  override withFiles<T extends Resources>(resources: T): T {
    const { files } = super.withFiles(resources)
    const { examine, adoptedPaths, createDirectory, synchronize, copyMounts } = ProjectFiles.prototype
    Object.assign(files, { examine, adoptedPaths, createDirectory, synchronize, copyMounts })
    files.converse = (host, container, conversation) =>
      converseInProcess(this.rootOf(host.name), container, conversation)
    files.cleanUp = async (host, project, mountsInUse = []) => {
      const directory = `/var/lib/rollcall-projects/${project}`
      if (!fs.existsSync(this.rootOf(host.name) + directory)) return
      const otherMounts = mountsInUse.map(
        (each) => manifestEntryOf({ project, adoptedDirectory: undefined }, each).path,
      )
      await files.converse(host, { name: 'clean', Binds: [`${directory}:/project`] }, (channel) =>
        upload(channel, 'project', [], { uid: 0, gid: 0 }, { otherMounts }),
      )
    }
    return resources
  }

  override close(): void {
    Date.now = this.#originals.now
    HostDisk.of = this.#originals.of
    process.env = this.#originals.env
    super.close()
  }

  /** `compose -p NAME COMMAND` in a directory without a Compose file. */
  async #composeWithoutFile(args: string[]): Promise<number> {
    const [, name = '', ...words] = args
    const project = resolvedProject(name, this.directory, {})
    const services = this.containers.map(({ Labels }) => Labels['com.docker.compose.service']!)
    const command = { parsed: parseComposeArguments(args), input: undefined, local: undefined }
    const { clock, directory } = this
    this.time += 1000
    this.log.length = 0
    const status = await this.command(
      (client, _context, proxy) =>
        runCommand(proxy, command, async () => {
          await performCommand({ project, directory, client, server: proxy.server, clock }, words, services)
          return 0
        }),
      { isAnnounced: false },
    ).catch((error) => {
      if (!(error instanceof PluginError)) throw error
      this.log.push(error.message)
      return 1
    })
    await this.agent.expireSessions()
    return status
  }

  #compose(args: string[]): Promise<number> {
    const project = resolvedProject(this.projectName, this.directory, this.file)
    if (this.settings !== undefined) project['x-rollcall'] = this.settings
    for (const [key, volume] of Object.entries(project.volumes ?? {})) Object.assign(volume, this.volumeKeys[key])
    const named = args.filter((word) => word in this.file)
    const services = named.length > 0 ? named : Object.keys(this.file)
    const compose: Compose = async (run) => {
      try {
        await performCommand(run, args, services)
        return 0
      } catch (error) {
        if (!(error instanceof PluginError)) throw error
        this.log.push(error.message)
        return 1
      } finally {
        await this.beforeComposeExits()
      }
    }
    this.time += 1000
    return this.runCompose(project, args, compose, services)
  }
}
