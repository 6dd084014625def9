import assert from 'node:assert/strict'
import { sourceFiles } from '../../../../test/architecture/source.ts'
import { commands, subcommands } from './command-table.ts'

/** The commands in the text that the plugin would refuse. */
function unknownCommands(text: string): string[] {
  const found = text.matchAll(/(?:["']|code\(`)(docker rollcall ([a-z][a-z-]*)(?: ([a-z][a-z-]*))?)/g)
  return [...found].flatMap(([, line = '', command = '', action]) => {
    const isKnown = command in commands && (action === undefined || (subcommands.get(command)?.has(action) ?? true))
    return isKnown ? [] : line
  })
}

describe('the commands that messages advise', () => {
  it('are recognized if they do not exist', () => {
    const text = 'Run "docker rollcall upgrade", "docker rollcall host update" or "docker rollcall host upgrade".'
    assert.deepEqual(unknownCommands(text), ['docker rollcall upgrade', 'docker rollcall host update'])
  })

  it('are in the table of commands', () => {
    const unknown = sourceFiles().flatMap(({ path, text }) => unknownCommands(text).map((each) => `${path}: ${each}`))
    // The stored description of a laptop's token.
    assert.deepEqual(unknown, ['registry/src/api/plugin/people.ts: docker rollcall for'])
  })
})
