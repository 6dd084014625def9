/** Finds the `x-rollcall` keys in the Compose files that do not reach Rollcall. Compose's resolved project lacks these keys. Pure. */
import { isDeepStrictEqual } from 'node:util'
import { settingKeys, settingsKey, settingsKeySpellings } from 'rollcall-core/model/failover/project-settings'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { serviceLabels } from './known-labels.ts'

/** One YAML document, as the user has written it. */
export interface ComposeDocument {
  /** Whether the document's `x-rollcall` has `!reset` or `!override`, and thus drops earlier keys on purpose. */
  resetsSettings: boolean
  content: Record<string, unknown>
}

export interface ComposeSource extends ComposeDocument {
  /** For messages. */
  file: string
  /** False for a file that `include` or `extends` names. */
  isMain: boolean
}

type Entry = [path: string[], value: unknown]

const sections = ['services', 'volumes', 'networks', 'secrets', 'configs']

/** @param sources the main files in Compose's order, among the others */
export function misplacedKeyWarnings(project: ComposeProject, sources: readonly ComposeSource[]): string[] {
  const lastReset = sources.findLastIndex(({ isMain, resetsSettings }) => isMain && resetsSettings)
  return union(
    ...sources.map((source, at) => [
      ...(source.isMain && at <= lastReset ? [] : droppedKeyWarnings(project, source)),
      ...strayKeyWarnings(source),
    ]),
  )
}

/** The top-level keys that Compose drops. */
function droppedKeyWarnings(project: ComposeProject, { file, isMain, content }: ComposeSource): string[] {
  const effective = settingsIn(project[settingsKey])
  return [...settingsIn(content[settingsKey])].flatMap(([key, value]) => {
    const subject = `${settingsKey}.${key} in ${file} has no effect`
    if (isMain)
      return effective.has(key)
        ? []
        : `${subject}, because this release of Compose lets a later file replace the whole block. Keep all ${settingsKey} keys in one file.`
    const isRepeated = effective.has(key) && (`${value}`.includes('$') || isDeepStrictEqual(value, effective.get(key)))
    return isRepeated
      ? []
      : `${subject}, because Compose drops the key from a file that is included or extended. Move the key to the main Compose file.`
  })
}

/** By names such as `backup` and `data.uploads`. */
function settingsIn(block: unknown): Map<string, unknown> {
  return new Map(
    entriesOf(block).flatMap(([key, value]): [string, unknown][] =>
      isNested(value) ? entriesOf(value).map(([name, each]) => [`${key}.${name}`, each]) : [[key, value]],
    ),
  )
}

function strayKeyWarnings({ file, isMain, content }: ComposeSource): string[] {
  // `settingsOf` refuses a misspelled key at the top level of a main file.
  const isHandled = (key: string): boolean => (isMain ? settingsKeySpellings.test(key) : key === settingsKey)
  const top = entriesOf(content).flatMap(([key, value]): Entry[] =>
    isForRollcall(key, value) && !isHandled(key) ? [[[key], value]] : [],
  )
  const nested = sections.flatMap((section) => [...strayKeysIn([section], content[section])])
  return [...top, ...nested].map(
    ([path, value]) => `${path.join('.')} in ${file} has no effect. ${remedyFor(path, value)}`,
  )
}

function* strayKeysIn(path: string[], parent: unknown): Generator<Entry> {
  for (const [key, value] of entriesOf(parent))
    if (isForRollcall(key, value)) yield [[...path, key], value]
    else yield* strayKeysIn([...path, key], value)
}

/** Other extensions, such as `x-rollcall-labels`, can hold YAML anchors. */
function isForRollcall(key: string, value: unknown): boolean {
  const { name, separator, suffix } = partsOf(key)
  if (!settingsKeySpellings.test(name)) return false
  const isSetting = settingKeys.includes(suffix) || serviceLabels.includes(`rollcall.${suffix}`)
  return separator === '' || separator === '.' || (isSetting && !isNested(value))
}

/** Splits a key such as `x-rollcall.backup`. */
function partsOf(key: string): { name: string; separator: string; suffix: string } {
  const [, name = '', separator = '', suffix = ''] = /^(x-.*?ca+l+s?)(?:([._-])(.+))?$/i.exec(key) ?? []
  return { name, separator, suffix }
}

function remedyFor(path: readonly string[], value: unknown): string {
  const place = `below ${settingsKey}, at the top level of the main Compose file`
  const given = [partsOf(path.at(-1) ?? '').suffix, ...entriesOf(value).map(([key]) => key)]
  const labels = given.map((key) => `rollcall.${key}`).filter((label) => serviceLabels.includes(label))
  return path[0] === 'services' && labels.length > 0
    ? `Add ${listOf(labels)} to the labels of the service. Only the settings of the whole project belong ${place}.`
    : `Put the settings ${place}.`
}

const isNested = (value: unknown): value is object => typeof value === 'object' && value !== null

/** Empty for a value that is neither a mapping nor a list. */
export const entriesOf = (value: unknown): [string, unknown][] => (isNested(value) ? Object.entries(value) : [])
