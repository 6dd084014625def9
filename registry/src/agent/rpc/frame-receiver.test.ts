import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import type { PeerProof } from '../../io/io.ts'
import { frameReceiver } from './frame-receiver.ts'

describe('messages of Raft', () => {
  const proofs: (PeerProof | undefined)[] = [
    { role: 'server', datacenter: 'dc1' },
    { role: 'server', datacenter: 'dc2' },
    { role: 'client' },
    undefined,
    { role: 'client', node: 'c1', hasEnded: true },
  ]
  const received = (serversAreNamed?: () => boolean) => {
    const log: string[] = []
    let count = 0
    const io = {
      log: (_level: string, _area: string, message: string) => log.push(message),
      clock: { now: () => 0, wall: () => 0 },
    }
    const requests = { receive: () => assert.fail('it is no request') }
    const receive = frameReceiver(requests, { receive: () => void count++ }, io, {
      datacenter: 'dc1',
      ...(serversAreNamed && { serversAreNamed }),
    })
    const taken = proofs.map((proof) => {
      const before = count
      receive(new Uint8Array([1]), () => {}, '10.0.0.2:4000', proof)
      return count > before
    })
    return { taken, log }
  }

  it('are taken from servers of this datacenter alone where these have certificates that name them', () => {
    assert.deepEqual(received(() => true).taken, [true, false, false, false, false])
    matchSnapshot(received(() => true).log.join('\n'))
  })

  it('are taken from all others, too, where servers have none, but never with a certificate that has ended', () => {
    assert.deepEqual(received(), { taken: [true, true, true, true, false], log: [] })
    assert.deepEqual(
      received(() => false),
      { taken: [true, true, true, true, false], log: [] },
    )
  })
})
