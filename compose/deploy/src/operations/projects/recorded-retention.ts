/**
 * Writes `x-rollcall.keep-backups` and `test-backups` into the project's record. The hosts get the first value with their plans, and the
 * agents read the second. Only an explicit value lowers either setting, so a rollback, a restore and a move keep both.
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
    noteTestInterval(record, model)
    this.#model = model
  }

  /** Call when the hosts have got their plans. */
  conclude(): void {
    const { state } = this.#project
    const { record } = state
    // The values would keep the record of a removed project alive.
    if (record.containers.length === 0 && highestEpochOf(record) === 0) {
      delete record.keepBackups
      delete record.testBackups
    }
    if (this.#model === undefined) return
    const involved = Object.keys(record.recoveryHosts ?? {})
    for (const warning of unusedWarnings(record, this.#model)) this.#project.warnEachTime(warning)
    if ((record.keepBackups ?? defaultKeepFor) === this.#formerValue) return
    for (const host of involved.filter((name) => state.unobservedHosts.includes(name)))
      this.#project.warn(
        `${host} is unreachable, so it lacks the new value of ${key}. When ${host} is back, run "docker rollcall compose up -d".`,
      )
  }
}

function noteTestInterval(record: ProjectRecord, model: ProjectModel): void {
  const { testInterval } = settingsOf(model.project)
  if (testInterval === 'off' || !hasBackups(record, model)) delete record.testBackups
  else if (testInterval !== undefined)
    record.testBackups = { interval: testInterval, since: record.testBackups?.since ?? Date.now() }
}

/** What `up` would say about the settings. */
export function retentionWarnings(record: ProjectRecord, model: ProjectModel): string[] {
  if (settingsOf(model.project).faults.length > 0) return []
  const shortening = shorteningWarning(record, model)
  return shortening ? [shortening] : unusedWarnings(record, model)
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

function unusedWarnings(record: ProjectRecord, model: ProjectModel): string[] {
  const { keepFor, testInterval } = settingsOf(model.project)
  const unused = Object.entries({ 'keep-backups': keepFor, 'test-backups': testInterval })
    .filter(([, value]) => typeof value === 'number' && !hasBackups(record, model))
    .map(([name]) => `${settingsKey}.${name}`)
  return unused.map(
    (name) =>
      `${name} has no effect, because project ${model.project.name} has no backups. Add "backup: 1h" to ${settingsKey}.`,
  )
}
