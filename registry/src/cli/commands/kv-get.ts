/** `kv get`: shows a value, or the keys and values under a prefix, once or whenever they change. */
import type { KvPairShape } from '../../api/shapes.ts'
import { jsonText } from '../../client/client.ts'
import { datacenterFlag, staleFlag } from '../../client/node/agent-connection.ts'
import { isUnsafeInPath } from '../../client/path.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { type Command, type Invocation, RemediableError, tooManyArguments, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { watchKeys } from './shared/key-watch.ts'
import { transactOnKey } from './shared/unaddressable-keys.ts'

export const kvGet: Command = {
  usage: 'kv get [options] [KEY_OR_PREFIX]',
  help: `With -watch, goes on until a signal: shows each new value as it comes, also across a restart of the agent.

    $ registry kv get site/motd
    $ registry kv get -recurse site/
    $ registry kv get -watch site/motd`,
  errorPrefix: 'Error querying Consul agent',
  flags: [
    { name: 'base64', takes: 'nothing', help: 'Values as base64.' },
    datacenterFlag,
    { name: 'detailed', takes: 'nothing', help: 'Indexes and flags as well.' },
    formatFlag,
    { name: 'keys', takes: 'nothing', help: 'Names only, folded at the separator.' },
    {
      name: 'raw',
      takes: 'nothing',
      help: 'The value alone, without a line end after it. With -format=json: values as text, not as base64.',
    },
    { name: 'recurse', takes: 'nothing', help: 'Every key that begins with the given text.' },
    { name: 'separator', takes: 'value', help: 'Where -keys folds names. Default: /' },
    staleFlag,
    {
      name: 'watch',
      takes: 'nothing',
      help: 'Show each new value, too. With -format=json: a line each, {"Key": …, "Deleted": true} for a key that is gone.',
    },
  ],
  async run(call: Invocation) {
    const { client, flagValues, args, out, writeBytes } = call
    const is = (flag: string) => flagValues.get(flag) === 'true'
    const isTextInJson = is('raw') && flagValues.get('format') === 'json'
    if (args.length > 1) return tooManyArguments(call, '1', 'Error! ')
    const key = (args[0] ?? '').replace(/^\//, '')
    if (is('keys') && is('watch'))
      throw new WrongUsage('Cannot specify both -keys and -watch: expected -recurse for the keys under a prefix')
    if (is('keys')) {
      const { value } = await client.kv.keys(key, flagValues.get('separator') ?? '/')
      if (printedAsJson(call, value)) return 0
      for (const name of value) out(name)
      return 0
    }
    const format = is('base64') ? (pair: KvPairShape) => Buffer.from(pair.Value ?? '') : bytesOf
    if (is('watch') && (is('recurse') || key !== '')) {
      return watchKeys(call, key, (pair) => {
        if (flagValues.get('format') === 'json')
          return Buffer.from(`${jsonText(isTextInJson ? withText(pair) : pair)}\n`)
        if (is('detailed')) return Buffer.from(`${detailed(pair, is('base64')).join('\n')}\n`)
        const name = Buffer.from(is('recurse') ? `${pair.Key}:` : '')
        return Buffer.concat([name, format(pair), Buffer.from(is('raw') && !is('recurse') ? '' : '\n')])
      })
    }
    if (is('recurse')) {
      const { value } = await client.kv.list(key)
      if (printedAsJson(call, isTextInJson ? value.map(withText) : value)) return 0
      for (const [at, pair] of value.entries()) {
        if (is('detailed')) {
          if (at > 0) out('')
          for (const line of detailed(pair, is('base64'))) out(line)
        } else await writeBytes(Buffer.concat([Buffer.from(`${pair.Key}:`), format(pair), Buffer.from('\n')]))
      }
      return 0
    }
    if (key === '') throw new WrongUsage('Error! Missing KEY argument')
    const pair = isUnsafeInPath(key) ? await transactOnKey(client, key) : (await client.kv.get(key)).value
    if (pair === undefined) {
      const folder = key.slice(0, key.lastIndexOf('/') + 1)
      throw new RemediableError(
        `Error! No key exists at: ${key}`,
        `"kv get -keys${folder && ` ${shellWord(folder)}`}" lists those there are.`,
      )
    }
    if (printedAsJson(call, [isTextInJson ? withText(pair) : pair])) return 0
    if (is('detailed')) for (const line of detailed(pair, is('base64'))) out(line)
    else writeBytes(is('raw') ? format(pair) : Buffer.concat([format(pair), Buffer.from('\n')]))
    return 0
  },
}

/** @throws Error for a value that is not UTF-8 */
function withText(pair: KvPairShape): KvPairShape {
  try {
    return { ...pair, Value: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytesOf(pair)) }
  } catch (cause) {
    throw new Error(`the value of ${pair.Key} is not UTF-8: -raw has no JSON for it; without -raw it is base64`, {
      cause,
    })
  }
}

const bytesOf = (pair: KvPairShape) => Buffer.from(pair.Value ?? '', 'base64')

function detailed(pair: KvPairShape, base64: boolean): string[] {
  const facts = [
    ['CreateIndex', String(pair.CreateIndex)],
    ['Flags', String(pair.Flags)],
    ['Key', pair.Key],
    ['LockIndex', String(pair.LockIndex)],
    ['ModifyIndex', String(pair.ModifyIndex)],
    ['Session', pair.Session ?? '-'],
    ['Value', base64 ? (pair.Value ?? '') : bytesOf(pair).toString()],
  ]
  return facts.map(([name, text]) => `${name?.padEnd(17)}${text}`)
}
