/** A real Traefik orders from Pebble while the DNS records come late. */
import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import { until } from '../../test/until.ts'
import { createPlaceholder, isPlaceholder } from '../src/entry/certificates/placeholders.ts'
import { checkSite } from '../src/entry/site-checks.ts'
import { LoopbackEntry, loopback } from './loopback-entry.ts'

describe("a site's certificate", () => {
  const entry = new LoopbackEntry()
  const ruleOf = (...names: string[]) => names.map((name) => `Host(\`${name}\`)`).join(' || ')
  before(() => entry.start())
  after(() => entry.stop())

  async function hasPlaceholder(site: string): Promise<boolean> {
    const { certificate } = await entry.visit(site)
    return certificate?.checkHost(site) !== undefined && isPlaceholder(certificate)
  }

  const untilHeld = (site: string) =>
    until(
      `the order for ${site} has failed and is held back`,
      () => entry.failedOrders(site) > 0 && hasPlaceholder(site),
    )

  /** Lets about five minutes pass, in which the sidecar examines the name four times. */
  async function passFiveMinutes(site: string): Promise<void> {
    for (let round = 0; round < 4; round++) {
      const before = entry.lookups.get(site)
      entry.advance(70_000)
      await until(`${site} is examined`, async () => entry.lookups.get(site) !== before || entry.hasCertificate(site))
    }
  }

  async function addReplica(id: string, site: string): Promise<void> {
    await entry.run(id, ruleOf(site))
    await until(`${id} responds`, async () => (await entry.visit(site)).body === id)
  }

  it('comes from the first order if the name exists', async () => {
    await entry.addRecord('early.test')
    await entry.run('early-1', ruleOf('early.test'))
    await until('the site has a certificate', () => entry.hasCertificate('early.test'))
    assert.equal(entry.failedOrders('early.test'), 0)
    assert.deepEqual(entry.log, [])
  })

  it('is not ordered again while the name is missing, whatever replicas come and go', async () => {
    await entry.run('late-1', ruleOf('late.test'))
    await untilHeld('late.test')
    for (const id of ['late-2', 'late-3']) await addReplica(id, 'late.test')
    for (const id of ['late-1', 'late-2', 'late-3']) await entry.client.agent.deregisterService(id)
    await until('the route is gone', async () => (await entry.visit('late.test')).status !== 200)
    await passFiveMinutes('late.test')
    await addReplica('late-4', 'late.test')
    await passFiveMinutes('late.test')
    assert.equal(entry.failedOrders('late.test'), 1)
  })

  it('is missing for the site check, which knows that a retry will come', async () => {
    const proxy = { host: loopback, http: entry.ports.http, https: entry.ports.https }
    const [condition] = await checkSite({ url: 'https://late.test', service: 'late', setting: '' }, proxy, Date.now())
    assert.equal(condition?.reason, 'has no certificate')
    assert.deepEqual(condition?.facts, { retried: 'yes' })
  })

  it('arrives within five minutes of the name, while another site keeps working', async () => {
    const outcomes = new Set<string>()
    await entry.addRecord('late.test')
    await passFiveMinutes('late.test')
    await until('the site has a certificate', async () => {
      const outcome = entry
        .visit('early.test')
        .then(({ status, certificate }) => `${status} ${certificate?.subject}`, String)
      outcomes.add(await outcome)
      return entry.hasCertificate('late.test')
    })
    assert.equal(entry.failedOrders('late.test'), 1)
    assert.deepEqual([...outcomes], ['200 CN=early.test'])
  })

  it('waits for all names of its router', async () => {
    await entry.run('pair-1', ruleOf('pair.test', 'www.pair.test'))
    await untilHeld('pair.test')
    await entry.addRecord('pair.test')
    await passFiveMinutes('pair.test')
    assert.equal(await entry.hasCertificate('pair.test'), false)
    await entry.addRecord('www.pair.test')
    await passFiveMinutes('pair.test')
    await until('the site has a certificate', () => entry.hasCertificate('www.pair.test'))
    assert.equal(entry.failedOrders('pair.test'), 1)
  })

  it('is ordered again by a restart of the sidecar', async () => {
    await entry.run('restart-1', ruleOf('restart.test'))
    await untilHeld('restart.test')
    await entry.startProvider()
    await until('the second order fails', () => entry.failedOrders('restart.test') === 2)
    await untilHeld('restart.test')
  })

  it("has no placeholder while the user's labels set a default certificate", async () => {
    await entry.addRecord('default.test')
    const store = 'traefik.tls.stores.default.defaultgeneratedcert'
    const Tags = [
      'traefik.enable=true',
      `${store}.resolver=letsencrypt`,
      `${store}.domain.main=default.test`,
      'traefik.http.routers.default.rule=Path(`/default`)',
    ]
    await entry.client.agent.registerService({ Name: 'default', Address: loopback, Port: 1, Tags })
    await until("Traefik serves the user's default certificate", async () =>
      (await entry.visit('restart.test')).certificate?.checkHost('default.test'),
    )
    await entry.client.agent.deregisterService('default')
  })

  it('is never hidden by a placeholder with the same name', async () => {
    const names = ['early.test', 'late.test', 'pair.test', 'www.pair.test']
    const defaultCertificate = await createPlaceholder([...names, 'unknown.test'], Date.now())
    const configuration = JSON.stringify({ tls: { stores: { default: { defaultCertificate } } } })
    await entry.startProvider(createServer((_, response) => response.end(configuration)))
    await until('Traefik has the placeholder', () => hasPlaceholder('unknown.test'))
    for (const name of names) assert.ok(await entry.hasCertificate(name), name)
  })
})
