/** The plans, roles and permits of the failover on one host. Every call is asynchronous, so that a stalled disk holds up no heartbeat. */

import fs from 'node:fs/promises'
import type { Index, Millis } from 'registry/model'
import { migratedPlan, type StoredPlan } from 'rollcall-core/migrations/failover-plans'
import { migratedRole, type StoredContainerIds } from 'rollcall-core/migrations/failover-roles'
import { jsonFileIn, recoveryDirectory } from 'rollcall-core/model/backups/recovery-plan'
import { type FailoverPlan, permitPathOf, planFormat } from 'rollcall-core/model/failover/failover-plan'
import type { SavedRole } from 'rollcall-core/model/failover/ownership-machine'
import { union } from 'rollcall-core/model/lists'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import type { EmptyDirectory } from '../moves/empty-directories.ts'
import { writeAtomically } from '../system/atomic-write.ts'

/** Field names are stored; never rename them. */
export interface UnitState extends SavedRole {
  plan: string
  containerIds: string[]
  /** The names of the containers that did not run when this host last looked. */
  stopped?: string[] | undefined
  /** Set from the first stop of a handover. A write at this index of the key may still pass the unit on. */
  handoverIndex?: Index | undefined
  /** Whether the standby has changed under this plan. */
  hasOtherStandby?: true | undefined
  /** How often the owner has changed under this plan. */
  swaps: number
  /** The time of the backup from which this host's container has started. */
  backupAt: Millis
  /** When the other host's last promised time has ended, by the wall clock. Missing while a promise holds. */
  writesEnd?: Millis | undefined
  /** The epochs in which a takeover has restored the data, and has created the container. */
  restoredIn?: number | undefined
  createdIn?: number | undefined
  /** Set from the restore of the data until the new containers may start. */
  emptyDirectories?: EmptyDirectory[] | undefined
  /** Set while the kernel may have a table for the service. */
  hasFence?: true | undefined
}

type StoredRole = Omit<UnitState, 'containerIds'> & StoredContainerIds

const text = z.string()
/** These names become paths. */
const name = text.check(z.regex(/^[\w.-]*$/))
const planSchema = z.object({ id: text, project: name, service: name, epoch: z.number(), isExclusive: z.boolean() })
const roleSchema = z.object({ plan: text, epoch: z.number(), isActive: z.boolean(), swaps: z.number() })
const redeployAdvice = 'Run "docker rollcall compose restart" for the service.'

export class FailoverFiles {
  readonly #root: string
  readonly #directory: string

  /** @param root where the host's root directory is mounted @param directory `RecoveryFiles.directory` */
  constructor(root: string, directory: string) {
    this.#root = root
    this.#directory = directory
  }

  /** The services with a plan or a role. */
  async units(): Promise<string[]> {
    const list = async (folder: string): Promise<string[]> =>
      ((await fs.readdir(`${this.#directory}/${folder}`).catch(unlessMissing)) ?? []).flatMap(
        (each) => /^(.*)\.json$/.exec(each)?.[1] ?? [],
      )
    return union(await list('failovers'), await list('roles'))
  }

  /** @throws Refusal if the file is damaged or has a newer format */
  async plan(unit: string): Promise<FailoverPlan | undefined> {
    const stored = await this.#read<StoredPlan>(jsonFileIn('failovers', unit), planSchema, redeployAdvice, planFormat)
    return stored && migratedPlan(stored)
  }

  savePlan(unit: string, plan: StoredPlan | undefined): Promise<void> {
    return this.#writeOrRemove(jsonFileIn('failovers', unit), plan)
  }

  /** @throws Refusal if the file is damaged or has a newer format */
  async role(unit: string): Promise<UnitState | undefined> {
    const stored = await this.#read<StoredRole>(
      jsonFileIn('roles', unit),
      roleSchema,
      `Delete the file. ${redeployAdvice}`,
    )
    return stored && migratedRole(stored)
  }

  /** Release 0.9.0 reads the IDs only from `containerId` and `furtherIds`. */
  saveRole(unit: string, state: UnitState | undefined): Promise<void> {
    const [containerId, ...furtherIds] = state?.containerIds ?? []
    return this.#writeOrRemove(
      jsonFileIn('roles', unit),
      state && { ...state, containerIds: undefined, containerId, furtherIds },
    )
  }

  async grantPermit(unit: Pick<FailoverPlan, 'project' | 'service'>): Promise<void> {
    await fs.mkdir(this.#root + permitPathOf(unit), { recursive: true, mode: 0o755 })
  }

  async #read<T>(path: string, schema: z.ZodMiniType, advice: string, newestFormat?: number): Promise<T | undefined> {
    const content = await fs.readFile(`${this.#directory}/${path}`, 'utf8').catch(unlessMissing)
    if (content === undefined) return undefined
    return storedJson<T>(content, schema, `the file ${recoveryDirectory}/${path}`, advice, newestFormat)
  }

  async #writeOrRemove(path: string, value: object | undefined): Promise<void> {
    if (value === undefined) return fs.rm(`${this.#directory}/${path}`, { force: true })
    await writeAtomically(this.#directory, path, JSON.stringify({ format: storedFormat, ...value }))
  }
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error
}
