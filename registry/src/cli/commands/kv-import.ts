/**
 * `kv import`: writes the keys of `kv export`. Validates everything before it writes anything, and writes in transactions, several at
 * a time.
 */

import type { KvOperation } from '../../api/shapes.ts'
import type { Client } from '../../client/client.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { fitsInPath } from '../../client/path.ts'
import { readBase64 } from '../../formats/base64.ts'
import { parseJsonText } from '../../formats/json-text.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import { defineCommand, type Invocation, tooManyArguments, WrongUsage } from '../command.ts'
import { confirmedOrYes } from '../confirmation.ts'
import {
  changeCounts,
  changeText,
  commonFolder,
  commonPrefix,
  guarded,
  isRemoval,
  type KeyChange,
  keyChanges,
} from './shared/key-changes.ts'
import { keyError } from './shared/key-names.ts'
import { type KeyOperations, parseKeyText } from './shared/key-text.ts'
import { writeKeys } from './shared/key-writes.ts'
import { pairsWithPrefix } from './shared/unaddressable-keys.ts'

export const kvImport = defineCommand({
  usage: 'kv import [options] DATA',
  help: `DATA is the output of "kv export" (JSON or text) or of GET /v1/kv/?recurse. Pass JSON directly, use @FILE to
read a file, or use - to read standard input.

Existing keys with the same names are overwritten, and other keys are kept. If DATA contains an error, nothing is
written.

    $ registry kv import @config.json
    $ registry kv import -dry-run -delete-missing @config.txt
    $ registry kv import -prefix=old/ @config.json
    $ consul kv export | registry kv import -`,
  errorPrefix: 'Error! Failed writing data',
  flags: [
    datacenterFlag,
    booleanFlag(
      'delete-missing',
      'Also delete keys that are not in DATA. Applies only under the longest prefix ending in "/" that all keys in DATA share, or to the whole store if they share none.',
    ),
    booleanFlag('dry-run', 'Show what would change without writing anything.'),
    stringFlag('prefix', 'text', 'Prefix to add to every imported key.'),
    idleStaleFlag,
    booleanFlag('yes', 'With -delete-missing, do not ask for confirmation.'),
  ],
  async run(call) {
    const { client, flags, out, err, progress } = call
    const operations = await operationsIn(call)
    if (operations === undefined) return 1
    const deletesMissing = flags['delete-missing']
    if (flags['dry-run']) {
      const changes = await changesBy(operations, client, deletesMissing)
      for (const change of changes) out(changeText(change))
      out(`${changeCounts(changes)}; nothing was written`)
      return 0
    }
    const removals = deletesMissing ? (await changesBy(operations, client, true)).filter(isRemoval) : []
    if (removals.length > 0 && !(await mayRemove(call, removals, operations))) return 1
    const all = [...operations, ...removals.map(guarded)]
    const failures = await progress('Importing', { unit: 'keys', total: all.length }, ({ add }) =>
      writeKeys(client, all, {
        onWritten(batch) {
          add(batch.length)
          out(batch.map(({ Verb, Key }) => `${Verb === 'set' ? 'Imported' : 'Deleted'}: ${Key}`))
        },
      }),
    )
    for (const { key, reason } of failures) err(`Error! Failed writing data for key ${key}: ${reason}`)
    return failures.length === 0 ? 0 : 1
  },
})

