/**
 * The files in write-once data that the services edit in place. The mirror and the backups share this list, and copy these files in the
 * pause, like ordinary data. Paths are as in `trees/tree.ts`.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import * as z from 'zod/mini'
import type { RecoveryFiles } from '../host/recovery-files.ts'

const folder = 'edited-files'
/** Field names are stored; never rename them. */
const recordSchema = z.object({ dataPath: z.string(), paths: z.array(z.string()) })
type ListRecord = z.infer<typeof recordSchema>
const sqliteHeader = Buffer.from('SQLite format 3\0')
const sqliteSuffixes = ['-wal', '-shm', '-journal']

export class EditedFiles {
  readonly #files: RecoveryFiles
  readonly #dataPath: string

  /** @param dataPath the host's path of the volume or directory */
  constructor(files: RecoveryFiles, dataPath: string) {
    this.#files = files
    this.#dataPath = dataPath
  }

  /** Reads the list from the disk. A listed path need not exist. */
  read(): Set<string> {
    return new Set(this.#files.readIfIntact<ListRecord>(fileOf(this.#dataPath), recordSchema)?.paths)
  }

  add(paths: Iterable<string>): void {
    const listed = this.read()
    const all = listed.union(new Set(paths))
    if (all.size > listed.size) this.#save(all)
  }

  /** For deleted files. The logs of a database stay listed while the database is listed. */
  forget(paths: Iterable<string>): void {
    const listed = this.read()
    const deleted = new Set(paths)
    const remaining = new Set([...listed].filter((path) => !deleted.has(databaseOf(path, listed))))
    if (remaining.size < listed.size) this.#save(remaining)
  }

  #save(paths: ReadonlySet<string>): void {
    const record: ListRecord = { dataPath: this.#dataPath, paths: [...paths] }
    this.#files.writeOrRemove(fileOf(this.#dataPath), paths.size > 0 ? record : undefined)
  }
}

/** The host's paths of the data that has a list. */
export const listedDataPaths = (files: RecoveryFiles): string[] =>
  files
    .namesIn(folder)
    .flatMap((name) => files.readIfIntact<ListRecord>(jsonFileIn(folder, name), recordSchema)?.dataPath ?? [])

export const removeEditedFiles = (files: RecoveryFiles, dataPath: string): void =>
  files.writeOrRemove(fileOf(dataPath), undefined)

export const removeAllEditedFiles = (files: RecoveryFiles): void =>
  fs.rmSync(`${files.directory}/${folder}`, { recursive: true, force: true })

const fileOf = (dataPath: string): string => jsonFileIn(folder, hash('sha256', dataPath).slice(0, 16))

/** @param file a descriptor */
export function isSqlite(file: number): boolean {
  const header = Buffer.alloc(sqliteHeader.length)
  fs.readSync(file, header, 0, header.length, 0)
  return header.equals(sqliteHeader)
}

/** The database and its logs, which come and go. */
export const sqliteFilesOf = (path: string): string[] => [path, ...sqliteSuffixes.map((suffix) => path + suffix)]

/** The listed database whose log has this path, or else the path itself. */
function databaseOf(path: string, listed: ReadonlySet<string>): string {
  const suffix = sqliteSuffixes.find((each) => path.endsWith(each))
  const database = suffix ? path.slice(0, -suffix.length) : path
  return listed.has(database) ? database : path
}
