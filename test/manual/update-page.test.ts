import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isPrinted, stepsOf } from './manual-page.ts'
import { typeStep } from './type-step.ts'
import { updatedOutput } from './update-page.ts'

describe('updating the output that a page shows', () => {
  const table: [title: string, printed: string[], output: string, errors: string, expected: string[]][] = [
    [
      'keeps a matching line with its time and its columns, and blank lines',
      ['host1  12 s ago', '', 'Old text.'],
      'host1 3 s ago\nNew wording.\n',
      '',
      ['host1  12 s ago', '', 'New wording.'],
    ],
    [
      'takes the most similar line between two elisions',
      ['…', 'join: host1 is a member:', '…'],
      'join: starting\njoin: host1 is now in the cluster:\n  host1 alive\n',
      '',
      ['…', 'join: host1 is now in the cluster:', '…'],
    ],
    ['replaces a last line that has no word in common', ['…', 'Done.'], 'a\nb\nFinished\n', '', ['…', 'Finished']],
    ['adds a new line', ['a', 'c'], 'a\nb\nc\n', '', ['a', 'b', 'c']],
    ['removes a line that is gone', ['a', 'b', 'c'], 'a\nc\n', '', ['a', 'c']],
    [
      'keeps the order of the two streams in the page',
      ['first', 'an old warning', 'second'],
      'first\nsecond\n',
      'a new warning\n',
      ['first', 'a new warning', 'second'],
    ],
  ]
  for (const [title, printed, output, errors, expected] of table) {
    it(title, () => {
      assert.deepEqual(updatedOutput(printed, output, errors), expected)
      assert.ok(isPrinted(expected, output, errors))
    })
  }

  it('does not guess a line between two elisions, and leaves no block without a line to compare', () => {
    assert.equal(updatedOutput(['first', '…', 'old text', '…'], 'first\na\nb\n'), undefined)
    assert.equal(updatedOutput(['…', 'old text'], ''), undefined)
  })
})

describe('typing a page whose output is outdated', () => {
  const pageWith = (first: string, second: string) =>
    `Text\n\`\`\`console\n$ a \\\n> b\n${first}\n$ c\n…\n${second}\n\`\`\`\nMore text\n`
  const outdated = pageWith('old', 'old end')
  let folder = ''
  const page = () => join(folder, 'page.md')
  const typePage = async (code: number, isUpdating: boolean) => {
    const type = async (command: string) => ({ code, output: command === 'c' ? 'hidden\nnew end\n' : 'new\nlines\n' })
    for (const step of stepsOf(outdated)) await typeStep(step, { type }, page(), isUpdating)
  }
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-page-'))
    writeFileSync(page(), outdated)
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('rewrites each step in update mode, also after an earlier step has grown', async () => {
    await typePage(0, true)
    assert.equal(readFileSync(page(), 'utf8'), pageWith('new\nlines', 'new end'))
  })

  it('fails and leaves the page outside update mode, and after a wrong exit code', async () => {
    await assert.rejects(typePage(0, false), assert.AssertionError)
    await assert.rejects(typePage(1, true), assert.AssertionError)
    assert.equal(readFileSync(page(), 'utf8'), outdated)
  })
})
