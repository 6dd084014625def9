import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { until, WrongState } from '../docker/waiting.ts'
import { mentioning } from '../mentions.ts'

describe('a wait for a state of Docker hosts', () => {
  it('tries again after a failed assertion', async () => {
    let attempts = 0
    assert.equal(await until('a second attempt', () => (++attempts === 1 ? assert.fail() : attempts)), 2)
  })

  for (const [cause, probe] of Object.entries({
    exited: () => Promise.reject(new WrongState('web has exited')),
    dokcer: () => execFileSync('bash', ['-c', 'dokcer ps'], { stdio: 'pipe', env: { LC_ALL: 'C' } }),
  }))
    it(`ends with the first error that waiting cannot correct: ${cause}`, async () => {
      let attempts = 0
      await assert.rejects(
        until<unknown>('web listens', () => attempts++ > 0 || probe()),
        mentioning('web listens', cause),
      )
    })
})
