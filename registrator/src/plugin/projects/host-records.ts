/** Which hosts the user has drained. Each host has a key below `rollcall/deploy/drained/`, which holds the time. */
import { type Client, textOf } from 'registry/client'
import { inRegistry } from './records.ts'

const drainedPrefix = 'rollcall/deploy/drained/'

/** The time at which each host was drained, in ISO format. */
export async function drainedHosts(registry: Client): Promise<Map<string, string>> {
  const { value: pairs } = await inRegistry(() => registry.kv.list(drainedPrefix, { consistent: true }))
  return new Map(pairs.map((pair) => [pair.Key.slice(drainedPrefix.length), textOf(pair)]))
}

export async function setDrained({ kv }: Client, host: string, isDrained: boolean): Promise<void> {
  const key = drainedPrefix + host
  await inRegistry(() => (isDrained ? kv.put(key, new Date().toISOString(), { cas: 0 }) : kv.delete(key)))
}
