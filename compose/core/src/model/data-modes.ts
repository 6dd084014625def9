/** How the mirror, backups, restores and moves treat a mount that `x-rollcall.data` names. The values are stored; never rename them. Pure. */
import type { MountPoint } from './docker-shapes.ts'
import { type ProjectPlace, pathOnHost } from './host-paths.ts'

export const dataModeNames = ['write-once', 'disposable', 'shared'] as const

/**
 * - `write-once`: files are added and deleted, but not edited. They are copied outside the pause.
 * - `disposable`: a copy has only the directory itself, with its owner and mode.
 * - `shared`: every host has the data. Rollcall never touches it.
 */
export type DataMode = (typeof dataModeNames)[number]

/** By `DataItem.key` of the project. */
export type DataModes = Readonly<Record<string, DataMode>>

/** By the name of the volume, or by the path that containers mount on one host. */
export type HostDataModes = Readonly<Record<string, DataMode>>

/** Whether no copy of the mount has its files. */
export const leavesOutFiles = (mode: DataMode | undefined): boolean => mode === 'disposable' || mode === 'shared'

/** Undefined without any mode, so that the plans of other projects keep their hashes. */
export function dataModesAt(place: ProjectPlace, modes: DataModes = {}): HostDataModes | undefined {
  const entries = Object.entries(modes).map(([key, mode]) => {
    const name = key.slice(key.indexOf(':') + 1)
    return [key.startsWith('project:') ? pathOnHost(place, { path: name, isData: true }) : name, mode] as const
  })
  return entries.length > 0 ? Object.fromEntries(entries) : undefined
}

export function modeOfMount(
  modes: HostDataModes | undefined,
  { Type, Name = '', Source }: Pick<MountPoint, 'Type' | 'Name' | 'Source'>,
): DataMode | undefined {
  const source = Type === 'volume' ? Name : Source.replace(/(?<=.)\/+$/, '')
  return modes && Object.hasOwn(modes, source) ? modes[source] : undefined
}
