/**
 * Writes `x-rollcall.keep-backups` into the project's record, from which the hosts get the value with their plans. Only an explicit
 * value shortens the history, so a rollback, a restore and a move keep it.
 */
import type { Millis } from 'registry/model'
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { keepForText } from 'rollcall-core/model/backups/keep-backups'
import { defaultKeepFor } from 'rollcall-core/model/backups/retention'
import { settingsKey, settingsOf } from 'rollcall-core/model/failover/project-settings'
import { highestEpochOf, type ProjectRecord } from 'rollcall-core/model/project-record'
import { withContinuedBackups } from '../../model/protection/continued-backups.ts'
import type { LockedProject } from './locked-project.ts'
import type { DeploymentProgress } from './mode-changes.ts'
import type { ProjectModel } from './project-planner.ts'

const key = `${settingsKey}.keep-backups`

export class RecordedRetention {
  readonly #project: LockedProject
  readonly #formerValue: Millis
  /** The Compose file that this deployment has applied. */
  #model: ProjectModel | undefined

  constructor(project: LockedProject) {
    this.#project = project
    this.#formerValue = project.state.record.keepBackups ?? defaultKeepFor
  }

  /** A shorter value deletes backups, so it waits until the deployment has succeeded. */
  note(model: ProjectModel, phase: DeploymentProgress['phase']): void {
    const { record } = this.#project.state
    const { faults, keepFor = Math.max(this.#formerValue, defaultKeepFor) } = settingsOf(model.project)
    if (faults.length > 0) return
    const shortening = shorteningWarning(record, model)
    if (shortening && phase !== 'deployed') return
    if (shortening) this.#project.warn(shortening)
    if (hasBackups(record, model)) record.keepBackups = keepFor
    this.#model = model
  }

  /** Call when the hosts have got their plans. */
  conclude(): void {
    const { state } = this.#project
    const { record } = state
    // The value would keep the record of a removed project alive.
    if (record.containers.length === 0 && highestEpochOf(record) === 0) delete record.keepBackups
    if (this.#model === undefined) return
    const involved = Object.keys(record.recoveryHosts ?? {})
    const unused = unusedWarning(record, this.#model)
    if (unused) this.#project.warnEachTime(unused)
    if ((record.keepBackups ?? defaultKeepFor) === this.#formerValue) return
    for (const host of involved.filter((name) => state.unobservedHosts.includes(name)))
      this.#project.warn(
        `${host} is unreachable, so it lacks the new value of ${key}. When ${host} is back, run "docker rollcall compose up -d".`,
      )
  }
}

/** What `up` would say about the setting. */
export function retentionWarnings(record: ProjectRecord, model: ProjectModel): string[] {
  if (settingsOf(model.project).faults.length > 0) return []
  const unused = unusedWarning(record, model)
  if (unused) return [unused]
  const shortening = shorteningWarning(record, model)
  return shortening ? [shortening] : []
}

/** The model lacks the services of inactive profiles. */
function hasBackups(record: ProjectRecord, model: ProjectModel): boolean {
  const { project, defaultBackup } = withContinuedBackups(model, record)
  return (
    Object.values(project.services).some(({ labels }) => backupPolicyOf(labels, defaultBackup)) ||
    Object.values(record.backups ?? {}).some(({ service }) => !Object.hasOwn(project.services, service))
  )
}

function shorteningWarning(record: ProjectRecord, model: ProjectModel): string | undefined {
  const former = record.keepBackups ?? defaultKeepFor
  const { keepFor: next = former } = settingsOf(model.project)
  if (next >= former || highestEpochOf(record) === 0 || !hasBackups(record, model)) return undefined
  const change = `from ${keepForText(former)} to ${keepForText(next)}`
  return `${key} gets shorter, ${change}, so the hosts will delete the older backups of project ${model.project.name}. To keep those backups, deploy with "keep-backups: ${keepForText(former)}".`
}

function unusedWarning(record: ProjectRecord, model: ProjectModel): string | undefined {
  if (settingsOf(model.project).keepFor === undefined || hasBackups(record, model)) return undefined
  return `${key} has no effect, because project ${model.project.name} has no backups. Add "backup: 1h" to ${settingsKey}.`
}
