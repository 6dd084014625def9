import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mock } from 'node:test'
import { until } from '../../../../test/until.ts'
import { watchSilence } from './silence.ts'

describe('the silence of a process', () => {
  for (const [signal, state, counts] of [
    ['SIGCONT', 'S', true],
    ['SIGSTOP', 'T', false],
  ] as const)
    it(`${counts ? 'counts while the process waits' : 'does not count while the process cannot run'}`, async () => {
      const child = spawn('cat')
      const onSilence = mock.fn()
      try {
        child.stdin.write('ready')
        await once(child.stdout, 'data')
        child.kill(signal)
        await until(`state ${state}`, () => readFileSync(`/proc/${child.pid}/stat`, 'utf8').includes(`) ${state} `))
        mock.timers.enable({ apis: ['setInterval'] })
        const end = watchSilence(child.pid!, { duration: 2400, bytes: 512, countsWrites: true }, onSilence)
        mock.timers.tick(3600)
        end()
        assert.equal(onSilence.mock.callCount() > 0, counts)
      } finally {
        mock.timers.reset()
        child.kill('SIGKILL')
      }
    })
})
