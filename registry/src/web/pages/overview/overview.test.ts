import assert from 'node:assert/strict'
import { PageReader } from '../../../../test/web/page-reader.ts'

const services = (number: number) =>
  Array.from({ length: number }, (_, at) => ({ name: `service-${at}`, port: 8000 + at }))

describe('page Overview', () => {
  it('has the first steps with their commands while there is no service', async () => {
    const text = await new PageReader().read('')
    assert.match(text, /^Ready for the first service One host runs, and nothing is registered yet\. First steps/)
    assert.match(text, /docker run -d --name registrator .* docker run -d -p 8080:80/)
  })

  it('shows on each host what runs there, and what happened last', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web', port: 8080 }] })
    const text = await reader.read('')
    assert.match(text, /^Everything runs 1 service, 1 instance, 2 hosts\. 1 instance is not checked\./)
    assert.match(
      text,
      /Where everything runs .* host1 10\.0\.0\.9 ○ ?web ?8080 What happened Thursday 1 January 1970, UTC .*web on host1 began/,
    )
  })

  it('says once that there is no leader, as other pages do', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.surface, { leader: () => '' })
    for (const address of ['', 'cluster', 'keys']) {
      const body = String((await reader.render(address)).body)
      assert.equal(body.match(/no leader|No server leads/g)?.length, 1, address)
    }
  })

  it('counts what answers where there is no room for it, and shows what does not', async () => {
    const reader = new PageReader()
    const failing = { name: 'z', checks: [{ id: 'z', status: 'critical' }] }
    reader.register({ name: 'host1', services: [...services(20), failing] })
    const text = await reader.read('')
    assert.match(text, /✕ ?z ?critical 13 more services in DNS/)
  })

  it('has a line for each of many hosts', async () => {
    const reader = new PageReader()
    for (let number = 1; number <= 20; number++) reader.register({ name: `host${number}`, services: services(2) })
    const text = await reader.read('')
    assert.match(text, /✓ ?host1 ?2 instances ✓ ?host2 ?2 instances/)
  })
})
