/** The events that the leader adds to the log, and the causes that it gives for changes of members. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { member, situation } from '../../../test/agent/leader-situation.ts'
import { EventLog, service } from '../../../test/store/samples.ts'
import { minimumFormat } from '../../format-versions.ts'
import { catalogDuties } from './catalog-duties.ts'
import { LeaderEvents } from './leader-events.ts'

const server = (name: string) => ({ id: `id-${name}`, address: `${name}:8300`, voter: true })

describe('the leader tells', () => {
  const members = [member('host1'), member('host2'), member('host3')]
  const leadership = {
    term: 4,
    self: 'id-host1',
    electedBy: ['id-host1', 'id-host3'],
    configuration: { servers: members.map(({ name }) => server(name)) },
    members,
    view: { level: minimumFormat },
  }

  it('each election once, with those who voted', async () => {
    const events = new LeaderEvents()
    const reported: unknown[] = []
    const write = async (command: object) => reported.push(command)
    await events.report(leadership, write)
    await events.report(leadership, write)
    assert.partialDeepStrictEqual(reported, [{ type: 'event.add', kind: 'leader-elected', node: 'host1' }])
    assert.equal(reported.length, 1)
    await events.report({ ...leadership, term: 6, electedBy: ['id-host1'] }, write)
    matchSnapshot(reported)
  })

  it('why the former leader does not lead any more', async () => {
    const causes: unknown[] = []
    for (const handedOver of [true, false]) {
      const now = { ...leadership, predecessor: { id: 'id-host2', handedOver } }
      await new LeaderEvents().report(now, async (command) => causes.push('cause' in command && command.cause))
    }
    assert.notEqual(causes[0], causes[1])
    matchSnapshot(causes)
  })

  it('which servers were added and removed since, and tries again what could not be written', async () => {
    const events = new LeaderEvents()
    await events.report(leadership, async () => {})
    const now = {
      ...leadership,
      configuration: { servers: ['host1', 'host2', 'host4'].map(server) },
      members: [member('host1'), member('host2'), member('host3', { status: 'left' }), member('host4')],
    }
    const reported: string[] = []
    await assert.rejects(events.report(now, () => Promise.reject(new Error('no majority'))))
    await events.report(now, async (command) =>
      reported.push(`${command.type === 'event.add' && `${command.kind} ${command.node}`}`),
    )
    assert.deepEqual(reported, ['server-removed host3', 'server-added host4'])
  })

  it('nothing while the cluster has no log of events, and then the election at last', async () => {
    const events = new LeaderEvents()
    await events.report({ ...leadership, view: { level: minimumFormat - 1 } }, () => assert.fail())
    const reported: unknown[] = []
    await events.report(leadership, async (command) => reported.push(command))
    assert.equal(reported.length, 1)
  })

  it('why a member came, failed, came back and left', () => {
    const log = new EventLog()
    const turn = (status: 'alive' | 'failed' | 'left') => {
      const now = situation([member('host1'), member('host2', { server: false, status })])
      for (const { command } of catalogDuties({ ...now, view: log.store, accuser: () => 'host1' })) log.report(command)
    }
    turn('alive')
    log.register({ ...log.store.node('host2').value!.node }, service('web'))
    for (const status of ['failed', 'alive', 'left'] as const) {
      turn(status)
      log.now += 600_000
    }
    const events = log.events.filter(({ node }) => node === 'host2')
    assert.deepEqual(
      events.map(({ kind }) => kind).filter((kind) => kind.startsWith('member')),
      ['member-left', 'member-returned', 'member-failed', 'member-joined'],
    )
    matchSnapshot(events.map(({ kind, cause }) => `${kind}: ${cause}`))
  })
})
