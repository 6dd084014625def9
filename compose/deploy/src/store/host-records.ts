/** Which hosts the user has drained or abandoned. Each such host has a key, which holds the time. */
import { abandonedPrefix } from 'registry/abandoned-hosts'
import { type Client, textOf } from 'registry/client'
import type { Cluster } from '../engine/cluster.ts'
import { Refusal } from '../model/errors.ts'
import { inRegistry } from './records.ts'

const prefixes = { drained: 'rollcall/deploy/drained/', abandoned: abandonedPrefix }

type HostMark = keyof typeof prefixes

/** The time at which each host got the mark, in ISO format. */
export async function markedHosts(
  { kv }: Client,
  mark: HostMark,
  freshness: 'stale' | 'consistent' = 'consistent',
): Promise<Map<string, string>> {
  const { value: pairs } = await inRegistry(() => kv.list(prefixes[mark], { [freshness]: true }))
  return new Map(pairs.map((pair) => [pair.Key.slice(prefixes[mark].length), textOf(pair)]))
}

/** Keeps the time of an earlier mark. */
export async function markHost({ kv }: Client, host: string, mark: HostMark): Promise<void> {
  await inRegistry(() => kv.put(prefixes[mark] + host, new Date().toISOString(), { cas: 0 }))
}

export async function unmarkHost({ kv }: Client, host: string, mark: HostMark): Promise<void> {
  await inRegistry(() => kv.delete(prefixes[mark] + host))
}

/** A command lists the hosts when it starts, without a quorum. With an outdated list, it could adopt the containers of an abandoned host. */
export async function requireCurrentHosts({ hosts, registry }: Cluster): Promise<void> {
  const abandoned = await markedHosts(registry, 'abandoned')
  const host = hosts.all.find(({ name }) => abandoned.has(name))
  if (host !== undefined) throw new Refusal(`${host.name} has just been abandoned. Run the command again.`)
}
