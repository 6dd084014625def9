/** `kv export`: keys, flags and values as Consul's JSON, byte for byte, so that Consul can import them, or as plain text. */

import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { escaped, exact } from '../../formats/encode-json.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { shownData } from '../shown-data.ts'
import { keyText, keyTextRules } from './shared/key-text.ts'
import { keyTree } from './shared/unaddressable-keys.ts'

export const kvExport = defineCommand({
  usage: 'kv export [options] [KEY_OR_PREFIX]',
  help: `By default, the output is JSON that both Rollcall and Consul can import. Use -format=text for output that is
easier to read and edit:

    $ registry kv export config/ >config-$(date +%s).json
    $ registry kv export -format=text config/ >config-$(date +%s).txt

The shell empties the file before the command runs, so do not redirect the output to your last export. To load a file, run
"registry kv import @FILE".`,
  errorPrefix: 'Error querying Consul agent',
  flags: [
    datacenterFlag,
    {
      ...stringFlag(
        'format',
        'json|text',
        'Output format. The text format has one line per key. "kv import" accepts both formats. Default: json.',
      ),
      oneOf: ['json', 'text'],
    },
    staleFlag,
  ],
  async run({ client, flags, args, isTerminal, outRaw, writeBytes }) {
    if (args.length > 1) throw new WrongUsage(`Too many arguments (expected 1, got ${args.length})`)
    const pairs = await keyTree(client, (args[0] ?? '').replace(/^\//, ''))
    if (flags.format === 'text') {
      await writeBytes(Buffer.from(keyTextRules + keyText(pairs)))
      return 0
    }
    const entries = pairs.map(({ Key, Flags, Value }) => ({
      key: Key,
      flags: exact(String(Flags)),
      value: Value ?? '',
    }))
    outRaw(shownData({ isTerminal }, escaped(JSON.stringify(entries, null, '\t'))))
    return 0
  },
})
