/**
 * Which version of an image name each project runs, in one key for each name. A record only chooses among the images that hosts have under
 * that name, or that containers got under that name. No value of a record is sent to an engine. Field names are stored; never rename them.
 */
import { type Client, textOf } from 'registry/client'
import { parseJsonText } from 'registry/json-text'
import { Refusal } from 'rollcall-core/model/errors'
import { inRegistry } from 'rollcall-core/store/in-registry'
import * as z from 'zod/mini'

const recordFormat = 1

export const versionSchema = z.array(z.string().check(z.regex(/^\w+:\w+$/)))

const recordSchema = z.looseObject({
  format: z.literal(recordFormat),
  /** The version for new projects and for commands without a project. */
  version: z.optional(versionSchema),
  projects: z.array(
    z.looseObject({
      name: z.string(),
      version: versionSchema,
      /** The digests of all versions that the containers ran at the time of writing. */
      running: versionSchema,
      /** The hosts that run the image for the project, or that ran it last. */
      hosts: z.array(z.string()),
      /** False while only plain Compose has changed the project. */
      isAdopted: z.boolean(),
    }),
  ),
  hosts: z.array(
    z.looseObject({
      name: z.string(),
      /** What the host had under the name at the time of writing. Empty for nothing. */
      seen: versionSchema,
      /** The version that the plugin has given to the host. */
      provided: z.optional(versionSchema),
      /** The provided version, unless the host had an image of its own under the name. Only this version ever loses the name to a cleanup. */
      brought: z.optional(versionSchema),
      /** The short IDs of the images that have been brought, oldest first. A cleanup finds the images that have lost the name by these IDs. */
      broughtIds: z.optional(z.array(z.string())),
      /** Whether the host has not been seen with the provided version yet. */
      isArriving: z.optional(z.boolean()),
    }),
  ),
})

export type ImageRecord = z.infer<typeof recordSchema>

const emptyImageRecord = (): ImageRecord => ({ format: recordFormat, projects: [], hosts: [] })

const keyOf = (reference: string): string => `rollcall/deploy/images/${reference}`

export class ImageRecords {
  readonly #registry: Client

  constructor(registry: Client) {
    this.#registry = registry
  }

  /** Also works without a quorum or an agent. No project can change then. */
  async read(reference: string): Promise<ImageRecord> {
    const { kv } = this.#registry
    const key = keyOf(reference)
    const text = await kv
      .text(key, { consistent: true })
      .catch(() => kv.text(key, { stale: true }))
      .catch(() => undefined)
    return parse(key, text)
  }

  /** By reference, without the unreadable records. */
  async list(): Promise<Map<string, ImageRecord>> {
    const records = new Map<string, ImageRecord>()
    for (const pair of (await inRegistry(() => this.#registry.kv.list(keyOf(''), { consistent: true }))).value)
      try {
        records.set(pair.Key.slice(keyOf('').length), parse(pair.Key, textOf(pair)))
      } catch (error) {
        if (!(error instanceof Refusal)) throw error
      }
    return records
  }

  /** Uses check-and-set, because projects share names. `change` returns undefined to delete the record. */
  async change(reference: string, change: (record: ImageRecord) => Promise<ImageRecord | undefined>): Promise<void> {
    const { kv } = this.#registry
    const key = keyOf(reference)
    for (;;) {
      const { value: pair } = await inRegistry(() => kv.get(key, { consistent: true }))
      const before = pair && parse(key, textOf(pair))
      const after = await change(structuredClone(before) ?? emptyImageRecord())
      const text = after && JSON.stringify(recordSchema.parse(after))
      if (text === JSON.stringify(before)) return
      const cas = pair?.ModifyIndex ?? 0
      if (await inRegistry(() => (text === undefined ? kv.delete(key, { cas }) : kv.put(key, text, { cas })))) return
    }
  }
}

function parse(key: string, text: string | undefined): ImageRecord {
  if (text === undefined) return emptyImageRecord()
  let stored: { format?: unknown } | null = null
  try {
    stored = parseJsonText(text) as { format?: unknown } | null
    return recordSchema.parse(stored)
  } catch {
    throw new Refusal(
      typeof stored?.format === 'number' && stored.format > recordFormat
        ? `the key ${key} has format ${stored.format}, and this plugin reads format ${recordFormat}. Upgrade docker-rollcall.`
        : `the key ${key} is not a valid record of an image. Delete the key with \`registry kv delete ${key}\`. Existing containers keep their version.`,
    )
  }
}
