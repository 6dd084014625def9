/** Reads the containers of a sequence from the engines, never through the plugin. Files are read through /proc, which needs no process. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { chownSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { sequenceLabel } from './image-registry.ts'

export interface ObservedEngine {
  host: string
  socket: string
  /** This machine's PID of the host's process 1. */
  pid: string
}

/** The mode and the content of each file, by its path below /mnt. */
export type MountedFiles = Record<string, string>

export interface ObservedContainer {
  id: string
  host: string
  service: string
  /** The project directory from which Compose created the container. */
  directory: string
  state: string
  startedAt: string
  /** What the container sees, if it is running. `root` is this machine's path of its root directory. */
  view?: { root: string; version: string; files: MountedFiles }
}

/** By the container's name. */
export type Containers = Record<string, ObservedContainer>

interface Inspection {
  Name: string
  State: { Status: string; StartedAt: string; Pid: number }
  Config: { Labels: Record<string, string> }
}

export async function observeContainers(engines: ObservedEngine[]): Promise<Containers> {
  const containers: Containers = {}
  for (const engine of engines)
    for (const id of await containerIds(engine)) {
      const { Name, State, Config } = await callEngine<Inspection>(engine, 'GET', `/containers/${id}/json`)
      const root = `/proc/${engine.pid}/root/proc/${State.Pid}/root`
      assert.ok(!(Name.slice(1) in containers), `two hosts have the container ${Name}`)
      containers[Name.slice(1)] = {
        id,
        host: engine.host,
        service: Config.Labels['com.docker.compose.service'] ?? '',
        directory: Config.Labels['com.docker.compose.project.working_dir'] ?? '',
        state: State.Status,
        startedAt: State.StartedAt,
        ...(State.Pid > 0 && {
          view: { root, version: readFileSync(`${root}/version`, 'utf8'), files: filesBelow(`${root}/mnt`) },
        }),
      }
    }
  return containers
}

export async function containerIds(engine: ObservedEngine): Promise<string[]> {
  const list = await callEngine<{ Id: string }[]>(engine, 'GET', `/containers/json?all=1&${labelFilter()}`)
  return list.map(({ Id }) => Id)
}

/** The sorted names of the named volumes. */
export async function observeVolumes(engines: ObservedEngine[]): Promise<string[]> {
  const lists = engines.map((engine) =>
    callEngine<{ Volumes: { Name: string }[] | null }>(engine, 'GET', `/volumes?${labelFilter()}`),
  )
  return (await Promise.all(lists)).flatMap(({ Volumes }) => Volumes?.map(({ Name }) => Name) ?? []).sort()
}

export function filesBelow(directory: string, path = ''): MountedFiles {
  const file = join(directory, path)
  const status = statSync(file, { throwIfNoEntry: false })
  if (status === undefined) return {}
  if (status.isFile()) return { [path]: `${(status.mode & 0o777).toString(8)} ${readFileSync(file, 'utf8')}` }
  return Object.assign({}, ...readdirSync(file).map((name) => filesBelow(directory, join(path, name))))
}

/** Adds a file to the data of each running container, as its application would. */
export function writeData(containers: Containers, name: string): void {
  for (const { view } of Object.values(containers))
    for (const mount of ['data', 'volume', 'anonymous']) {
      if (view === undefined || !existsSync(`${view.root}/mnt/${mount}`)) continue
      const { uid, gid } = statSync(`${view.root}/version`)
      writeFileSync(`${view.root}/mnt/${mount}/${name}`, name)
      chownSync(`${view.root}/mnt/${mount}/${name}`, uid, gid)
    }
}

/** A query that leaves out everything of other tests. */
export function labelFilter(more: object = {}): string {
  return `filters=${encodeURIComponent(JSON.stringify({ label: [sequenceLabel], ...more }))}`
}

export async function callEngine<T>({ host, socket }: ObservedEngine, method: string, path: string): Promise<T> {
  const [response] = await once(request({ socketPath: socket, method, path, agent: false }).end(), 'response')
  const body = await text(response)
  assert.ok(response.statusCode < 300, `${method} ${path} on ${host}: ${body}`)
  return body && JSON.parse(body)
}
