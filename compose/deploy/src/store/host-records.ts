/** Which hosts the user has drained or abandoned, and which hosts are witnesses. Each such host has a key, which holds the time or the role. */
import { abandonedPrefix } from 'registry/abandoned-hosts'
import { type Client, textOf } from 'registry/client'
import { witnessMark } from 'registry/witnesses'
import { Refusal } from 'rollcall-core/model/errors'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Cluster } from '../engine/cluster.ts'

const prefixes = { drained: 'rollcall/deploy/drained/', abandoned: abandonedPrefix }

type HostMark = keyof typeof prefixes
type Freshness = 'stale' | 'consistent'

/** The time at which each host got the mark, in ISO format. */
export async function markedHosts(
  registry: Client,
  mark: HostMark,
  freshness: Freshness = 'consistent',
): Promise<Map<string, string>> {
  return new Map((await readMarks(registry, mark, freshness)).filter(([, value]) => value !== witnessMark))
}

/** The hosts that get nothing from a deployment. `witnesses` also has the witnesses that have left the cluster. Needs no quorum. */
export async function excludedHosts(registry: Client): Promise<{ abandoned: string[]; witnesses: string[] }> {
  const marks = await readMarks(registry, 'abandoned', 'stale')
  return {
    abandoned: marks.flatMap(([name, value]) => (value === witnessMark ? [] : name)),
    witnesses: marks.flatMap(([name, value]) => (value === witnessMark ? name : [])),
  }
}

async function readMarks(
  { kv }: Client,
  mark: HostMark,
  freshness: Freshness,
): Promise<[name: string, value: string][]> {
  const { value: pairs } = await inRegistry(() => kv.list(prefixes[mark], { [freshness]: true }))
  return pairs.map((pair) => [pair.Key.slice(prefixes[mark].length), textOf(pair)])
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
