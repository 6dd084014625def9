/** The page of a service: how many instances answer, why not all, and what DNS says. */
import assert from 'node:assert/strict'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { drainingOutput } from '../../../container-marks.ts'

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
    const text = await reader.read('services/web')
    assert.match(
      text,
      /^Services \/ web web runs on 1 of 2 instances, not checked One is left out of DNS since 1970-.* UTC: the container on host2 is being stopped\./,
    )
    assert.match(text, /! stopping docker 10\.0\.0\.2:8080 host2 web\.2 tag v1/)
    assert.match(text, /○ runs, not checked 10\.0\.0\.1:8080 host1 web\.1 web:1\.4, tag v1/)
  })

  it('shows the answer of DNS now, and who is left out of it', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [web(1)] })
    reader.register({
      name: 'host2',
      services: [web(2, { checks: [{ id: 'up', status: 'critical', output: 'refused' }] })],
    })
    const text = await reader.read('services/web')
    assert.match(
      text,
      /\$ dig web\.service\.consul web\.service\.consul\. 0 IN A 10\.0\.0\.1 10\.0\.0\.2:8080 is left out: the check up on host2 is critical: refused/,
    )
    assert.match(text, /Ports are in SRV records: 8080 on every instance\./)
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
      / web\.service\.consul v1\.web\.service\.consul x\.y\.web\.service\.consul _web\._tcp\.service\.consul Instances/,
    )
    for (const name of ['my.app', '<b>"&\'']) {
      const other = await reader.read(`services/${encodeURIComponent(name)}`)
      assert.ok(
        other.startsWith(
          `Services / ${name} ${name} runs, not checked 1 instance on 1 host. DNS cannot ask for this name.`,
        ),
        other,
      )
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
    const text = await reader.read('services/postgers')
    assert.match(text, /No service is called postgers There is postgres\. Register it .* SERVICE_NAME=postgers/)
  })

  it('tells what became of a service whose last instance has gone', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web' }] })
    reader.node.apply({ type: 'catalog.deregister', node: 'host1', serviceId: 'web' })
    const text = await reader.read('services/web')
    assert.match(
      text,
      /web has no instance any more The last one ended at 1970-.* What happened .*Ended on host1 .*Began on host1/,
    )
  })

  it('tells that the last instance went with its host', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web' }] })
    reader.node.apply({ type: 'catalog.deregister', node: 'host1' })
    assert.match(
      await reader.read('services/web'),
      /web has no instance any more The last one went with host1 at 1970-/,
    )
  })

  it('says that DNS answers with an instance that has a warning', async () => {
    const reader = new PageReader()
    reader.register({
      name: 'host1',
      services: [{ name: 'pg', checks: [{ id: 'disk', status: 'warning', output: '91 %' }] }],
    })
    const text = await reader.read('services/pg')
    assert.match(
      text,
      /pg answers 1 instance on 1 host\. DNS answers with it, although the check disk on host1 has a warning: 91 %\./,
    )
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
    const since = () => reader.read('services/web').then((text) => /web\.1 tag v1 (\S+ \S+ UTC)/.exec(text)?.[1])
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
    Object.assign(reader.surface, { leader: () => '' })
    reader.register({ name: 'host1', services: [web(1)] })
    reader.register({ name: 'host2', services: [web(2)] })
    const text = await reader.read('services/web')
    assert.match(
      text,
      /web runs on 1 of 2 instances, not checked host1 has not been heard from\. Its instance stays in DNS until a leader takes note\./,
    )
    assert.match(text, /✕ host silent 10\.0\.0\.1:8080 host1/)
  })
})
