/**
 * Configuration entries of Consul's service mesh, intentions among them. They have no effect here: programs that write one expect
 * to read it again. The front ends know their kinds and contents.
 */
import type { ConfigEntry, ConfigEntryDefinition, Index } from '../model.ts'
import { rowKey } from './catalog/rows.ts'
import type { Result } from './command.ts'
import { expectIndex, expectRecord, expectText, type Fields } from './command-validation.ts'
import { type Intention, IntentionIndex, type IntentionQuery, type ParsedEntries } from './intentions.ts'
import { Table } from './table.ts'
import type { Indexed } from './view.ts'
import type { Watchers } from './watchers.ts'

/** `cas` 0: only if the entry does not exist; above 0: only if its modifyIndex is that. */
export type ConfigCommand =
  /** The same content again is accepted whatever `cas` is, and changes nothing. */
  | { type: 'config.set'; entry: ConfigEntryDefinition; cas?: Index }
  /** A missing entry counts as deleted whatever `cas` is, as in Consul. */
  | { type: 'config.delete'; kind: string; name: string; cas?: Index }

export const configShapes: Readonly<Record<ConfigCommand['type'], (command: Fields) => void>> = {
  'config.set': ({ entry, cas = 0 }) => {
    for (const field of ['kind', 'name', 'json']) expectText(expectRecord(entry, 'entry')[field], `entry.${field}`)
    expectIndex(cas, 'cas')
  },
  'config.delete': ({ kind, name, cas = 0 }) => {
    expectText(kind, 'kind')
    expectText(name, 'name')
    expectIndex(cas, 'cas')
  },
}

export interface ConfigEntriesState {
  changed: Index
  entries: Table<ConfigEntry>
}

export function configEntryKey({ kind, name }: Pick<ConfigEntry, 'kind' | 'name'>): string {
  return rowKey(kind, name)
}

export class ConfigEntries {
  readonly #watchers: Watchers
  readonly #state: ConfigEntriesState
  readonly #parsed: ParsedEntries = new WeakMap()
  /** Built for the first query after a change. */
  #intentions: IntentionIndex | undefined

  constructor(watchers: Watchers, state: ConfigEntriesState = { changed: 0, entries: new Table() }) {
    this.#watchers = watchers
    this.#state = state
  }

  /** The state as copy-on-write clones. */
  state(): ConfigEntriesState {
    return { changed: this.#state.changed, entries: this.#state.entries.clone() }
  }

  all(kind?: string): Indexed<ConfigEntry[]> {
    const value = [...this.#state.entries.rows()].filter((entry) => kind === undefined || entry.kind === kind)
    return { index: Math.max(1, this.#state.changed), value }
  }

  intentions(query: IntentionQuery): Indexed<Intention[]> {
    this.#intentions ??= new IntentionIndex(this.#state.entries.rows(), this.#parsed)
    return { index: Math.max(1, this.#state.changed), value: this.#intentions.find(query) }
  }

  one(kind: string, name: string): Indexed<ConfigEntry | undefined> {
    return { index: Math.max(1, this.#state.changed), value: this.#state.entries.get(configEntryKey({ kind, name })) }
  }

  apply(index: Index, command: ConfigCommand): Result {
    const { entries } = this.#state
    const key = configEntryKey(command.type === 'config.set' ? command.entry : command)
    const known = entries.get(key)
    if (command.type === 'config.set' && command.entry.json === known?.json) return { value: true }
    if (command.type === 'config.delete' && known === undefined) return { value: true }
    if (command.cas !== undefined && command.cas !== (known?.modifyIndex ?? 0)) return { value: false }
    if (command.type === 'config.set') {
      const { kind, name, json } = command.entry
      entries.set(key, { kind, name, json, createIndex: known?.createIndex ?? index, modifyIndex: index })
    } else entries.delete(key)
    this.#state.changed = index
    this.#intentions = undefined
    this.#watchers.changed({ kind: 'configEntries' })
    return { value: true }
  }
}
