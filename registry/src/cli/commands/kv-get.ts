/** `kv get`: shows a value, or the keys and values under a prefix, once or whenever they change. */

import type { KvPairShape } from '../../api/shapes.ts'
import { jsonText } from '../../client/client.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { fitsInPath } from '../../client/path.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { withEscapedControls } from '../../lib/one-line.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { defineCommand, type Invocation, RemediableError, tooManyArguments, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { shownData, shownName } from '../shown-data.ts'
import { keyNamedBy, keyNames, keyTree, transactOnKey } from './shared/unaddressable-keys.ts'

export const kvGet = defineCommand({
  usage: 'kv get [options] [KEY_OR_PREFIX]',
  help: `With -watch, the command prints each new value until you interrupt it. It reconnects if the agent restarts.

    $ registry kv get site/motd
    $ registry kv get -recurse site/
    $ registry kv get -watch site/motd`,
  errorPrefix: 'Error querying Consul agent',
  flags: [
    booleanFlag('base64', 'Print values in base64.'),
    datacenterFlag,
    booleanFlag('detailed', 'Also show the indexes and flags of each key.'),
    formatFlag,
    booleanFlag('keys', 'List only key names, up to the next separator after the prefix.'),
    booleanFlag(
      'raw',
      'Print the value without a trailing newline. With -format=json, print values as text instead of base64.',
    ),
    booleanFlag('recurse', 'Show every key that starts with the prefix.'),
    stringFlag('separator', 'value', 'Separator at which -keys groups key names. Default: /', { default: '/' }),
    staleFlag,
    booleanFlag(
      'watch',
      'Keep running and print each new value. With -format=json, print one line per change; a deleted key appears as {"Key": …, "Deleted": true}.',
    ),
  ],
  async run(call) {
    const { client, flags, args, outRaw, writeBytes } = call
    const isTextInJson = flags.raw && flags.format === 'json'
    if (args.length > 1) return tooManyArguments(call, '1', 'Error! ')
    if (flags.keys && flags.watch)
      throw new WrongUsage('Cannot specify both -keys and -watch; to watch the keys under a prefix, use -recurse')
    const key = await keyNamedBy(call, args[0] ?? '', { isPrefix: flags.keys || flags.recurse, isRead: true })
    if (flags.keys) {
      const value = await keyNames(client, key, flags.separator)
      if (printedAsJson(call, value)) return 0
      for (const name of value) outRaw(shownName(call, name))
      return 0
    }
    const format = flags.base64 ? (pair: KvPairShape) => Buffer.from(pair.Value ?? '') : bytesOf
    const listed = (pair: KvPairShape) => {
      const value = call.isTerminal ? Buffer.from(shownData(call, format(pair).toString())) : format(pair)
      return Buffer.concat([Buffer.from(`${shownName(call, pair.Key)}:`), value, Buffer.from('\n')])
    }
    if (flags.watch && (flags.recurse || key !== '')) {
      const { watchKeys } = await import('./shared/key-watch.ts')
      return watchKeys(call, key, (pair) => {
        if (flags.format === 'json')
          return Buffer.from(`${withEscapedControls(jsonText(isTextInJson ? withText(pair) : pair))}\n`)
        if (flags.detailed) return Buffer.from(`${detailed(call, pair, flags.base64).join('\n')}\n`)
        return flags.recurse ? listed(pair) : Buffer.concat([format(pair), Buffer.from(flags.raw ? '' : '\n')])
      })
    }
    if (flags.recurse) {
      const value = await keyTree(client, key)
      if (printedAsJson(call, isTextInJson ? value.map(withText) : value)) return 0
      for (const [at, pair] of value.entries()) {
        if (flags.detailed) {
          if (at > 0) outRaw('')
          for (const line of detailed(call, pair, flags.base64)) outRaw(line)
        } else await writeBytes(listed(pair))
      }
      return 0
    }
    if (key === '') throw new WrongUsage('Error! Missing KEY argument')
    const pair = fitsInPath(key) ? (await client.kv.get(key)).value : await transactOnKey(client, key)
    if (pair === undefined) {
      const folder = key.slice(0, key.lastIndexOf('/') + 1)
      throw new RemediableError(
        `Error! No key exists at: ${key}`,
        `Run "kv get -keys${folder && ` ${shellWord(folder)}`}" to list the existing keys.`,
      )
    }
    if (printedAsJson(call, [isTextInJson ? withText(pair) : pair])) return 0
    if (flags.detailed) for (const line of detailed(call, pair, flags.base64)) outRaw(line)
    else writeBytes(flags.raw ? format(pair) : Buffer.concat([format(pair), Buffer.from('\n')]))
    return 0
  },
})

/** @throws Error for a value that is not UTF-8 */
function withText(pair: KvPairShape): KvPairShape {
  try {
    return { ...pair, Value: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytesOf(pair)) }
  } catch (cause) {
    throw new Error(
      `the value of ${pair.Key} is not valid UTF-8, so it cannot be printed as JSON text; omit -raw to print it in base64`,
      {
        cause,
      },
    )
  }
}

const bytesOf = (pair: KvPairShape) => Buffer.from(pair.Value ?? '', 'base64')

function detailed(call: Invocation, pair: KvPairShape, base64: boolean): string[] {
  const facts = [
    ['CreateIndex', String(pair.CreateIndex)],
    ['Flags', String(pair.Flags)],
    ['Key', shownName(call, pair.Key)],
    ['LockIndex', String(pair.LockIndex)],
    ['ModifyIndex', String(pair.ModifyIndex)],
    ['Session', pair.Session ?? '-'],
    ['Value', base64 ? (pair.Value ?? '') : shownData(call, bytesOf(pair).toString())],
  ]
  return facts.map(([name, text]) => `${name?.padEnd(17)}${text}`)
}
