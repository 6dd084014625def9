/** Runs one command against a fake agent whose answers the test provides. */

import assert from 'node:assert/strict'
import { plainStyle, printedLine } from '../../src/cli/colour.ts'
import type { Command, Invocation } from '../../src/cli/command.ts'
import { flagsOf, parseArgs } from '../../src/cli/command-args.ts'
import { Client } from '../../src/client/client.ts'
import { type GivenFlags, readFlags } from '../../src/formats/typed-flags.ts'

/** Answers by path, without the query; a number is a status without a body. */
export type Answers = Readonly<Record<string, unknown>>

interface Place {
  args?: string[]
  flags?: string[]
  calledAs?: Invocation['calledAs']
  screenHeight?: number
}

/** The part of an invocation that the flags on a command line produce. */
export function parsedFlags(command: Command, args: readonly string[] = []): GivenFlags<object> {
  const { values, errors } = parseArgs(command, args)
  assert.deepEqual(errors, [])
  return readFlags(flagsOf(command), values)
}

/** The output functions of an invocation, which collect the lines. */
export const printingTo = (
  out: string[],
  err: string[],
): Pick<Invocation, 'out' | 'err' | 'outRaw' | 'outJson' | 'reportEmpty'> => ({
  out: (lines) => out.push([lines].flat().map(printedLine).join('\n')),
  err: (lines) => err.push([lines].flat().map(printedLine).join('\n')),
  outRaw: (text) => out.push(text),
  outJson: (text) => out.push(text),
  reportEmpty: (line) => err.push(printedLine(line)),
})

export async function answered(command: Command, answers: Answers, place: Place = {}) {
  const { args = [], flags = [], calledAs = 'registry', screenHeight } = place
  const [out, err, asked]: [string[], string[], string[]] = [[], [], []]
  const client = new Client({
    base: 'http://registry:8500',
    fetch: (url) => {
      const { pathname, search } = new URL(url)
      asked.push(pathname + search)
      const answer = answers[pathname] ?? 404
      const status = typeof answer === 'number' ? answer : 200
      return { status, headers: { get: () => '1' }, text: async () => (status === 200 ? JSON.stringify(answer) : '') }
    },
  })
  const code = await command.run({
    ...{ client, calledAs, args, screenHeight, style: { out: plainStyle, err: plainStyle } },
    ...parsedFlags(command, flags),
    ...printingTo(out, err),
  } as unknown as Invocation)
  return { code, out, err, asked }
}
