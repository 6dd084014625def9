/** The list of a project's revisions in the registry. A changed list can only choose among the revisions that the hosts have stored. */

import type { Client } from 'registry/client'
import type { RevisionList } from 'rollcall-core/model/revision'
import { storedJson } from 'rollcall-core/model/stored-json'
import { inRegistry } from 'rollcall-core/store/in-registry'
import * as z from 'zod/mini'
import { writeUnderLock } from './records.ts'

const hash = z.string().check(z.regex(/^[0-9a-f]{64}$/))
const texts = z.array(z.string())
const entry = z.object({ hash, fingerprint: z.string(), hosts: texts, images: texts, isRunning: z.boolean() })
const revision = z.object({
  number: z.int(),
  by: z.string(),
  at: z.string(),
  commit: z.optional(z.string()),
  restores: z.optional(z.int()),
  services: z.record(z.string(), entry),
})
const listSchema = z.object({ format: z.number(), revisions: z.array(revision), hosts: texts })

const keyOf = (project: string): string => `rollcall/deploy/revisions/${project}`

/** @throws Refusal if the list is damaged or has a newer format */
export async function readRevisions(
  { kv }: Client,
  project: string,
  freshness: 'stale' | 'consistent' = 'consistent',
): Promise<RevisionList> {
  const text = await inRegistry(() => kv.text(keyOf(project), { [freshness]: true }))
  if (text === undefined) return { revisions: [], hosts: [] }
  const advice = `Restore or delete the key ${keyOf(project)} with \`registry kv\`.`
  const place = `the list of the revisions of project ${project}`
  const { format: _, ...list } = storedJson<RevisionList & { format: number }>(text, listSchema, place, advice)
  return list
}

/** Fails unless the session still holds the project's lock. */
export function saveRevisions(registry: Client, project: string, list: RevisionList, session: string): Promise<void> {
  return writeUnderLock(registry, project, session, keyOf(project), list)
}
