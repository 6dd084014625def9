import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { History } from '../../test/sim/checkers.ts'
import { List } from '../../test/sim/cluster.ts'
import { bytes, cluster, settled, until } from '../../test/sim/replicas.ts'
import { quickDisk } from '../../test/sim/world.ts'
import { Busy, LeadershipLost, NotLeader, Stopped, TooLarge } from '../errors.ts'
import { encodeFrame } from './frames.ts'

describe('a replica', () => {
  it('answers a proposal with its index and what apply returned', async () => {
    const { write, replica, nodes, level } = await cluster(['a', 'b', 'c'])
    const first = await write('x')
    const second = await write('y')
    assert.deepEqual([first.result, second.result], [1, 2])
    assert.equal(second.index, first.index + 1)
    assert.equal(replica('a').status.applied, second.index)
    await level()
    for (const name of ['a', 'b', 'c']) assert.deepEqual(nodes.member(name).list.writes, ['x', 'y'])
  })

  it('saves proposals of one moment, and those that gather during a save, together', async () => {
    const { world, replica } = await cluster(['a', 'b', 'c'])
    await world.runFor(500)
    const before = replica('a').status.walSyncs
    const all = Array.from({ length: 50 }, (_, at) => replica('a').propose(bytes(`first ${at}`)))
    await world.runFor(0.01)
    all.push(...Array.from({ length: 50 }, (_, at) => replica('a').propose(bytes(`second ${at}`))))
    await settled(world, Promise.all(all))
    assert.equal(replica('a').status.walSyncs, before + 2)
  })

  it('has everything again after a crash of all', async () => {
    const { world, nodes, write } = await cluster(['a', 'b', 'c'])
    for (let at = 0; at < 20; at++) await write(`w${at}`)
    for (const name of ['a', 'b', 'c']) nodes.down(name, false)
    await world.runFor(100)
    for (const name of ['a', 'b', 'c']) nodes.start(name)
    await until(world, () => nodes.leader() !== undefined && nodes.leader()!.list.writes.length === 20)
  })

  it('refuses proposals and reads where it does not lead, and names the leader', async () => {
    const { replica, nodes, world } = await cluster(['a', 'b', 'c'])
    await until(world, () => replica('b').status.leader === 'a')
    const { address } = nodes.member('a')
    for (const refused of [
      replica('b').propose(bytes('x')),
      replica('b').readIndex(),
      replica('b').changeServers({ type: 'remove', id: 'c' }),
    ]) {
      await assert.rejects(refused, (error) => error instanceof NotLeader && error.leader === address)
    }
    assert.equal(replica('b').leaseIndex(), undefined)
    assert.equal(await replica('b').transferLeadership(), false)
    assert.deepEqual(
      [replica('b').status.leaderAddress, replica('a').status.leaderAddress, replica('a').status.role],
      [address, address, 'leader'],
    )
  })

  it('reports an unknown outcome when it loses its leadership during a proposal', async () => {
    const { world, replica } = await cluster(['a', 'b', 'c'])
    world.network.partition([['a'], ['b', 'c']])
    await assert.rejects(settled(world, replica('a').propose(bytes('lost'))), LeadershipLost)
    assert.notEqual(replica('a').status.role, 'leader')
  })

  it('answers what was proposed before it transferred its leadership, once the next leader has committed it', async () => {
    const { world, replica, nodes } = await cluster(['a', 'b', 'c'])
    await world.runFor(500)
    // It can count neither its own copy nor that of c, so the entry is not committed when b takes over.
    world.nodes.get('a')!.diskFaults = { ...quickDisk, delayMin: 200, delayMax: 200 }
    world.network.cut('c', 'a')
    const proposed = replica('a').propose(bytes('x'))
    await world.runFor(0.01)
    const transferred = replica('a').transferLeadership('b')
    const during = replica('a').propose(bytes('y'))
    const refused = assert.rejects(during, NotLeader)
    assert.equal(await settled(world, transferred), true)
    assert.equal((await settled(world, proposed)).result, 1)
    await refused
    assert.equal(nodes.leader()?.name, 'b')
  })

  it('proposes what came during a transfer when nobody took over, and says so', async () => {
    const { world, replica } = await cluster(['a', 'b', 'c'])
    await world.runFor(500)
    world.network.partition([['a', 'c'], ['b']])
    const transferred = replica('a').transferLeadership('b')
    const during = replica('a').propose(bytes('y'))
    assert.equal(await settled(world, transferred), false)
    assert.equal((await settled(world, during)).result, 1)
    assert.equal(replica('a').status.role, 'leader')
  })

  it('takes no more than it can hold', async () => {
    const { world, replica } = await cluster(['a', 'b', 'c'], { proposalsMax: 10 })
    world.network.partition([['a'], ['b', 'c']])
    const waiting = Array.from({ length: 10 }, () => replica('a').propose(bytes('x')))
    for (const one of waiting) one.catch(() => {})
    await assert.rejects(replica('a').propose(bytes('one too many')), Busy)
    await assert.rejects(replica('a').propose(new Uint8Array(5_000_000)), TooLarge)
  })

  it('commits proposals that exceed one batch in several, in order', async () => {
    const { world, replica } = await cluster(['a', 'b', 'c'])
    const before = replica('a').status.walSyncs
    const writes = Array.from({ length: 5 }, () => replica('a').propose(new Uint8Array(900_000)))
    const indexes = (await settled(world, Promise.all(writes))).map(({ index }) => index)
    assert.deepEqual(
      indexes,
      indexes.map((_, at) => indexes[0]! + at),
    )
    assert.ok(replica('a').status.walSyncs - before >= 3)
  })

  it('holds no more of the log than its bound while nothing can be committed, however long clients go on', async () => {
    const bound = 100_000
    const { world, nodes, write, level } = await cluster(['a', 'b', 'c'], { proposalBytesMax: bound })
    await write('before')
    await level()
    // The followers answer heartbeats, but their disks hang: the leader goes on leading.
    for (const name of ['b', 'c']) world.nodes.get(name)!.diskFaults = { ...quickDisk, delayMin: 1e7, delayMax: 1e7 }
    let refused = 0
    for (let second = 0; second < byEffort(300, 600); second++) {
      for (let at = 0; at < 5; at++) {
        nodes
          .leader()
          ?.replica.propose(new Uint8Array(1000).fill(120))
          .catch((error) => {
            if (error instanceof Busy) refused++
            else assert.ok(error instanceof LeadershipLost || error instanceof NotLeader, String(error))
          })
      }
      await world.runFor(1000)
      for (const { replica } of nodes.running()) {
        assert.ok((replica.status.lastIndex - replica.status.commit) * 1000 <= bound, `after ${second} s`)
      }
    }
    assert.ok(refused > 1000, `${refused} refused`)
    for (const name of ['b', 'c']) {
      world.nodes.get(name)!.diskFaults = quickDisk
      nodes.down(name, true)
      nodes.start(name)
    }
    await until(world, () => nodes.leader() !== undefined)
    await write('after', nodes.leader()!.name)
  })

  it('holds no more entries in memory than its limit when its own disk hangs, though the others commit', async () => {
    const bound = 100_000
    const { world, replica, write } = await cluster(['a', 'b', 'c'], { proposalBytesMax: bound })
    await write('before')
    const { lastIndex } = replica('a').status
    world.nodes.get('a')!.diskFaults = { ...quickDisk, delayMin: 1e7, delayMax: 1e7 }
    let refused = 0
    for (let at = 0; at < 500; at++) {
      replica('a')
        .propose(new Uint8Array(1000))
        .catch((error) => {
          assert.ok(error instanceof Busy, String(error))
          refused++
        })
      await world.runFor(20)
    }
    assert.ok(replica('a').status.commit > lastIndex, 'the others do commit')
    assert.ok((replica('a').status.lastIndex - lastIndex) * 1000 <= bound)
    assert.ok(refused >= 400, `${refused} refused`)
  })

  it('confirms reads by a majority, and gives an index under its lease without asking', async () => {
    const { world, replica, write } = await cluster(['a', 'b', 'c'])
    const { index } = await write('x')
    assert.equal(await settled(world, replica('a').readIndex()), index)
    assert.equal(replica('a').leaseIndex(), index)
    world.network.partition([['a'], ['b', 'c']])
    await assert.rejects(settled(world, replica('a').readIndex()), NotLeader)
    assert.equal(replica('a').leaseIndex(), undefined)
  })

  it('reports the time since it last heard from a leader or was one; infinite before that', async () => {
    const { world, replica, nodes } = await cluster(['a', 'b', 'c'])
    await until(world, () => replica('b').status.leader === 'a')
    assert.ok(replica('b').status.lastContact < 1_000)
    await world.runFor(30_000)
    nodes.down('b', true)
    nodes.down('c', true)
    await until(world, () => replica('a').status.role !== 'leader')
    assert.ok(replica('a').status.lastContact < 5_000, `${replica('a').status.lastContact} ms`)
    nodes.down('a', true)
    nodes.start('b')
    await world.runFor(5_000)
    assert.equal(replica('b').status.lastContact, Number.POSITIVE_INFINITY)
  })

  it('tells when an index is applied', async () => {
    const { world, replica, write } = await cluster(['a', 'b', 'c'])
    const { index } = await write('x')
    await settled(world, replica('b').waitApplied(index))
    assert.ok(replica('b').status.applied >= index)
    const later = replica('b').waitApplied(index + 2)
    await write('y')
    await write('z')
    await settled(world, later)
  })

  it('goes on leading while its own disk takes seconds: heartbeats and commits do not wait for it', async () => {
    const { world, replica, write } = await cluster(['a', 'b', 'c'])
    world.nodes.get('a')!.diskFaults = { delayMin: 2500, delayMax: 2500, failure: 0 }
    const { term } = replica('a').status
    const began = world.now
    await write('committed by the others')
    assert.ok(world.now - began < 200, `${world.now - began} ms`)
    await write('and another, behind a save that is not done')
    assert.ok(world.now - began < 400, `${world.now - began} ms`)
    await world.runFor(8000)
    assert.equal(replica('a').status.term, term)
    assert.equal(replica('a').status.role, 'leader')
  })

  it('acknowledges nothing that its disk refused, and halts', async () => {
    const { world, replica, halts, nodes } = await cluster(['a'])
    world.nodes.get('a')!.diskFaults = { ...quickDisk, failure: 1 }
    await assert.rejects(settled(world, replica('a').propose(bytes('x'))), Stopped)
    assert.equal(halts.length, 1)
    assertMentions(halts[0], /^a: /, 'EIO')
    matchSnapshot(halts[0])
    world.nodes.get('a')!.diskFaults = quickDisk
    nodes.start('a')
    await until(world, () => nodes.leader() !== undefined)
  })

  it('halts when apply throws, rather than go on without it', async () => {
    const { world, replica, nodes, halts } = await cluster(['a'])
    nodes.member('a').list.apply = () => {
      throw new Error('cannot apply')
    }
    await assert.rejects(settled(world, replica('a').propose(bytes('x'))), { name: 'Stopped', message: /cannot apply/ })
    assert.deepEqual(halts, ['a: cannot apply'])
  })

  it('drops malformed frames and frames for another server', async () => {
    const { world, replica, halts } = await cluster(['a', 'b', 'c'])
    const { term } = replica('b').status
    const header = { to: 'somebody else', from: 'c', address: '10.0.0.3:8300', cluster: '' }
    const message = { type: 'timeoutNow', term: 99 } as const
    replica('b').receive(encodeFrame(header, { kind: 'message', message }))
    replica('b').receive(bytes('\x01garbage'))
    const nowhere = { ...header, to: 'b', from: 'stranger', address: 'no address: at all' }
    const vote = { type: 'vote', term: 99, pre: true, lastIndex: 0, lastTerm: 0, transfer: false } as const
    replica('b').receive(encodeFrame(nowhere, { kind: 'message', message: vote }))
    replica('b').receive(new Uint8Array(0))
    await world.runFor(300)
    assert.equal(replica('b').status.term, term)
    assert.deepEqual(halts, [])
  })

  it('logs events in Consul’s words', async () => {
    const { world } = await cluster(['a', 'b', 'c'])
    const said = world.lines
      .filter((line) => / a \[(info|warn)\] raft: /.test(line))
      .map((line) => line.split('raft: ')[1])
    assert.deepEqual(said.slice(0, 3), [
      'Node at 10.0.0.1:8300 [Follower] entering Follower state',
      'Heartbeat timeout reached, starting election',
      'Node at 10.0.0.1:8300 [Candidate] entering Candidate state',
    ])
    assert.match(said[3]!, /^Remote peer 10\.0\.0\.[23]:8300 does not have local node 10\.0\.0\.1:8300 as a peer$/)
    assert.deepEqual(said.slice(4, 6), [
      'Election won. Tally: 2',
      'Node at 10.0.0.1:8300 [Leader] entering Leader state',
    ])
    await world.runFor(200)
    for (const peer of ['10.0.0.2:8300', '10.0.0.3:8300']) {
      assert.ok(world.lines.some((line) => line.endsWith(`[info] raft: pipelining replication to peer ${peer}`)))
    }
  })

  describe('at its end', () => {
    it('saves everything, rejects waiting callers, and accepts nothing more', async () => {
      const { world, replica, nodes, write } = await cluster(['a'])
      await write('kept')
      const ends = replica('a')
      const waiting = ends.waitApplied(1000)
      const stopped = nodes.stop('a')
      await assert.rejects(settled(world, waiting), Stopped)
      await settled(world, stopped)
      await assert.rejects(ends.propose(bytes('x')), Stopped)
      await assert.rejects(ends.waitApplied(1000), Stopped)
      ends.tick()
      await ends.stop()
      nodes.start('a')
      await until(world, () => nodes.member('a').list.writes[0] === 'kept')
    })
  })

  describe('for followers of the log', () => {
    it('returns committed entries after a known position, and undefined for an unknown one', async () => {
      const { replica, write } = await cluster(['a'])
      await write('x')
      const { index } = await write('y')
      const one = replica('a')
      const { term } = one.status
      assert.equal(one.termAt(index), term)
      assert.deepEqual(
        one.committedAfter(index - 2, term, 1_000_000)?.entries.map(({ data }) => Buffer.from(data).toString()),
        ['x', 'y'],
      )
      assert.equal(one.committedAfter(index - 2, term, 1)?.entries.length, 1)
      assert.deepEqual(one.committedAfter(0, 0, 1_000_000)?.entries.map((entry) => entry.index)[0], 1)
      assert.deepEqual(one.committedAfter(index, term, 1_000_000), { entries: [] })
      assert.equal(one.committedAfter(index, term + 1, 1_000_000), undefined)
      assert.equal(one.committedAfter(index + 1, term, 1_000_000), undefined)
    })

    it('gives the whole state when the log does not reach back', async () => {
      const { world, replica, write } = await cluster(['a'], { snapshotEntries: 10, trailingEntries: 3 })
      for (let at = 0; at < 30; at++) await write(`w${at}`)
      await world.runFor(100)
      const { applied, term, snapshotIndex } = replica('a').status
      assert.ok(snapshotIndex > 10)
      assert.equal(replica('a').committedAfter(1, 1, 1_000_000), undefined)
      assert.ok(replica('a').committedAfter(snapshotIndex - 3, term, 1_000_000) !== undefined)
      const { mark, chunks } = await replica('a').snapshotBytes()
      const copy = new List('copy', new History())
      copy.restore(chunks)
      assert.deepEqual([mark.index, mark.term, copy.writes.length], [applied, term, 30])
      assert.equal(mark.configuration.cluster, 'test')
    })
  })
})
