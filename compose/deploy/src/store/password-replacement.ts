/** Says that a replacement of the backup password is unfinished, and on which hosts. The passwords themselves are only on the hosts. */
import { listOf } from 'rollcall-core/model/lists'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Cluster } from '../engine/cluster.ts'

/** Has the names of the hosts, separated by spaces. */
const key = 'rollcall/deploy/backup-password'

/** Undefined unless a replacement is unfinished. */
export async function readUnfinishedHosts(
  { registry }: Cluster,
  freshness: 'stale' | 'consistent',
): Promise<string[] | undefined> {
  const text = await inRegistry(() => registry.kv.text(key, { [freshness]: true }))
  return text ? text.split(' ') : undefined
}

/** @param names empty ends the replacement */
export async function saveUnfinishedHosts({ registry }: Cluster, names: readonly string[]): Promise<void> {
  await inRegistry<unknown>(() => (names.length > 0 ? registry.kv.put(key, names.join(' ')) : registry.kv.delete(key)))
}

export const unfinishedReplacementText = (names: readonly string[]): string =>
  `${listOf(names)} may still use the earlier backup password, and may be unable to send backups. When all hosts are up, run "docker rollcall backup password --replace", which continues with the same new password.`
