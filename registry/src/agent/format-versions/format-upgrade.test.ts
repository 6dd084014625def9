/** When the leader raises the level of the cluster. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { firstFormat, minimumFormat } from '../../format-versions.ts'
import type { Member } from '../../model.ts'
import { agentFormats, formatRefusal, levelTags } from './agent-formats.ts'
import { FormatUpgrade } from './format-upgrade.ts'

const day = 24 * 60 * 60 * 1000

const member = (name: string, level: number, status: Member['status'] = 'alive'): Member => ({
  name,
  address: { host: '10.0.0.1', port: 8301 },
  status,
  incarnation: 1,
  tags: { id: name, role: 'node', ...levelTags('0.2.0', level) },
})

const situation = (members: Member[], changes = {}) => ({
  now: 0,
  level: 9,
  agents: agentFormats(members, { servers: [] }),
  isNew: false,
  isHealthy: true,
  hasRemovedFollowers: false,
  ...changes,
})

describe('the level of a cluster', () => {
  const all = [member('a', 10), member('b', 10)]

  it('is at once the highest that all agents know when the cluster is new', () => {
    assert.equal(new FormatUpgrade().due(situation(all, { isNew: true })), 10)
    assert.equal(new FormatUpgrade().due(situation([...all, member('old', 9)], { isNew: true })), undefined)
    assert.equal(new FormatUpgrade().due(situation([member('a', 11), member('b', 10)], { isNew: true })), 10)
  })

  it('rises after a day in which all agents know the next one and are well', () => {
    const rise = new FormatUpgrade()
    assert.equal(rise.due(situation(all)), undefined)
    assert.equal(rise.due(situation(all, { now: day - 1 })), undefined)
    assert.equal(rise.due(situation(all, { now: day })), 10)
  })

  it('waits a whole day again after an agent of the old build, a failure, or a server that was not healthy', () => {
    const interruptions = [
      situation([...all, member('old', 9)], { now: 1000 }),
      situation([...all, member('c', 10, 'failed')], { now: 1000 }),
      situation(all, { now: 1000, isHealthy: false }),
    ]
    for (const interruption of interruptions) {
      const rise = new FormatUpgrade()
      rise.due(situation(all))
      assert.equal(rise.due(interruption), undefined)
      assert.equal(rise.due(situation(all, { now: 2000 })), undefined)
      assert.equal(rise.due(situation(all, { now: day + 1999 })), undefined)
      assert.equal(rise.due(situation(all, { now: day + 2000 })), 10)
    }
  })

  it('rises at once when an operator asks for it, but never past an agent that does not know it', () => {
    const rise = new FormatUpgrade()
    rise.request()
    assert.equal(rise.due(situation(all)), 10)
    for (const other of [member('old', 9), member('c', 10, 'failed'), member('old', 9, 'failed')]) {
      rise.request()
      assert.equal(rise.due(situation([...all, other])), undefined, `${other.name} ${other.status}`)
    }
    assert.equal(rise.due(situation(all)), undefined, 'a request that could not be met is over')
  })

  it('is not held back by an agent that left, or by the former name of one that is there', () => {
    const renamed = { ...member('former', 9, 'failed'), tags: { id: 'a' } }
    const rise = new FormatUpgrade()
    rise.request()
    assert.equal(rise.due(situation([...all, member('old', 9, 'left'), renamed])), 10)
  })

  it('is held back by a server that gossip does not know', () => {
    const servers = [{ id: 'gone', address: '10.0.0.9:8300', voter: true }]
    const rise = new FormatUpgrade()
    rise.request()
    assert.equal(rise.due(situation([], { agents: agentFormats(all, { servers }) })), undefined)
  })
})

describe('a cluster below the minimum level', () => {
  const server = (...args: Parameters<typeof member>): Member => {
    const { tags, ...rest } = member(...args)
    return { ...rest, tags: { ...tags, role: 'consul' } }
  }
  const due = (members: Member[], changes = {}) =>
    new FormatUpgrade().due(situation([server('a', 10), ...members], { level: firstFormat, ...changes }))

  it('rises to the minimum at once, and no further unless it is new', () => {
    assert.equal(due([], { isHealthy: false }), minimumFormat)
    assert.equal(due([], { hasRemovedFollowers: true }), minimumFormat)
    assert.equal(due([], { isNew: true }), 10)
  })

  it('does not wait for members that are away, or for agents that are no servers', () => {
    assert.equal(due([server('b', 4, 'failed'), server('c', 4, 'left'), member('d', 4)]), minimumFormat)
    const servers = [{ id: 'gone', address: '10.0.0.9:8300', voter: true }]
    assert.equal(due([], { agents: agentFormats([server('a', 9)], { servers }) }), minimumFormat)
  })

  it('waits for a running server that would halt', () => {
    assert.equal(due([server('b', minimumFormat - 1)]), undefined)
  })
})

describe('an agent that knows less than the level of the cluster', () => {
  it('is refused with both builds', () => {
    const refusal = formatRefusal('host4', {}, 2, '0.2.0')
    assertMentions(refusal, 'host4', 'unknown version', '0.2.0')
    matchSnapshot(refusal)
    assert.equal(formatRefusal('host4', {}, 1, '0.2.0'), undefined)
    assert.equal(formatRefusal('host4', levelTags('0.2.0', 2), 2, '0.2.0'), undefined)
    const longest = formatRefusal('a-host-with-quite-a-long-name-of-its-own', levelTags('10.10.10', 10), 11, '10.11.10')
    assert.ok((longest ?? '').length <= 160, `${longest?.length}: gossip cuts reasons off there`)
  })
})
