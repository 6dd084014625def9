/** The files of the recovery process on one host. The plugin's helper writes the plans and the settings, and the process writes the rest. */

import { createHash, createHmac, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { dirname } from 'node:path'
import { resolveBelow } from 'rollcall-core/files/examine'
import type { BackupJob, BackupSettings, RecoveryPlan } from 'rollcall-core/model/backups/recovery-plan'
import {
  jsonFileIn,
  recoveryDirectory,
  repositoriesDirectory,
  repositoryNameOf,
} from 'rollcall-core/model/backups/recovery-plan'
import type { NetworkRequest } from 'rollcall-core/model/docker-shapes'
import { union } from 'rollcall-core/model/lists'
import { NewerFormat, storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import { flushPaths } from '../moves/renames.ts'
import { planWrite } from '../system/atomic-write.ts'
import { flushFiles } from '../system/programs.ts'

const text = z.string()
/** These names become paths. */
const name = text.check(z.regex(/^[\w.-]*$/))
const dataSet = { project: name, service: name, dataHost: name, epoch: z.number() }
const planSchema = z.object({
  jobs: z.array(z.object({ ...dataSet, interval: z.number().check(z.positive()), pauseMax: z.number() })),
  received: z.array(z.object({ ...dataSet, credential: z.optional(text) })),
  held: z.optional(z.array(z.object(dataSet))),
})
const networksSchema = z.object({ networks: z.array(z.object({ Name: text })) })
const settingsSchema = z.object({
  version: z.number(),
  password: text,
  earlierPasswords: z.optional(z.array(text)),
  targets: z.array(z.object({ url: text, password: text, environment: z.record(text, text) })),
})

export type Uploader = Pick<BackupJob, 'project' | 'service' | 'dataHost' | 'epoch' | 'keyVersion'>

export class RecoveryFiles {
  /** A path in this container. */
  readonly directory: string
  readonly #root: string

  constructor(root: string) {
    this.#root = root
    this.directory = pathBelow(root, recoveryDirectory)
  }

  /** A path in this container. Only a host that receives backups needs the disk of this directory. */
  get repositories(): string {
    return pathBelow(this.#root, repositoriesDirectory)
  }

  get socket(): string {
    return `${this.directory}/control.sock`
  }

  /** Creates a directory below the private directory. */
  folder(path = ''): string {
    // Containers with remapped users pass through the directory of all projects.
    fs.mkdirSync(dirname(this.directory), { recursive: true })
    fs.mkdirSync(`${this.directory}/${path}`, { recursive: true, mode: 0o700 })
    return `${this.directory}/${path}`.replace(/\/$/, '')
  }

  /** The projects with a plan of backups, of a failover or of a scheduled job. */
  projects(): string[] {
    return union(
      this.namesIn('plans'),
      [...this.namesIn('failovers'), ...this.namesIn('jobs')].map((name) => name.replace(/\..*/, '')),
    )
  }

  /** @throws Refusal if the file is damaged or has a newer format */
  plan(project: string): RecoveryPlan | undefined {
    return this.#read(planFile(project), planSchema, 'Run "docker rollcall backup now" for the project.')
  }

  savePlan(project: string, plan: RecoveryPlan): void {
    const { jobs, received, held = [] } = plan
    this.writeOrRemove(planFile(project), jobs.length + received.length + held.length > 0 ? plan : undefined)
  }

  /** Outlasts the plan, as the repositories do. @throws Refusal if the file is damaged or has a newer format */
  networks(project: string): NetworkRequest[] | undefined {
    return this.#read<{ networks: NetworkRequest[] }>(networksFile(project), networksSchema, 'Delete the file.')
      ?.networks
  }

  saveNetworks(project: string, networks: readonly NetworkRequest[]): void {
    this.write(networksFile(project), { networks })
  }

  /** @throws Refusal if the file is damaged or has a newer format */
  settings(): BackupSettings | undefined {
    return this.#read('settings.json', settingsSchema, 'Run "docker rollcall backup now" for a project.')
  }

  /** Keeps a file that may have the only copy of another password. */
  saveSettings(settings: BackupSettings): void {
    const file = `${this.directory}/settings.json`
    const present = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : undefined
    if (present?.includes(JSON.stringify(settings.password)) === false) fs.linkSync(file, `${file}.${Date.now()}`)
    this.write('settings.json', settings)
  }

  /** The password with which this host uploads to the receiver, and its hash for an htpasswd file. Both change with the epoch and the key. */
  uploadSecret(job: Uploader): { secret: string; hash: string } {
    const keyName = job.keyVersion ? `upload-key.${Number(job.keyVersion)}` : 'upload-key'
    const file = `${this.folder()}/${keyName}`
    if (!fs.existsSync(file)) this.writeText(keyName, randomBytes(32).toString('hex'), linkUnlessTaken)
    const secret = createHmac('sha256', fs.readFileSync(file))
      .update(`${repositoryNameOf(job)} ${job.epoch}`)
      .digest('hex')
    return { secret, hash: htpasswdHash(secret) }
  }

  /** While a restore exchanges the project's data, and after its interruption, that data must not be backed up. */
  isSwapping(project: string): boolean {
    return fs.existsSync(`${this.directory}/swapping/${project}`)
  }

  setSwapping(project: string, isSwapping: boolean): void {
    if (isSwapping) this.writeText(`swapping/${project}`, '')
    else fs.rmSync(`${this.directory}/swapping/${project}`, { force: true })
  }

  /** The IDs of the containers whose data is being set aside. */
  retiring(project: string): string[] {
    try {
      return fs.readFileSync(`${this.directory}/swapping/${project}`, 'utf8').match(/\S+/g) ?? []
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
      return []
    }
  }

  /** `isSwapping` is true while there are such containers. The flag of an unfinished restore stays. */
  setRetiring(project: string, ids: readonly string[]): void {
    if (this.isSwapping(project) && this.retiring(project).length === 0) return
    if (ids.length > 0) this.writeText(`swapping/${project}`, ids.join('\n'))
    else this.setSwapping(project, false)
  }

  write(path: string, value: object): void {
    this.writeText(path, storedText(value))
  }

  /** For an existing file with one writer. Does not make this thread wait for the disk. @param signal keeps the former content */
  async replace(path: string, value: object, signal: AbortSignal): Promise<void> {
    const file = `${this.directory}/${path}`
    const temporary = `${file}.new`
    try {
      fs.writeFileSync(temporary, storedText(value), { mode: 0o600 })
      await flushFiles(this.directory, [temporary])
      signal.throwIfAborted()
      fs.renameSync(temporary, file)
    } finally {
      fs.rmSync(temporary, { force: true })
    }
    await flushFiles(this.directory, [dirname(file)])
  }

  /** @param publish gives the complete file its name @returns the path in this container */
  writeText(path: string, content: string, publish: (from: string, to: string) => void = fs.renameSync): string {
    const disk = { mkdir: fs.mkdirSync, writeFile: fs.writeFileSync, rename: publish, flush: flushPaths }
    const { temporary, steps } = planWrite(disk, this.directory, path, content)
    try {
      for (const step of steps) step()
    } finally {
      fs.rmSync(temporary, { force: true })
    }
    return `${this.directory}/${path}`
  }

  /** The names of the JSON files in a directory, without their suffix. */
  namesIn(folder: string): string[] {
    const names = fs.existsSync(`${this.directory}/${folder}`) ? fs.readdirSync(`${this.directory}/${folder}`) : []
    return names.flatMap((each) => /^(.*)\.json$/.exec(each)?.[1] ?? [])
  }

  writeOrRemove(path: string, value: object | undefined): void {
    if (value) this.write(path, value)
    else fs.rmSync(`${this.directory}/${path}`, { force: true })
  }

  /** Undefined for a missing or damaged file. @throws NewerFormat */
  readIfIntact<T>(path: string, schema: z.ZodMiniType): T | undefined {
    return readable(() => this.#read<T>(path, schema, ''))
  }

  #read<T>(path: string, schema: z.ZodMiniType, advice: string): T | undefined {
    const file = `${this.directory}/${path}`
    if (!fs.existsSync(file)) return undefined
    return storedJson<T>(fs.readFileSync(file, 'utf8'), schema, `the file ${recoveryDirectory}/${path}`, advice)
  }
}

/** Undefined for a damaged file, which is then replaced. A file of a newer format stays. */
export function readable<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof NewerFormat) throw error
    return undefined
  }
}

/** This container's path for a path of the host, which need not exist. */
export function pathBelow(root: string, path: string): string {
  const { existing, rest } = resolveBelow(root, path)
  return [root + existing.replace(/\/$/, ''), ...rest].join('/')
}

/** The secrets are random and long, so a fast hash is enough. */
export const htpasswdHash = (secret: string): string => `{SHA}${createHash('sha1').update(secret).digest('base64')}`

const storedText = (value: object): string => JSON.stringify({ ...value, format: storedFormat })
const planFile = (project: string): string => jsonFileIn('plans', project)
const networksFile = (project: string): string => jsonFileIn('networks', project)

/** The helper of another project may have been faster, and may have given out hashes that depend on its file. */
function linkUnlessTaken(from: string, to: string): void {
  try {
    fs.linkSync(from, to)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
}
