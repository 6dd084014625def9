import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { waitForRegistry } from './registry-wait.ts'

const levelsOf = (lines: string[]) => lines.map((line) => line.split(':')[0])

describe('waiting for the registry at the start', () => {
  async function wait({ attempts, answersAt }: { attempts: number; answersAt: number }) {
    let now = 0
    const lines: string[] = []
    const answered = await waitForRegistry({
      ask: async () => assert.ok(now >= answersAt, 'connection refused'),
      attempts,
      interval: 2000,
      pause: async (time) => {
        now += time
      },
      clock: () => now,
      log: (level, message) => lines.push(`${level}: ${message}`),
    })
    return { answered, lines }
  }

  it('is no error while the agent beside it may still be starting', async () => {
    const { answered, lines } = await wait({ attempts: -1, answersAt: 4000 })
    assert.deepEqual([answered, levelsOf(lines)], [true, ['info']])
    matchSnapshot(lines)
  })

  it('is one after half a minute, said once', async () => {
    const { answered, lines } = await wait({ attempts: -1, answersAt: 120_000 })
    assert.equal(answered, true)
    assert.deepEqual(levelsOf(lines), ['info', 'error'])
    matchSnapshot(lines[1])
  })

  it('ends with the attempts', async () => {
    const { answered, lines } = await wait({ attempts: 1, answersAt: 120_000 })
    assert.equal(answered, false)
    assert.deepEqual(levelsOf(lines), ['error', 'error'])
    matchSnapshot(lines)
  })
})
