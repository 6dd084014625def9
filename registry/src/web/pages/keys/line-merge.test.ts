import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { chosenText, mergeLines } from './line-merge.ts'

const lines = fc.array(fc.constantFrom('a', 'b', 'c', ''), { maxLength: 8 }).map((each) => each.join('\n'))
const choose = (versions: Parameters<typeof mergeLines>[0], side: string) => {
  const parts = mergeLines(versions)
  return chosenText(
    parts,
    parts.filter(({ kind }) => kind === 'collision').map(() => side),
  )
}

describe('two versions of a text', () => {
  it('are merged where only one of them differs from the text that they were made of', async () => {
    await fc.assert(
      fc.property(lines, lines, (before, after) => {
        for (const side of ['theirs', 'mine']) {
          assert.equal(choose({ before, theirs: after, mine: before }, side), after)
          assert.equal(choose({ before, theirs: before, mine: after }, side), after)
          assert.equal(choose({ before, theirs: after, mine: after }, side), after)
        }
      }),
      { numRuns: 500 },
    )
  })

  it('give the same merged text whichever of them is mine, but for what was chosen', async () => {
    await fc.assert(
      fc.property(lines, lines, lines, (before, one, other) => {
        const chosen = choose({ before, theirs: one, mine: other }, 'theirs')
        assert.equal(choose({ before, theirs: other, mine: one }, 'mine'), chosen)
      }),
      { numRuns: 500 },
    )
  })

  it('without a text that they were made of, each is all choices of it', async () => {
    await fc.assert(
      fc.property(lines, lines, (theirs, mine) => {
        assert.equal(choose({ before: undefined, theirs, mine }, 'theirs'), theirs)
        assert.equal(choose({ before: undefined, theirs, mine }, 'mine'), mine)
      }),
      { numRuns: 500 },
    )
  })

  it('may differ in neighbouring lines; lines that both added at one place need a choice', () => {
    const merged = (before: string, theirs: string, mine: string) => choose({ before, theirs, mine }, '')
    assert.equal(merged('a\nb', 'A\nb', 'a\nB'), 'A\nB')
    assert.equal(merged('a\nb\nc', 'A\nB\nc', 'a\nB\nC'), 'A\nB\nC')
    assert.equal(merged('a\nb', 'a\nx\nb', 'a\ny\nb'), undefined)
    assert.equal(merged('a', 'A', 'B'), undefined)
  })

  it('with too many differences are one choice, found quickly', () => {
    const text = (kinds: number, of: number) =>
      Array.from({ length: 20_000 }, (_, at) => `${(at * of) % kinds}`).join('\n')
    const parts = mergeLines({ before: text(20, 7919), theirs: text(19, 104_729), mine: text(17, 1_299_709) })
    assert.deepEqual(
      parts.map(({ kind }) => kind),
      ['collision'],
    )
  })
})
