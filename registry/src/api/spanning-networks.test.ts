import assert from 'node:assert/strict'
import { metadataError } from '../http/json/registration.ts'
import { networkOverviews, networksMeta, readEndpoints, readNetworks, withEndpoints } from './spanning-networks.ts'

const part = { id: 'a'.repeat(12), localId: 'b'.repeat(12), name: 'blog_default', slice: '10.216.0.0/25' }
const announced = {
  ...{ mtu: 1420, nameservers: ['172.17.0.1'], ranges: [], projects: ['blog', 'wiki'] },
  ...{ parts: [part], routed: [`${part.id}@10.216.0.128/25`] },
  claims: [
    {
      network: part.id,
      container: 'c'.repeat(12),
      generation: 2,
      target: '10.216.0.2',
      addresses: ['10.216.0.2', '10.216.0.130'],
    },
  ],
  forwarded: ['cccccccccccc.2@10.216.0.2/2'],
}
const endpoint = (name: string, address = '10.216.0.2') => ({
  ...{ network: part.id, address, id: 'c'.repeat(12), name, project: '', aliases: [] },
})

describe('the Meta of networks that span hosts', () => {
  it('keeps the networks, and as many whole endpoints as fit', () => {
    const endpoints = Array.from({ length: 1000 }, (_, at) => endpoint(`web-${at}`, at % 2 ? '' : undefined))
    const meta = withEndpoints(networksMeta(announced), endpoints)
    assert.equal(metadataError({ ...meta, 'public-key': 'x' }), undefined)
    assert.deepEqual(readNetworks(meta), announced)
    const read = readEndpoints(meta)
    assert.ok(read.length > 700 && read.length < 1000, `${read.length}`)
    assert.deepEqual(read, endpoints.slice(0, read.length))
  })

  it('has no endpoint with an invalid name or address', () => {
    const meta = withEndpoints({}, [endpoint('$(x)'), endpoint('web', '-j'), endpoint('db')])
    assert.deepEqual(readEndpoints(meta), [endpoint('db')])
  })

  it('shows two networks of the same name apart if their IDs differ', () => {
    const hosts = [part, part, { ...part, id: 'd'.repeat(12) }].map((each, at) => ({
      host: `host${at + 1}`,
      meta: networksMeta({ ...announced, parts: [each] }),
    }))
    const groups = networkOverviews(hosts).map(({ hosts }) => `${hosts.map(({ host }) => host)}`)
    assert.deepEqual(groups.sort(), ['host1,host2', 'host3'])
  })
})
