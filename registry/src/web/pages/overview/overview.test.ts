import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'

const services = (number: number) =>
  Array.from({ length: number }, (_, at) => ({ name: `service-${at}`, port: 8000 + at }))

describe('page Overview', () => {
  it('has the first steps with their commands while there is no service', async () => {
    const { text, lines } = await new PageReader().open('')
    matchSnapshot(lines)
    assert.match(text, /docker run -d --name registrator .* docker run -d -p 8080:80/)
  })

  it('shows on each host what runs there, and what happened last', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web', port: 8080 }] })
    const { lines } = await reader.open('')
    matchSnapshot(lines)
  })

  it('says once that there is no leader, as other pages do', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    for (const address of ['', 'cluster', 'keys']) {
      const body = String((await reader.render(address)).body)
      const inFrame = body.match(/class="notice warn" role="status"/g)?.length ?? 0
      assert.equal(inFrame, address === 'keys' ? 1 : 0, address)
      matchSnapshot((await reader.open(address)).lead)
    }
  })

  it('counts what answers where there is no room for it, and shows what does not', async () => {
    const reader = new PageReader()
    const failing = { name: 'z', checks: [{ id: 'z', status: 'critical' }] }
    reader.register({ name: 'host1', services: [...services(20), failing] })
    const { lines } = await reader.open('')
    matchSnapshot(lines)
  })

  it('has a line for each of many hosts', async () => {
    const reader = new PageReader()
    for (let number = 1; number <= 20; number++) reader.register({ name: `host${number}`, services: services(2) })
    const text = await reader.read('')
    assert.match(text, /✓ ?host1 ?2\D+✓ ?host2 ?2\D/)
  })
})
