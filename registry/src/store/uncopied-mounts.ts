/**
 * Reads which mounts `x-rollcall.data` calls disposable or shared, from the records that `docker rollcall` writes. Any token that may deploy
 * can write any value, so no field is trusted.
 */
import { defaultDataDirectory } from '../api/data-paths.ts'
import { projectRecordsPrefix } from '../api/deployments.ts'
import { parseJsonText } from '../formats/json-text.ts'
import type { KeyReads } from './view.ts'

/** By project: the names of the volumes, and the paths on the hosts. */
export type UncopiedMounts = ReadonlyMap<string, ReadonlySet<string>>

const decoder = new TextDecoder()

export function readUncopiedMounts(view: KeyReads): UncopiedMounts {
  const entries = view.kvWithPrefix(projectRecordsPrefix).value.map(({ key, value }) => {
    const project = key.slice(projectRecordsPrefix.length)
    return [project, new Set(sourcesIn(project, decoder.decode(value)))] as const
  })
  return new Map(entries)
}

function sourcesIn(project: string, text: string): string[] {
  // Most records have no modes, and parsing them would slow down each status.
  const { dataModes, adoptedDirectories } = text.includes('"dataModes"') ? fieldsIn(text) : {}
  const directories = [defaultDataDirectory(project), ...textsOf(adoptedDirectories).map(([, path]) => path)]
  return textsOf(dataModes).flatMap(([key, mode]) => {
    if (mode !== 'disposable' && mode !== 'shared') return []
    const name = key.slice(key.indexOf(':') + 1)
    if (!key.startsWith('project:')) return name
    return directories.map((directory) => (name === '.' ? directory : `${directory}/${name}`))
  })
}

function fieldsIn(text: string): Record<string, unknown> {
  try {
    return { ...(parseJsonText(text) as object) }
  } catch {
    return {}
  }
}

const textsOf = (mapping: unknown): [key: string, text: string][] =>
  Object.entries(typeof mapping === 'object' ? { ...mapping } : {}).flatMap(([key, value]) =>
    typeof value === 'string' ? [[key, value]] : [],
  )
