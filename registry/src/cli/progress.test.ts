import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { ProgressLine, type Ticker } from './progress.ts'

describe('progress', () => {
  /** A terminal of 60 columns, and a clock that the test moves. */
  function terminal() {
    let now = 0
    let tick = () => {}
    const ticker: Ticker = {
      now: () => now,
      every: (_, again) => {
        tick = again
        return () => {
          tick = () => {}
        }
      },
    }
    const written: string[] = []
    const line = new ProgressLine({ columns: () => 60, write: (text) => written.push(text) }, ticker)
    /** Moves the clock, and returns the output that appears. */
    const after = (seconds: number) => {
      now += seconds * 1_000
      written.length = 0
      tick()
      return written.join('')
    }
    return { line, after, written }
  }
  const [begin, end] = ['\r', '\u001b[K']

  it('appears after a second, says how far the work is, and disappears', async () => {
    const { line, after, written } = terminal()
    const result = await line.show('Importing', { unit: 'keys', total: 100_000 }, async ({ add }) => {
      assert.equal(after(0.9), '')
      assert.equal(after(0.1), `${begin}Importing: 1 second${end}`)
      add(1_000)
      const early = after(1)
      assertMentions(early, begin, '1,000', '100,000', '1%', '3 min', end)
      add(49_000)
      const half = after(2)
      assertMentions(half, begin, '50,000', '100,000', '50%', '4 seconds', end)
      matchSnapshot([early, half])
      written.length = 0
      return 'done'
    })
    assert.equal(result, 'done')
    assert.deepEqual(written, [`${begin}${end}`])
    assert.equal(after(5), '')
  })

  it('disappears when the work fails, too', async () => {
    const { line, after, written } = terminal()
    const work = async () => {
      after(2)
      written.length = 0
      throw new Error('no leader')
    }
    await assert.rejects(line.show('Restoring', {}, work), /no leader/)
    assert.deepEqual(written, [`${begin}${end}`])
  })

  it('counts the bytes of a stream whose end is not known', async () => {
    const { line, after } = terminal()
    await line.show('Saving', {}, async ({ counted }) => {
      async function* pieces() {
        yield new Uint8Array(420_000)
        assert.equal(after(2), `${begin}Saving: 420 kB, 2 seconds${end}`)
        yield new Uint8Array(12_000_000)
        assert.equal(after(1), `${begin}Saving: 12 MB, 3 seconds${end}`)
      }
      for await (const _ of counted(pieces()));
    })
  })

  it('makes way for other output, and writes over no line that has not ended', async () => {
    const { line, after, written } = terminal()
    await line.show('Reading', {}, async () => {
      after(2)
      written.length = 0
      line.makeWay(false)
      assert.deepEqual(written, [`${begin}${end}`])
      assert.equal(after(1), '')
      line.makeWay(true)
      assert.equal(after(1), `${begin}Reading: 4 seconds${end}`)
    })
  })

  it('stays in one line', async () => {
    const { line, after } = terminal()
    await line.show(`Reading ${'a'.repeat(80)}\n`, {}, async () => {
      assert.equal(after(2), `${begin}Reading ${'a'.repeat(51)}${end}`)
    })
  })

  it('is silent without a terminal', async () => {
    assert.equal(await new ProgressLine(undefined).show('Saving', {}, async () => 1), 1)
  })
})
