import assert from 'node:assert/strict'
import { publicApi, publicDatabases } from './public-ports.ts'

describe('the public ports of a host', () => {
  it('include the HTTP API if HTTP_BIND covers a public address', () => {
    const at = (bind: string, ...addresses: string[]) =>
      publicApi(bind, ['127.0.0.1', ...addresses], 'bridge')[0]?.subject
    assert.equal(at('0.0.0.0', '100.64.0.1', '203.0.113.10'), '203.0.113.10')
    assert.equal(at('100.64.0.1', '100.64.0.1', '203.0.113.10'), undefined)
    assert.equal(at('0.0.0.0', '192.168.1.10', '2001:db8::1'), undefined)
    assert.equal(at('[::]', '192.168.1.10', '2001:db8::1'), '2001:db8::1')
    assert.equal(at('', '203.0.113.10'), undefined)
  })

  it('include a database at any host port, unless it is bound to a private address', () => {
    const container = (name: string, PrivatePort: number, IP?: string) => ({
      Names: [`/${name}`],
      Ports: [{ PrivatePort, ...(IP && { IP, PublicPort: 15_000 }) }],
    })
    const found = publicDatabases(
      [
        container('db', 5432, '0.0.0.0'),
        container('inside', 5432, '10.210.1.1'),
        container('unpublished', 6379),
        container('web', 80, '0.0.0.0'),
        { Names: ['/none'], Ports: null },
      ],
      ['203.0.113.10'],
    )
    assert.deepEqual(
      found.map(({ facts }) => facts),
      [{ container: 'db', hostPort: '15000', containerPort: '5432', network: 'bridge' }],
    )
  })

  it("include a database in the host's network, but only on a public host", () => {
    const cache = { Names: ['/cache'], Image: 'redis:7', HostConfig: { NetworkMode: 'host' }, Ports: [] }
    assert.deepEqual(publicDatabases([cache], ['203.0.113.10'])[0]?.facts?.network, 'host')
    assert.deepEqual(publicDatabases([cache], ['192.168.1.10']), [])
  })
})
