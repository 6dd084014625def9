/**
 * What the registry remembers about deployments, as JSON in keys below `rollcall/deploy/`. The records outlive containers, and tell where
 * data is while its host is down. Field names are stored; never rename them.
 */
import { type Client, type KvOperation, textOf, UnexpectedAnswer } from 'registry/client'
import type { ContainerSummary, Volume } from '../engines/docker-shapes.ts'
import { messageOf, PluginError, Refusal } from '../errors.ts'
import type { MoveRecord } from '../moves/move-record.ts'
import type { ReplicaHosts } from '../placement/placement.ts'

export interface ServiceRecord {
  replicas: ReplicaHosts
  /** The named volumes that the service has mounted. Their hosts are in the volumes' records. */
  volumes: string[]
  /** The hosts on which a container of the service has run with each data path, by `DataItem.key`. */
  paths: Record<string, string[]>
  /** The project directory from which the service was last deployed, on the user's machine. Used only for comparisons and messages. */
  directory?: string | undefined
  /** The ID of that directory, which a rename keeps. */
  checkout?: string | undefined
  /** The fixed ports that the service last published, such as `8081/tcp`. */
  ports?: string[] | undefined
}

export type RecordedContainer = Pick<ContainerSummary, 'Id' | 'Names' | 'Image' | 'Created' | 'Labels'> & {
  host: string
}

export interface ProjectRecord {
  services: Record<string, ServiceRecord>
  /** For each host that had the project's data before the plugin took over: the project directory there. */
  adoptedDirectories: Record<string, string>
  /** The hosts that may have copies of the project's files. */
  fileHosts: string[]
  containers: RecordedContainer[]
  /** The hosts on which the project directory itself has data that is outdated, because a move could not set it aside. */
  outdatedDirectories?: string[]
  /** The hosts of the old containers that a move could not remove, by container ID. These containers are not part of the project. */
  outdatedContainers?: Record<string, string>
  /** While this is set, only `move` may change the project. */
  move?: MoveRecord
}

export interface VolumeRecord {
  /** How to create the volume. */
  request: Volume
  /** `planned` reserves the host, and `created` means that the volume must exist there. Empty until a container uses the volume. */
  hosts: Record<string, 'planned' | 'created'>
}

const prefix = 'rollcall/deploy/'
const recordFormat = 1

export const lockKey = (project: string): string => `${prefix}locks/${project}`

export const emptyProjectRecord = (): ProjectRecord => ({
  services: {},
  adoptedDirectories: {},
  fileHosts: [],
  containers: [],
})

/** Runs requests to the registry, and explains their failure. */
export async function inRegistry<T>(requests: () => Promise<T>): Promise<T> {
  try {
    return await requests()
  } catch (error) {
    if (error instanceof PluginError) throw error
    const advice =
      error instanceof UnexpectedAnswer && error.status === 403
        ? `The token must be able to create sessions and to write keys below ${prefix}. Run \`docker rollcall connect\` again.`
        : 'Changes need a quorum of servers, because the registry records where data is. Run `registry status` on a host.'
    throw new PluginError(503, `cannot use the registry: ${messageOf(error)}. ${advice}`, { cause: error })
  }
}

export class Records {
  readonly #registry: Client

  constructor(registry: Client) {
    this.#registry = registry
  }

  /** Needs a quorum. */
  async project(name: string): Promise<ProjectRecord> {
    const text = await inRegistry(() => this.#registry.kv.text(`${prefix}projects/${name}`, { consistent: true }))
    return text === undefined ? emptyProjectRecord() : parse(`project ${name}`, text)
  }

  /** Works without a quorum, and may be outdated. */
  projects(): Promise<Map<string, ProjectRecord>> {
    return this.#list('projects/', { stale: true })
  }

  volumes(freshness: 'stale' | 'consistent'): Promise<Map<string, VolumeRecord>> {
    return this.#list('volumes/', { [freshness]: true })
  }

  /** Fails unless the session still holds the project's lock. */
  async saveProject(name: string, record: ProjectRecord, session: string): Promise<void> {
    const Key = `${prefix}projects/${name}`
    const isEmpty = Object.values(record).every((field) => Object.keys(field).length === 0)
    const write: KvOperation = isEmpty
      ? { Verb: 'delete', Key }
      : { Verb: 'set', Key, Value: Buffer.from(format(record)).toString('base64') }
    const check: KvOperation = { Verb: 'check-session', Key: lockKey(name), Session: session }
    const result = await inRegistry(() => this.#registry.kv.transact([check, write]))
    if ('errors' in result) {
      throw new Refusal(`cannot record project ${name}: ${result.errors[0]?.What}. Run the command again.`)
    }
  }

  /** Projects can share a volume, so its record is changed with check-and-set. `change` returns undefined to delete the record. */
  changeVolume(name: string, change: (record?: VolumeRecord) => VolumeRecord | undefined): Promise<void> {
    const key = `${prefix}volumes/${name}`
    const { kv } = this.#registry
    return inRegistry(async () => {
      for (;;) {
        const { value: pair } = await kv.get(key, { consistent: true })
        const before = pair && textOf(pair)
        const record = change(before === undefined ? undefined : parse(`volume ${name}`, before))
        const after = record && format(record)
        const cas = pair?.ModifyIndex ?? 0
        if (after === before) return
        if (await (after === undefined ? kv.delete(key, { cas }) : kv.put(key, after, { cas }))) return
      }
    })
  }

  async #list<T>(folder: string, options: { stale?: boolean; consistent?: boolean }): Promise<Map<string, T>> {
    const { value: pairs } = await inRegistry(() => this.#registry.kv.list(prefix + folder, options))
    return new Map(pairs.map((pair) => [pair.Key.slice((prefix + folder).length), parse(pair.Key, textOf(pair))]))
  }
}

const format = (record: object): string => JSON.stringify({ format: recordFormat, ...record })

function parse<T>(subject: string, text: string): T {
  let stored: { format?: unknown } | null = null
  try {
    stored = JSON.parse(text)
  } catch {
    // Reported below.
  }
  const { format, ...record } = stored ?? {}
  if (format === recordFormat) return record as T
  throw new Refusal(
    typeof format === 'number'
      ? `the record of ${subject} has format ${format}, and this plugin reads format ${recordFormat}. Upgrade docker-rollcall.`
      : `the record of ${subject} is damaged. Restore or delete its key below ${prefix} with \`registry kv\`.`,
  )
}
