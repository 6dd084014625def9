/** Runs commands in this process, which is quicker than a process each, and returns their output and exit code. */
import { readFile } from 'node:fs/promises'
import { type CommandContext, runCommandLine } from '../../src/cli/command-line.ts'

export interface Typed {
  code: number
  /** Both outputs, in order. */
  output: string
}

/**
 * @param input the text that `-` reads
 * @param place overrides: a terminal with a user who answers, standard input, more variables
 */
export async function typed(
  words: readonly string[],
  agent: string,
  input = '',
  place: Partial<
    Pick<CommandContext, 'calledAs' | 'prompt' | 'hasInput' | 'isInContainer' | 'isTerminal' | 'environment'>
  > = {},
): Promise<Typed> {
  let output = ''
  const say = (line: string) => {
    output += `${line}\n`
  }
  const code = await runCommandLine(words, {
    calledAs: 'consul',
    ...place,
    environment: { CONSUL_HTTP_ADDR: agent, ...place.environment },
    out: say,
    err: say,
    readBytes: async (path) => (path === '-' ? Buffer.from(input) : readFile(path)),
    writeBytes: (bytes) => {
      output += Buffer.from(bytes).toString()
    },
  })
  return { code, output }
}
