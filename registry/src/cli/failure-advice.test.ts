import assert from 'node:assert/strict'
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
    const given = new Map([
      ['http-addr', address],
      ...(datacenter === undefined ? [] : [['datacenter', datacenter] as const]),
    ])
    const access = new AccessNotes()
    const invocation = { calledAs, client: () => client, given, environment: {}, canBeStale, access }
    const printed: string[] = []
    for await (const line of explained(`Error reading: ${(error as Error).message}`, error, invocation))
      printed.push(line)
    return printed
  }
  /** The lines below the message. */
  const advice = async (error: unknown, place?: Place) => (await lines(error, place)).slice(1)

  it('names the servers that are away, in place of a status code', async () => {
    const remedy = 'A leader needs 2 that run; "recover -help" is for those that are lost for good.'
    const [message, ...more] = await lines(noLeader, { statuses: [1, 4, 4, 3], canBeStale: true })
    assert.equal(message, 'Error reading: 2 of 3 servers are away: host2, host3; -stale still reads')
    assert.deepEqual(more, [remedy])
    const wrapped = new Error(`registering: ${noLeader.message}`, { cause: noLeader })
    assert.deepEqual(await lines(wrapped, { statuses: [1, 4, 4] }), [
      'Error reading: registering: 2 of 3 servers are away: host2, host3',
      remedy,
    ])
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
    assert.equal(message, 'Error reading: 1 of 3 servers is away: host2')
    const [other] = await lines(noLeader, { members: [...members.slice(1), server('host1', 4, '1')] })
    assert.equal(other, 'Error reading: 1 of 3 servers is away: host2')
  })

  it('does not promise an election to a server that has found no cluster', async () => {
    assert.deepEqual(await lines(noLeader, { statuses: [1], peers: [], canBeStale: true }), [
      'Error reading: the agent has not found a cluster yet',
      '"status" says what it waits for.',
    ])
  })

  it('leaves the message of Consul as it is', async () => {
    assert.deepEqual(await lines(noLeader, { statuses: [1, 4, 4], calledAs: 'consul' }), [
      'Error reading: Unexpected response code: 500 (No cluster leader)',
      '2 of 3 servers are away: host2, host3.',
      'A leader needs 2 that run; "recover -help" is for those that are lost for good.',
    ])
  })

  it('does not blame servers that are not the reason', async () => {
    for (const [place, reason, remedy] of [
      [{ statuses: [1, 1, 1] }, 'no leader, though all 3 known servers are alive', /^An election may be under way/],
      [{ statuses: [1] }, 'no leader, though the only known server is alive', /^An election may be under way/],
      [{ statuses: [1, 1, 4] }, '1 of 3 servers is away: host3', /^An election may be under way/],
      [{ statuses: [] }, 'the agent knows no server', /^"join ADDRESS" makes/],
      [
        { statuses: [1, 4, 4], datacenter: 'dc2' },
        'the servers of dc2 have no leader',
        /^An election may be under way/,
      ],
    ] as const) {
      const [message, ...more] = await lines(noLeader, { ...place, statuses: [...place.statuses] })
      assert.equal(message, `Error reading: ${reason}`)
      assert.match(more.join('\n'), remedy)
    }
  })

  it('does not doubt that an agent runs where one speaks, and says how it wants to be asked', async () => {
    assert.deepEqual(
      await advice(new Unreachable('https://a:8501 cannot be reached: x509: certificate has expired')),
      [],
    )
    assert.deepEqual(await advice(new UnexpectedAnswer(400, 'Client sent an HTTP request to an HTTPS server.\n')), [
      'That port speaks TLS: -http-addr=https://… or CONSUL_HTTP_SSL=true asks so.',
    ])
  })

  it('names the port of agents where none was given', async () => {
    const gone = new Unreachable('refused')
    const asked = 'Is an agent running there? -http-addr or CONSUL_HTTP_ADDR names another one.'
    const at = (host: string) => `No port was given, so port 80 was asked; agents listen on 8500: ${host}:8500`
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
    assert.deepEqual(await advice(unknown), ['"catalog datacenters" lists those that are known.'])
    assert.deepEqual(await advice(unknown, { calledAs: 'consul' }), [])
  })
})
