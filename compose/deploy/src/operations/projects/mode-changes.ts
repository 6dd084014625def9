/**
 * Decides when the modes of `x-rollcall.data` reach the project's record, from which the hosts get them. A mode that copies more applies at
 * once. A mode that copies less waits until a service of the mount is deployed, because the old containers may still need the data. Pure.
 */
import { type DataMode, type DataModes, dataModesAt, modeOfMount } from 'rollcall-core/model/data-modes'
import { type DeclaredMount, declaredMountsOf, modeOfDeclared } from 'rollcall-core/model/declared-mounts'
import { composeIdentity } from 'rollcall-core/model/labels'
import { dataSettingsOf } from '../../model/data-settings.ts'
import type { ProjectModel } from './project-planner.ts'
import type { ProjectState } from './project-state.ts'

/** An undefined mode stands for ordinary data. */
export interface ModeChange {
  mount: DeclaredMount
  recorded: DataMode | undefined
  /** What the file says. */
  requested: DataMode | undefined
  /** Either `recorded` or `requested`. */
  next: DataMode | undefined
}

export interface DeploymentProgress {
  services: readonly string[]
  /** While containers are created, the update may still fail and bring the old containers back. */
  phase: 'creating' | 'deployed'
}

/** For each mount of the file that has a mode, or has had one. */
export function modeChanges(
  { record }: ProjectState,
  { project, directory }: ProjectModel,
  { services, phase }: DeploymentProgress,
): ModeChange[] {
  const { modes } = dataSettingsOf(project, directory)
  if (modes === undefined && record.dataModes === undefined) return []
  const running = record.containers.map(({ Labels }) => composeIdentity(Labels)?.service)
  return declaredMountsOf(project, directory).flatMap((mount) => {
    const recorded = modeOfDeclared(record.dataModes, mount)
    const requested = modeOfDeclared(modes, mount)
    const isSelected = mount.uses.some(({ service }) => services.includes(service))
    const isIdle = !mount.uses.some(({ service }) => running.includes(service))
    // The hosts never copy a network mount, so shared data loses nothing if the update fails.
    const isDue = phase === 'deployed' ? isSelected || isIdle : isSelected && requested === 'shared'
    const next = isDue || copiesMore(requested, recorded) ? requested : recorded
    return recorded || requested ? { mount, recorded, requested, next } : []
  })
}

/** Another Compose file may have deployed other services, so a mount that this file lacks keeps its mode while a container has it. */
export function modesAfter(state: ProjectState, changes: readonly ModeChange[]): DataModes | undefined {
  const declaredKeys = changes.flatMap(({ mount }) => mount.keys)
  const kept = Object.entries(state.record.dataModes ?? {}).filter(
    ([key, mode]) => !declaredKeys.includes(key) && mayBeMounted(state, { [key]: mode }),
  )
  const declared = changes.flatMap(({ mount, next }) => (next ? mount.keys.map((key) => [key, next] as const) : []))
  const entries = [...kept, ...declared].sort()
  return entries.length > 0 ? Object.fromEntries(entries) : undefined
}

const copiesMore = (mode: DataMode | undefined, other: DataMode | undefined): boolean =>
  mode === undefined || (mode === 'write-once' && other !== undefined)

function mayBeMounted({ name, record, containers, unobservedHosts }: ProjectState, modes: DataModes): boolean {
  if (record.containers.some(({ host }) => unobservedHosts.includes(host))) return true
  return containers.some(({ host, container }) => {
    const onHost = dataModesAt({ project: name, adoptedDirectory: record.adoptedDirectories[host] }, modes)
    return container.Mounts?.some((mount) => modeOfMount(onHost, mount))
  })
}
