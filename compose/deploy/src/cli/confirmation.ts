/** Asks the user before a command does something that is hard to undo. */

import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { printable } from 'registrator/print'
import { lendTerminal } from 'rollcall-core/engine/activities'
import { Refusal } from 'rollcall-core/model/errors'

/** @param isConfirmed whether the command line has `--yes`. @throws Refusal unless the user agrees */
export async function confirm(
  question: string,
  isConfirmed: boolean,
  input: Readable & { isTTY?: boolean } = process.stdin,
  output: Writable = process.stderr,
): Promise<void> {
  if (isConfirmed) return
  if (!input.isTTY) throw new Refusal('cannot ask for confirmation without a terminal. To confirm, add --yes.')
  output.write(`${printable(question)} [y/N] `)
  const lines = createInterface({ input })
  const { value: answer = '' } = await lendTerminal('exclusive', () => lines[Symbol.asyncIterator]().next())
  lines.close()
  if (!/^y(es)?$/i.test(answer.trim())) throw new Refusal('canceled. Nothing was changed.')
}
