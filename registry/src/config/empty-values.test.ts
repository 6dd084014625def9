import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { fakeHost } from '../../test/fake-host.ts'
import { configure } from './configure.ts'

const load = (file: object) =>
  configure(['-data-dir=/d', '-config-file=/a.json'], fakeHost({ '/a.json': JSON.stringify(file) }), false)

function configOf(file: object) {
  const result = load(file)
  return 'config' in result ? result.config : assert.fail(JSON.stringify(result))
}

describe('empty values that Consul accepts', () => {
  it('are ignored with a warning', () => {
    const empty = { retry_join: ['', '10.0.0.1', null], retry_interval: '0s', domain: '' }
    const { warnings, ...config } = configOf(empty)
    assert.deepEqual({ ...config, warnings: [] }, configOf({ retry_join: ['10.0.0.1'] }))
    matchSnapshot(warnings)
  })

  it('do not turn a restriction off', () => {
    assert.ok('errors' in load({ http_config: { allow_write_http_from: [''] } }))
  })

  it('let a check take its name from its ID', () => {
    for (const name of [undefined, null, '']) {
      const [check] = configOf({ check: { id: 'disk', name, ttl: '5s' } }).definitions.checks
      assert.deepEqual([check?.id, check?.name], ['disk', 'disk'])
    }
  })

  it('mean in a service what they mean to Consul', () => {
    const services = (fields: object) => configOf({ service: { name: 'web', ...fields } }).definitions.services
    assert.deepEqual(
      services({ tags: [null], meta: { a: null }, tagged_addresses: null, weights: { warning: 2 } }),
      services({ tags: [''], meta: { a: '' }, weights: { passing: 1, warning: 2 } }),
    )
  })
})

describe('a configuration entry in place of a configuration file', () => {
  it('gets a hint at "config write"', () => {
    matchSnapshot(load({ Kind: 'service-defaults', Name: 'web', Protocol: 'http' }))
  })
})
