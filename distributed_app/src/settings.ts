/**
 * The application's configuration from the registry's KV, followed with blocking queries: `poll` sends one query, and returns when
 * something has changed or the wait is over. The caller repeats it. The last values stay available while the registry is unreachable.
 */
import { type Client, nextIndex, textOf } from 'registry/client'
import type { Index, Millis } from 'registry/model'

interface SettingsOptions {
  client: Client
  /** The prefix of the keys, with its last slash: `distributed_app/config/`. */
  prefix: string
  wait: Millis
  onChange: (values: ReadonlyMap<string, string>) => void
}

export class Settings {
  readonly #options: SettingsOptions
  #index: Index = 0
  #values: ReadonlyMap<string, string> = new Map()

  constructor(options: SettingsOptions) {
    this.#options = options
  }

  /** The value of a key below the prefix. */
  get(name: string, fallback: string): string {
    return this.#values.get(name) ?? fallback
  }

  /** @throws Unreachable, UnexpectedAnswer, or the reason of the signal */
  async poll(signal: AbortSignal): Promise<void> {
    const { client, prefix, wait } = this.#options
    const asked = this.#index
    // A registry that fails may come back empty, and a query with the old index would then wait in vain.
    this.#index = 0
    const { index, value } = await client.kv.list(prefix, asked === 0 ? { signal } : { index: asked, wait, signal })
    this.#index = nextIndex(asked, index)
    const values = new Map(value.map((pair) => [pair.Key.slice(prefix.length), textOf(pair)]))
    const changed = !sameEntries(values, this.#values)
    this.#values = values
    if (changed) this.#options.onChange(values)
  }
}

function sameEntries(one: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): boolean {
  return one.size === other.size && [...one].every(([key, value]) => other.get(key) === value)
}
