import assert from 'node:assert/strict'
import { BadRequest, Refused } from '../../errors.ts'
import type { PeerProof } from '../../io/io.ts'
import type { Replica } from '../../replica/replica.ts'
import type { Pools } from '../members/pools.ts'
import type { RpcMethod } from '../rpc/rpc-channel.ts'
import { SilentServers } from './silent-servers.ts'

const ids = ['a', 'b', 'c']
const server = { role: 'server', datacenter: 'lab' } as PeerProof

/** The server b, which follows a, in a cluster whose certificates name the servers. */
function follower() {
  const status = {
    role: 'follower',
    leader: 'a',
    lastContact: 0,
    configuration: { servers: ids.map((id) => ({ id })) },
  }
  const members = ids.map((id) => ({ name: `host-${id}`, tags: { id, role: 'consul' } }))
  const methods = new Map<string, RpcMethod>()
  let now = 0
  const silent = new SilentServers({
    io: { clock: { now: () => now, wall: () => 0 } },
    self: 'b',
    agent: {
      raft: { electionTimeoutMin: 1_000, electionTimeoutMax: 2_000, heartbeatInterval: 100 },
      datacenter: 'lab',
      serversAreNamed: () => true,
    },
    rpc: { register: (name, method) => methods.set(name, method), request: async () => ({}) },
    replica: { status } as unknown as Replica,
    pools: { members: () => members, servers: () => ids.map((id) => ({ id })) } as unknown as Pools,
  })
  const run = (duration: number) => {
    for (const end = now + duration; now < end;) {
      now += 100
      if (status.leader === '') status.lastContact += 100
      silent.tick(now)
    }
  }
  return { silent, status, run, report: methods.get('silent') as RpcMethod }
}

describe('a follower', () => {
  it('believes a report of silent servers only from a server that is its leader', () => {
    const { silent, report } = follower()
    const body = { leader: 'a', silent: ['c'] }
    assert.throws(() => report(body, undefined), Refused)
    assert.throws(() => report(body, { ...server, datacenter: 'other' }), Refused)
    assert.throws(() => report({ ...body, silent: null }, server), BadRequest)
    report({ ...body, leader: 'c' }, server)
    assert.deepEqual(silent.names, [])
    report(body, server)
    assert.deepEqual(silent.names, ['host-c'])
  })

  it('forgets a report that is not repeated', () => {
    const { silent, report, run } = follower()
    report({ leader: 'a', silent: ['c'] }, server)
    run(2_900)
    assert.deepEqual(silent.names, ['host-c'])
    run(100)
    assert.deepEqual(silent.names, [])
  })

  it('stops suspecting a former leader that sends no heartbeats, but answers a request', async () => {
    const { silent, status, run } = follower()
    run(100)
    status.leader = ''
    run(1_300)
    assert.deepEqual(silent.names, ['host-a'])
    await Promise.resolve()
    run(100)
    assert.deepEqual(silent.names, [])
  })
})
