/** Adds to a running cluster what sequences need: an image registry, and a separate engine for plain Compose. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { installCliPlugins } from '../cli-plugins.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { DockerDaemon } from '../docker-daemon.ts'
import { type EngineKind, type HostName, names } from '../hosts.ts'
import { ImageRegistry, repository } from './image-registry.ts'
import { callEngine, containerIds, labelFilter, type ObservedEngine, observeVolumes } from './observation.ts'

/** Plain Compose with its engine, or the plugin with its cluster. */
export interface Side {
  engines: ObservedEngine[]
  /** This machine's path of the directory that has the checkouts. */
  home: string
  /** @param directory relative to `home` */
  compose(directory: string, args: string): Promise<{ code: number | null; output: string }>
}

const timeLimit = 'timeout -k 10 300'

export class SequenceLab {
  readonly registry: ImageRegistry
  readonly #cluster: DeployCluster
  readonly #daemon: DockerDaemon

  constructor(cluster: DeployCluster) {
    const { set, environment } = cluster.hosts
    this.#cluster = cluster
    this.#daemon = new DockerDaemon(`${set}-plain`, '10.0.77.30', environment.ROLLCALL_ENGINE as EngineKind)
    this.registry = new ImageRegistry(cluster.hosts, join(this.#daemon.folder, 'registry'))
  }

  async start(): Promise<void> {
    const { hosts, toolset } = this.#cluster
    const { folder } = this.#daemon
    await this.#daemon.up()
    const cable = `
      ip -n "$2" link add "plain$1" type veth peer name cable netns "$1"
      ip -n "$2" link set "plain$1" master br0 up
      nsenter --target "$1" --net ip link set cable master ens160 up`
    hosts.must(['bash', '-ec', cable, 'cable', this.#daemon.pid, `${hosts.set}-switch`])
    installCliPlugins(join(folder, 'config'), toolset)
    await this.registry.start([join(folder, 'etc'), ...names.map((host) => join(hosts.disk(host), 'etc-docker'))])
    await this.#provideBaseImage()
  }

  async stop(): Promise<void> {
    this.registry.stop()
    await this.#daemon.down()
  }

  get plain(): Side {
    const { folder, socket, pid } = this.#daemon
    const environment = { DOCKER_CONFIG: join(folder, 'config'), GOMAXPROCS: '1', GOGC: '400' }
    return {
      engines: [{ host: 'plain', socket, pid }],
      home: folder,
      compose: async (directory, args) => {
        const command = `cd ${folder}/${directory} && ${timeLimit} docker compose ${args}`
        const running = this.#daemon.run('bash', ['-c', command], environment)
        return { code: await running.ended, output: running.output }
      },
    }
  }

  get plugin(): Side {
    const cluster = this.#cluster
    return {
      engines: names.map((host) => ({
        host,
        socket: join(cluster.hosts.disk(host), 'run/docker.sock'),
        pid: readFileSync(join(cluster.hosts.disk(host), 'init'), 'utf8').trim(),
      })),
      home: cluster.pathOn('host1', '/var/local'),
      compose: (directory, args) =>
        cluster.start(`cd ${directory} && ${timeLimit} docker rollcall compose ${args}`).result,
    }
  }

  pull(host: HostName, tag: string): void {
    this.#cluster.hosts.type(host, `docker pull -q ${repository}:${tag}`)
  }

  /** Prunes on every engine. For images, this is `prune --all`. */
  async prune(resource: 'images' | 'networks' | 'containers'): Promise<void> {
    const filter = labelFilter(resource === 'images' ? { dangling: ['false'] } : {})
    await Promise.all(this.#engines.map((engine) => callEngine(engine, 'POST', `/${resource}/prune?${filter}`)))
    if (resource === 'images') await this.#provideBaseImage()
  }

  /** Removes what a sequence has left on the engines, also after a failure. */
  async clear(): Promise<void> {
    for (const engine of this.#engines) {
      for (const id of await containerIds(engine)) await callEngine(engine, 'DELETE', `/containers/${id}?force=1&v=1`)
      for (const name of await observeVolumes([engine])) await callEngine(engine, 'DELETE', `/volumes/${name}`)
    }
    await this.prune('networks')
    await this.prune('images')
  }

  /** The BuildKit of Docker 20.10 does not trust the registry's certificate, so the engines that build pull the image beforehand. */
  async #provideBaseImage(): Promise<void> {
    if (this.#cluster.hosts.engineRelease() > 20) return
    this.pull('host1', 'base')
    const pull = this.#daemon.run('docker', ['pull', '-q', `${repository}:base`], {})
    assert.equal(await pull.ended, 0, pull.output)
  }

  get #engines(): ObservedEngine[] {
    return [...this.plain.engines, ...this.plugin.engines]
  }
}
