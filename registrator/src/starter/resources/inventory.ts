/** Docker's containers, and their kills for lack of memory. Docker is asked again only after an event, because a list is expensive. */
import { request } from 'node:http'
import { isNeverData } from 'registry/data-paths'
import type { Millis } from 'registry/model'
import { type ContainerUsage, sampleLimits } from 'registry/resources'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import { askEngine } from '../engine-request.ts'

export interface SampledContainer {
  id: string
  identity: Pick<ContainerUsage, 'Name' | 'Project' | 'Service' | 'Running'>
  isOneOff: boolean
  /** The writable volumes and data directories, with their paths on the host. */
  data: { name: string; path: string }[]
}

export interface EngineContents {
  dockerRoot: string
  containers: SampledContainer[]
}

interface ContainerRow {
  Id: string
  Names: string[] | null
  State: string
  Labels: Record<string, string> | null
  Mounts: { Type: string; Name?: string; Source: string; RW: boolean }[] | null
}

const eventFilters = { type: ['container'], event: ['create', 'start', 'die', 'destroy', 'rename', 'oom'] }
const killMemory: Millis = 3_600_000

export class Inventory {
  readonly #socketPath: string
  /** The wall-clock time of the last kill within an hour, by container id. */
  readonly kills = new Map<string, Millis>()
  #contents: EngineContents | undefined
  #isFollowing = false
  /** Docker may send an event before its list shows the change, so an event causes two lists. */
  #pendingLists = 0

  constructor(socketPath: string) {
    this.#socketPath = socketPath
  }

  /** Returns the same object while nothing changes. @throws Error when Docker does not answer */
  async read(wall: Millis): Promise<EngineContents> {
    if (!this.#isFollowing) this.#followEvents(wall - killMemory)
    for (const [id, at] of this.kills) if (wall - at >= killMemory) this.kills.delete(id)
    if (this.#contents !== undefined && this.#pendingLists === 0) return this.#contents
    const dockerRoot = this.#contents?.dockerRoot ?? (await this.#get<{ DockerRootDir: string }>('/info')).DockerRootDir
    const containers = (await this.#get<ContainerRow[]>('/containers/json?all=1'))
      .map((row) => containerOf(row, dockerRoot))
      .sort((one, other) => Number(other.identity.Running) - Number(one.identity.Running))
      .slice(0, sampleLimits.containers)
    this.#pendingLists--
    this.#contents = { dockerRoot, containers }
    return this.#contents
  }

  async layerSize(id: string): Promise<number> {
    return Math.max(0, (await this.#get<{ SizeRw?: number }>(`/containers/${id}/json?size=1`)).SizeRw ?? 0)
  }

  /** 0 without a limit. A stopped container has no cgroup that could tell. */
  async memoryLimit(id: string): Promise<number> {
    return (await this.#get<{ HostConfig: { Memory: number } }>(`/containers/${id}/json`)).HostConfig.Memory
  }

  #get<Answer>(path: string): Promise<Answer> {
    return askEngine(this.#socketPath, 'GET', path)
  }

  /** @param since Docker repeats the events after this time that it still has */
  #followEvents(since: Millis): void {
    this.#isFollowing = true
    this.#pendingLists = 1
    const path = `/events?since=${Math.floor(since / 1000)}&filters=${encodeURIComponent(JSON.stringify(eventFilters))}`
    let rest = ''
    const sent = request({ socketPath: this.#socketPath, path, agent: false }, (response) =>
      response.setEncoding('utf8').on('data', (text: string) => {
        const lines = (rest + text).split('\n')
        rest = lines.pop() ?? ''
        this.#pendingLists = 2
        try {
          for (const { Action, Actor, time } of lines.map((line) => JSON.parse(line)))
            if (Action === 'oom') this.kills.set(Actor.ID, time * 1000)
        } catch {
          sent.destroy()
        }
      }),
    )
    sent.on('close', () => {
      this.#isFollowing = false
    })
    // The next list reports the error.
    sent.on('error', () => {}).end()
  }
}

function containerOf({ Id: id, Names, State, Labels, Mounts }: ContainerRow, dockerRoot: string): SampledContainer {
  const { project = '', service = '', isOneOff = false } = composeServiceOf({ labels: Labels ?? {} }) ?? {}
  // Links add names of the form /web/db.
  const name = Names?.find((each) => each.lastIndexOf('/') === 0)?.slice(1) ?? id.slice(0, 12)
  const cut = (text: string): string => text.slice(0, sampleLimits.text)
  const data = new Map<string, string>()
  for (const { Type, Name = '', Source, RW } of Mounts ?? []) {
    // The list has no source for the volumes that an image declares.
    if (RW && Type === 'volume') data.set(Name, Source || `${dockerRoot}/volumes/${Name}/_data`)
    if (RW && Type === 'bind' && !isNeverData(Source)) data.set(Source, Source)
  }
  const Running = State === 'running' || State === 'paused'
  return {
    id,
    identity: { Name: cut(name), Project: cut(project), Service: cut(service), Running },
    isOneOff,
    data: [...data].slice(0, sampleLimits.containerVolumes).map(([name, path]) => ({ name: cut(name), path })),
  }
}
