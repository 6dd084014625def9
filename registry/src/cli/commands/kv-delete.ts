/** `kv delete`: deletes a key, or all keys under a prefix. */

import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { fitsInPath } from '../../client/path.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { defineCommand, tooManyArguments, WrongUsage } from '../command.ts'
import { confirmed } from '../confirmation.ts'
import { deleteTree, keyNamedBy, keyNames, transactOnKey } from './shared/unaddressable-keys.ts'

export const kvDelete = defineCommand({
  usage: 'kv delete [options] KEY_OR_PREFIX',
  help: `    $ registry kv delete app/color
    $ registry kv delete -recurse app/`,
  errorPrefix: 'Error! Failed deleting',
  flags: [
    booleanFlag('cas', 'Check-and-set: delete the key only if it has not changed since -modify-index.'),
    datacenterFlag,
    idleStaleFlag,
    stringFlag('modify-index', 'value', 'The ModifyIndex that -cas expects.'),
    booleanFlag('recurse', 'Delete every key that starts with the prefix.'),
    booleanFlag('yes', 'Do not ask for confirmation before deleting all keys.'),
  ],
  async run(call) {
    const { client, calledAs, flags, args, out, err } = call
    const { recurse, cas, 'modify-index': modifyIndex } = flags
    const [text] = args
    if (args.length > 1) return tooManyArguments(call, '1', 'Error! ')
    if (text === undefined && !recurse) throw new WrongUsage('Error! Missing KEY argument')
    if (cas && recurse) throw new WrongUsage('Cannot specify both -cas and -recurse!')
    if (!cas && modifyIndex !== undefined) throw new WrongUsage('Cannot specify -modify-index without -cas!')
    if (cas && (modifyIndex === undefined || !/^\d+$/.test(modifyIndex)))
      throw new WrongUsage('Must specify -modify-index with -cas!')
    const key = await keyNamedBy(call, text ?? '', { isPrefix: recurse })
    if (recurse && key === '' && !flags.yes) {
      const detail = async () => ` (${(await client.kv.keys('')).value.length} in total)`
      if (!(await confirmed(call, { warning: 'the prefix is empty, so this deletes all keys', detail }))) return 1
    }
    if (recurse && key.endsWith('*') && calledAs !== 'consul' && (await keyNames(client, key)).length === 0) {
      const meant = shellWord(key.replace(/\*+$/, ''))
      err(`Error! No key starts with ${key} because "*" is not a wildcard; use: kv delete -recurse ${meant}`)
      return 1
    }
    // The API does not say what it has deleted, and a token may delete keys that it may not list.
    const isReported = recurse && calledAs === 'registry'
    const keys = isReported ? await keyNames(client, key).catch(() => undefined) : undefined
    const index = cas ? { cas: Number(modifyIndex) } : {}
    const done = recurse
      ? await deleteTree(client, key)
      : fitsInPath(key)
        ? await client.kv.delete(key, index)
        : (await transactOnKey(client, key, index)) !== undefined
    if (!done) {
      err(`Error! Did not delete key ${key}: CAS failed`)
      return 1
    }
    out(recurse ? `Success! Deleted keys with prefix: ${key}` : `Success! Deleted key: ${key}`)
    if (keys !== undefined) err(deletedText(key, keys))
    return 0
  },
})

/** As in Consul, the prefix `site` takes `sites/b`, too. */
function deletedText(prefix: string, keys: readonly string[]): string {
  if (keys.length === 0) return 'No keys matched the prefix.'
  const siblings = /(^|\/)$/.test(prefix) ? [] : keys.filter((key) => key !== prefix && !key.startsWith(`${prefix}/`))
  const others =
    siblings.length === 0 ? '' : `, including ${siblings.length} outside ${prefix}/: ${shortened(siblings)}`
  return `Deleted ${count(keys.length, 'key')}${others}.`
}
