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

const storedText = (results: BackupTest[]): string =>
  JSON.stringify({ format: backupTestsFormat, results } satisfies BackupTests)

const ofPresentPlaces = (results: readonly BackupTest[], targets: readonly string[]): BackupTest[] =>
  results.filter(({ from }) => from === '' || targets.includes(from))

/** By project. Needs no quorum. */
export async function readTestResults({ registry }: Cluster): Promise<Map<string, BackupTest[]>> {
  const { value: pairs } = await inRegistry(() => registry.kv.list(backupTestsPrefix, { stale: true }))
  return new Map(pairs.map((pair) => [pair.Key.slice(backupTestsPrefix.length), parseBackupTests(textOf(pair))]))
}

/** The lock of the test's clone keeps other tests of the project out. @param targets the URLs of all further targets */
export function saveTestResult(
  { registry: { kv } }: Cluster,
  project: string,
  result: BackupTest,
  targets: readonly string[],
): Promise<void> {
  const key = backupTestsPrefix + project
  return inRegistry(async () => {
    const former = parseBackupTests((await kv.text(key, { consistent: true })) ?? '')
    const others = ofPresentPlaces(former, targets).filter(({ from }) => from !== result.from)
    await kv.put(key, storedText([result, ...others]))
  })
}

/** No further test could end the problem of a removed target. @param targets the URLs of the remaining targets */
export function forgetRemovedTargets({ registry: { kv } }: Cluster, targets: readonly string[]): Promise<void> {
  return inRegistry(async () => {
    for (const pair of (await kv.list(backupTestsPrefix, { consistent: true })).value) {
      const former = parseBackupTests(textOf(pair))
      const results = ofPresentPlaces(former, targets)
      // A test that has ended meanwhile must keep its result.
      if (results.length < former.length) await kv.put(pair.Key, storedText(results), { cas: pair.ModifyIndex })
    }
  })
}
