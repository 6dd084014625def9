/** The sentences in which events are told. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { drainingOutput, startedCause, startingOutput } from '../../api/container-meta.ts'
import { outageCause } from '../../api/event-causes.ts'
import type { ClusterEvent } from '../../model.ts'
import { eventList } from './event-list.ts'

const at = Date.UTC(2026, 10, 22, 14, 2, 11)
const none = {
  ...{ node: '', service: '', instance: '', check: '', checkName: '', key: '', status: '', cause: '' },
  ...{ by: '', acl: '', aclName: '' },
}

const event = (kind: string, more: Partial<ClusterEvent> = {}): ClusterEvent =>
  ({ ...none, id: 1, index: 9, at, since: at, count: 1, kind, ...more }) as ClusterEvent

/** The visible text of one event, without its time and mark. */
function reported(one: ClusterEvent, about?: 'service' | 'host'): string {
  const text = `${eventList([one], { limit: 1, ...(about && { about }) })}`.replace(/^.*?<\/time><span.*?<\/span>/, '')
  return text.replaceAll(/<[^>]*>/g, '').replaceAll('&quot;', '"')
}

const web = { service: 'web', instance: 'web', node: 'host2' }
const check = { ...web, check: 'c1', checkName: 'docker' }
const ways = { node: 'host2', service: 'rollcall-network', instance: 'rollcall-network-10.210.2.0', checkName: 'Ways' }
const reached = 'host1 (10.210.1.0/24) at 10.0.77.22:51820 since 2026-12-23T03:46:52Z, 0.0 MB received, 0.0 MB sent'

const noReason = 'Maintenance mode is enabled for this node, but no reason was provided. This is a default message.'

describe('event list', () => {
  it('tells each kind as a sentence with its cause', () => {
    const events = [
      event('service-registered', { ...web, cause: 'container web.1' }),
      event('service-deregistered', { ...web, cause: 'it exited' }),
      event('check-changed', { ...check, status: 'critical', cause: 'connection refused' }),
      event('check-changed', { ...check, status: 'passing' }),
      event('check-changed', { ...check, status: 'warning' }),
      event('check-changed', { ...check, status: 'odd' }),
      event('check-changed', { node: 'host2', check: 'disk', status: 'critical' }),
      event('draining', { ...check, cause: drainingOutput }),
      event('maintenance', { node: 'host2', cause: 'new disk' }),
      event('maintenance', { node: 'host2', cause: noReason }),
      event('check-changed', { ...check, status: 'critical', cause: startingOutput }),
      event('check-changed', { ...check, status: 'passing', cause: startedCause }),
      event('maintenance-ended', { ...web, cause: 'PUT /v1/agent/service/maintenance/host2%3Aweb from 127.0.0.1' }),
      event('service-changed', { ...web, cause: 'PUT /v1/txn; new port 1' }),
      event('check-changed', { ...ways, status: 'passing', cause: `${reached} ${reached.slice(0, 60)}…` }),
      event('check-changed', { ...ways, status: 'warning', cause: `${reached} host3 (10.210.3.0/24) is silent` }),
      event('maintenance-ended', web),
      event('member-joined', { node: 'host3' }),
      event('member-failed', { node: 'host3', cause: 'no answer to 5 probes' }),
      event('member-returned', { node: 'host3' }),
      event('member-left', { node: 'host3' }),
      event('leader-elected', { node: 'host1', cause: 'elected in term 4' }),
      event('server-added', { node: 'host3' }),
      event('server-removed', { node: 'host3' }),
      event('lock-lost', { node: 'host1', key: 'jobs/a' }),
      event('lock-lost', { node: 'host1', count: 3, cause: '3 more keys' }),
      event('policy-changed', { acl: 'id', aclName: 'ops', by: 'accessor' }),
      event('token-created', { acl: 'new', cause: 'policies ops', by: 'old' }),
      event('role-deleted', { acl: 'id', aclName: 'ci' }),
      event('token-expired', { acl: 'id', aclName: 'for a day' }),
      event('token-expired', { count: 3 }),
      event('events-skipped', { count: 1500 }),
      event('disk-full', { node: 'host1', cause: 'no room' }),
      event('server-outage', { cause: outageCause(1000) }),
      event('server-outage', { cause: outageCause(1000), count: 3 }),
    ]
    for (const one of events) matchSnapshot(`${one.kind}: ${reported(one)}`)
  })

  it('names the container, or else the instance, unless its service or the cause does', () => {
    const of = (instance: string, cause = '') => reported(event('service-registered', { ...web, instance, cause }))
    matchSnapshot(of('host2:web.1:8080', 'new port 1'))
    matchSnapshot(of('host2:web.1:53:udp'))
    matchSnapshot(of('host2:web.1:8080', 'container web.1'))
    matchSnapshot(of('web-b'))
  })

  it('leaves out the name of the service or host that the page is about', () => {
    const began = event('service-registered', web)
    matchSnapshot(reported(began, 'service'))
    matchSnapshot(reported(event('check-changed', { ...check, status: 'critical' }), 'service'))
    matchSnapshot(reported(began, 'host'))
    matchSnapshot(reported(event('member-failed', { node: 'host3' }), 'host'))
  })

  it('says how often something happened and since when, and the last failure also when all is well', () => {
    const turned = { ...check, count: 12, since: at - 60_000, cause: 'connection refused' }
    matchSnapshot(reported(event('check-changed', { ...turned, status: 'critical' })))
    matchSnapshot(reported(event('check-changed', { ...turned, status: 'passing' })))
  })

  it('has at most as many rows as asked for, and reads no further', () => {
    const read: number[] = []
    const endless = function* () {
      for (let id = 100; ; id--) {
        read.push(id)
        yield event('member-joined', { id, node: 'host1' })
      }
    }
    assert.equal(`${eventList(endless(), { limit: 2 })}`.match(/<li /g)?.length, 2)
    assert.deepEqual(read, [100, 99, 98])
  })

  it('keeps what users wrote as text', () => {
    const evil = '<img src=x onerror="alert(1)">'
    const text = `${eventList([event('check-changed', { service: evil, node: evil, checkName: evil, status: evil, cause: evil })], { limit: 1 })}`
    assert.ok(!text.includes('<img'), text)
    const { href } = new URL(/href="([^"]*)"/.exec(text)?.[1] ?? '', 'http://agent/ui/')
    assert.ok(href.startsWith('http://agent/ui/services/'), href)
  })
})
