/** What a host stores about the mirror of one project. The files have format 1. Field names are stored; never rename them. */
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import type { LostWrites } from 'registry/ownership'
import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import * as z from 'zod/mini'
import type { RecoveryFiles } from './recovery-files.ts'

/** One round that the standby has confirmed. */
export interface MirrorMoment {
  id: string
  /** The plan whose containers have written the data. */
  plan: string
  /** The epoch of the ownership. */
  epoch: number
  /** The epoch of each service's backups, as in `BackupJob`. */
  backupEpochs: Record<string, number>
  /** No later than the moment itself, by the standby's wall clock. */
  at: Millis
  /** As in `RoundSummary`. */
  innerOrigins: Record<string, string>
  pause: Millis
  /** What the owner has sent. */
  bytes: number
}

/** The standby's copy of one volume or path. */
export interface CopyRecord {
  /** The host's path of the directory that holds the copy and its journal. */
  directory: string
  /** The ID of the original, as in `DataIdentity`. */
  origin: string
}

/** On the standby. */
export interface MirrorRecord {
  /** By the path at which a takeover needs the data. */
  copies: Record<string, CopyRecord>
  /** Undefined while the copies are incomplete. */
  moment?: MirrorMoment | undefined
  /** Set from the time when a takeover moves the copies into their places. `files` has the paths that are no directories. */
  takeover?: { epoch: number; files: string[] } | undefined
}

/** On the owner, the ID of the directory behind each mount, by the key of the data. A new epoch of the backups accepts other data. */
export type MirrorSources = Record<string, { backupEpoch: number; id: string }>

/** On the owner. */
interface CheckRecord {
  checkedAt: Millis
  /** What the last check has found. */
  difference?: string | undefined
}

/** On a host that has begun to hand the unit over. */
export interface HandoverRecord {
  containerIds: string[]
  /** The index of the ownership before the handover. */
  index: number
  /** Where the data of these containers was set aside, by its former path. */
  oldCopies: Record<string, string>
  /** The former paths whose old data equals the data that was handed over. Undefined until the comparison has ended. */
  provenPaths?: string[] | undefined
}

export interface LostWritesRecord extends LostWrites {
  /** Of the takeover. */
  index: number
  /** The host's paths of the old data that differs. */
  oldCopies: string[]
}

/** On a former owner. Outlasts the unit's plan, as the old data does. */
interface OldDataRecord {
  /** The host's paths of the old data from handovers that may have writes of its own. */
  unproven: string[]
  lostWrites: LostWritesRecord[]
}

export const mirrorsFolder = 'mirrors'
const oldDataFolder = 'mirror-old-data'
const folders = { sources: 'mirror-sources', check: 'mirror-checks', handover: 'mirror-handovers' }

const text = z.string()
const number = z.number()
const mirrorSchema = z.object({
  copies: z.record(text, z.object({ directory: text.check(z.regex(/\/\.rollcall-mirror-\w{16}$/)), origin: text })),
  moment: z.optional(
    z.object({ id: text, plan: text, epoch: number, at: number, backupEpochs: z.record(text, number) }),
  ),
})
const sourcesSchema = z.object({ sources: z.record(text, z.object({ backupEpoch: number, id: text })) })
const checkSchema = z.object({ checkedAt: number, difference: z.optional(text) })
const handoverSchema = z.object({
  containerIds: z.array(text),
  index: number,
  oldCopies: z.record(text, text),
  provenPaths: z.optional(z.array(text)),
})
const oldDataSchema = z.object({
  unproven: z.array(text),
  lostWrites: z.array(z.object({ index: number, since: number, text, oldCopies: z.array(text) })),
})

/** A damaged file counts as missing. */
export class MirrorRecords {
  readonly #files: RecoveryFiles
  readonly #project: string

  constructor(files: RecoveryFiles, project: string) {
    this.#files = files
    this.#project = project
  }

  get mirror(): MirrorRecord {
    return this.#read<MirrorRecord>(mirrorsFolder, mirrorSchema) ?? { copies: {} }
  }

  saveMirror(record: MirrorRecord | undefined): void {
    this.#save(mirrorsFolder, record)
  }

  /** Nothing else may save the record meanwhile. */
  saveMoment(moment: MirrorMoment, signal: AbortSignal): Promise<void> {
    return this.#files.replace(jsonFileIn(mirrorsFolder, this.#project), { ...this.mirror, moment }, signal)
  }

  get sources(): MirrorSources {
    return this.#read<{ sources: MirrorSources }>(folders.sources, sourcesSchema)?.sources ?? {}
  }

  saveSources(sources: MirrorSources | undefined): void {
    this.#save(folders.sources, sources && { sources })
  }

  get check(): CheckRecord | undefined {
    return this.#read(folders.check, checkSchema)
  }

  saveCheck(record: CheckRecord | undefined): void {
    this.#save(folders.check, record)
  }

  get handover(): HandoverRecord | undefined {
    return this.#read(folders.handover, handoverSchema)
  }

  /** The description goes with the record. */
  saveHandover(record: HandoverRecord | undefined): void {
    this.#save(folders.handover, record)
    if (record === undefined)
      for (const suffix of ['', '.new']) fs.rmSync(this.descriptionFile + suffix, { force: true })
  }

  /** The path in this container at which a handover describes its last round. */
  get descriptionFile(): string {
    return `${this.#files.directory}/${jsonFileIn(folders.handover, this.#project).replace(/json$/, 'entries')}`
  }

  get oldData(): OldDataRecord {
    return this.#read<OldDataRecord>(oldDataFolder, oldDataSchema) ?? { unproven: [], lostWrites: [] }
  }

  saveOldData(record: OldDataRecord): void {
    this.#save(oldDataFolder, record.unproven.length + record.lostWrites.length > 0 ? record : undefined)
  }

  /** Removes the files that only an owner or a former owner needs. */
  forgetOwnership(): void {
    this.saveSources(undefined)
    this.saveCheck(undefined)
    this.saveHandover(undefined)
  }

  #read<T>(folder: string, schema: z.ZodMiniType): T | undefined {
    return this.#files.readIfIntact<T>(jsonFileIn(folder, this.#project), schema)
  }

  #save(folder: string, value: object | undefined): void {
    this.#files.writeOrRemove(jsonFileIn(folder, this.#project), value)
  }
}
