/** Runs the histories of `compose/test/histories` on three Docker hosts. Each seed has its own project. */
import fs from 'node:fs'
import {
  type Container,
  type Driver,
  type Mount,
  type Outcome,
  sourceOf,
} from '../../../compose/test/histories/driver.ts'
import { imageVersions } from '../../../compose/test/histories/steps.ts'
import { type ProjectFile, resolvedProject } from '../../../compose/test/project-file.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, names, until } from '../hosts.ts'
import { S3Server } from './s3-server.ts'

interface Inspection {
  Config: { Labels: Record<string, string> }
  Image: string
  State: { Running: boolean }
  Mounts: { Name?: string; Source: string; Destination: string; RW: boolean }[]
}

/** The migration waits while this file of its host is not empty. */
const gate = '/var/local/migration-gate'

export class HistoryHosts {
  readonly cluster = new DeployCluster('histories')
  readonly s3 = new S3Server(this.cluster.hosts)
  /** By ID. */
  readonly imageNames = new Map<string, string>()

  async start(): Promise<void> {
    const { cluster } = this
    const { hosts } = cluster
    await cluster.startConnected()
    cluster.useEngineSockets()
    cluster.variables += ` ${this.s3.credentials}`
    await this.s3.start()
    const busybox = hosts.must(['test/docker/debian-image.sh', 'busybox-static']).trim()
    for (let version = 1; version <= imageVersions; version++) {
      const words = `tar -xf ${busybox} -C /var/local ./usr/bin/busybox && tar -c -C /var/local usr | docker import -c 'ENV VERSION=${version}' - app:${version}`
      this.imageNames.set(hosts.type('host1', words), `app:${version}`)
    }
  }

  driverFor(seed: number): Driver {
    return new DockerDriver(this, `shop${seed}`)
  }

  stop(): void {
    this.s3.stop()
    this.cluster.stop()
  }
}

class DockerDriver implements Driver {
  readonly project: string
  readonly targetUrl: string
  readonly now = Date.now
  readonly #hosts: HistoryHosts
  readonly #cluster: DeployCluster
  readonly #checkout: Project
  /** This machine's directory for each mount at the last observation, by `SERVICE TARGET`. */
  readonly #directories = new Map<string, string>()
  #runningHosts: HostName[] = [...names]

  constructor(hosts: HistoryHosts, project: string) {
    this.project = project
    this.targetUrl = hosts.s3.url
    this.#hosts = hosts
    this.#cluster = hosts.cluster
    this.#checkout = new Project(hosts.cluster, project)
    this.#setGate('')
  }

  define(file: ProjectFile, settings: string): void {
    const project = resolvedProject(this.project, this.#checkout.directory, file)
    for (const [name, service] of Object.entries(project.services)) {
      const { exitStatus, volumes = [] } = file[name]!
      const isJob = exitStatus !== undefined
      Object.assign(service, {
        network_mode: undefined,
        init: true,
        entrypoint: ['busybox', 'sh', '-c'],
        command: [isJob ? `while [ -s /gate ]; do sleep 1; done; exit ${exitStatus}` : 'exec sleep 1d'],
        volumes: isJob ? [`${gate}:/gate:ro`] : volumes,
      })
    }
    this.#checkout.write('compose.yml', project)
    this.#checkout.write('settings', settings)
  }

  async type(line: string, duringMigration?: () => Promise<void>): Promise<Outcome> {
    if (duringMigration) this.#setGate('closed')
    const { child, result } = this.#cluster.start(
      `cd ${this.#checkout.directory} && timeout 600 docker rollcall ${line}`,
    )
    if (duringMigration)
      try {
        const isMigrating = () => this.observe().some(({ service, isRunning }) => service === 'migrate' && isRunning)
        await until('the migration runs', () => child.exitCode !== null || isMigrating())
        if (child.exitCode === null) await duringMigration()
      } finally {
        this.#setGate('')
      }
    const { code, output } = await result
    return { status: code ?? 1, output }
  }

  observe(): Container[] {
    const words = `docker ps -aq --filter label=com.docker.compose.project=${this.project} | xargs -r docker inspect`
    return this.#runningHosts
      .flatMap((host) =>
        (JSON.parse(this.#cluster.hosts.type(host, words) || '[]') as Inspection[]).map((each) =>
          this.#containerOf(host, each),
        ),
      )
      .sort((one, other) => one.service.localeCompare(other.service))
  }

  /** No freeze stops this process, so the file must change in one step. */
  write(service: string, { target, stamp }: Mount): void {
    const temporary = this.#cluster.pathOn('host1', '/var/local/stamp')
    fs.writeFileSync(temporary, stamp)
    fs.renameSync(temporary, `${this.#directories.get(`${service} ${target}`)}/stamp`)
  }

  async runSchedules(services: string[]): Promise<void> {
    const began = Date.now()
    await until('the scheduled backups are listed', async () => {
      const rows = [...(await this.type(`backup ls ${this.project}`)).output.matchAll(/^(\w+) +(\S+Z) /gm)]
      return services.every((service) =>
        rows.some(([, name, time = '']) => name === service && Date.parse(time) > began),
      )
    })
  }

  prune(): void {
    const words = `docker volume ls -q --filter dangling=true --filter name=^${this.project}_ | xargs -r docker volume rm`
    for (const host of this.#runningHosts) this.#cluster.hosts.type(host, words)
  }

  async cutPower(host: string): Promise<void> {
    const { hosts, network } = this.#cluster
    hosts.hosts('kill', host)
    this.#runningHosts = this.#runningHosts.filter((each) => each !== host)
    await until(`${host} has failed`, () =>
      new RegExp(`${host} .* failed`).test(network.registry('host1', 'members').stdout),
    )
  }

  async setTargetHanging(isHanging: boolean): Promise<void> {
    this.#hosts.s3.setHanging(isHanging)
  }

  /** After a failure, some of these commands do not apply. */
  async close(): Promise<void> {
    await this.setTargetHanging(false)
    for (const host of names.filter((each) => !this.#runningHosts.includes(each))) {
      this.#cluster.boot(host)
      await this.#cluster.untilRecovered()
      await this.type(`readmit --yes ${host}`)
      await until(
        `${host} is in the private network`,
        () => this.#cluster.network.registry('host1', 'network').code === 0,
      )
    }
    await this.type('compose down --remove-orphans')
    await this.type(`backup target --remove ${this.targetUrl}`)
    for (const host of names) await this.type(`undrain ${host}`)
  }

  #containerOf(host: HostName, { Config: { Labels }, Image, State, Mounts }: Inspection): Container {
    const service = Labels['com.docker.compose.service']!
    const read = (file: string): string =>
      fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, 'utf8') : ''
    const mounts = Mounts.filter(({ RW }) => RW).map(({ Name, Source, Destination: target }) => {
      const directory = Name ? Source : this.#cluster.pathOn(host, Source)
      this.#directories.set(`${service} ${target}`, directory)
      return { source: sourceOf(Name ?? Source), target, stamp: read(`${directory}/stamp`) }
    })
    return {
      service,
      host,
      image: this.#hosts.imageNames.get(Image) ?? Image,
      isRunning: State.Running,
      interval: Labels['rollcall.backup'],
      mounts: mounts.sort((one, other) => one.target.localeCompare(other.target)),
      lacksSettings: Mounts.some(
        ({ Source, Destination }) => Destination === '/settings' && !read(this.#cluster.pathOn(host, Source)),
      ),
    }
  }

  #setGate(content: string): void {
    for (const host of names) fs.writeFileSync(this.#cluster.pathOn(host, gate), content)
  }
}
