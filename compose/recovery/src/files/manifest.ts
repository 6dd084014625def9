/** What Rollcall has put into a tree. Any difference between the manifest and the tree is the work of a container. */

import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { projectsDirectory } from 'rollcall-core/model/host-paths'
import type { Entry, Hashes, Mount } from 'rollcall-core/protocol/file-sync'
import * as z from 'zod/mini'

/** The local entry at the time of the copy. */
export interface Copy extends Entry {
  /** The stamp of the host's file, while it had this content. */
  stamp?: string | undefined
  /** Whether the host had the same content already. A container may have written it. */
  isFound?: boolean | undefined
  /** The IDs of the latest checkouts that had the path, newest first. */
  checkouts?: string[] | undefined
  /** Whether the path was committed to Git in the newest of these checkouts. */
  isTracked?: boolean | undefined
  /** Whether the path has been mounted as a secret or a config. */
  isSecret?: boolean | undefined
}

/** A manifest without the field `format` has format 1. */
const format = 1
const pathSchema = z.string().check(z.refine((path) => !path.split('/').includes('..')))
const copySchema = z.looseObject({
  type: z.enum(['file', 'directory', 'link']),
  content: z.string(),
  size: z.number(),
  mode: z.number(),
  uid: z.number(),
  gid: z.number(),
  stamp: z.optional(z.string()),
  isFound: z.optional(z.boolean()),
  checkouts: z.optional(z.array(z.string())),
  isTracked: z.optional(z.boolean()),
  isSecret: z.optional(z.boolean()),
})
const manifestSchema = z.object({
  format: z.optional(z.literal(format)),
  copies: z.array(z.tuple([pathSchema, copySchema])),
  pending: z.array(z.tuple([pathSchema, z.nullable(copySchema)])),
  dataMounts: z.array(z.looseObject({ path: pathSchema, isData: z.boolean(), isProject: z.boolean() })),
  hashes: z.array(z.tuple([z.string(), z.string()])),
})

export class Manifest {
  copies = new Map<string, Copy>()
  /** The changes in progress; null for a removal. */
  pending = new Map<string, Copy | null>()
  /** Each path that containers could ever write to, and the mounts below such a path. */
  dataMounts: Mount[] = []
  /** Saves the plugin from reading unchanged files. */
  hashes: Hashes = []
  readonly #file: string
  #saved = ''

  constructor(file: string) {
    this.#file = file
    if (!existsSync(file)) return
    this.#saved = readFileSync(file, 'utf8')
    let stored: { format?: number } | undefined
    try {
      stored = JSON.parse(this.#saved)
      const { copies, pending, dataMounts, hashes } = manifestSchema.parse(stored)
      this.copies = new Map(copies)
      this.pending = new Map(pending)
      this.dataMounts = dataMounts
      this.hashes = hashes
    } catch (cause) {
      const fault =
        Number(stored?.format) > format
          ? `has format ${stored?.format}, and this host reads format ${format}; run "docker rollcall host upgrade"`
          : 'is damaged; remove the file and try again'
      throw new Error(`${basename(file)} in the project's directory below ${projectsDirectory} ${fault}`, { cause })
    }
  }

  save(): void {
    const { copies, pending, dataMounts, hashes } = this
    const isEmpty = copies.size + pending.size + dataMounts.length === 0
    const text = isEmpty
      ? ''
      : JSON.stringify({ format, copies: [...copies], pending: [...pending], dataMounts, hashes })
    if (text === this.#saved) return
    writeFileSync(`${this.#file}.new`, text, { mode: 0o600, flush: true })
    if (isEmpty) for (const file of [`${this.#file}.new`, this.#file]) rmSync(file)
    else renameSync(`${this.#file}.new`, this.#file)
    const directory = openSync(dirname(this.#file), 'r')
    fsyncSync(directory)
    closeSync(directory)
    this.#saved = text
  }
}
