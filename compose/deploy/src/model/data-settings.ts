/**
 * Reads the key `x-rollcall.data` of a Compose file, and checks what the file alone can tell. Only a host knows whether a path is on a
 * network mount, or is a single file. Pure.
 */
import { posix } from 'node:path'
import { nearestWord } from 'registry/nearest-word'
import { type DataMode, type DataModes, dataModeNames } from 'rollcall-core/model/data-modes'
import { type DeclaredMount, dataKeyText, declaredMountsOf, isWritten } from 'rollcall-core/model/declared-mounts'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { contains, mountsOf } from 'rollcall-core/model/placement/project-data'

export const dataSettingsKey = `${settingsKey}.data`

interface DataSettings {
  /** Undefined without any mode. Includes the read-only mounts that are inside a mount with a mode. */
  modes: DataModes | undefined
  faults: string[]
}

interface DeclaredProject {
  project: ComposeProject
  directory: string
  mounts: DeclaredMount[]
}

/** The mode of each mount that a key names, with that key. */
type Marks = Map<DeclaredMount, { key: string; mode: DataMode }>

/** @param project with the services of all profiles @param directory the project directory on the user's machine */
export function dataSettingsOf(project: ComposeProject, directory: string): DataSettings {
  const given = givenDataOf(project)
  if (given === undefined) return { modes: undefined, faults: [] }
  if (!isMapping(given)) {
    const example = `  ${settingsKey}:\n    data:\n      uploads: write-once`
    const fault = `${dataSettingsKey} is ${JSON.stringify(given)}; expected a mapping, such as:\n${example}`
    return { modes: undefined, faults: [fault] }
  }
  const declared = { project, directory, mounts: declaredMountsOf(project, directory) }
  const { marks, faults } = readMarks(declared, given)
  // A faulty key would look like a missing key.
  if (faults.length === 0) faults.push(...overlapFaults(declared, marks), ...lostFileFaults(declared, marks))
  const entries = declared.mounts.flatMap((mount) => {
    const mode = marks.get(mount)?.mode ?? inheritedMode(mount, marks)
    return mode ? mount.keys.map((key) => [key, mode] as const) : []
  })
  return { modes: entries.length > 0 ? Object.fromEntries(entries.sort()) : undefined, faults }
}

/** The keys as the file has them. Compose interpolates only values. */
export function givenDataKeys(project: ComposeProject): string[] {
  const given = givenDataOf(project)
  return isMapping(given) ? Object.keys(given) : []
}

