import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { faultReport } from './container-state.ts'

describe('the report of a failed container', () => {
  it('has no control characters, because Docker prints the errors of the proxy unchanged', async () => {
    const engine = {
      containers: { inspect: async () => ({ Name: '/web', Config: { Tty: true }, State: {} }) },
      stream: async () => Readable.from([Buffer.from('\u001b[31mred\u001b[0m\b\u0007\n')]),
    }
    const report = await faultReport({ id: 'a', host: { name: 'h1', engine } } as unknown as ContainerOnHost, 'exited')
    assert.equal(report.split('\n').at(-1), '  red\\u0008\\u0007')
  })
})
