/** Runs one command against a fake agent whose answers the test provides. */

import { plainStyle } from '../../src/cli/colour.ts'
import type { Command, Invocation } from '../../src/cli/command.ts'
import { Client } from '../../src/client/client.ts'

/** Answers by path, without the query; a number is a status without a body. */
export type Answers = Readonly<Record<string, unknown>>

interface Place {
  args?: string[]
  flags?: Record<string, string>
  calledAs?: Invocation['calledAs']
  screenHeight?: number
}

export async function answered(command: Command, answers: Answers, place: Place = {}) {
  const { args = [], flags = {}, calledAs = 'registry', screenHeight } = place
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
    flagValues: new Map(Object.entries(flags)),
    out: (line: string) => out.push(line),
    err: (line: string) => err.push(line),
  } as unknown as Invocation)
  return { code, out, err, asked }
}
