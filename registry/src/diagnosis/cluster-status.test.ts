import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { PageReader } from '../../test/web/page-reader.ts'
import type { ClusterStatusShape } from '../api/shapes.ts'
import type { Member } from '../model.ts'
import { clusterStatusSteps } from './cluster-status.ts'

const critical = [{ id: 'up', status: 'critical', output: 'refused' }]

function statusOf({ api, node }: PageReader): ClusterStatusShape {
  return [...clusterStatusSteps(api, node.options)].at(-1) as ClusterStatusShape
}

describe('the status of a cluster', () => {
  it('begins as the overview does', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web', checks: critical }] })
    const { Headline, Summary, Problems } = statusOf(reader)
    const page = await reader.read('')
    assert.equal(Problems.length, 1)
    assert.ok(page.startsWith(`${Headline} ${Summary} ✕ ${Problems[0]?.Title}`), page)
  })

  it('counts the instances of each service by their health, those of silent hosts as critical', () => {
    const reader = new PageReader()
    const warning = [{ id: 'disk', status: 'warning' }]
    reader.register({ name: 'host1', services: [{ name: 'web' }, { name: 'api', checks: critical }] })
    reader.register({ name: 'host2', services: [{ name: 'web', checks: warning }, { name: 'api' }] })
    reader.register({ name: 'host10', serfHealth: 'critical', services: [{ name: 'web' }] })
    assert.deepEqual(statusOf(reader).Services, [
      {
        ...{ Name: 'api', Status: 'warning', Instances: 2, Passing: 1, Warning: 0, Critical: 1, Answering: 1 },
        Unchecked: 1,
        Hosts: ['host1', 'host2'],
      },
      {
        ...{ Name: 'web', Status: 'warning', Instances: 3, Passing: 1, Warning: 1, Critical: 1, Answering: 2 },
        Unchecked: 1,
        Hosts: ['host1', 'host2', 'host10'],
      },
    ])
  })

  it('has one service for names that differ in case alone, as DNS does', () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'Web', checks: critical }] })
    reader.register({ name: 'host2', services: [{ name: 'web' }] })
    const { Services, Problems } = statusOf(reader)
    assert.deepEqual(
      Services.map(({ Name, Instances, Answering, Hosts }) => [Name, Instances, Answering, Hosts]),
      [['Web', 2, 1, ['host1', 'host2']]],
    )
    assert.deepEqual(
      Problems.map(({ Service, Node }) => [Service, Node]),
      [['Web', 'host1']],
    )
    matchSnapshot(Problems[0]?.Title)
  })

  it('names the servers that are away, also without a leader', () => {
    const reader = new PageReader()
    reader.setServers({ host1: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    const { Leader, Servers, Problems } = statusOf(reader)
    assert.equal(Leader, null)
    assert.deepEqual(Servers, { Voters: 3, Answering: 1, Spare: -1, Away: ['host2', 'host3'] })
    assert.equal(Problems[0]?.Next.Command, 'registry members -health')
  })

  it('does not miss its own host, whatever the catalog says of it', () => {
    const reader = new PageReader()
    reader.register({ name: 'golden', serfHealth: 'critical' })
    const reported = () => statusOf(reader).Problems.map(({ Next }) => Next.Command)
    assert.deepEqual(reported(), ['registry events -node=golden'])
    matchSnapshot(statusOf(reader).Problems[0]?.Title)
    Object.assign(reader.api, { leader: () => '' })
    assert.deepEqual(reported(), ['registry members -health'])
  })

  it('does not miss a server that came back under another name', () => {
    const reader = new PageReader()
    reader.setServers({ host1: 'alive', host2: 'alive', renamed: 'alive' })
    const members = reader.api.members('lan')
    const former = { ...(members[2] as Member), name: 'host3', status: 'failed' as const }
    Object.assign(reader.api, { members: () => [...members, former] })
    const { Servers, Problems } = statusOf(reader)
    assert.deepEqual(Servers, { Voters: 3, Answering: 3, Spare: 1, Away: [] })
    assert.deepEqual(Problems, [])
  })

  it('has a command for what the link of a problem leads to', () => {
    const reader = new PageReader()
    const maintenance = [{ id: '_node_maintenance', status: 'critical' }]
    reader.register({ name: 'host1', checks: maintenance })
    reader.register({ name: 'host2', serfHealth: 'critical' })
    const names = ["it's", 'register', '..']
    reader.register({
      name: 'host3',
      services: names.map((name) => ({ name, checks: [{ id: name, status: 'critical' }] })),
    })
    const next = new Map(statusOf(reader).Problems.map(({ Service, Node, Next }) => [Service || Node, Next]))
    const commandOf = (subject: string) => [next.get(subject)?.Command, next.get(subject)?.Node]
    assert.deepEqual(commandOf('host1'), ['registry maint -disable', 'host1'])
    assert.deepEqual(commandOf('host2'), ['ping 10.0.0.9', ''])
    assert.deepEqual(commandOf("it's"), [`registry services 'it'\\''s'`, ''])
    assert.deepEqual(commandOf('register'), ['registry services -- register', ''])
    assert.deepEqual(commandOf('..'), ['registry services ..', ''])
  })

  it('gives each problem its topic, its place and its beginning', () => {
    const reader = new PageReader()
    reader.node.options.clock.wall = () => 60_000
    const failing = { id: 'docker', status: 'critical', output: 'connection refused' }
    reader.register({ name: 'host1', services: [{ name: 'redis', checks: [failing] }] })
    reader.register({ name: 'host2', services: [{ name: 'web', checks: [failing] }] })
    reader.register({ name: 'host3', services: [{ name: 'web', checks: [failing] }] })
    reader.register({ name: 'host4' })
    reader.register({ name: 'host4', serfHealth: 'critical' })
    assert.deepEqual(
      statusOf(reader).Problems.map(({ Topic, Node, Service, Since }) => [Topic, Node, Service, Since]),
      [
        ['members', 'host4', '', '1970-01-01T00:01:00Z'],
        ['services', 'host1', 'redis', '1970-01-01T00:01:00Z'],
        ['services', '', 'web', '1970-01-01T00:01:00Z'],
      ],
    )
  })
})
