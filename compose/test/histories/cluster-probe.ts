/** Lists all that the doubles of a cluster hold, and interrupts commands. Observes the doubles directly, never through the plugin. */
import fs from 'node:fs'
import { textOf } from 'registry/client'
import type { ProjectBench } from '../project-bench.ts'

/** The content of each thing, by a title such as `host1 volume shop_data`. */
export type Inventory = Map<string, string>

export interface Fault {
  /** `killed` also fails all later requests. Only a `refused` request has no effect. */
  kind: 'killed' | 'refused' | 'lost'
  /** Counts the changes and the calls of helpers, from 1. */
  position: number
}

/** The renewals of a session follow the system's clock, and would shift the positions. */
const isCounted = (request: string): boolean => !/^(GET|HEAD) |^PUT \/v1\/session\/renew/.test(request)

export class ClusterProbe {
  readonly #bench: ProjectBench

  constructor(bench: ProjectBench) {
    this.#bench = bench
  }

  /** The keys of the registry, and the containers, volumes, networks, image tags and files of the running hosts. */
  async inventory(): Promise<Inventory> {
    const bench = this.#bench
    const inventory: Inventory = new Map()
    for (const pair of (await bench.agent.client.kv.list('')).value) inventory.set(`key ${pair.Key}`, textOf(pair))
    for (const { name: host, isDown, containers, volumes, networks, images } of bench.engines) {
      if (isDown) continue
      for (const { name, Id, State, starts } of containers)
        inventory.set(`${host} container ${name}`, `${Id} ${State} after ${starts} starts`)
      for (const [name, volume] of volumes) inventory.set(`${host} volume ${name}`, JSON.stringify(volume))
      for (const { Name, Id } of networks) inventory.set(`${host} network ${Name}`, Id)
      for (const tag of images?.tags ?? []) inventory.set(`${host} image ${tag}`, images!.find(tag)!.Id)
      for (const [path, content] of filesIn(bench.rootOf(host), '')) inventory.set(`${host} path ${path}`, content)
    }
    return inventory
  }

  /** Calls the listener before each request of the work takes effect. */
  async watch<T>(listener: (request: string) => void, work: () => Promise<T>): Promise<T> {
    this.#bench.intercept((request) => void listener(request))
    return work().finally(() => this.#bench.intercept(() => undefined))
  }

  /** @returns also the request that has failed, unless the work has ended before */
  async interrupt<T>({ kind, position }: Fault, work: () => Promise<T>): Promise<T & { failedRequest?: string }> {
    let count = 0
    let failedRequest: string | undefined
    this.#bench.intercept((request) => {
      if (failedRequest !== undefined) return kind === 'killed' ? 'unreachable' : undefined
      if (!isCounted(request) || ++count < position) return undefined
      failedRequest = request
      return kind === 'refused' ? 'refused' : 'lost'
    })
    const result = await work().finally(() => this.#bench.intercept(() => undefined))
    return { ...result, ...(failedRequest && { failedRequest }) }
  }
}

/** The bench never removes the cgroups and processes of its containers. */
function* filesIn(root: string, directory: string): Iterable<[path: string, content: string]> {
  for (const entry of fs.readdirSync(root + directory, { withFileTypes: true })) {
    const path = `${directory}/${entry.name}`
    if (path === '/proc' || path === '/sys') continue
    yield [path, entry.isFile() ? fs.readFileSync(root + path, 'utf8') : '']
    if (entry.isDirectory()) yield* filesIn(root, path)
  }
}
