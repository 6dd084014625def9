/** `snapshot decode`: prints the records of a snapshot as lines of JSON. */

import { exact } from '../../formats/encode-json.ts'
import { withEscapedControls } from '../../lib/one-line.ts'
import { defineCommand } from '../command.ts'
import { fileArgument, openSnapshot } from './shared/snapshot-file.ts'
import { readRecords } from './shared/snapshot-records.ts'

export const decodeSnapshot = defineCommand({
  usage: 'snapshot decode [options] FILE',
  help: `Prints one line of JSON per record, with key/value data in base64. The output includes token secrets. The file
is verified only after it has been read completely, so trust the output only if the command exits with status 0.

    $ registry snapshot decode backup.snap`,
  offline: true,
  errorPrefix: 'Error decoding snapshot',
  flags: [],
  async run({ args, err, writeBytes }) {
    const archive = await openSnapshot(fileArgument(args), err)
    if (archive === undefined) return 1
    const { fault: problem } = await readRecords(archive, ({ type, data }) =>
      writeBytes(Buffer.from(`${withEscapedControls(JSON.stringify({ Type: type, Data: data }, asInGo))}\n`)),
    )
    if (problem !== undefined) throw new Error(problem)
    return 0
  },
})

/** Bytes in base64, and numbers with all their digits. */
function asInGo(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const given = this[name]
  if (Buffer.isBuffer(given)) return given.toString('base64')
  return typeof value === 'bigint' ? exact(String(value)) : value
}
