/** Checks the output of `scripts/demo.sh --power-cut`, which has the visit counter only with Docker. */
import assert from 'node:assert/strict'
import { assertMentions } from '../mentions.ts'

export function assertRecovery(output: string): void {
  const [before = [], after = []] = output
    .split(/^Cutting .*$/m)
    .map((part) =>
      [...part.matchAll(/^\d+ +(\d+) +(\d+) +(\d+)(?: +(?:-|\d+ on \w+))?$/gm)].map((row) => row.slice(1).map(Number)),
    )
  const [host1 = 0, host2 = 0] = before.at(-1) ?? []
  assert.equal(host1 + host2, 10, output)
  // DNS answers in random order, so one host gets all ten requests of a second once in 512 runs.
  const lastSeconds = before.slice(-3)
  for (const host of [0, 1])
    assert.ok(
      lastSeconds.some((row) => (row[host] ?? 0) > 0),
      output,
    )
  assert.deepEqual(after.at(-1), [0, 10, 0], output)
  const failures = after.reduce((sum, [, , failed = 0]) => sum + failed, 0)
  assertMentions(output, `${failures} of ${after.length * 10} requests`, '--power-on')
}

/** Compares the summary of the counter with the table. @returns the first and the last count of the table */
export function assertCountContinued(output: string): { first: number; last: number } {
  const countsOn = (host: string) =>
    [...output.matchAll(new RegExp(`^\\d+ .* (\\d+) on ${host}$`, 'gm'))].map(([, count]) => Number(count))
  const figure = (label: string) =>
    Number(new RegExp(`^ +${label}: +([\\d.]+)`, 'm').exec(output)?.[1] ?? assert.fail(output))
  const [first = assert.fail(output), ...laterOnHost1] = countsOn('host1')
  const last = countsOn('host2').at(-1) ?? assert.fail(output)
  const before = figure('Last count on host1')
  const after = figure('First count on host2')
  assert.ok(before >= Math.max(...laterOnHost1), output)
  assert.ok(after > 1 && after < last, output)
  assert.equal(figure('Counted visits lost'), Math.max(0, before - after + 1), output)
  assert.ok(figure('Time without counter') > 0, output)
  return { first, last }
}
