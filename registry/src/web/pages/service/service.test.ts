/** The page of a service: how many instances answer, why not all, and what DNS says. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { drainingOutput, startingOutput } from '../../../api/container-meta.ts'
import { outageCause } from '../../../api/event-causes.ts'

const stopping = [{ id: 'docker', status: 'critical', output: drainingOutput }]
const web = (number: number, more = {}) => ({
  name: 'web',
  id: `host${number}:web.${number}:8080`,
  port: 8080,
  address: `10.0.0.${number}`,
  tags: ['v1'],
  ...more,
})

describe('the page of a service', () => {
  it('says on how many instances it answers, and why not on all', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [web(1, { meta: { image: 'web:1.4' } })] })
    reader.register({ name: 'host2', services: [web(2, { checks: stopping })] })
    const { lines } = await reader.open('services/web')
    matchSnapshot(lines)
  })

  it('shows the answer of DNS now, and who is left out of it', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [web(1)] })
    reader.register({
      name: 'host2',
      services: [web(2, { checks: [{ id: 'up', status: 'critical', output: 'refused' }] })],
    })
    const { text, lines } = await reader.open('services/web')
    assert.match(text, /\$ dig web\.service\.consul web\.service\.consul\. 0 IN A 10\.0\.0\.1 /)
    matchSnapshot(lines)
  })

  it('tells equal reasons once, also where they name different addresses', async () => {
    const reader = new PageReader()
    const fail = (number: number, output: string) =>
      reader.register({
        name: `host${number}`,
        services: [web(number, { checks: [{ id: 'up', status: 'critical', output }] })],
      })
    fail(4, 'HTTP GET http://10.0.0.4:8080/: 503 Service Unavailable Output: ')
    for (const at of [1, 2, 3])
      fail(at, `Get "http://10.0.0.${at}:8080/": dial tcp 10.0.0.${at}:8080: connect: connection refused`)
    const { lines } = await reader.open('services/web')
    matchSnapshot(lines)
    const unfolded = String((await reader.render('services/web')).body).replaceAll(/<details.*?<\/details>/gs, '')
    assert.equal(unfolded.match(/connection refused/g)?.length, 2, 'at the top, and in the newest event')
  })

  it('leads from a container to its log and its registrator, on its host', async () => {
    const reader = new PageReader()
    const meta = { 'registrator-container': '0123456789abcdef' }
    const checks = [{ id: 'up', status: 'critical' }]
    for (const name of ['host1', 'host2']) reader.register({ name, services: [web(1, { meta, checks })] })
    const ids = ['own-id', "host3:$(it's):80", 'host3:--help:80']
    reader.register({ name: 'host3', services: [...ids.map((id) => web(3, { id, meta })), web(4)] })
    const text = await reader.read('services/web')
    assert.match(text, /host1[^.:]*host2: docker logs --tail 20 web\.1 registrator explain web\.1 /)
    const commands = (page: string) =>
      [...page.matchAll(/host3: docker logs --tail 20 (\S+) registrator explain \1 /g)].map(([, word]) => word).sort()
    for (const page of [text, await reader.read('hosts/host3')])
      assert.deepEqual(commands(page), ["'$(it'\\''s)'", '0123456789ab'])
  })

  it('leads to the log of a container that has crashed, and is no instance any more', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [web(1)] })
    const crash = {
      kind: 'container-crash',
      subject: 'web.0',
      service: 'web',
      reason: '',
      since: 0,
      facts: { exitCode: '1' },
    }
    reader.node.apply({ type: 'notices.set', node: 'host1', source: 'registrator', notices: [crash] })
    assert.doesNotMatch(await reader.read('services/web'), /web\.0/)
    reader.node.apply({ type: 'catalog.deregister', node: 'host1', serviceId: web(1).id })
    matchSnapshot((await reader.open('services/web')).lead)
  })

  it('has its history in words, and in a bar in which a short failure of a long time shows', async () => {
    const reader = new PageReader()
    const day = 86_400_000
    const turn = (at: number, host: number, status: string) => {
      Object.assign(reader.node.options.clock, { wall: () => at })
      reader.register({
        name: `host${host}`,
        services: [web(host, { checks: [{ id: 'up', status, output: status }] })],
      })
    }
    for (const host of [1, 2]) turn(0, host, 'passing')
    for (const [at, status] of ['critical', 'critical', 'passing', 'passing'].entries())
      turn(10 * day + at * 1000, 1 + (at % 2), status)
    turn(30 * day, 1, 'passing')
    matchSnapshot((await reader.open('services/web')).lines)
    const { body, outdatedAt = 0 } = await reader.render('services')
    const [, label, lines = ''] = /role="img" aria-label="([^"]*)">(.*?)<\/svg>/.exec(String(body)) ?? []
    matchSnapshot(label)
    assert.deepEqual(lines.match(/\w+" d="[^"]*/g), [
      'answered" d="M0 1H13',
      'failed" d="M13 1H14',
      'answered" d="M14 1H41',
    ])
    turn(outdatedAt - 1, 1, 'passing')
    assert.equal(String((await reader.render('services')).body), String(body))
    turn(outdatedAt, 1, 'passing')
    assert.notEqual(String((await reader.render('services')).body), String(body))
  })

  it('shows a short outage of the cluster in a long history, and an outage that still lasts', async () => {
    const reader = new PageReader()
    const day = 86_400_000
    const setTime = (at: number) => Object.assign(reader.node.options.clock, { wall: () => at })
    const conditions = async () => {
      const [, lines = ''] =
        /role="img" aria-label="[^"]*">(.*?)<\/svg>/.exec(String((await reader.render('services')).body)) ?? []
      return lines.match(/\w+(?=" d=)/g)
    }
    setTime(0)
    reader.register({ name: 'host1', services: [web(1)] })
    const cause = outageCause(10 * day - 77_000)
    setTime(10 * day)
    reader.node.apply({ type: 'event.add', kind: 'server-outage', node: '', cause, at: 10 * day })
    setTime(30 * day)
    assert.deepEqual(await conditions(), ['answered', 'unknown', 'answered'])
    Object.assign(reader.node, { hasLeader: false, lastContact: 11_000 })
    assert.deepEqual(await conditions(), ['answered', 'unknown', 'answered', 'unknown'])
  })

  it('asks for IPv6 where there is nothing else', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [web(1, { address: 'fd00::1' })] })
    const text = await reader.read('services/web')
    assert.match(text, /\$ dig web\.service\.consul AAAA web\.service\.consul\. 0 IN AAAA fd00::1/)
    assert.match(text, /\[fd00::1\]:8080/)
  })

  it('has the names that DNS can carry, and says what to do about others', async () => {
    const reader = new PageReader()
    const services = [web(1, { tags: ['v1', 'a b', 'x.y'] }), { name: 'my.app' }, { name: '<b>"&\'' }]
    reader.register({ name: 'host1', services })
    const text = await reader.read('services/web')
    assert.match(
      text,
      / web\.service\.consul v1\.web\.service\.consul x\.y\.web\.service\.consul _web\._tcp\.service\.consul /,
    )
    for (const name of ['my.app', '<b>"&\'']) {
      const { text: other, heading, lead } = await reader.open(`services/${encodeURIComponent(name)}`)
      assertMentions(heading, name)
      matchSnapshot(lead)
      assert.doesNotMatch(other, /\.service\.consul/)
    }
  })

  it('shows names and values of users as text, and quotes them for a shell', async () => {
    const reader = new PageReader()
    const name = `it's <img src=x onerror=alert(1)>`
    reader.register({ name: 'host1', services: [{ name, meta: { '<i>': '</dd><script>' } }] })
    const { body } = await reader.render(`services/${encodeURIComponent(name)}`)
    assert.doesNotMatch(String(body), /<img|<script|<i>/)
    const text = await reader.read(`services/${encodeURIComponent(name)}`)
    assert.match(
      text,
      /curl 'http:\/\/127\.0\.0\.1:8500\/v1\/health\/service\/it'\\''s%20%3Cimg%20src%3Dx%20onerror%3Dalert\(1\)%3E\?pretty'/,
    )
  })

  it('offers the nearest names and the commands for a service that does not exist', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'postgres' }, { name: 'redis' }] })
    const { status } = await reader.render('services/postgers')
    assert.equal(status, 404)
    const { lines } = await reader.open('services/postgers')
    matchSnapshot(lines)
  })

  it('tells what became of a service whose last instance has gone', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web' }] })
    reader.node.apply({ type: 'catalog.deregister', node: 'host1', serviceId: 'web' })
    const { lines } = await reader.open('services/web')
    matchSnapshot(lines)
  })

  it('tells that the last instance went with its host', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web' }] })
    reader.node.apply({ type: 'catalog.deregister', node: 'host1' })
    matchSnapshot((await reader.open('services/web')).lead)
  })

  it('says that DNS answers with an instance that has a warning', async () => {
    const reader = new PageReader()
    reader.register({
      name: 'host1',
      services: [{ name: 'pg', checks: [{ id: 'disk', status: 'warning', output: '91 %' }] }],
    })
    const { lead } = await reader.open('services/pg')
    matchSnapshot(lead)
  })

  it('has no cross for a container that waits for its first health check', async () => {
    const reader = new PageReader()
    const checks = [{ id: 'Docker', status: 'critical', output: startingOutput }]
    reader.register({ name: 'host1', services: [{ name: 'db', checks }] })
    const { text, heading } = await reader.open('services/db')
    assert.doesNotMatch(text, /✕/)
    matchSnapshot(heading)
  })

  it('leads to the dashboard that is configured', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'a b' }] })
    reader.services = { dashboard: 'https://grafana.test/d?service={{Service.Name}}&dc={{Datacenter}}' }
    const { body } = await reader.render('services/a%20b')
    assert.match(String(body), /href="https:\/\/grafana\.test\/d\?service=a%20b&amp;dc=dc1"/)
  })

  it('says since when an instance is as it is, whatever else its host does', async () => {
    const reader = new PageReader()
    Object.assign(reader.node.options.clock, { wall: () => reader.node.now })
    reader.register({ name: 'host1', services: [web(1)] })
    const since = () => reader.read('services/web').then((text) => /web\.1 \D*v1 (\S+ \S+ UTC)/.exec(text)?.[1])
    const began = await since()
    assert.notEqual(began, undefined)
    await reader.node.advance(60_000)
    for (const kind of ['leader-elected', 'server-added', 'server-removed', 'lock-lost'] as const)
      reader.node.apply({ type: 'event.add', kind, node: 'host1', cause: '' })
    assert.equal(await since(), began)
    reader.node.apply({ type: 'event.add', kind: 'member-returned', node: 'host1', cause: '' })
    assert.notEqual(await since(), began)
  })

  it('does not count instances on a host that gossip has lost, while no leader writes it into the catalog', async () => {
    const reader = new PageReader()
    reader.setServers({ host1: 'failed', host2: 'alive', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    reader.register({ name: 'host1', services: [web(1)] })
    reader.register({ name: 'host2', services: [web(2)] })
    const { lines } = await reader.open('services/web')
    matchSnapshot(lines)
  })
})
