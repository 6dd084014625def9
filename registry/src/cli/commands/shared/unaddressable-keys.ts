/** Keys that the path of a request cannot name. Transactions can, so clusters may have such keys. */
import type { KvOperation, KvPairShape } from '../../../api/shapes.ts'
import { type Client, InvalidName, type QueryOptions, type ReadResult } from '../../../client/client.ts'
import { fitsInPath } from '../../../client/path.ts'

/**
 * Reads or deletes such a key in a transaction.
 * @param removal deletes the key, too; with `cas` only at this index
 * @returns the pair, or undefined when its index is not `cas`
 * @throws InvalidName when there is no such key: another one was probably meant
 */
export async function transactOnKey(
  client: Client,
  key: string,
  removal?: { cas?: number },
): Promise<KvPairShape | undefined> {
  const operations: KvOperation[] = [{ Verb: 'get', Key: key }]
  if (removal?.cas !== undefined) operations.push({ Verb: 'delete-cas', Key: key, Index: removal.cas })
  else if (removal !== undefined) operations.push({ Verb: 'delete', Key: key })
  const answer = await client.kv.transact(operations)
  if ('results' in answer) return answer.results[0]?.KV
  if (answer.errors.some(({ OpIndex }) => OpIndex === 0)) throw new InvalidName(key)
  return undefined
}

/** Can wait for a change, which a transaction cannot: reads the folder above the key that a path can name. */
export async function readFromFolder(
  client: Client,
  key: string,
  query: QueryOptions,
): Promise<ReadResult<KvPairShape | undefined>> {
  let folder = key
  while (!fitsInPath(folder) || !/^$|\/$/.test(folder)) folder = folder.slice(0, -1)
  const { index, value } = await client.kv.list(folder, query)
  return { index, value: value.find(({ Key }) => Key === key) }
}
