import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect } from 'node:net'
import { framed } from 'registry/dns-framing'
import { freePort } from '../../../../test/free-port.ts'
import { assertMentions } from '../../../../test/mentions.ts'
import { NameListener, type NameSource } from './name-listener.ts'

function listenerOf(resolve: NameSource['resolve'], options = {}): NameListener {
  const source = { resolve, localEndpoints: async () => [], isInSync: (digest: string) => digest === 'current' }
  return new NameListener(source, { address: '127.0.0.1', port: 0, log() {}, ...options })
}

describe('the listener for names of projects', () => {
  const many = Array.from({ length: 100 }, (_, at) => `10.212.4.${at + 1}`)
  const names: Record<string, string[]> = { db: ['10.212.4.1', '10.212.6.1'], stopped: [], many }
  let upstreams: number[] = []
  const listener = listenerOf(async (client, name) => {
    const addresses = client === '127.0.0.1' ? names[name] : undefined
    if (addresses !== undefined) return { upstreams: [], answer: { addresses } }
    if (name.endsWith('.arpa')) return { upstreams: [], answer: { target: 'blog-db-1.blog_default' } }
    const servers = upstreams.map((port) => ({ address: '127.0.0.1', port }))
    return { upstreams: servers, ...(name.endsWith('member') && { answer: { addresses: ['10.210.2.2'] } }) }
  })
  /** Stands for the registry. */
  const registry = listenerOf(async (_, name) => ({
    upstreams: [],
    answer: name.startsWith('empty') ? { target: name } : { addresses: name.startsWith('unknown') ? [] : ['10.0.0.7'] },
  }))
  const resolver = new Resolver({ timeout: 30_000, tries: 1 })
  const ask = (name: string) =>
    resolver.resolve4(name).then(
      (found) => found.sort(),
      ({ code }) => code,
    )

  before(async () => resolver.setServers([`127.0.0.1:${(await listener.listen()).port}`]))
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
    const { port } = await registry.listen()
    upstreams = [await freePort()]
    assert.equal(await ask('example.org'), 'ESERVFAIL')
    upstreams.push(port)
    assert.deepEqual(await ask('example.org'), ['10.0.0.7'])
  })

  it('answers a reverse query, and the digest of another host', async () => {
    assert.deepEqual(await resolver.resolvePtr('1.4.212.10.in-addr.arpa'), ['blog-db-1.blog_default'])
    const socket = createSocket('udp4')
    const { port } = await listener.listen()
    const replies = []
    for (const digest of ['current', 'older', '']) {
      socket.send(`rollcall? ${digest}`, port, '127.0.0.1')
      replies.push(`${(await once(socket, 'message'))[0]}`)
    }
    socket.close()
    assert.deepEqual(replies, ['yes', 'no', 'no'])
  })

  it("gives a member's address only if no other server knows the name", async () => {
    upstreams = [(await registry.listen()).port]
    assert.deepEqual([await ask('member'), await ask('unknown-member')], [['10.0.0.7'], ['10.210.2.2']])
    assert.deepEqual(await ask('empty-member'), ['10.210.2.2'])
  })

  it('answers a packet with ten thousand questions briefly', async () => {
    upstreams = []
    const header = Buffer.from([0, 1, 0, 0, 10_900 >> 8, 10_900 & 255, 0, 0, 0, 0, 0, 0])
    const first = Buffer.concat([Buffer.of(60), Buffer.alloc(60, 'a'), Buffer.of(0, 0, 1, 0, 1)])
    const others = Buffer.alloc(6 * 10_899, Buffer.of(0xc0, 12, 0, 1, 0, 1))
    const socket = connect((await listener.listen()).port, '127.0.0.1')
    const [reply] = await once(socket.end(framed(Buffer.concat([header, first, others]))), 'data')
    assert.equal(reply.length, 2 + header.length + first.length)
  })

  it('sends long answers over TCP, and passes on what comes that way', async () => {
    const { default: DNS } = await import('dns2')
    const { port } = await listener.listen()
    const short = await DNS.UDPClient({ dns: '127.0.0.1', port, retryOverTCP: false })('many')
    assert.deepEqual([short.header.tc, short.answers.length], [1, 0])
    const overTcp = DNS.TCPClient({ dns: '127.0.0.1', port })
    assert.equal((await overTcp('many')).answers.length, 100)
    upstreams = [(await registry.listen()).port]
    assert.equal((await overTcp('example.org')).answers[0]?.address, '10.0.0.7')
  })
})

describe('the port of the listener', () => {
  it('is the configured port, or with a warning a random port if that is taken', async () => {
    const warnings: string[] = []
    const at = (address: string, port: number) =>
      listenerOf(async () => ({ upstreams: [] }), {
        address,
        port,
        log: (_: string, text: string) => warnings.push(text),
      })
    const first = at('127.0.53.9', await freePort())
    const { port } = await first.listen()
    const [second, third] = [at('127.0.53.9', port), at('127.0.53.10', port)]
    try {
      assert.deepEqual([(await third.listen()).port, warnings], [port, []])
      assert.notEqual((await second.listen()).port, port)
      assertMentions(warnings, port, 'NETWORK_LISTENER_PORT')
    } finally {
      for (const each of [first, second, third]) each.close()
    }
  })
})
