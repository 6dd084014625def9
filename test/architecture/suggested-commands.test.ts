/** The shell empties the target of `>` before the command runs, so a command that fails destroys the last good file. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allFiles, root, sourceFiles } from './source.ts'

/** A command that can fail, up to the end of its list, and the file that it overwrites. */
const overwrite =
  /(?<!echo ')\b(?:registry|consul|registrator|docker|curl|ssh|scripts\/\S+\.sh) (?:(?!&&|\becho )[^`\n])*?(?: > ?| tee (?!-a))(?![&=>])([^\s`]+(?: \+%)?)/g
const isHarmless = (file: string) => /^\/dev\/|\$\(date \+%|^\d/.test(file)

const overwritten = (text: string): string[] =>
  [...text.replaceAll(/ [|\\]\n(?!\|)>? */g, ' | ').matchAll(overwrite)]
    .filter(([, file = '']) => !isHarmless(file))
    .map(([command]) => command)

describe('suggested commands', () => {
  it('are recognized when they overwrite a file', () => {
    const commands = ['registry snapshot save - >a.snap', 'curl x |\n>  sed y > ca.pem', 'consul kv export | tee keys']
    for (const command of commands) assert.equal(overwritten(command).length, 1, command)
  })

  it('overwrite no file in any page, help text, problem, message or document', () => {
    const documents = allFiles()
      .filter((path) => path.endsWith('.md') && !/^(docs\/development|test|dist)\/|^CHANGELOG/.test(path))
      .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }))
    const sources = sourceFiles().map(({ path, text }) => ({
      path,
      // The table of container-advice.ts has only the ends of commands.
      text: path.endsWith('/container-advice.ts') ? text.replaceAll(": '", ": 'registry ") : text,
    }))
    const found = [...documents, ...sources].flatMap(({ path, text }) =>
      overwritten(text).map((command) => `${path}: ${command}`),
    )
    assert.deepEqual(found, [], 'let the command write the file, append with >>, or put $(date +%s) into the name')
  })
})
