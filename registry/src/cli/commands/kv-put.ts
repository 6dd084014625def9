/** `kv put`: writes a value, with a lock or check-and-set if asked. */
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import { defineCommand, tooManyArguments, WrongUsage } from '../command.ts'

export const kvPut = defineCommand({
  usage: 'kv put [options] KEY [DATA]',
  help: `DATA is the value itself, @FILE to read a file, or - to read standard input.

    $ registry kv put app/color red
    $ registry kv put app/config @config.json
    $ registry kv put -cas -modify-index=0 app/color red`,
  errorPrefix: 'Error! Failed writing data',
  flags: [
    booleanFlag('acquire', 'Acquire the lock on the key. Requires -session.'),
    booleanFlag('base64', 'Decode DATA from base64.'),
    booleanFlag('cas', 'Check-and-set: write the key only if it has not changed since -modify-index.'),
    datacenterFlag,
    idleStaleFlag,
    stringFlag('flags', 'value', 'Unsigned integer to store with the value.'),
    stringFlag(
      'modify-index',
      'value',
      'The ModifyIndex that -cas expects. With 0, the key is written only if it does not exist yet.',
    ),
    booleanFlag('release', 'Release the lock on the key. Requires -session.'),
    stringFlag('session', 'value', 'ID of the session for -acquire or -release.'),
  ],
  async run(call) {
    const { client, flags, args, out, err, readBytes, hasInput } = call
    const [key, data = ''] = args
    if (key === undefined) throw new WrongUsage('Error! Missing KEY argument')
    if (args.length > 2) return tooManyArguments(call, '1 or 2', 'Error! ')
    const { cas, 'modify-index': modifyIndex, session = '' } = flags
    // As in Consul, -acquire wins over -release.
    const lock = flags.acquire ? 'acquire' : flags.release ? 'release' : undefined
    if (lock !== undefined && session === '')
      throw new WrongUsage('Error! Missing -session (required with -acquire and -release)')
    if (cas && modifyIndex === undefined) throw new WrongUsage('Must specify -modify-index with -cas!')
    if (modifyIndex !== undefined && !/^\d+$/.test(modifyIndex))
      throw new WrongUsage(`Error! -modify-index: expected a whole number, received "${modifyIndex}"`)
    let value: Uint8Array = Buffer.from(data)
    if (data === '-' || data.startsWith('@')) value = await readBytes(data === '-' ? '-' : data.slice(1))
    if (args.length === 1 && hasInput?.()) {
      err('Warning: no DATA was given, so the value is empty; to read the value from standard input, pass "-" as DATA')
    }
    if (flags.base64) {
      const text = decodeTextFile(value, 'DATA').trim()
      if (!/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text)) {
        err('Error! Cannot base 64 decode data: expected standard base64 with padding')
        return 1
      }
      value = Buffer.from(text, 'base64')
    }
    const name = key.replace(/^\//, '')
    const done = await client.kv.put(name, new Uint8Array(value), {
      ...(flags.flags === undefined ? {} : { flags: flags.flags }),
      ...(cas ? { cas: Number(modifyIndex) } : lock === undefined ? {} : { [lock]: session }),
    })
    if (lock !== undefined && !cas) {
      if (done) out(`Success! Lock ${lock}d on: ${key}`)
      else err(`Error! Did not ${lock} lock`)
      return done ? 0 : 1
    }
    if (!done) {
      err(`Error! Did not write to ${key}: CAS failed`)
      return 1
    }
    out(`Success! Data written to: ${key}`)
    return 0
  },
})
