import assert from 'node:assert/strict'
import type { Protocol } from '../docker/container.ts'
import { metadataOf, splitList } from './metadata.ts'

const of = (port: number, env: string[], labels: Record<string, string> = {}, protocol: Protocol = 'tcp') =>
  Object.fromEntries(metadataOf({ env, labels }, { containerPort: port, protocol }).values)

describe('metadataOf', () => {
  it('takes what begins with SERVICE_ in upper case, keys in lower case, values up to the end', () => {
    assert.deepEqual(of(80, ['SERVICE_NAME=web', 'SERVICE_Url=a=b', 'service_tags=x', 'PATH=/bin', 'SERVICE_LONELY']), {
      name: 'web',
      url: 'a=b',
    })
  })

  it('what is said for the port counts more than what is said for all, whichever comes first', () => {
    assert.deepEqual(of(80, ['SERVICE_80_NAME=web', 'SERVICE_NAME=all']), { name: 'web' })
    assert.deepEqual(of(80, ['SERVICE_NAME=all', 'SERVICE_80_NAME=web']), { name: 'web' })
    assert.deepEqual(of(443, ['SERVICE_NAME=all', 'SERVICE_80_NAME=web']), { name: 'all' })
  })

  it('compares ports as they are written', () => {
    assert.deepEqual(of(80, ['SERVICE_080_NAME=web']), {})
  })

  it('a label wins over the environment', () => {
    assert.deepEqual(of(80, ['SERVICE_NAME=env'], { SERVICE_NAME: 'label', service_name: 'no' }), { name: 'label' })
    assert.deepEqual(of(80, ['SERVICE_80_NAME=env'], { SERVICE_NAME: 'label' }), { name: 'env' })
  })

  it('may be about one protocol of a port, or about a range; the narrower word counts', () => {
    const env = ['SERVICE_53_UDP_NAME=dns', 'SERVICE_53_NAME=zone', 'SERVICE_50-60_TAGS=a', 'SERVICE_53_TAGS=b']
    assert.deepEqual(of(53, env), { name: 'zone', tags: 'b' })
    assert.deepEqual(of(53, env, {}, 'udp'), { name: 'dns', tags: 'b' })
    assert.deepEqual([of(50, env), of(60, env), of(61, env)], [{ tags: 'a' }, { tags: 'a' }, {}])
  })

  it('begins with another prefix where one was chosen; one with dots has them between words, too', () => {
    const labels = { 'com.example.80.check.http': '/', 'com.example.name': 'web', SERVICE_NAME: 'no' }
    const { values, ofPort } = metadataOf({ env: [], labels }, { containerPort: 80, protocol: 'tcp' }, 'com.example.')
    assert.deepEqual(Object.fromEntries(values), { check_http: '/', name: 'web' })
    assert.deepEqual([...ofPort], ['check_http'])
  })

  it('an empty value for the port takes back what is said for all', () => {
    assert.deepEqual(of(80, ['SERVICE_IGNORE=1', 'SERVICE_80_IGNORE=']), { ignore: '' })
  })
})

describe('listOf', () => {
  it('splits at commas that have no backslash, in order, without empty items', () => {
    assert.deepEqual(splitList('a,b\\,c,,d'), ['a', 'b,c', 'd'])
    assert.deepEqual(splitList(''), [])
    assert.deepEqual(splitList('a, b'), ['a', 'b'])
  })
})
