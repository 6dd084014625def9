/** Checks the output of `scripts/demo.sh --power-cut`, which is the same with and without Docker. */
import assert from 'node:assert/strict'
import { assertMentions } from '../mentions.ts'

export function assertRecovery(output: string): void {
  const [before = [], after = []] = output
    .split(/^Cutting .*$/m)
    .map((part) => [...part.matchAll(/^\d+ +(\d+) +(\d+) +(\d+)$/gm)].map((row) => row.slice(1).map(Number)))
  const [host1 = 0, host2 = 0] = before.at(-1) ?? []
  assert.ok(host1 > 0 && host2 > 0 && host1 + host2 === 10, output)
  assert.deepEqual(after.at(-1), [0, 10, 0], output)
  const failures = after.reduce((sum, [, , failed = 0]) => sum + failed, 0)
  assertMentions(output, `${failures} of ${after.length * 10} requests`, '--power-on')
}
