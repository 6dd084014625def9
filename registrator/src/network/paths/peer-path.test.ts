import assert from 'node:assert/strict'
import { type PathName, SimulatedPair } from '../../../test/path-simulation.ts'

const minute = 60_000
const lan = { kind: 'lan', address: 'lan-address' }
const direct = { kind: 'direct', address: 'direct-address' }
const relay = (name: string) => ({ kind: 'relay', relay: name })
const onLan = { ...relay('relay1'), isOnLan: true }
/** How much later the second machine starts, over one interval of the probes. */
const offsets = Array.from({ length: 41 }, (_, at) => at * 50)

function connected(candidates: PathName[], path: PathName, offset?: number): SimulatedPair {
  const pair = new SimulatedPair(candidates, path)
  for (const better of candidates.slice(0, candidates.indexOf(path))) pair.setBlocked(better, true)
  pair.start(offset).advance(20_000)
  return pair
}

function assertConnected(pair: SimulatedPair, path: PathName, message?: string): void {
  const arrivals: unknown[] = []
  for (const host of pair.hosts) host.sendData(() => arrivals.push(host.endpoint))
  pair.advance(100)
  assert.deepEqual(arrivals, [path, path], message)
}

describe('the path to a peer', () => {
  for (const path of ['lan', 'direct', 'relay2'] as const) {
    it(`stays on a working path (${path}) when the process starts, and is read only once`, () => {
      const pair = new SimulatedPair(path === 'relay2' ? ['relay1', path] : [path, 'relay1'], path).start()
      pair.advance(10 * minute)
      for (const host of pair.hosts) {
        assert.deepEqual(
          host.commands.map(({ type }) => type),
          ['read'],
        )
        assert.equal(host.reports.length, 1)
      }
    })
  }

  it('is not reported again by a new process', () => {
    const pair = new SimulatedPair(['relay1'], 'relay1')
    pair.lower.start({ kind: 'relay', relay: 'relay1' })
    assert.deepEqual(pair.lower.machine?.path, relay('relay1'))
    pair.advance(minute)
    assert.deepEqual(pair.lower.reports, [])
  })

  it('is the best path for new peers, even if their handshakes cross', () => {
    for (const offset of offsets) {
      const pair = new SimulatedPair(['relay1']).start(offset)
      pair.advance(8_000)
      assertConnected(pair, 'relay1', `offset ${offset}`)
    }
    const neighbours = new SimulatedPair(['lan', 'direct']).start()
    neighbours.advance(10 * minute)
    for (const { reports } of neighbours.hosts) assert.deepEqual(reports, [lan])
  })

  for (const side of ['both', 'lower', 'higher'] as const) {
    it(`moves to the relay when the LAN loses the packets of ${side === 'both' ? 'both hosts' : `the ${side} host`}`, () => {
      for (const offset of offsets) {
        const pair = connected(['lan', 'relay1'], 'lan', offset)
        for (const host of side === 'both' ? pair.hosts : [pair[side]]) host.blocked.add('lan')
        pair.advance(9_000)
        assertConnected(pair, 'relay1', `offset ${offset}`)
        pair.advance(10 * minute)
        for (const { reports } of pair.hosts)
          assert.deepEqual(reports, [lan, relay('relay1'), onLan], `offset ${offset}`)
      }
    })
  }

  it('moves to the second relay when the first fails, and stays there', () => {
    for (const offset of offsets) {
      const pair = connected(['relay1', 'relay2'], 'relay1', offset)
      pair.setBlocked('relay1', true)
      pair.advance(9_000)
      assertConnected(pair, 'relay2', `offset ${offset}`)
      pair.setBlocked('relay1', false)
      pair.advance(10 * minute)
      assertConnected(pair, 'relay2')
    }
  })

  it('returns to the LAN under traffic, which needs the filter', () => {
    const endpointsAfterTrials = (offset: number, hasTrialFilter: boolean) => {
      const pair = connected(['lan', 'relay1'], 'relay1', offset)
      pair.lower.hasTrialFilter = hasTrialFilter
      pair.startTraffic()
      pair.setBlocked('lan', false)
      const before = pair.lower.changes.length
      while (pair.lower.changes.length === before && pair.now < minute) pair.advance(100)
      pair.advance(5_000)
      return pair.endpoints.join()
    }
    assert.deepEqual(new Set(offsets.map((each) => endpointsAfterTrials(each, true))), new Set(['lan,lan']))
    assert.ok(offsets.some((each) => endpointsAfterTrials(each, false) !== 'lan,lan'))
  })

  it('leaves a relay that is no candidate any more for a new public endpoint', () => {
    const pair = connected(['relay1'], 'relay1')
    pair.lower.candidates = ['direct']
    pair.higher.candidates = []
    pair.advance(minute)
    for (const { reports } of pair.hosts) assert.deepEqual(reports, [relay('relay1'), direct])
  })

  it('is improved only by the lower host, with pauses that double up to five minutes', () => {
    const pair = connected(['lan', 'relay1'], 'relay1')
    pair.advance(30 * minute)
    const times = pair.lower.changes.flatMap(({ type, at }) => (type === 'startTrial' ? at : []))
    const pauses = times.slice(1).map((at, index) => Math.floor((at - (times[index] ?? 0)) / 5_000) * 5)
    assert.deepEqual(pauses.slice(0, 7), [10, 20, 40, 80, 160, 300, 300])
    assert.deepEqual(pair.higher.changes, [])
    for (const { reports } of pair.hosts) assert.deepEqual(reports, [relay('relay1'), onLan])
  })

  it('tries the LAN soon after a failure, however long the earlier pauses were', () => {
    const pair = connected(['lan', 'relay1'], 'relay1')
    pair.advance(20 * minute)
    pair.setBlocked('lan', false)
    pair.advance(10 * minute)
    pair.setBlocked('lan', true)
    pair.advance(9_000)
    assertConnected(pair, 'relay1')
    pair.setBlocked('lan', false)
    pair.advance(10_000)
    assertConnected(pair, 'lan')
  })

  it('is restored by the host behind NAT when the reachable host has lost its session', () => {
    const pair = connected(['direct'], 'direct')
    pair.lower.candidates = []
    pair.lower.forgetPeer()
    pair.advance(6_000)
    assertConnected(pair, 'direct')
    assert.deepEqual(pair.lower.changes, [])
    assert.deepEqual(pair.higher.reports, [direct])
  })

  it('is down with the last address during an outage, which costs few processes', () => {
    const pair = connected(['direct'], 'direct')
    pair.lower.candidates = []
    pair.setBlocked('direct', true)
    pair.advance(9_000)
    assert.deepEqual([pair.lower.machine?.isSilent, pair.lower.reports], [true, [direct]])
    pair.advance(10 * minute)
    for (const { commands } of pair.hosts) assert.ok(commands.filter(({ at }) => at > pair.now - minute).length <= 12)
    pair.setBlocked('direct', false)
    pair.advance(8_000)
    for (const { reports } of pair.hosts)
      assert.deepEqual(reports, [direct, { kind: 'down', address: 'direct-address' }, direct])
  })

  it("is down if only the peer's handshake requests arrive", () => {
    const pair = connected(['direct'], 'direct')
    pair.lower.candidates = []
    pair.lower.blocked.add('direct')
    pair.advance(minute)
    for (const { machine } of pair.hosts) assert.equal(machine?.path?.kind, 'down')
  })

  it('uses a relay immediately when the relay returns after a long outage', () => {
    const pair = connected(['relay1'], 'relay1')
    pair.setBlocked('relay1', true)
    for (const host of pair.hosts) host.candidates = []
    pair.advance(5 * minute)
    pair.lower.forgetPeer()
    pair.setBlocked('relay1', false)
    pair.lower.candidates = ['relay1']
    pair.advance(1_500)
    assertConnected(pair, 'relay1')
  })

  it('stays if neither host answers probes, as under the rate limit of ICMP', () => {
    for (const offset of offsets) {
      const pair = connected(['lan', 'relay1'], 'lan', offset)
      for (const host of pair.hosts) host.answersProbes = false
      pair.advance(5 * minute)
      for (const { changes, reports } of pair.hosts) assert.deepEqual([changes, reports], [[], [lan]], `${offset}`)
    }
  })

  it('stays if one host answers no probes', () => {
    for (const offset of offsets) {
      const pair = connected(['lan', 'relay1'], 'lan', offset)
      pair.lower.answersProbes = false
      pair.advance(minute)
      for (const { changes } of pair.hosts) assert.deepEqual(changes, [], `offset ${offset}`)
    }
  })

  it('stays if the other host drops probes and only sends keep-alives', () => {
    const pair = new SimulatedPair(['direct'], 'direct')
    pair.higher.answersProbes = false
    pair.every(10_000, () => pair.higher.sendData())
    pair.lower.start()
    pair.advance(10 * minute)
    assert.deepEqual([pair.lower.changes, pair.lower.reports], [[], [direct]])
  })

  it('stays while this host is overloaded for some seconds, but not for ever', () => {
    const pair = new SimulatedPair(['lan', 'relay1'], 'lan')
    pair.lower.start()
    pair.advance(10_000)
    pair.lower.overload = 600
    pair.setBlocked('lan', true)
    pair.advance(15_000)
    assert.deepEqual(pair.lower.changes, [])
    pair.advance(10_000)
    assertConnected(pair, 'relay1')
  })
})
