import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { startingOutput } from '../../api/container-meta.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { reportedProblems } from './reported-problems.ts'

const failing = { id: 'up', status: 'critical' as const, output: 'row 7 of customers' }

function read(reader: PageReader, withOutput = false) {
  return reportedProblems(reader.api, completed(clusterStateSteps(reader.api, !withOutput)), reader.node.options)
}

describe('problems for messages', () => {
  it('are those of the page, in plain text, without what checks say unless that is wanted', () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'a&b', checks: [failing] }] })
    const [problem] = read(reader).cluster
    assert.deepEqual([problem?.id, problem?.status], ['dead/services/a%26b', 'critical'])
    assertMentions(problem?.title, 'a&b')
    assert.doesNotMatch(problem?.detail ?? '', /customers/)
    matchSnapshot(problem)
    assertMentions(read(reader, true).cluster[0]?.detail, failing.output)
  })

  it('do not include a container that waits for its first health check, for ten minutes', async () => {
    const reader = new PageReader()
    const starting = { id: 'Docker', status: 'critical', output: startingOutput }
    reader.register({ name: 'host1', services: [{ name: 'db', checks: [failing, starting] }] })
    assert.deepEqual(read(reader).cluster, [])
    const { problemIds, text } = await reader.open('')
    assert.deepEqual(problemIds, [])
    assert.match(text, /! ?db ?starting /)
    Object.assign(reader.node.options.clock, { wall: () => 10 * 60_000 })
    assert.equal(read(reader).cluster[0]?.id, 'dead/services/db')
  })

  it('are each by itself where the page folds many into one', () => {
    const reader = new PageReader()
    const names = ['a', 'b', 'c', 'd', 'e', 'f']
    reader.register({ name: 'host1', services: names.map((name) => ({ name, checks: [{ ...failing, id: name }] })) })
    assert.deepEqual(
      read(reader).cluster.map(({ id }) => id),
      names.map((name) => `dead/services/${name}`),
    )
  })

  it('may hide behind a lost host, and are over when all instances answer', () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'alive' })
    reader.register({ name: 'host3', services: [{ name: 'redis', checks: [failing] }] })
    assert.deepEqual(
      read(reader).cluster.map(({ id }) => id),
      ['dead/services/redis'],
    )
    reader.register({ name: 'host3', serfHealth: 'critical' })
    const lost = read(reader)
    assert.deepEqual(
      lost.cluster.map(({ id }) => id),
      ['silent/hosts/host3'],
    )
    assert.ok(lost.isCovered('dead/services/redis'))
    assert.ok(!lost.isCovered('dead/services/web'))
    assert.deepEqual(lost.speakers, ['golden', 'host2'])
    reader.register({ name: 'host3', services: [{ name: 'redis', checks: [{ ...failing, status: 'passing' }] }] })
    assert.ok(!read(reader).isCovered('dead/services/redis'))
  })

  it('are told by their own host while it cannot write its notices, and hide behind it when it is lost', () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'alive' })
    for (const name of ['golden', 'host3']) reader.register({ name })
    const notices = [
      { kind: 'missing-token', subject: '', service: '', reason: '', since: 0, facts: { kinds: 'agent' } },
    ]
    const ids = () => [read(reader).own, read(reader).cluster].map((each) => each.map(({ id }) => id))
    reader.api.notices.report('agent', notices)
    assert.deepEqual(ids(), [['tokenless/hosts/golden'], []])
    reader.node.apply({ type: 'notices.set', node: 'golden', source: 'agent', notices })
    assert.deepEqual(ids(), [[], ['tokenless/hosts/golden']])

    const hidden = ['unwritten/hosts/host3/service web', 'crashing/hosts/host3:web-1', 'crashed/services/web']
    assert.deepEqual(hidden.filter(read(reader).isCovered), [])
    reader.register({ name: 'host3', serfHealth: 'critical' })
    assert.deepEqual(hidden.filter(read(reader).isCovered), hidden)
  })

  it('are unknown without a leader, which is told by itself', () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    for (const name of ['golden', 'host2', 'host3']) reader.register({ name })
    const { own, cluster, isCovered } = read(reader)
    assert.deepEqual(
      own.map(({ id }) => id),
      ['leader'],
    )
    assertMentions(own[0]?.detail, 'host2', 'host3')
    matchSnapshot(own[0]?.detail)
    assert.ok(!cluster.some(({ id }) => id === 'leader'))
    assert.ok(isCovered('dead/services/web'))
  })
})
