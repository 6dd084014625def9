/** Assertions on the output of a command that leave its wording to snapshots. */
import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'

/**
 * Asserts the exit status of a command and compares its output with the next snapshot.
 * @param placeholders the parts that differ between runs, by the name that replaces them
 */
export function matchOutput(
  { code, output }: { code: number | null; output: string },
  expectedCode: number,
  placeholders: Readonly<Record<string, string | RegExp>> = {},
): void {
  assert.equal(code, expectedCode, output)
  matchSnapshot(Object.entries(placeholders).reduce((text, [name, part]) => text.replaceAll(part, `<${name}>`), output))
}

/** Returns the first line that mentions all facts, and fails if there is none. */
export function lineWith(...[output, ...facts]: Parameters<typeof mentions>): string {
  const lines = Array.isArray(output) ? output : String(output).split('\n')
  return lines.find((line) => mentions(line, ...facts)) ?? assert.fail(`no line has ${facts} in:\n${lines.join('\n')}`)
}
