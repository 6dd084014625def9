/**
 * The requests about containers that `docker compose up -d` sends, for services that each depend on the previous service.
 * `slow/compose-orders.test.ts` checks that the real Compose sends the same requests.
 */
import { text } from 'node:stream/consumers'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { PluginError } from 'rollcall-core/model/errors'
import { streamOf } from './connections.ts'
import { pack } from './file-archive.ts'
import { composeRequest } from './proxy-bench.ts'
import type { Compose, ComposeRun } from './rolling-bench.ts'

export const composeReleases = ['2.26', '5.5'] as const
export type ComposeRelease = (typeof composeReleases)[number]

export const composeDouble =
  (release: ComposeRelease): Compose =>
  (run) =>
    new ComposeUp(release, run).run().then(
      () => 0,
      (error) => (error instanceof PluginError ? 1 : Promise.reject(error)),
    )

const labelOf = ({ Labels }: ContainerSummary, name: string): string | undefined => Labels[`com.docker.compose.${name}`]
const numberOf = (container: ContainerSummary): number => Number(labelOf(container, 'container-number'))

/** By service, in the order of the replicas. */
type Containers = Partial<Record<string, ContainerSummary[]>>

export class ComposeUp {
  readonly #release: ComposeRelease
  readonly #run: ComposeRun
  readonly #recreatedServices = new Set<string>()

  constructor(release: ComposeRelease, run: ComposeRun) {
    this.#release = release
    this.#run = run
  }

