import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { during, lendTerminal } from 'rollcall-core/engine/activities'
import { showStatus } from './status-line.ts'

describe('the status line', () => {
  const erase = '\r\x1b[K'
  const written: string[] = []
  const [terminal, output] = [{ columns: 30 }, {}].map((each) => ({
    ...each,
    write: (text: string) => written.push(text),
  }))
  const pass = async () => mock.timers.tick(2000)
  let end: () => void

  beforeEach(() => {
    written.length = 0
    mock.timers.enable({ apis: ['setInterval', 'Date'] })
    end = showStatus(terminal!, [output!])
  })
  afterEach(() => {
    end()
    mock.timers.reset()
  })

  it('names the oldest activity as text, and gives way to other output', async () => {
    await during('Copying \x1b[2J', () => during('a part', pass))
    assert.match(written.at(-1)!, /^\r\[2 s\] Copying \\\w+\[2J/)
    output!.write('done\n')
    mock.timers.tick(500)
    assert.deepEqual(written.slice(-2), [erase, 'done\n'])
  })

  it('leaves a prompt alone', async () => {
    await lendTerminal('exclusive', () => during('Connecting', pass))
    await lendTerminal('shared', pass)
    assert.deepEqual(written, [])
  })

  it("appears below Compose's progress only during an activity", () =>
    lendTerminal('shared', async () => {
      await during('Copying', pass)
      assert.match(written.at(-2)!, /Copying/)
      assert.equal(written.at(-1), erase)
    }))
})
