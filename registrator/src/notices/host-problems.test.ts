import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import type { Condition } from 'registry/notice-debouncer'
import type { Notice } from 'registry/notices'
import { EngineTimeout, usualSetUp } from '../docker/engine.ts'
import { engineProblems, firewallProblems } from './host-problems.ts'
import { reachesDns } from './host-watch.ts'
import { ProblemPoller } from './problem-poller.ts'

/** A watch with a clock that moves by its pauses. */
function watch(find: () => Promise<Condition[]>) {
  const agent = { lists: [] as Notice[][], failure: undefined as object | undefined }
  let now = 0
  const report = async (notices: Notice[]) => {
    agent.lists.push(notices)
    if (agent.failure !== undefined) throw agent.failure
  }
  const poller = new ProblemPoller({ find, report: report, wall: () => now })
  /** @returns the kinds that were told last */
  const after = async (seconds: number) => {
    for (const end = now + seconds * 1000; now < end;) now += await poller.poll()
    return agent.lists.at(-1)?.map(({ kind }) => kind)
  }
  return { agent, after }
}

describe('faults of the host that the registrator meets', () => {
  function firewall(release = 28) {
    const world = { isBlocked: false, agentRuns: true }
    const probes = {
      address: '172.17.0.1',
      engine: { setUp: async () => ({ ...usualSetUp, release }) },
      reachesDns: async () => world.agentRuns && !world.isBlocked,
      reachesAgent: async () => world.agentRuns,
    }
    return { world, ...watch(() => firewallProblems(probes)) }
  }

  it('include a firewall once it has lasted, until containers are let in', async () => {
    const { world, agent, after } = firewall()
    await after(3600)
    assert.equal(JSON.stringify(agent.lists), '[[]]', 'a healthy host only ends the list of a former run')
    world.isBlocked = true
    assert.deepEqual([await after(20), await after(5)], [[], ['dns-blocked']])
    assert.deepEqual([agent.lists.at(-1)?.[0]?.subject, agent.lists.at(-1)?.[0]?.since], ['172.17.0.1', 3_600_000])
    world.isBlocked = false
    assert.deepEqual(await after(5), [])
  })

  it('include no firewall while the agent is away, nor where other containers pass it', async () => {
    const away = firewall()
    away.world.agentRuns = false
    assert.deepEqual(await away.after(600), [])
    const newer = firewall(29)
    newer.world.isBlocked = true
    assert.deepEqual(await newer.after(600), [])
  })

  it('include an engine that refuses for longer than its upgrade takes, and no slow one', async () => {
    let failure: Error | undefined = new EngineTimeout('no answer')
    const list = async () => (failure === undefined ? new Map() : Promise.reject(failure))
    const engine = { list, setUp: async () => usualSetUp }
    const { agent, after } = watch(() => engineProblems({ name: '', engine, isInSync: () => false }))
    assert.deepEqual(await after(600), [])
    failure = new Error('connect EACCES /var/run/docker.sock')
    assert.deepEqual([await after(120), await after(5)], [[], ['engine-unusable']])
    assert.equal(agent.lists.at(-1)?.[0]?.reason, failure.message)
    failure = undefined
    assert.deepEqual(await after(5), [])
  })

  it('are told again after a failure, but not to an agent that takes no notices', async () => {
    const { agent, after } = firewall()
    agent.failure = new Error('connection refused')
    await after(30)
    agent.failure = { status: 404 }
    await after(600)
    assert.equal(agent.lists.length, 3)
  })

  it('are looked for at the port of DNS, where TCP or UDP is enough', async () => {
    const tcp = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
    await once(tcp, 'listening')
    const { port } = tcp.address() as AddressInfo
    assert.equal(await reachesDns('127.0.0.1', port), true)
    await once(tcp.close(), 'close')
    assert.equal(await reachesDns('127.0.0.1', port), false)
    const udp = createSocket('udp4').bind(0, '127.0.0.1')
    // The query as a reply: the name does not exist.
    udp.on('message', (query, from) => udp.send(query.fill(0x81, 2, 3).fill(0x83, 3, 4), from.port, from.address))
    await once(udp, 'listening')
    assert.equal(await reachesDns('127.0.0.1', udp.address().port).finally(() => udp.close()), true)
  })
})

describe('a public port', () => {
  it('is reported without shortening the polling interval, because the condition is permanent', async () => {
    const kinds: string[] = []
    const delayWith = (subjects: string[]) =>
      new ProblemPoller({
        find: async () => subjects.map((subject) => ({ kind: 'public-database', subject, facts: {}, gracePeriod: 0 })),
        report: async (notices) => void kinds.push(...notices.map(({ kind }) => kind)),
        wall: () => 0,
      }).poll()
    assert.equal(await delayWith(['db:5432']), await delayWith([]))
    assert.deepEqual(kinds, ['public-database'])
  })
})
