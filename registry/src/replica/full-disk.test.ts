import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { cluster, until } from '../../test/sim/replicas.ts'
import { LeadershipLost, Refused } from '../errors.ts'

const wal = { segmentBytes: 20_000, zeroBytes: 4096 }
const value = 'x'.repeat(300)

async function filled(names: string[], full: string[], room = 0) {
  const made = await cluster(names, { wal, snapshotEntries: 40 })
  const { world, nodes, write } = made
  for (let at = 0; at < 5; at++) await write(`w${at}`)
  const disks = full.map((name) => world.nodes.get(name)!.disk)
  for (const disk of disks) disk.room = room
  const makeRoom = () => {
    for (const disk of disks) disk.room = Number.POSITIVE_INFINITY
  }
  /** Sends writes to the leader; stops at the first refused one. */
  const writeUntilRefused = async () => {
    for (let count = 0; count < 200; count++) {
      const leader = nodes.leader()
      try {
        if (leader !== undefined) await write(`v${count} ${value}`, leader.name)
        else await world.runFor(100)
      } catch (error) {
        if (error instanceof Refused) return { count, error }
        await world.runFor(100)
      }
    }
    return undefined
  }
  return { ...made, makeRoom, writeUntilRefused }
}

describe('a full disk', () => {
  it('makes the only server refuse writes with the reason; everything else goes on, and writes do when there is room', async () => {
    const { world, nodes, replica, write, halts, makeRoom, writeUntilRefused } = await filled(['a'], ['a'])
    const linesBefore = world.lines.length
    const refused = await writeUntilRefused()
    assertMentions(refused?.error, '10.0.0.1:8300')
    matchSnapshot(refused?.error)
    await world.runFor(60_000)
    await assert.rejects(write('w'), Refused)
    // No acknowledged write is missing, and no refused one takes effect later.
    const { writes } = nodes.member('a').list
    const before = [...writes]
    assert.equal(replica('a').status.role, 'leader')
    assert.equal(replica('a').leaseIndex(), replica('a').status.commit)
    assert.equal(await replica('a').readIndex(), replica('a').status.commit)
    makeRoom()
    await world.runFor(3000)
    await write('again')
    assert.deepEqual(nodes.member('a').list.writes, [...before, 'again'])
    assert.deepEqual(halts, [])
    const logged = world.lines.slice(linesBefore).flatMap((line) => /\[(info|error)\] raft: .*/.exec(line)?.[0] ?? [])
    assert.equal(logged.length, 2, logged.join('\n'))
    matchSnapshot(logged)
  })

  it('of the leader makes another server lead, and no write is refused', async () => {
    const { nodes, halts, writeUntilRefused } = await filled(['a', 'b', 'c'], ['a'])
    assert.equal(await writeUntilRefused(), undefined)
    assert.notEqual(nodes.leader()?.name, 'a')
    assert.deepEqual(halts, [])
  })

  it('of a follower stops only its saves: it applies committed entries, and catches up by itself', async () => {
    const { world, nodes, replica, halts, makeRoom, writeUntilRefused, level } = await filled(['a', 'b', 'c'], ['b'])
    assert.equal(await writeUntilRefused(), undefined)
    await level()
    assert.equal(replica('b').status.leader, 'a')
    makeRoom()
    await world.runFor(3000)
    nodes.down('c', false)
    await writeUntilRefused()
    await until(world, () => nodes.member('b').list.writes.length > 400)
    assert.deepEqual(halts, [])
  })

  it('answers writes that found no room with an unknown outcome', async () => {
    const { world, replica, halts, makeRoom, write } = await filled(['a'], ['a'])
    const reasons: Error[] = []
    for (let at = 0; at < 40; at++) {
      replica('a')
        .propose(Buffer.from(`v${at} ${value}`))
        .catch((error) => reasons.push(error))
    }
    await until(world, () => reasons.length === 40, 40_000)
    assert.ok(reasons.every((error) => error instanceof LeadershipLost))
    makeRoom()
    await world.runFor(3000)
    await write('again')
    assert.deepEqual(halts, [])
  })

  it('of a follower that the leader needs leaves no client waiting for ever', async () => {
    const { world, replica } = await filled(['a', 'b'], ['b'])
    let answers = 0
    for (let at = 0; at < 40; at++) {
      replica('a')
        .propose(Buffer.from(`v${at} ${value}`))
        .catch(() => {})
        .finally(() => answers++)
    }
    await until(world, () => answers === 40, 40_000)
  })

  it('of a leader that the others need leaves it in office, so that reads go on', async () => {
    const { world, nodes, replica, writeUntilRefused } = await filled(['a', 'b'], ['a'])
    for (let at = 0; at < 40; at++) {
      replica('a')
        .propose(Buffer.from(`v${at} ${value}`))
        .catch(() => {})
    }
    await world.runFor(10_000)
    assert.equal(nodes.leader()?.name, 'a')
    assert.equal(replica('a').leaseIndex(), replica('a').status.commit)
    assertMentions((await writeUntilRefused())?.error, '10.0.0.1:8300')
  })

  it('of all servers at the same entry: they refuse writes, can elect a leader, and go on when one has room', async () => {
    const { world, nodes, write, halts, writeUntilRefused } = await filled(['a', 'b', 'c'], ['a', 'b', 'c'])
    assert.notEqual(await writeUntilRefused(), undefined)
    const leader = nodes.leader()!.name
    nodes.down(leader, true)
    await until(world, () => nodes.leader() !== undefined && nodes.leader()?.name !== leader)
    nodes.start(leader)
    await world.runFor(5000)
    world.nodes.get(leader)!.disk.room = Number.POSITIVE_INFINITY
    await until(world, () => nodes.leader()?.name === leader, 300_000)
    await write('again', leader)
    assert.deepEqual(halts, [])
  })

  it('and a power failure while a write waits for room lose no acknowledged write', async () => {
    for (let seed = 1; seed <= 30; seed++) {
      const { world, nodes, halts, write, makeRoom } = await filled(['a'], ['a'], seed * 97)
      let acknowledged = 5
      for (let at = 0; at < 40; at++) {
        nodes
          .member('a')
          .replica?.propose(Buffer.from(`v${at} ${value}`))
          .then(
            () => acknowledged++,
            () => {},
          )
        await world.runFor(5)
      }
      nodes.down('a', false)
      makeRoom()
      nodes.start('a')
      await until(world, () => nodes.leader() !== undefined)
      await write('again')
      assert.ok(nodes.member('a').list.writes.length > acknowledged)
      assert.deepEqual(halts, [])
    }
  })
})
