/** Types one command of the manual, and compares what comes out with what the page prints. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { isUpdatingSnapshots } from '../snapshot.ts'
import { isPrinted, type Step } from './manual-page.ts'
import { updatedOutput, withOutput } from './update-page.ts'

export interface Shell {
  /** `errors`: the standard error, unless `output` has both streams. */
  type(command: string): Promise<{ code: number; output: string; errors?: string }>
}

/** Commands that change nothing. Their expected output may come a moment later: they are typed again until it does. */
const reading =
  /^(dig|curl(?! .*-X)|docker (logs|ps)|docker run --rm .* redis-cli .* ping|(docker exec \S+ )?registrator explain|(docker exec \S+ )?registry (members|status|doctor|services|info|catalog|leader|events|dns|what-if|kv get)|consul (members|kv get))\b/
const settleTimeout = 60_000
/** Shorter, because each reworded output takes this long. */
const settleTimeoutOfUpdates = 20_000
const retryPause = 500

/**
 * @param page its path from the root of the repository
 * @param isUpdating whether output that differs is written into the page. A wrong exit code fails nevertheless.
 */
export async function typeStep(
  step: Step,
  shell: Shell,
  page: string,
  isUpdating = isUpdatingSnapshots,
): Promise<void> {
  const { command, output: printed, fails, line } = step
  const deadline = performance.now() + (isUpdating ? settleTimeoutOfUpdates : settleTimeout)
  for (;;) {
    const { code, output, errors = '' } = await shell.type(command)
    const isRightCode = (code !== 0) === fails
    if (isRightCode && (printed.length === 0 || isPrinted(printed, output, errors))) return
    if (!reading.test(command) || performance.now() >= deadline) {
      const updated = isUpdating && isRightCode ? updatedOutput(printed, output, errors) : undefined
      if (updated === undefined)
        assert.fail(
          `${page}:${line}: ${command}\nexit code ${code}\n${output}${errors}\nexpected:\n${printed.join('\n')}`,
        )
      const path = resolve(import.meta.dirname, '../..', page)
      writeFileSync(path, withOutput(readFileSync(path, 'utf8'), step, updated))
      return
    }
    // Each try starts processes, which take processor time from the programs that it waits for.
    await setTimeout(retryPause)
  }
}
