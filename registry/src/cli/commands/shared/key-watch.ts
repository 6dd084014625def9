/** The keys that `kv get -watch` shows, from now on until a signal. */
import type { KvPairShape } from '../../../api/shapes.ts'
import { watch } from '../../../client/node/client-library.ts'
import { interruptSignal } from '../../../client/node/command-timing.ts'
import { fitsInPath } from '../../../client/path.ts'
import type { Invocation } from '../../command.ts'
import { missingKey, pairsWithPrefix } from './unaddressable-keys.ts'

/**
 * @param key or a prefix with `-recurse`
 * @param printed what is shown of a key: it is shown again when this changes
 */
export async function watchKeys(
  { client, flags, outJson, err, writeBytes }: Invocation<{ recurse: boolean; format: string | undefined }>,
  key: string,
  printed: (pair: KvPairShape) => Uint8Array,
): Promise<number> {
  const signal = interruptSignal()
  let shown: Map<string, Uint8Array> | undefined
  let isAway = false
  const isUnaddressable = !fitsInPath(key)
  const states = watch<KvPairShape[] | KvPairShape | undefined>(
    (query) => (flags.recurse || isUnaddressable ? pairsWithPrefix(client, key, query) : client.kv.get(key, query)),
    {
      signal,
      onError(error) {
        // The address may be mistyped.
        if (shown === undefined) throw error
        if (!isAway) err(`${error.message}; waiting for the agent`)
        isAway = true
      },
    },
  )
  for await (const state of states) {
    isAway = false
    const pairs = [state ?? []].flat().filter(({ Key }) => flags.recurse || Key === key)
    // Another key was probably meant.
    if (shown === undefined && pairs.length === 0 && isUnaddressable) throw missingKey(key)
    if (shown === undefined && pairs.length === 0) err(`No key exists at: ${key}; waiting for it to be created`)
    const present = new Map(pairs.map((pair) => [pair.Key, printed(pair)]))
    for (const [name, bytes] of present) {
      if (Buffer.compare(bytes, shown?.get(name) ?? nothing) !== 0 || !shown?.has(name)) await writeBytes(bytes)
    }
    for (const name of shown?.keys() ?? []) {
      if (present.has(name)) continue
      if (flags.format === 'json') outJson(JSON.stringify({ Key: name, Deleted: true }))
      else err(`Deleted: ${name}`)
    }
    shown = present
  }
  return 0
}

const nothing = new Uint8Array()
