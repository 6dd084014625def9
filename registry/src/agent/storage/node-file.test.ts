import assert from 'node:assert/strict'
import { mentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { mapDisk } from '../../../test/agent/map-disk.ts'
import { Corrupt } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import { expectMatchingLog, openNodeFile } from './node-file.ts'

function world(files = new Map<string, string>()) {
  const disk = mapDisk(files)
  return { files, io: { disk, random: new Random(1), log: () => {} } as unknown as Io }
}
const none = { hasState: false, configuration: { cluster: '', servers: [] } }
const some = { hasState: true, configuration: { cluster: 'c', servers: [{ id: 'i', address: 'a:1', voter: true }] } }

describe('the node file', () => {
  it('keeps the id, the members and the cluster', async () => {
    const { io } = world()
    const first = await openNodeFile(io, undefined)
    assert.equal(first.isNew, true)
    assert.equal((await openNodeFile(io, undefined)).isNew, true, 'nothing is kept before it may be')
    await first.saveId()
    await Promise.all([first.saveMembers(['10.0.0.2:8301']), first.saveCluster('c', 3)])
    await first.flush()
    const second = await openNodeFile(io, undefined)
    assert.deepEqual(
      [second.id, second.members, second.cluster, second.isNew],
      [first.id, ['10.0.0.2:8301'], 'c', false],
    )
  })

  it('drops the members at the first start after a leave, unless the agent rejoins', async () => {
    const { io } = world()
    const first = await openNodeFile(io, undefined)
    await first.saveId()
    await first.saveMembers(['10.0.0.2:8301'])
    await first.saveWan([{ datacenter: 'dc2', address: '10.2.0.2:8302' }])
    await first.saveLeft()
    const rejoining = await openNodeFile(io, undefined, true)
    assert.deepEqual([rejoining.members, rejoining.wan.length], [['10.0.0.2:8301'], 1])
    const alone = await openNodeFile(io, undefined)
    assert.deepEqual([alone.members, alone.wan], [[], []])
    await alone.saveId()
    assert.deepEqual((await openNodeFile(io, undefined, true)).members, [], 'for good')
    // Back in company, and killed: that is no leave.
    await rejoining.saveId()
    assert.deepEqual((await openNodeFile(io, undefined)).members, ['10.0.0.2:8301'])
  })

  it('keeps servers of other datacenters, and skips invalid ones', async () => {
    const { io, files } = world()
    const first = await openNodeFile(io, undefined)
    await first.saveId()
    const wan = [{ datacenter: 'dc2', address: '10.2.0.1:8302' }]
    await first.saveWan(wan)
    assert.deepEqual((await openNodeFile(io, undefined)).wan, wan)
    for (const broken of ['x', {}, null, [null, 7, { datacenter: 'dc2' }, { datacenter: 1, address: 'a' }]]) {
      files.set('node.json', JSON.stringify({ format: 1, id: first.id, wan: broken }))
      assert.deepEqual((await openNodeFile(io, undefined)).wan, [])
    }
  })

  it('names the build that used it last to an older one, and has no build at first', async () => {
    const { io, files } = world()
    const first = await openNodeFile(io, undefined)
    await first.saveCluster('c', 3)
    assert.deepEqual(Object.keys(JSON.parse(files.get('node.json')!).document), [
      ...['format', 'id', 'members', 'wan', 'left', 'cluster', 'voters', 'former'],
    ])
    await first.saveCluster('c', 3, '0.3.0')
    const second = await openNodeFile(io, undefined)
    await second.saveCluster('c', 2)
    assert.equal((await openNodeFile(io, undefined)).build, '0.3.0')
    files.set('node.json', JSON.stringify({ format: 2, id: first.id, build: '0.4.0' }))
    await assert.rejects(openNodeFile(io, undefined), (error) => mentions(error, '0.4.0') && matchSnapshot(error))
  })

  it('a damaged file does not make a new node', async () => {
    for (const text of ['null', '[]', '{"id":"x"}', '{']) {
      await assert.rejects(openNodeFile(world(new Map([['node.json', text]])).io, undefined), Corrupt, text)
    }
  })

  it('remembers the id of a server that lost its log until it has one again', async () => {
    const { io } = world()
    const first = await openNodeFile(io, undefined)
    await first.saveId()
    await first.saveCluster('c', 3)
    const { id } = first
    await first.replaceId()
    assert.notEqual(first.id, id)
    const second = await openNodeFile(io, undefined)
    assert.deepEqual([second.id, second.damagedId, second.cluster, second.voters], [first.id, id, 'c', 3])
    await second.saveCluster('c', 2)
    const third = await openNodeFile(io, undefined)
    assert.deepEqual([third.id, third.damagedId, third.cluster, third.voters], [first.id, '', 'c', 2])
  })

  it('a file of a newer version is refused with both versions', async () => {
    const { io } = world(new Map([['node.json', '{"format":2,"id":"x"}']]))
    await assert.rejects(openNodeFile(io, undefined), {
      name: 'TooNew',
      message: /node\.json/,
      found: 2,
      understood: 1,
    })
  })

  const kept = { id: 'i', previousId: 'i', isIdGiven: false, isNew: false, cluster: '', damagedId: '' } as const

  it('an id without its log, or a log without its id, is refused', () => {
    expectMatchingLog({ ...kept, previousId: '', isNew: true }, none)
    expectMatchingLog(kept, none)
    expectMatchingLog({ ...kept, cluster: 'c' }, some)
    expectMatchingLog({ ...kept, cluster: 'c', damagedId: 'x' }, none)
    assert.throws(() => expectMatchingLog({ ...kept, cluster: 'c' }, none), matchSnapshot)
    assert.throws(() => expectMatchingLog({ ...kept, previousId: '', isNew: true }, some), matchSnapshot)
  })

  it('a log is accepted only with the id that it was written under', () => {
    const given = { ...kept, isIdGiven: true, cluster: 'c' }
    expectMatchingLog(given, some)
    expectMatchingLog({ ...given, previousId: '' }, some)
    // Nothing was promised under the former id.
    expectMatchingLog({ ...given, cluster: '', previousId: 'x' }, none)
    assert.throws(() => expectMatchingLog({ ...given, previousId: 'x' }, some), matchSnapshot)
    assert.throws(() => expectMatchingLog({ ...given, id: 'y', previousId: '' }, some), matchSnapshot)
    // Without a previous id the server is let in: it conflicts with no other.
    expectMatchingLog({ ...given, previousId: '' }, { hasState: true, configuration: { cluster: '', servers: [] } })
  })
})
