import assert from 'node:assert/strict'
import { mentioning } from '../../../test/mentions.ts'
import { abandonedCheckId, abandonedPrefix } from '../../src/api/abandoned-hosts.ts'
import { containerMarks } from '../../src/api/container-meta.ts'
import { replacedKey } from '../../src/api/replaced-containers.ts'
import { Cluster, until } from './cluster.ts'

describe('an abandoned host', () => {
  const cluster = new Cluster(1)
  before(() => cluster.begin())
  after(() => cluster.end())

  it('has a critical check and no services in the catalog until it is readmitted', async () => {
    const host = cluster.host(1)
    const key = `/v1/kv/${abandonedPrefix}${host.name}`
    const untilCatalogHas = (...expected: string[]) =>
      until(`the catalog has ${expected}`, async () => {
        const services = await host.json<object>('/v1/catalog/services')
        const checks = await host.json<{ CheckID: string }[]>('/v1/health/state/critical')
        return `${[...Object.keys(services).sort(), ...checks.map(({ CheckID }) => CheckID)]}` === `${expected}`
      })
    await host.http('PUT', '/v1/agent/service/register', '{"Name":"db"}')
    await untilCatalogHas('consul', 'db')
    await host.http('PUT', key, 'now')
    await untilCatalogHas('consul', abandonedCheckId)
    const registration = JSON.stringify({ Node: host.name, Address: host.address, Service: { Service: 'db' } })
    await assert.rejects(host.http('PUT', '/v1/catalog/register', registration), mentioning('docker rollcall readmit'))
    await host.http('DELETE', key)
    await untilCatalogHas('consul', 'db')
  })

  it('is not needed to keep the services of a replaced container out of the catalog', async () => {
    const host = cluster.host(1)
    const Meta = { [containerMarks.container]: '0123456789ab' }
    const key = `/v1/kv/${replacedKey('0123456789abcdef')}`
    const untilListed = (isListed: boolean) =>
      until(
        `old is listed: ${isListed}`,
        async () => 'old' in (await host.json<object>('/v1/catalog/services')) === isListed,
      )
    await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'old', Meta, Check: { TTL: '1h' } }))
    await untilListed(true)
    await host.http('PUT', key, host.name)
    await untilListed(false)
    const registration = JSON.stringify({ Node: host.name, Address: host.address, Service: { Service: 'old', Meta } })
    await assert.rejects(host.http('PUT', '/v1/catalog/register', registration), mentioning('replaced by a restore'))
    await host.http('PUT', '/v1/agent/service/register', '{"Name":"other"}')
    await until(
      'the agent registers other services',
      async () => 'other' in (await host.json<object>('/v1/catalog/services')),
    )
    await host.http('DELETE', key)
    await untilListed(true)
  })
})
