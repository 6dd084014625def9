import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import net from 'node:net'
import { trackTransfer, transferProgress } from './transfer-progress.ts'

describe('the progress of an upload', () => {
  it('counts the sent bytes while restic runs', async () => {
    const server = net.createServer((socket) => socket.resume()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const child = spawn('cat')
    trackTransfer(child, ['--quiet', 'backup'])
    await once(
      net
        .connect((server.address() as net.AddressInfo).port, '127.0.0.1')
        .end(Buffer.alloc(5e6))
        .resume(),
      'close',
    )
    const progress = transferProgress()
    server.close()
    child.kill()
    await once(child, 'exit')
    // Other tests share this machine's network.
    assert.ok(Number(/^(\d+) MB sent$/.exec(progress)?.[1]) >= 5, progress)
    assert.equal(transferProgress(), '')
  })
})
