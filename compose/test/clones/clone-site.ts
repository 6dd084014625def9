/** The project `shop` with backups, and what a test needs to look at the projects that are cloned from it. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dirname } from 'node:path'
import { PluginError } from 'rollcall-core/model/errors'
import { runCommand } from '../../deploy/src/cli/commands/compose.ts'
import { parseComposeArguments } from '../../deploy/src/cli/commands/compose-arguments.ts'
import { performCommand } from '../compose-commands.ts'
import type { ContainerDouble } from '../container-double.ts'
import { type ProjectFile, resolvedProject } from '../project-file.ts'
import { ShareBench } from '../share-bench.ts'

export const shop: ProjectFile = {
  db: { image: 'db:1', volumes: ['rows:/rows'], network: 'back' },
  web: { volumes: ['./uploads:/uploads'], dependencies: ['db'], network: 'back' },
}

/** Without the parts that differ between runs. */
export const shown = (text: string): string =>
  text
    .replace(/\d{4}-?\d\d-?\d\dT[\d:]+Z?/g, 'TIME')
    .replace(/\d+(\.\d+)? (seconds?|minutes?|s|bytes|[kKM]i?B|B)\b/g, 'N')

export class CloneSite {
  readonly bench: ShareBench

  constructor(world?: ShareBench['world']) {
    this.bench = new ShareBench(world)
    this.bench.settings = { backup: '1h' }
  }

  /** Deploys the file, and writes "saved" into the file `file` of each writable mount. */
  async deploy(file: ProjectFile = shop): Promise<void> {
    await this.bench.apply(file)
    this.store('shop', 'saved')
  }

  containersOf(project: string): ContainerDouble[] {
    return this.bench.containers.filter(({ Labels }) => Labels['com.docker.compose.project'] === project)
  }

  /** The services that run, in alphabetical order. */
  running(project: string): string[] {
    const running = this.containersOf(project).filter(({ isRunning }) => isRunning)
    return running.map(({ Labels }) => Labels['com.docker.compose.service']!).sort()
  }

  container(project: string, service: string): ContainerDouble {
    const found = this.containersOf(project).find(({ Labels }) => Labels['com.docker.compose.service'] === service)
    return found ?? assert.fail(`${project} has no container of ${service}`)
  }

  hostOf(container: ContainerDouble): string {
    return this.bench.engines.find(({ containers }) => containers.includes(container))!.name
  }

  /** @param path in the container */
  read(project: string, service: string, path: string): string | undefined {
    const container = this.container(project, service)
    if (container.files.has(path)) return container.files.get(path)
    const { Source, Destination } =
      container.Mounts.findLast((each) => `${path}/`.startsWith(`${each.Destination}/`)) ??
      assert.fail(`${service} has no mount for ${path}`)
    const file = this.bench.rootOf(this.hostOf(container)) + Source + path.slice(Destination.length)
    return fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : undefined
  }

  /** Writes the file `file` in each writable directory, and each writable mount of a single file. */
  store(project: string, content: string): void {
    for (const container of this.containersOf(project))
      for (const { Source } of container.Mounts.filter(({ RW }) => RW)) {
        const path = this.bench.rootOf(this.hostOf(container)) + Source
        const file = fs.statSync(path, { throwIfNoEntry: false })?.isFile() ? path : `${path}/file`
        fs.mkdirSync(dirname(file), { recursive: true })
        fs.writeFileSync(file, content)
      }
  }

  /** The row and the upload of a project with the services of `shop`. */
  data(project: string): string {
    return `${this.read(project, 'db', '/rows/file')} ${this.read(project, 'web', '/uploads/file')}`
  }

  /** Each key, container, volume, network, tag and path that has the name. */
  async tracesOf(name: string): Promise<string[]> {
    const { bench } = this
    const pairs = await bench.agent.json<{ Key: string; Value: string | null }[]>('/v1/kv/?recurse')
    const keys = pairs.map(({ Key, Value }) => `key ${Key} ${Buffer.from(Value ?? '', 'base64')}`)
    const ofHosts = bench.engines.flatMap(({ name: host, containers, volumes, networks, images }) => [
      ...containers.map((each) => `container ${each.name}`),
      ...[...volumes.values()].map(({ Name, Labels }) => `volume ${Name} ${JSON.stringify(Labels)}`),
      ...networks.map(({ Name }) => `network ${Name}`),
      ...(images?.tags ?? []).map((tag) => `tag ${tag}`),
      ...fs.readdirSync(bench.rootOf(host), { recursive: true }).map((path) => `path ${host}/${path}`),
    ])
    return [...keys, ...ofHosts].filter((trace) => trace.includes(name))
  }

  /** Types a command in a checkout of the bench's file, with another project's name. @returns the output */
  async inCheckout(name: string, line: string, status = 0): Promise<string> {
    const { bench } = this
    bench.projectName = name
    try {
      return await bench.expect(line, status)
    } finally {
      bench.projectName = 'shop'
    }
  }

  /** `docker rollcall compose -p NAME down` with the bench's file. @throws PluginError */
  async downWithFile(name: string, ...flags: string[]): Promise<void> {
    const { bench } = this
    const { directory, clock } = bench
    const project = this.#projectNamed(name)
    const services = Object.keys(project.services)
    const args = ['down', ...flags]
    const local = Promise.resolve({ project, directory, services, removesOrphans: false } as never)
    await bench.command((client, _context, proxy) =>
      runCommand(proxy, { parsed: parseComposeArguments(args), input: undefined, local }, async () => {
        await performCommand({ project, directory, client, server: proxy.server, clock }, args, services)
        return 0
      }),
    )
  }

  /** `docker --context rollcall compose -p NAME` with the bench's file. @returns the error, or '' */
  async throughContext(name: string, line: string): Promise<string> {
    const { bench } = this
    const { directory, clock } = bench
    const project = this.#projectNamed(name)
    const run: Parameters<ShareBench['command']>[0] = (client, { deployments }, { server }) => {
      deployments.modelOf = async () => ({ project, directory })
      const services = Object.keys(project.services)
      return performCommand({ project, directory, client, server, clock }, line.split(' '), services)
    }
    return bench.command(run, { isAnnounced: false }).then(
      () => '',
      (error) => (error instanceof PluginError ? error.message : Promise.reject(error)),
    )
  }

  #projectNamed(name: string): ReturnType<typeof resolvedProject> {
    const project = resolvedProject(name, this.bench.directory, this.bench.file)
    for (const [key, volume] of Object.entries(project.volumes ?? {})) Object.assign(volume, this.bench.volumeKeys[key])
    return project
  }
}

/** Gives each test of a suite a new site. */
export function useSite(receive: (site: CloneSite) => void): void {
  let site: CloneSite
  beforeEach(() => {
    site = new CloneSite()
    receive(site)
  })
  afterEach(() => site.bench.close())
}