  /** Like `create`. */
  async create(): Promise<void> {
    const existing = await this.#list()
    if (this.#release === '5.5') await this.#stopDependents(existing)
    for (const service of Object.keys(this.#run.project.services)) await this.#converge(service, existing)
  }

  async run(): Promise<void> {
    const { services } = this.#run.project
    await this.create()
    const created = await this.#list()
    for (const [service, { depends_on = {} }] of Object.entries(services)) {
      for (const [dependency, { condition }] of Object.entries(depends_on))
        for (const { Id } of created[dependency] ?? []) await this.#until(Id, condition)
      for (const { Id, State } of created[service] ?? [])
        if (State !== 'running') await this.#call('POST', `${Id}/start`)
    }
  }

  /** Like `run --rm --no-deps`. */
  async runOnce(service: string): Promise<void> {
    const id = await this.#create(service, 'run')
    await this.#call('POST', `${id}/start`)
    await this.#call('DELETE', `${id}?force=1&v=1`)
  }

  async #stopDependents(existing: Containers): Promise<void> {
    const changes = (service: string) => existing[service]?.some((each) => this.#isOutdated(each))
    for (const [service, { depends_on = {} }] of Object.entries(this.#run.project.services))
      if (Object.entries(depends_on).some(([dependency, { restart }]) => restart && changes(dependency)))
        for (const { Id } of existing[service] ?? []) await this.#call('POST', `${Id}/stop`)
  }

  async #converge(service: string, existing: Containers): Promise<void> {
    const { services } = this.#run.project
    const { deploy, depends_on = {} } = services[service]!
    const [containers, replicas] = [existing[service] ?? [], deploy?.replicas ?? 1]
    for (const { Id } of containers.splice(replicas)) {
      await this.#call('POST', `${Id}/stop`)
      await this.#call('DELETE', `${Id}?force=1`)
    }
    const isForced =
      this.#release === '2.26' && Object.keys(depends_on).some((each) => this.#recreatedServices.has(each))
    const outdated = containers.filter((each) => isForced || this.#isOutdated(each))
    if (outdated.length > 0) this.#recreatedServices.add(service)
    const next = Math.max(0, ...containers.map(numberOf)) + 1
    const results = [
      ...outdated.map((each) => this.#recreate(service, each)),
      ...Array.from({ length: replicas - containers.length }, (_, at) => this.#create(service, next + at)),
    ]
    await Promise.allSettled(results)
    await Promise.all(results)
  }

  async #recreate(service: string, previous: ContainerSummary): Promise<void> {
    const id = await this.#create(service, numberOf(previous), previous)
    await this.#call('POST', `${previous.Id}/stop`)
    await this.#call('DELETE', this.#release === '2.26' ? previous.Id : `${previous.Id}?force=1`)
    await this.#call('POST', `${id}/rename?name=${this.#run.project.name}-${service}-${numberOf(previous)}`)
  }

  async #create(service: string, number: number | 'run', previous?: ContainerSummary): Promise<string> {
    const { project } = this.#run
    const {
      image = 'app',
      secrets = [],
      environment,
      hostname,
      user,
      healthcheck,
      restart = 'no',
      volumes = [],
      ports = [],
      depends_on = {},
      labels,
      networks = {},
    } = project.services[service]!
    const network = project.networks?.[Object.keys(networks)[0] ?? '']?.name
    const mounts = [...volumes]
    const injected: string[] = []
    for (const { source: name } of secrets) {
      const source = project.secrets?.[name]?.file
      if (source) mounts.push({ type: 'bind', source, target: `/run/secrets/${name}`, read_only: true })
      else injected.push(name)
    }
    const request = composeRequest(service, {
      directory: this.#run.directory,
      labels: {
        ...labels,
        'com.docker.compose.depends_on': Object.entries(depends_on)
          .map(([name, { condition }]) => `${name}:${condition}:false`)
          .join(),
        'com.docker.compose.project': project.name,
        ...(number === 'run'
          ? { 'com.docker.compose.oneoff': 'True' }
          : { 'com.docker.compose.container-number': `${number}` }),
        'com.docker.compose.config-hash': this.#hashOf(service),
      },
      config: {
        Image: image,
        ...(hostname && { Hostname: hostname }),
        ...(user && { User: user }),
        Env: Object.entries(environment).map((pair) => pair.join('=')),
        Healthcheck: healthcheck && { Test: healthcheck.test },
      },
      hostConfig: {
        RestartPolicy: { Name: restart },
        NetworkMode: project.services[service]?.network_mode?.match(/^(container:.*|host$)/)?.[0] ?? network ?? 'none',
        PortBindings: Object.fromEntries(
          ports.map(({ target, published, host_ip, protocol = 'tcp' }) => [
            `${target}/${protocol}`,
            [{ HostIp: host_ip, HostPort: published }],
          ]),
        ),
        Mounts: mounts.map(({ type, source, target, bind, read_only = false }) => ({
          ...(bind?.create_host_path && { BindOptions: { CreateMountpoint: true } }),
          Type: type,
          ReadOnly: read_only,
          Source: source
            ? (project.volumes?.[source]?.name ?? source)
            : previous?.Mounts?.find(({ Destination }) => Destination === target)?.Name,
          Target: target,
        })),
      },
    })
    const prefix = previous ? `${previous.Id.slice(0, 12)}_` : ''
    const { Id } = await this.#call<{ Id: string }>(
      'POST',
      `create?name=${prefix}${project.name}-${service}-${number}`,
      request,
    )
    await this.#call('GET', `${Id}/json`)
    for (const name of injected) {
      const content = project.secrets?.[name]?.content ?? `value of ${name}`
      // Compose writes no file for an empty secret.
      if (content === '') continue
      const body = streamOf(pack(`/run/secrets/${name}`, content))
      await this.#run.client.stream({ method: 'PUT', path: `/containers/${Id}/archive?path=/`, body }).then(text)
    }
    return Id
  }

  async #until(id: string, condition: string): Promise<void> {
    type Details = { State: { Status: string; ExitCode: number; Health?: { Status: string } } }
    while (condition !== 'service_started') {
      await this.#run.clock.pause(500)
      const { Status, ExitCode, Health } = (await this.#call<Details>('GET', `${id}/json`)).State
      if (condition === 'service_healthy' ? Health?.Status === 'healthy' : Status === 'exited' && ExitCode === 0) return
      if (Status !== 'running' || Health?.Status === 'unhealthy') throw new PluginError(500, 'a dependency has failed')
    }
  }

  async #list(): Promise<Containers> {
    const filters = JSON.stringify({ label: { [`com.docker.compose.project=${this.#run.project.name}`]: true } })
    const containers = await this.#call<ContainerSummary[]>('GET', `json?all=1&filters=${encodeURIComponent(filters)}`)
    return Object.groupBy(
      containers.sort((a, b) => numberOf(a) - numberOf(b)),
      (each) => labelOf(each, 'service') ?? '',
    )
  }

  #isOutdated(container: ContainerSummary): boolean {
    return labelOf(container, 'config-hash') !== this.#hashOf(labelOf(container, 'service') ?? '')
  }

  #hashOf(service: string): string {
    const { environment, labels, image, volumes, secrets, hostname, user, ports } =
      this.#run.project.services[service] ?? {}
    return JSON.stringify({ ...environment, ...labels, image, volumes, secrets, hostname, user, ports })
  }

  #call<T>(method: string, path: string, body?: object): Promise<T> {
    return this.#run.client.call(method, `/containers/${path}`, body)
  }
}
