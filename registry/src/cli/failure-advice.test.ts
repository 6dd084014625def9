import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Client, InvalidName, UnexpectedAnswer, Unreachable } from '../client/client.ts'
import { AccessNotes } from './access-notes.ts'
import { explained } from './failure-advice.ts'

describe('what to do when a command fails', () => {
  const noLeader = new UnexpectedAnswer(500, 'No cluster leader')
  interface Place {
    /** The gossip statuses of the servers that the agent knows. */
    statuses?: number[]
    /** Members to use in place of `statuses`. */
    members?: object[]
    /** Addresses of the servers of its cluster. */
    peers?: string[]
    address?: string
    canBeStale?: boolean
    calledAs?: 'consul' | 'registry'
    datacenter?: string
  }
  /** All lines, the message first. */
  const lines = async (error: unknown, place: Place = {}) => {
    const { statuses = [1], address = '127.0.0.1:8500', canBeStale = false, calledAs = 'registry', datacenter } = place
    const members = place.members ?? [
      ...statuses.map((Status, at) => ({ Name: `host${at + 1}`, Status, Tags: { role: 'consul' } })),
      { Name: 'client', Status: 4, Tags: { role: 'node' } },
    ]
    const { peers = ['10.0.0.1:8300'] } = place
    const client = new Client({
      base: 'http://registry:8500',
      fetch: (url) => ({
        status: 200,
        headers: { get: () => null },
        text: async () => JSON.stringify(url.endsWith('/v1/status/peers') ? peers : members),
      }),
    })
    const connection = { address, datacenter }
    const access = new AccessNotes()
    const invocation = { calledAs, client: () => client, connection, environment: {}, canBeStale, access }
    const printed: string[] = []
    for await (const line of explained(`Error reading: ${(error as Error).message}`, error, invocation))
      printed.push(line)
    return printed
  }
  /** The lines below the message. */
  const advice = async (error: unknown, place?: Place) => (await lines(error, place)).slice(1)

  it('names the servers that are away, in place of a status code', async () => {
    const [message, ...more] = await lines(noLeader, { statuses: [1, 4, 4, 3], canBeStale: true })
    assertMentions(message, /^Error reading: /, 2, 3, 'host2, host3', '-stale')
    assert.doesNotMatch(message ?? '', /500|host4/)
    assertMentions(more, 2, 'recover -help')
    matchSnapshot([message, ...more])
    const wrapped = new Error(`registering: ${noLeader.message}`, { cause: noLeader })
    const [outer, ...remedy] = await lines(wrapped, { statuses: [1, 4, 4] })
    assertMentions(outer, /^Error reading: registering: /, 'host2, host3')
    matchSnapshot(outer)
    assert.deepEqual(remedy, more)
  })

  it('counts a server once that came back under another name', async () => {
    const server = (Name: string, Status: number, id: string, Addr = `10.0.0.${id}`) => ({
      ...{ Name, Status, Addr, Tags: { role: 'consul', port: '8300', id } },
    })
    const members = [
      server('host1', 1, '1'),
      server('host2', 4, '2'),
      server('renamed', 1, '3', '10.0.0.33'),
      server('host3', 4, '3'),
      server('wiped', 1, '5', '10.0.0.1'),
    ]
    const [message] = await lines(noLeader, { members: members.slice(0, 4) })
    assertMentions(message, 1, 3, 'host2')
    assert.doesNotMatch(message ?? '', /host[13]/)
    const [other] = await lines(noLeader, { members: [...members.slice(1), server('host1', 4, '1')] })
    assert.equal(other, message)
  })

  it('does not promise an election to a server that has found no cluster', async () => {
    matchSnapshot(await lines(noLeader, { statuses: [1], peers: [], canBeStale: true }))
  })

  it('leaves the message of Consul as it is', async () => {
    const [message, ...more] = await lines(noLeader, { statuses: [1, 4, 4], calledAs: 'consul' })
    assert.equal(message, 'Error reading: Unexpected response code: 500 (No cluster leader)')
    assertMentions(more, 'host2, host3', 'recover -help')
    matchSnapshot(more)
  })

  it('does not blame servers that are not the reason', async () => {
    for (const place of [
      { statuses: [1, 1, 1] },
      { statuses: [1] },
      { statuses: [1, 1, 4] },
      { statuses: [] },
      { statuses: [1, 4, 4], datacenter: 'dc2' },
    ]) {
      const printed = await lines(noLeader, place)
      assert.doesNotMatch(printed.join('\n'), /host2|recover -help/)
      matchSnapshot(printed)
    }
  })

  it('does not doubt that an agent runs where one speaks, and says how it wants to be asked', async () => {
    assert.deepEqual(
      await advice(new Unreachable('https://a:8501 cannot be reached: x509: certificate has expired')),
      [],
    )
    const more = await advice(new UnexpectedAnswer(400, 'Client sent an HTTP request to an HTTPS server.\n'))
    assertMentions(more, '-http-addr=https://', 'CONSUL_HTTP_SSL=true')
    matchSnapshot(more)
  })

  it('names the port of agents where none was given', async () => {
    const gone = new Unreachable('refused')
    const [asked, port] = await advice(gone, { address: 'HOST' })
    assertMentions(asked, '-http-addr', 'CONSUL_HTTP_ADDR')
    assertMentions(port, 80, 'HOST:8500')
    matchSnapshot([asked, port])
    const at = (host: string) => port?.replaceAll('HOST', host)
    for (const [address, host] of [
      ['10.0.0.1', '10.0.0.1'],
      ['localhost', 'localhost'],
      ['http://web.example/', 'web.example'],
      ['[::1]', '[::1]'],
    ] as const) {
      assert.deepEqual(await advice(gone, { address }), [asked, at(host)])
      assert.deepEqual(await advice(new UnexpectedAnswer(404, '<html>'), { address }), [at(host)])
    }
    for (const address of ['10.0.0.1:80', '[::1]:8500', 'https://registry.example', 'unix:///run/registry.sock']) {
      assert.deepEqual(await advice(gone, { address }), [asked])
    }
  })

  it('has nothing to say of other errors', async () => {
    for (const error of [new Error('x'), new InvalidName('..'), new UnexpectedAnswer(500, 'x')]) {
      assert.deepEqual(await advice(error), [])
    }
  })

  it('says where the names are that the agent does not find, unless called as consul', async () => {
    const unknown = new UnexpectedAnswer(500, 'No path to datacenter')
    const more = await advice(unknown)
    assertMentions(more, 'catalog datacenters')
    matchSnapshot(more)
    assert.deepEqual(await advice(unknown, { calledAs: 'consul' }), [])
  })
})