/** Why the mount cannot have the mode, and what to do. */
export function obstacleToMode(mount: DeclaredMount, mode: DataMode): string | undefined {
  const { name, kind, path, uses } = mount
  const { service, database } = uses.find((use) => use.database) ?? {}
  if (kind === 'copied')
    return `no container writes to ${name}, so "up" copies it from this machine to the hosts. Remove the line`
  // A host can mount a share at /mnt or /home.
  if (kind === 'system-path' && (mode !== 'shared' || mount.keys.length === 0))
    return `${path} is a system path, which Rollcall never copies. Remove the line, or mount a directory of its own`
  if (database && mode === 'shared')
    return `${service} keeps the data of ${database} there. Shared data is not fenced, so two hosts could write to the database at once and corrupt it. Keep the data on the host's disk, and remove the line`
  if (database && mode === 'write-once')
    return `${service} keeps the data of ${database} there. A database edits its files, so the copies would be corrupt. Remove the line`
  if (kind === 'device-volume') return `${name} is a device of the host, which Rollcall never copies. Remove the line`
  if ((kind === 'network-volume' || kind === 'driver') && mode !== 'shared')
    return `${name} is not on the host's disk, so Rollcall never copies it. ${database ? 'Remove the line' : 'Use shared, or remove the line'}`
  if ((kind === 'local' || kind === 'memory-volume') && path === undefined && mode === 'shared')
    return `${name} is a local volume, which only one host has. Give the volume the driver_opts of an NFS or SMB share, or remove the line`
  return undefined
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** YAML reads `data:` without any line as null. */
function givenDataOf({ [settingsKey]: settings }: ComposeProject): unknown {
  return isMapping(settings) ? (settings.data ?? undefined) : undefined
}

function readMarks(declared: DeclaredProject, given: Record<string, unknown>): { marks: Marks; faults: string[] } {
  const expanded = new Map(Object.entries(declared.project.expandedDataKeys ?? {}))
  const marks: Marks = new Map()
  const faults: string[] = []
  for (const [key, value] of Object.entries(given)) {
    const name = expanded.get(key) ?? key
    const mount = mountNamed(declared, name)
    const mode = dataModeNames.find((each) => typeof value === 'string' && lettersOf(each) === lettersOf(value))
    if (mount === undefined && !declared.project.lacksProfiles) {
      const meaning = name === key ? '' : ` (${JSON.stringify(name)})`
      faults.push(`${dataSettingsKey} names ${JSON.stringify(key)}${meaning}, ${unknownNameText(declared, name)}.`)
    }
    if (mode === undefined)
      faults.push(
        `${dataSettingsKey} gives ${JSON.stringify(key)} the mode ${JSON.stringify(value)}; ${modeAdvice(value)}.`,
      )
    if (mount === undefined || mode === undefined) continue
    const obstacle = obstacleToMode(mount, mode)
    const other = marks.get(mount)
    if (obstacle) faults.push(`${dataSettingsKey} cannot have "${key}: ${mode}", because ${obstacle}.`)
    else if (other && other.mode !== mode)
      faults.push(
        `${dataSettingsKey} has "${other.key}: ${other.mode}" and "${key}: ${mode}", which name the same mount. Remove one of the lines.`,
      )
    else marks.set(mount, { key, mode })
  }
  return { marks, faults }
}

const lettersOf = (text: string): string => text.toLowerCase().replace(/[\s_-]/g, '')

function modeAdvice(value: unknown): string {
  const nearest = typeof value === 'string' && nearestWord(value.toLowerCase(), dataModeNames)
  return nearest ? `expected ${nearest}` : 'expected write-once, disposable or shared. Ordinary data needs no line'
}

/** As in Compose, a volume takes precedence over a directory of the same name. */
function mountNamed({ project, directory, mounts }: DeclaredProject, name: string): DeclaredMount | undefined {
  if (name === '') return undefined
  const dockerName = project.volumes?.[name]?.name
  return (
    mounts.find(({ keys, volumeNames }) => volumeNames.includes(name) && keys.includes(`volume:${dockerName}`)) ??
    mounts.find(({ volumeNames }) => volumeNames.includes(name)) ??
    mounts.find(({ path }) => path === posix.resolve(directory, name))
  )
}

/** Continues a sentence that ends with the name. */
function unknownNameText({ project, directory, mounts }: DeclaredProject, name: string): string {
  const path = name === '' ? '' : posix.resolve(directory, name)
  const files = [project.secrets, project.configs].flatMap((all = {}) => Object.entries(all))
  if (files.some(([key, { file }]) => key === name || (file && posix.resolve(directory, file) === path)))
    return 'which is a secret or config, and has no mode. Remove the line'
  const candidates = mounts.filter(({ kind }) => kind !== 'copied' && kind !== 'system-path')
  const namesOf = (some: DeclaredMount[]): string => some.map(dataKeyText).join(' or ')
  const isTarget = ({ target }: { target: string }): boolean => posix.resolve('/', target) === path
  const targeted = candidates.filter(({ uses }) => uses.some(isTarget))
  if (targeted.length > 0) return `which is a path in a container. Use the source of the mount: ${namesOf(targeted)}`
  const volumes = Object.values(project.services).flatMap((service) => service.volumes ?? [])
  if (volumes.some((each) => each.type === 'volume' && !each.source && isTarget(each)))
    return 'which is the path of an anonymous volume. Give the volume a name, and use that name'
  if (candidates.length === 0) return 'but no service mounts a volume or a directory with data. Remove the line'
  if (Object.hasOwn(project.services, name)) {
    const own = candidates.filter(({ uses }) => uses.some(({ service }) => service === name))
    if (own.length > 0) return `which is a service. Use the source of a mount: ${namesOf(own)}`
  }
  const names = candidates.map(dataKeyText).sort()
  const bareName = (text: string): string => text.toLowerCase().replace(/^\.\/|\/+$/g, '')
  const nearest = nearestWord(bareName(name), names.map(bareName))
  const meant = names.find((each) => bareName(each) === nearest)
  const outer = candidates.find((mount) => mount.path && name.includes('/') && contains(mount.path, path))
  if (outer && !meant)
    return `which is only a part of the mount ${dataKeyText(outer)}. A mode applies to a whole mount, so mount the directories separately`
  return `which no service mounts. ${meant ? `Did you mean ${meant}? ` : ''}Use the name of a volume or the source of a bind mount: ${names.join(', ')}`
}

const isInside = (inner: DeclaredMount, outer: DeclaredMount): boolean =>
  inner !== outer && inner.path !== undefined && outer.path !== undefined && contains(outer.path, inner.path)

/** A read-only mount has the mode of the closest mount around it. */
function inheritedMode(mount: DeclaredMount, marks: Marks): DataMode | undefined {
  if (isWritten(mount) || mount.kind === 'copied') return undefined
  const outers = [...marks].filter(([outer]) => isInside(mount, outer))
  return outers.find(([outer]) => !outers.some(([other]) => isInside(other, outer)))?.[1].mode
}

/** The hosts copy the outer directory with all that it contains. They never copy a system path. */
function overlapFaults({ mounts }: DeclaredProject, marks: Marks): string[] {
  const counted = mounts.filter(
    (mount) => marks.has(mount) || (mount.kind !== 'system-path' && inheritedMode(mount, marks) === undefined),
  )
  const describe = (mount: DeclaredMount): string => `${mount.name} (${marks.get(mount)?.mode ?? 'no mode'})`
  return counted.flatMap((outer) =>
    counted.flatMap((inner) => {
      const overlaps = isInside(inner, outer) && (isWritten(inner) || isWritten(outer))
      if (!overlaps || marks.get(inner)?.mode === marks.get(outer)?.mode) return []
      return `${describe(inner)} is inside ${describe(outer)}, but mounts that overlap need the same mode in ${dataSettingsKey}. ${overlapAdvice(inner, outer, marks)}.`
    }),
  )
}

function overlapAdvice(inner: DeclaredMount, outer: DeclaredMount, marks: Marks): string {
  const advice = `Move ${inner.name} out of ${outer.name}`
  const unmarked = [inner, outer].find((mount) => !marks.has(mount))
  const mark = marks.get(inner) ?? marks.get(outer)
  if (unmarked === undefined || mark === undefined) return `${advice}, or give both the same mode`
  // Only a host can tell whether the mount has an SQLite database.
  if (mark.mode === 'write-once' || obstacleToMode(unmarked, mark.mode))
    return `${advice}, or remove the line "${mark.key}: ${mark.mode}"`
  return `${advice}, or add "${dataKeyText(unmarked)}: ${mark.mode}" if that is true of all its files`
}

/** A file in a writable mount is part of that mount, so "up" does not copy the file to another host. */
function lostFileFaults({ project, directory }: DeclaredProject, marks: Marks): string[] {
  const files = mountsOf(project, directory).filter(({ isSecret }) => isSecret)
  return [...marks].flatMap(([mount, { key, mode }]) => {
    const { path } = mount
    if (mode !== 'disposable' || path === undefined || !isWritten(mount)) return []
    const lost = union(files.flatMap(({ name, source }) => (source && contains(path, source) ? `./${name}` : [])))
    if (lost.length === 0) return []
    return `${dataSettingsKey} cannot have "${key}: ${mode}", because another host would lack the secret or config ${listOf(lost)}. Keep secrets and configs outside of ${mount.name}.`
  })
}
