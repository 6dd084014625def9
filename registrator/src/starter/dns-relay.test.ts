import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { framed } from 'registry/dns-framing'
import { dnsRelay } from './dns-relay.ts'

describe('the relay to name servers of the host', () => {
  const open: { close(): unknown }[] = []
  let folder = ''
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-relay-'))
  })
  afterEach(() => {
    for (const each of open.splice(0)) each.close()
    rmSync(folder, { recursive: true })
  })

  /** The reply, or undefined when the relay closes the connection without one. */
  async function ask(port: number, header: string): Promise<string | undefined> {
    const path = join(folder, `${open.length}.sock`)
    open.push(await dnsRelay(path, (address) => address === '127.0.0.1', port))
    const socket = connect(path).on('error', () => {})
    for (const byte of Buffer.concat([header, 'query'].map((text) => framed(Buffer.from(text)))))
      socket.write(Buffer.of(byte))
    const reply = await new Promise<Buffer | undefined>((resolve) =>
      socket.on('data', resolve).on('close', () => resolve(undefined)),
    )
    socket.destroy()
    return reply?.subarray(2).toString()
  }

  async function udpEcho(): Promise<number> {
    const echo = createSocket('udp4').bind(0, '127.0.0.1')
    echo.on('message', (bytes, from) => echo.send(`udp ${bytes}`, from.port, from.address))
    open.push(echo)
    await once(echo, 'listening')
    return echo.address().port
  }

  it('passes a query on by the transport that it came by', async () => {
    assert.equal(await ask(await udpEcho(), 'udp 127.0.0.1'), 'udp query')
    const echo = createServer((socket) => socket.pipe(socket)).listen(0, '127.0.0.1')
    open.push(echo)
    await once(echo, 'listening')
    assert.equal(await ask((echo.address() as AddressInfo).port, 'tcp 127.0.0.1'), 'query')
  })

  it('asks no address that the host does not name', async () => {
    assert.equal(await ask(await udpEcho(), 'udp localhost'), undefined)
  })

  it('closes the connection at once where nobody listens', async () => {
    for (const transport of ['udp', 'tcp']) assert.equal(await ask(9, `${transport} 127.0.0.1`), undefined)
  })
})
