import assert from 'node:assert/strict'
import type { LogEntry } from 'registry/container-logs'
import { logFrame } from '../../../../test/log-bench.ts'
import { LogDecoder } from './log-decoder.ts'

const stamp = '2026-01-31T03:00:00.000000007Z '
const time = '1769828400.000000007'

function decode(hasTty: boolean, parts: Buffer[], chunkSize = 4096): LogEntry[] {
  const bytes = Buffer.concat(parts)
  const decoder = new LogDecoder(hasTty)
  const entries: LogEntry[] = []
  for (let at = 0; at < bytes.length; at += chunkSize)
    entries.push(...decoder.write(bytes.subarray(at, at + chunkSize)))
  return [...entries, ...decoder.end()]
}

describe('LogDecoder', () => {
  for (const hasTty of [false, true])
    it(`reads the same lines wherever the chunks end, ${hasTty ? 'with' : 'without'} a TTY`, () => {
      const parts = ['größe 🐳\r\n', '\n', 'no break'].map((text) =>
        hasTty ? Buffer.from(stamp + text) : logFrame(stamp + text),
      )
      const expected = ['größe 🐳', '', 'no break'].map((text) => [time, text])
      for (let size = 1; size < 150; size++) assert.deepEqual(decode(hasTty, parts, size), expected)
    })

  it('truncates a long line between characters, and keeps standard error out of that line', () => {
    const part = logFrame(stamp + '🐳'.repeat(4096))
    const parts = [part, logFrame(`${stamp}error\n`, 2), part, logFrame(`${stamp}end\n`), logFrame(`${stamp}next\n`)]
    assert.deepEqual(
      decode(false, parts).map(([, text]) => text),
      ['error', `${'🐳'.repeat(3992)} [truncated]`, 'next'],
    )
  })

  it('ends a long line without a line break, as the driver "local" of Docker 20.10 sends it', () => {
    const parts = ['x'.repeat(16_384), 'end', 'next\n'].map((text) => logFrame(stamp + text))
    assert.deepEqual(decode(false, parts).slice(1), [[time, 'next']])
  })

  it("reads local times, and keeps Docker's own errors", () => {
    const parts = [logFrame('2026-01-31T05:00:00.000000007+02:00 a\n'), logFrame('Error grabbing logs\n', 3)]
    assert.deepEqual(decode(false, parts), [
      [time, 'a'],
      [time, 'Error grabbing logs'],
    ])
  })
})
