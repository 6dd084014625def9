import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { config, errors } from '../../test/fake-host.ts'

describe('-allow-from', () => {
  const networksOf = (...values: string[]) =>
    config(['-data-dir=/d', ...values.map((value) => `-allow-from=${value}`)]).allowFrom

  it('is off by default, and on without networks for `private` or an empty value', () => {
    assert.equal(networksOf(), undefined)
    assert.deepEqual(networksOf('private '), [])
    assert.deepEqual(networksOf(''), [])
  })

  it('takes addresses and networks of both families, separated by blanks or commas', () => {
    assert.deepEqual(networksOf('private 203.0.113.7, 198.51.100.0/24', '[2001:db8::1],2001:db8:1::/48'), [
      '203.0.113.7/32',
      '198.51.100.0/24',
      '2001:db8::1/128',
      '2001:db8:1::/48',
    ])
  })

  it('names each entry that is no address or network', () => {
    for (const entry of ['example.com', '203.0.113.7/33', '203.0.113.7/', '203.0.113', '203.0.113.7:8500', '::/129'])
      assertMentions(errors(['-data-dir=/d', `-allow-from=192.0.2.1 ${entry}`]), 'ALLOW_FROM', `"${entry}"`)
  })
})

describe('the cluster ports without -bind', () => {
  const boundBy = (flags: string) => {
    const { bind, listen } = config(`-data-dir=/d -server${flags}`)
    return { rpc: bind, lan: listen.serfLan, wan: listen.serfWan }
  }
  const allAt = (address: string) => ({ rpc: address, lan: address, wan: address })

  it('listen at the advertised address', () => {
    assert.deepEqual(boundBy(''), allAt('10.0.77.22'))
    assert.deepEqual(boundBy(' -advertise=127.0.0.2'), allAt('127.0.0.2'))
  })

  it('listen on all addresses behind NAT, or on request', () => {
    assert.deepEqual(boundBy(' -advertise=203.0.113.7'), allAt('0.0.0.0'))
    assert.deepEqual(boundBy(' -bind=0.0.0.0'), allAt('0.0.0.0'))
  })

  it('stay reachable at another address for other datacenters', () => {
    assert.deepEqual(boundBy(' -advertise-wan=203.0.113.7'), { rpc: '0.0.0.0', lan: '10.0.77.22', wan: '0.0.0.0' })
  })
})
