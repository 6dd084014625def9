/** The keys that say which host runs each service with failover. The hosts write these keys too, without the project's lock. */
import { type Client, textOf } from 'registry/client'
import type { Index } from 'registry/model'
import { type Ownership, ownershipKey, ownershipText, parseOwnership } from 'registry/ownership'

interface StoredOwnership {
  /** Undefined if the key is missing or damaged. */
  ownership: Ownership | undefined
  /** 0 if the key is missing. */
  index: Index
}

/** By the name of the service. */
export async function readOwnerships(
  { kv }: Client,
  project: string,
  freshness: 'stale' | 'consistent',
): Promise<Map<string, Ownership | undefined>> {
  const prefix = ownershipKey(project, '')
  const { value } = await kv.list(prefix, { [freshness]: true })
  return new Map(value.map((pair) => [pair.Key.slice(prefix.length), parseOwnership(textOf(pair))]))
}

export async function readOwnership({ kv }: Client, project: string, service: string): Promise<StoredOwnership> {
  const { value: pair } = await kv.get(ownershipKey(project, service), { consistent: true })
  return { ownership: pair && parseOwnership(textOf(pair)), index: pair?.ModifyIndex ?? 0 }
}

/** Repeats until no other write comes between. @param change returns its argument to write nothing, and undefined to delete the key */
export async function changeOwnership(
  registry: Client,
  project: string,
  service: string,
  change: (ownership: Ownership | undefined) => Ownership | undefined,
): Promise<Ownership | undefined> {
  const key = ownershipKey(project, service)
  for (;;) {
    const { ownership, index: cas } = await readOwnership(registry, project, service)
    const after = change(ownership)
    if (after === ownership) return after
    const { kv } = registry
    if (await (after ? kv.put(key, ownershipText(after, Date.now()), { cas }) : kv.delete(key, { cas }))) return after
  }
}
