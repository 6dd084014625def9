/**
 * What the registry remembers about deployments, as JSON in keys below `rollcall/deploy/`. The records outlive containers, and tell where
 * data is while its host is down. Anyone with the deploy token can write these keys, so a record
 * alone must never choose what a host deletes or mounts.
 */

import { type Client, type KvOperation, textOf, UnexpectedAnswer } from 'registry/client'
import { migratedProject, projectFormatMax, projectFormatOf } from 'rollcall-core/migrations/project-records'
import { exposesOptions } from 'rollcall-core/migrations/volume-records'
import { Refusal } from 'rollcall-core/model/errors'
import { followTakeover } from 'rollcall-core/model/failover/failover-records'
import type { ProjectRecord, VolumeRecord } from 'rollcall-core/model/project-record'
import { emptyProjectRecord } from 'rollcall-core/model/project-record'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import { inRegistry, prefix } from 'rollcall-core/store/in-registry'
import { readOwnerships } from 'rollcall-core/store/ownership-records'
import { projectSchema, volumeSchema } from './record-schemas.ts'
import { recordedRequest } from './volume-options.ts'

export const lockKey = (project: string): string => `${prefix}locks/${project}`

/** An election leaves the result of a write unknown. @param write must have no further effect when it is repeated */
export const repeatingOnce = <T>(write: () => Promise<T>): Promise<T> =>
  write().catch((error) =>
    error instanceof UnexpectedAnswer && error.status === 500 ? write() : Promise.reject(error),
  )

/** Deletes the key if all fields of the record are empty. Fails unless the session still holds the project's lock. */
export async function writeUnderLock(
  { kv }: Client,
  project: string,
  session: string,
  Key: string,
  record: object,
  format: number = storedFormat,
): Promise<void> {
  const isEmpty = Object.values(record).every((field) => ['{}', '[]', undefined].includes(JSON.stringify(field)))
  const write: KvOperation = isEmpty
    ? { Verb: 'delete', Key }
    : { Verb: 'set', Key, Value: Buffer.from(JSON.stringify({ format, ...record })).toString('base64') }
  const check: KvOperation = { Verb: 'check-session', Key: lockKey(project), Session: session }
  const result = await inRegistry(() => repeatingOnce(() => kv.transact([check, write])))
  if ('errors' in result) {
    throw new Refusal(`cannot record project ${project}: ${result.errors[0]?.What}. Run the command again.`)
  }
}

/** Records by name. Iteration leaves out damaged and newer records, so that they block only the commands that ask for them. */
class RecordMap<T> extends Map<string, T> {
  readonly faults = new Map<string, Refusal>()

  /** @throws Refusal if the record is unreadable */
  override get(name: string): T | undefined {
    if (this.faults.has(name)) throw this.faults.get(name)
    return super.get(name)
  }
}

export class Records {
  readonly #registry: Client

  constructor(registry: Client) {
    this.#registry = registry
  }

  /** Includes the takeovers since the record was saved, and records the volumes on their new hosts. Needs a quorum. */
  async project(name: string): Promise<ProjectRecord> {
    const text = await inRegistry(() => this.#registry.kv.text(`${prefix}projects/${name}`, { consistent: true }))
    const record = text === undefined ? emptyProjectRecord() : parseProject(name, text)
    for (const { owner, volumes } of await this.#followTakeovers(name, record, 'consistent'))
      for (const volume of volumes)
        await this.changeVolume(
          volume,
          (stored) => stored && { ...stored, hosts: { [owner]: 'created' }, adoptedHosts: undefined },
        )
    return record
  }

  /** Works without a quorum, and may be outdated. */
  async projects(): Promise<RecordMap<ProjectRecord>> {
    const records = await this.#list('projects', parseProject, { stale: true })
    for (const [name, record] of records) await this.#followTakeovers(name, record, 'stale')
    return records
  }

  /** With `consistent`, also removes any options from the registry. */
  async volumes(freshness: 'stale' | 'consistent'): Promise<RecordMap<VolumeRecord>> {
    const records = await this.#list('volumes', parseVolume, { [freshness]: true })
    for (const [name, record] of freshness === 'consistent' ? records : [])
      if (exposesOptions(record)) await this.changeVolume(name, (stored) => stored)
    return records
  }

  /** Fails unless the session still holds the project's lock. */
  saveProject(name: string, record: ProjectRecord, session: string): Promise<void> {
    return writeUnderLock(this.#registry, name, session, `${prefix}projects/${name}`, record, projectFormatOf(record))
  }

  /** Projects can share a volume, so its record is changed with check-and-set. `change` returns undefined to delete the record. */
  changeVolume(name: string, change: (record?: VolumeRecord) => VolumeRecord | undefined): Promise<void> {
    const key = `${prefix}volumes/${name}`
    const { kv } = this.#registry
    return inRegistry(async () => {
      for (;;) {
        const { value: pair } = await kv.get(key, { consistent: true })
        const before = pair && textOf(pair)
        const record = change(before === undefined ? undefined : parseVolume(name, before))
        const after =
          record && JSON.stringify({ format: storedFormat, ...record, request: recordedRequest(record.request) })
        const cas = pair?.ModifyIndex ?? 0
        if (after === before) return
        if (await (after === undefined ? kv.delete(key, { cas }) : kv.put(key, after, { cas }))) return
      }
    })
  }

  /** @returns the new host and the volumes of each service that has failed over */
  async #followTakeovers(
    project: string,
    record: ProjectRecord,
    freshness: 'stale' | 'consistent',
  ): Promise<{ owner: string; volumes: string[] }[]> {
    if (record.failovers === undefined) return []
    const ownerships = await inRegistry(() => readOwnerships(this.#registry, project, freshness))
    return Object.entries(record.failovers)
      .filter(([service]) => followTakeover(record, service, ownerships.get(service)))
      .map(([, { owner, volumes }]) => ({ owner, volumes }))
  }

  async #list<T>(
    kind: 'projects' | 'volumes',
    parse: (name: string, text: string) => T,
    options: { stale?: boolean; consistent?: boolean },
  ): Promise<RecordMap<T>> {
    const folder = `${prefix}${kind}/`
    const records = new RecordMap<T>()
    for (const pair of (await inRegistry(() => this.#registry.kv.list(folder, options))).value) {
      const name = pair.Key.slice(folder.length)
      try {
        records.set(name, parse(name, textOf(pair)))
      } catch (error) {
        if (!(error instanceof Refusal)) throw error
        records.faults.set(name, error)
      }
    }
    return records
  }
}

function parseProject(name: string, text: string): ProjectRecord {
  const place = `the record of project ${name}`
  return migratedProject(
    storedJson(text, projectSchema(name), place, repairAdvice(`projects/${name}`), projectFormatMax),
  )
}

function parseVolume(name: string, text: string): VolumeRecord {
  const place = `the record of volume ${name}`
  const advice = repairAdvice(`volumes/${name}`)
  const { format: _, ...record } = storedJson<VolumeRecord & { format: number }>(
    text,
    volumeSchema(name),
    place,
    advice,
  )
  return record
}

const repairAdvice = (key: string): string => `Restore or delete the key ${prefix}${key} with \`registry kv\`.`
