/** Keys and prefixes that the path of a request cannot name. Transactions can, so clusters may have such keys. */
import type { KvOperation, KvPairShape } from '../../../api/shapes.ts'
import {
  type Client,
  InvalidName,
  type QueryOptions,
  type ReadResult,
  UnexpectedAnswer,
} from '../../../client/client.ts'
import { fitsInPath, isUnsafeInPath, unprintableIn } from '../../../client/path.ts'
import { CommandFailed, type Invocation } from '../../command.ts'

/** The key or prefix that an argument names. As in Consul, a leading slash is dropped, unless a stored key has it. "/" is the root. */
export async function keyNamedBy(
  { client, err }: Invocation,
  text: string,
  { isPrefix = false, isRead = false },
): Promise<string> {
  if (!text.startsWith('/')) return text
  const usual = text.slice(1)
  if (usual === '' && isPrefix) return usual
  const answer = await client.kv.transact([{ Verb: isPrefix ? 'get-tree' : 'get', Key: text }]).catch((error) => {
    // A token may be limited to the usual name, and a stale read works without a leader.
    if (error instanceof UnexpectedAnswer && (error.status === 403 || isRead)) return { errors: [] }
    throw error
  })
  if (!('results' in answer) || answer.results.length === 0) return usual
  err(
    `Warning: using "${text}" instead of "${usual}", because a stored key ${isPrefix ? 'starts with' : 'has'} that name`,
  )
  return text
}

/**
 * Reads or deletes such a key in a transaction.
 * @param removal deletes the key, too; with `cas` only at this index
 * @returns the pair, or undefined when its index is not `cas`
 * @throws `missingKey` when there is no such key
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
  const refusal = answer.errors.find(({ What }) => What.startsWith('Permission denied'))
  if (refusal !== undefined) throw new UnexpectedAnswer(403, refusal.What)
  if (answer.errors.some(({ OpIndex }) => OpIndex === 0)) throw missingKey(key)
  return undefined
}

/** The error for such a key that does not exist: another key was probably meant. */
export function missingKey(key: string): Error {
  if (isUnsafeInPath(key)) return new InvalidName(key)
  const reason = `the name contains the unprintable character ${unprintableIn(key)}`
  return new CommandFailed(`Error! No key exists at: ${JSON.stringify(key)} (${reason})`)
}

/** Deletes all keys with the prefix. @throws InvalidName, see `expectMatch` */
export async function deleteTree(client: Client, prefix: string): Promise<boolean> {
  if (fitsInPath(prefix)) return client.kv.delete(prefix, { recurse: true })
  await keyNames(client, prefix)
  const answer = await client.kv.transact([{ Verb: 'delete-tree', Key: prefix }])
  if ('results' in answer) return true
  const reason = answer.errors[0]?.What ?? ''
  throw new UnexpectedAnswer(reason.startsWith('Permission denied') ? 403 : 409, reason)
}

/** The pairs with a prefix that the user has typed. @throws InvalidName, see `expectMatch` */
export async function keyTree(client: Client, prefix: string): Promise<KvPairShape[]> {
  return expectMatch(prefix, (await pairsWithPrefix(client, prefix)).value)
}

/** Like `client.kv.keys`. @throws InvalidName, see `expectMatch` */
export async function keyNames(client: Client, prefix: string, separator = ''): Promise<string[]> {
  if (fitsInPath(prefix)) return (await client.kv.keys(prefix, separator)).value
  const { value } = await client.kv.keys(folderAbove(prefix))
  const cut = (key: string) => {
    const at = separator === '' ? -1 : key.indexOf(separator, prefix.length)
    return at < 0 ? key : key.slice(0, at + separator.length)
  }
  return expectMatch(prefix, [...new Set(value.filter((key) => key.startsWith(prefix)).map(cut))])
}

/** Like `client.kv.list`. Can wait for a change, which a transaction cannot. */
export async function pairsWithPrefix(
  client: Client,
  prefix: string,
  query?: QueryOptions,
): Promise<ReadResult<KvPairShape[]>> {
  const { index, value } = await client.kv.list(fitsInPath(prefix) ? prefix : folderAbove(prefix), query)
  return { index, value: value.filter(({ Key }) => Key.startsWith(prefix)) }
}

/** The nearest folder that a path can name. */
function folderAbove(key: string): string {
  let folder = key
  while (!fitsInPath(folder) || !/^$|\/$/.test(folder)) folder = folder.slice(0, -1)
  return folder
}

/** @throws InvalidName if a prefix such as `app//` matches nothing: another prefix was probably meant */
function expectMatch<Row>(prefix: string, rows: Row[]): Row[] {
  if (rows.length === 0 && isUnsafeInPath(prefix)) throw new InvalidName(prefix)
  return rows
}