/** The operations in DATA, one for each key. Undefined after mistakes, which are printed. */
async function operationsIn({
  flags,
  args,
  err,
  readBytes,
}: Invocation<{ prefix: string | undefined }>): Promise<KvOperation[] | undefined> {
  const [data] = args
  if (data === undefined) throw new WrongUsage('Error! Missing DATA argument')
  if (args.length > 1) tooManyArguments({ args }, '1', 'Error! ')
  const named = data === '-' || data.startsWith('@')
  if (!named && !/^\s*[[{]/.test(data)) {
    err(`Error! Expected JSON, received "${data}"; to read a file, put "@" before its name: kv import @${data}`)
    return undefined
  }
  const path = data === '-' ? '-' : data.slice(1)
  const text = named ? decodeTextFile(await readBytes(path), path === '-' ? 'standard input' : path) : data
  const { operations, errors } = parseKeys(text, flags.prefix ?? '')
  if (errors.length > 0) {
    for (const error of errors) err(error)
    err('Nothing was imported.')
    return undefined
  }
  for (const { Key } of operations) {
    if (!fitsInPath(Key))
      err(`Warning: the key ${JSON.stringify(Key)} cannot be used in a URL path, so most clients cannot read it`)
  }
  // The last value of a key that is there twice.
  return [...new Map(operations.map((operation) => [operation.Key, operation])).values()]
}

/** Without keys in DATA there is no folder either, and nothing is deleted. */
async function changesBy(operations: readonly KvOperation[], client: Client, removes: boolean): Promise<KeyChange[]> {
  if (operations.length === 0) return []
  const keys = operations.map(({ Key }) => Key)
  const { value: present } = await pairsWithPrefix(client, removes ? commonFolder(keys) : commonPrefix(keys))
  return keyChanges(present, operations).filter((change) => removes || !isRemoval(change))
}

async function mayRemove(
  call: Invocation<{ yes: boolean }>,
  removals: readonly KeyChange[],
  operations: readonly KvOperation[],
) {
  if (!call.flags.yes) for (const removal of removals) call.err(changeText(removal))
  const folder = commonFolder(operations.map(({ Key }) => Key))
  const location = folder === '' ? 'in the whole key/value store' : `under ${folder}`
  return confirmedOrYes(call, `These keys ${location} are not in DATA: ${removals.length} would be deleted.`)
}

/** JSON, or plain text. JSON below a comment or in a fence of Markdown is JSON with a mistake: as plain text it would be one odd key. */
function parseKeys(text: string, prefix: string): KeyOperations {
  const first = text.split(/[\r\n]/).find((line) => !/^\s*(?:#|\/\/|```|$)/.test(line)) ?? ''
  const isJson = /^\s*(?:[[{]|$)/.test(text) || /^\s*[[{]\s*(?:[{"]|$)/.test(first)
  return isJson ? parseExport(text, prefix) : parseKeyText(text, prefix)
}

/** Field names match in any case, as in Go. */
export function parseExport(text: string, prefix = ''): KeyOperations {
  let entries: unknown
  try {
    entries = parseJsonText(text, ((_: string, value: unknown, { source }: { source?: string }) =>
      typeof value === 'number' ? { digits: source } : value) as (key: string, value: unknown) => unknown)
  } catch (error) {
    return { operations: [], errors: [`Cannot unmarshal data: ${(error as Error).message}`] }
  }
  if (!Array.isArray(entries)) {
    return { operations: [], errors: ['Cannot unmarshal data: expected a list of keys in the format of "kv export"'] }
  }
  const operations: KvOperation[] = []
  const errors: string[] = []
  for (const [at, entry] of entries.entries()) {
    const fields = new Map(Object.entries(entry ?? {}).map(([name, value]) => [name.toLowerCase(), value]))
    const key = fields.get('key')
    if (typeof key !== 'string' || key === '') {
      errors.push(`Entry ${at + 1} has no key: expected {"key": …, "flags": …, "value": …}`)
      continue
    }
    const name = prefix + key
    const flags = flagsOf(fields.get('flags'))
    const value = base64Of(fields.get('value'))
    const wrong = keyError(name, !prefix.startsWith('/'))
    if (wrong !== undefined) errors.push(wrong)
    if (!/^\d+$/.test(flags) || BigInt(flags) >= 2n ** 64n) {
      errors.push(`Error reading flags for key ${name}: expected a number from 0 to 2^64-1, received ${flags || '""'}`)
    }
    if (typeof value === 'string') operations.push({ Verb: 'set', Key: name, Value: value, Flags: flags })
    else errors.push(`Error base 64 decoding value for key ${name}: ${value.mistake}`)
  }
  return { operations, errors }
}

/** All digits of the number, also from a string, which spreadsheets and scripts write. */
function flagsOf(value: unknown): string {
  if (value === undefined || value === null) return '0'
  const text = typeof value === 'string' ? value : (value as { digits?: string }).digits
  return /^\s*(\d+)(?:\.0+)?\s*$/.exec(text ?? '')?.[1] ?? text ?? JSON.stringify(value)
}

function base64Of(value: unknown): string | { mistake: string } {
  if (value === undefined || value === null) return ''
  if (typeof value !== 'string') return { mistake: 'expected a string' }
  const read = readBase64(value)
  if ('illegal' in read) return { mistake: `illegal base64 data at input byte ${read.illegal}` }
  return Buffer.from(read.value).toString('base64')
}
