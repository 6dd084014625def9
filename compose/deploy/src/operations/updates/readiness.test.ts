import assert from 'node:assert/strict'
import { portObstacle } from './readiness.ts'
import { hasRequests } from './sockets.ts'

describe('waiting for a port', () => {
  const cases: [title: string, listening: number[], former: number[], declared: number[], missing?: number][] = [
    ['waits for all former ports', [9090], [8000, 9090], [], 8000],
    ['ignores random ports', [8000], [8000, 41_234], []],
    ['ignores a declared port that nobody uses', [80], [80], [80, 443]],
    ['ignores former ports if others are declared', [80], [80, 9090], [80]],
    ['does not take a new declared port for the main port', [9090], [80], [80, 9090], 80],
    ['follows a version to another declared port', [9000], [8000], [9000]],
  ]
  for (const [title, listening, former, declared, missing] of cases)
    it(title, () =>
      assert.equal(portObstacle(listening, former, declared), missing && `does not listen on port ${missing}`),
    )
})

describe('requests in progress', () => {
  const idle = {
    isListening: false,
    isOpening: false,
    port: 80,
    unsent: 0,
    sinceSent: 5000,
    sinceReceived: 5100,
    hasReceivedMore: false,
  }
  const isBusy = (changes: object) =>
    hasRequests([
      { ...idle, isListening: true, sinceSent: 0 },
      { ...idle, ...changes },
    ])

  it('exclude idle connections, and connections that the container has opened', () =>
    assert.deepEqual([{}, { port: 40_000, sinceSent: 0 }].map(isBusy), [false, false]))

  it('include an unanswered request, a recent response, a stalled download and a handshake', () =>
    assert.deepEqual([{ sinceReceived: 4000 }, { sinceSent: 200 }, { unsent: 1 }, { isOpening: true }].map(isBusy), [
      true,
      true,
      true,
      true,
    ]))

  it('include a request that arrived with the handshake, unless it was answered as fast', () =>
    assert.deepEqual(
      [true, false].map((hasReceivedMore) => isBusy({ sinceReceived: 5000, hasReceivedMore })),
      [true, false],
    ))
})
