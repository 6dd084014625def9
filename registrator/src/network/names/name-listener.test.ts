import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect } from 'node:net'
import { framed } from 'registry/dns-framing'
import { NameListener } from './name-listener.ts'

describe('the listener for names of projects', () => {
  const many = Array.from({ length: 100 }, (_, at) => `10.212.4.${at + 1}`)
  const names: Record<string, string[]> = { db: ['10.212.4.1', '10.212.6.1'], stopped: [], many }
  let upstreams: number[] = []
  const listener = new NameListener({
    addresses: async (client, name) => (client === '127.0.0.1' ? names[name] : undefined),
    upstreams: () => upstreams.map((port) => ({ address: '127.0.0.1', port })),
  })
  /** Stands for the registry. */
  const registry = new NameListener({ addresses: async () => ['10.0.0.7'], upstreams: () => [] })
  const resolver = new Resolver({ timeout: 30_000, tries: 1 })
  const ask = (name: string) =>
    resolver.resolve4(name).then(
      (found) => found.sort(),
      ({ code }) => code,
    )

  before(async () => resolver.setServers([`127.0.0.1:${(await listener.listen('127.0.0.1')).udp}`]))
  after(() => {
    listener.close()
    registry.close()
  })

  it('answers with all instances in any letter case, and knows no other type of record', async () => {
    assert.deepEqual(await ask('DB'), names.db)
    assert.equal(await ask('stopped'), 'ENOTFOUND')
    await assert.rejects(resolver.resolve6('db'), { code: 'ENODATA' })
  })

  it('passes other questions on, to the next server when one is away', async () => {
    const gone = createSocket('udp4').bind(0, '127.0.0.1')
    await once(gone, 'listening')
    const ports = await registry.listen('127.0.0.1')
    upstreams = [gone.address().port]
    await once(gone.close(), 'close')
    assert.equal(await ask('example.org'), 'ESERVFAIL')
    upstreams.push(ports.udp)
    assert.deepEqual(await ask('example.org'), ['10.0.0.7'])
  })

  it('answers a packet with ten thousand questions briefly', async () => {
    upstreams = []
    const header = Buffer.from([0, 1, 0, 0, 10_900 >> 8, 10_900 & 255, 0, 0, 0, 0, 0, 0])
    const first = Buffer.concat([Buffer.of(60), Buffer.alloc(60, 'a'), Buffer.of(0, 0, 1, 0, 1)])
    const others = Buffer.alloc(6 * 10_899, Buffer.of(0xc0, 12, 0, 1, 0, 1))
    const socket = connect((await listener.listen('127.0.0.1')).tcp, '127.0.0.1')
    const [reply] = await once(socket.end(framed(Buffer.concat([header, first, others]))), 'data')
    assert.equal(reply.length, 2 + header.length + first.length)
  })

  it('sends long answers over TCP, and passes on what comes that way', async () => {
    const { default: DNS } = await import('dns2')
    const { udp, tcp } = await listener.listen('127.0.0.1')
    const short = await DNS.UDPClient({ dns: '127.0.0.1', port: udp, retryOverTCP: false })('many')
    assert.deepEqual([short.header.tc, short.answers.length], [1, 0])
    const overTcp = DNS.TCPClient({ dns: '127.0.0.1', port: tcp })
    assert.equal((await overTcp('many')).answers.length, 100)
    upstreams = [(await registry.listen('127.0.0.1')).tcp]
    assert.equal((await overTcp('example.org')).answers[0]?.address, '10.0.0.7')
  })
})

describe('the ports of the listener', () => {
  it('are those of the last run, unless they are taken', async () => {
    const source = { addresses: async () => undefined, upstreams: () => [] }
    const [first, second] = [new NameListener(source), new NameListener(source)]
    try {
      const former = await first.listen('127.0.53.9')
      assert.notDeepEqual(await second.listen('127.0.53.9', former), former)
      second.close()
      assert.deepEqual(await second.listen('127.0.53.10', former), former)
    } finally {
      for (const each of [first, second]) each.close()
    }
  })
})
