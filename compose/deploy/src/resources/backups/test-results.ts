/** The results of `backup test`, as the registry stores them. */
import {
  type BackupTest,
  type BackupTests,
  backupTestsFormat,
  backupTestsPrefix,
  parseBackupTests,
} from 'registry/backup-tests'
import { textOf } from 'registry/client'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Cluster } from '../../engine/cluster.ts'

/** By project. Needs no quorum. */
export async function readTestResults({ registry }: Cluster): Promise<Map<string, BackupTest[]>> {
  const { value: pairs } = await inRegistry(() => registry.kv.list(backupTestsPrefix, { stale: true }))
  return new Map(pairs.map((pair) => [pair.Key.slice(backupTestsPrefix.length), parseBackupTests(textOf(pair))]))
}

/** No further test could end the problem of a removed target. @param targets the URLs of the remaining targets */
export function forgetRemovedTargets({ registry: { kv } }: Cluster, targets: readonly string[]): Promise<void> {
  return inRegistry(async () => {
    for (const pair of (await kv.list(backupTestsPrefix, { consistent: true })).value) {
      const former = parseBackupTests(textOf(pair))
      const results = former.filter(({ from }) => from === '' || targets.includes(from))
      const value: BackupTests = { format: backupTestsFormat, results }
      // A test that has ended meanwhile must keep its result.
      if (results.length < former.length) await kv.put(pair.Key, JSON.stringify(value), { cas: pair.ModifyIndex })
    }
  })
}
