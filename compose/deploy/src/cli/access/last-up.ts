/** The user's cache of each project's last successful `up`. A file that is missing, damaged or of another release only costs time. */
import { mkdirSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseJsonText } from 'registry/json-text'
import * as z from 'zod/mini'
import { hashOf } from '../../operations/projects/pending-work.ts'
import { pluginDirectory } from './settings.ts'

const schema = z.object({
  fingerprints: z.record(z.string(), z.optional(z.string())),
  /** Covers the definition, and the hashes that Compose has given to its containers. */
  configuration: z.string(),
  warnings: z.array(z.string()),
  /** The part of `warnings` that `warnOfDangers` has found. */
  dangers: z.array(z.string()),
})

type LastUp = z.infer<typeof schema>

interface Place {
  project: string
  /** Tell the user's clusters apart. */
  hosts: readonly string[]
}

const fileOf = (environment: NodeJS.ProcessEnv, place: Place): string =>
  join(pluginDirectory(environment), `last-up-${hashOf(place).slice(0, 16)}.json`)

export function readLastUp(environment: NodeJS.ProcessEnv, place: Place): LastUp {
  try {
    return schema.parse(parseJsonText(readFileSync(fileOf(environment, place), 'utf8')))
  } catch {
    return { fingerprints: {}, configuration: '', warnings: [], dangers: [] }
  }
}

export function saveLastUp(environment: NodeJS.ProcessEnv, place: Place, value: LastUp): void {
  mkdirSync(pluginDirectory(environment), { recursive: true, mode: 0o700 })
  writeFileSync(fileOf(environment, place), JSON.stringify(value), { mode: 0o600 })
}

export function removeLastUp(environment: NodeJS.ProcessEnv, place: Place): void {
  try {
    unlinkSync(fileOf(environment, place))
  } catch {
    // The file is missing, or the directory is read-only.
  }
}
