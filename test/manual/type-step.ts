/** Types one command of the manual, and compares what comes out with what the page prints. */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { isPrinted, type Step } from './manual-page.ts'

export interface Shell {
  /** `errors`: the standard error, unless `output` has both streams. */
  type(command: string): Promise<{ code: number; output: string; errors?: string }>
}

/** Commands that change nothing. Their expected output may come a moment later: they are typed again until it does. */
const reading =
  /^(dig|curl(?! .*-X)|docker (logs|ps)|(docker exec \S+ )?registrator explain|(docker exec \S+ )?registry (members|status|doctor|services|info|catalog|leader|events|dns|what-if|kv get)|consul (members|kv get))\b/
const settleTimeout = 60_000
const retryPause = 500

/** @param page its name, for the failure */
export async function typeStep(
  { command, output: printed, fails, line }: Step,
  shell: Shell,
  page: string,
): Promise<void> {
  const deadline = performance.now() + settleTimeout
  for (;;) {
    const { code, output, errors = '' } = await shell.type(command)
    const isRight = (code !== 0) === fails && (printed.length === 0 || isPrinted(printed, output, errors))
    if (isRight) return
    if (!reading.test(command) || performance.now() >= deadline)
      assert.fail(
        `${page}:${line}: ${command}\nexit code ${code}\n${output}${errors}\nexpected:\n${printed.join('\n')}`,
      )
    // Each try starts processes, which take processor time from the programs that it waits for.
    await setTimeout(retryPause)
  }
}
