/** The event log of three servers: hosts that are lost and come back, and a follower that misses no event. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterEventShape } from '../../src/api/shapes.ts'
import { Cluster, type Host, Process, until } from './cluster.ts'

describe('events of a cluster', () => {
  const cluster = new Cluster(3)
  let follower: Process | undefined
  before(() => cluster.begin())
  after(async () => {
    follower?.child.kill('SIGKILL')
    await cluster.end()
  })

  const events = (host: Host, query = '') => host.json<ClusterEventShape[]>(`/v1/rollcall/events?stale${query}`)
  /** The events that the follower has printed, without its messages about the agent. */
  const followed = (): ClusterEventShape[] =>
    (follower?.output ?? '').split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line)] : []))
  const notes = () => follower?.lines(/^[^{]/) ?? []
  const register = (host: Host, name: string, query = '') =>
    host.http('PUT', `/v1/agent/service/register${query}`, JSON.stringify({ Name: name }))

  it('tell of elections and hosts, and are the same everywhere', async () => {
    const leader = await cluster.settled()
    const kinds = async (host: Host) => (await events(host)).map(({ Kind, Node }) => `${Kind} ${Node}`).sort()
    const expected = [`leader-elected ${leader.name}`, ...cluster.hosts.map(({ name }) => `member-joined ${name}`)]
    for (const host of cluster.hosts) {
      await until('all events', async () => {
        const known = await kinds(host)
        return expected.every((each) => known.includes(each))
      })
    }
    const [election] = await events(leader, '&kind=leader-elected')
    assertMentions(election?.Cause, /\b\d+\b/, /host\d/)
  })

  it('reach a follower once each, also while its agent restarts and the leader is killed', async () => {
    const leader = await cluster.settled()
    const [asked, other] = cluster.hosts.filter((host) => host !== leader) as [Host, Host]
    follower = new Process(['events', '-f', '-format=json', '-limit=1', `-http-addr=${asked.address}:8500`])
    // The command prints only the last event from before its start.
    await until('the first event', () => followed().length > 0)
    await register(other, 'web', '?reason=container%20web%20started')
    await until('the first service', () => followed().some(({ ServiceName }) => ServiceName === 'web'))

    await asked.process?.signal('SIGKILL')
    await until('a note about the lost agent', () => notes().length === 1)
    await register(other, 'missed')
    asked.start('-server', `-join=${other.address}`)
    matchSnapshot(await until('a note about its return', () => notes()[1]))
    await until('what happened meanwhile', () => followed().some(({ ServiceName }) => ServiceName === 'missed'))

    await leader.process?.signal('SIGKILL')
    const next = await until('another leader', async () => {
      const now = await cluster.settled()
      return now === leader ? undefined : now
    })
    await until('the election', () =>
      followed().some(({ Kind, Node }) => Kind === 'leader-elected' && Node === next.name),
    )
    const failure = await until(
      'the failure',
      () => followed().find(({ Kind, Node }) => Kind === 'member-failed' && Node === leader.name),
      30_000,
    )
    assertMentions(failure.Cause, new RegExp(`${asked.name}|${other.name}`))

    const ids = followed().map(({ ID }) => ID)
    assert.deepEqual(
      ids,
      [...new Set(ids)].sort((a, b) => a - b),
    )
    const causes = followed().flatMap(({ ServiceName, Cause }) =>
      ServiceName === '' ? [] : [`${ServiceName}: ${Cause}`],
    )
    assert.equal(causes.length, 2)
    assert.equal(causes[0], 'web: container web started')
    assertMentions(causes[1], /^missed: /, 'PUT /v1/agent/service/register', '127.0.0.1')
    assert.equal((await follower.signal('SIGTERM')).code, 0)
  })
})
