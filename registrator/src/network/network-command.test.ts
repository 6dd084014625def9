import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { type NetworkOptions, networkUsage, parseNetworkOptions } from './network-command.ts'

const parse = (line: string, env = {}) => parseNetworkOptions(line.split(' '), env)
const defaults = {
  ...{ action: 'run', registry: 'consul://x', port: 51820, listenerPort: 8656, mtu: 1420, dns: undefined },
  ...{ key: '/data/network/private-key', tokenFile: undefined, projects: [] },
  ...{ tunnel: undefined, timeout: 10_000, needsAll: false },
}

describe('the options of "registrator network"', () => {
  it('have defaults', () => {
    assert.deepEqual(parse('consul://x'), defaults)
  })

  it('take one or two dashes, and the value after an equals sign or a space', () => {
    const values = { port: 7, mtu: 1300, dns: '172.17.0.1:53', key: '/k', 'token-file': '/t', projects: 'a,b' }
    const expected = { ...defaults, port: 7, mtu: 1300, dns: values.dns, key: '/k', tokenFile: '/t' }
    for (const dashes of ['-', '--']) {
      for (const separator of ['=', ' ']) {
        const flags = Object.entries(values).map(([name, value]) => `${dashes}${name}${separator}${value}`)
        assert.deepEqual(parse(`${flags.join(' ')} consul://x`), { ...expected, projects: ['a', 'b'] })
      }
    }
  })

  it('may stand before, between and after the other arguments', () => {
    for (const line of [
      '-port 7 remove consul://x',
      'remove -port 7 consul://x',
      'remove consul://x -port 7',
      'remove -port 7 -- consul://x',
    ]) {
      assert.deepEqual(parse(line), { ...defaults, action: 'remove', port: 7 })
    }
  })

  it('override NETWORK_LISTENER_PORT, which may be empty', () => {
    const env = { NETWORK_LISTENER_PORT: '9000' }
    assert.deepEqual(parse('consul://x', env), { ...defaults, listenerPort: 9000 })
    assert.deepEqual(parse('-listener-port 7 consul://x', env), { ...defaults, listenerPort: 7 })
    assert.deepEqual(parse('consul://x', { NETWORK_LISTENER_PORT: '' }), defaults)
  })

  it('override NETWORK_PROJECTS, also with an empty value', () => {
    assert.deepEqual(parse('-projects= consul://x', { NETWORK_PROJECTS: 'blog' }), defaults)
  })

  it('include the actions for the installer', () => {
    for (const action of ['key', 'prepare']) assert.deepEqual(parse(`${action} consul://x`), { ...defaults, action })
    const waiting = { action: 'await-peers', timeout: 90_000, needsAll: true }
    assert.deepEqual(parse('await-peers -timeout=1m30s -all consul://x'), { ...defaults, ...waiting })
    for (const line of ['await-peers -timeout=10 consul://x', 'await-peers -timeout=0s consul://x', '-all consul://x'])
      assert.throws(() => parse(line), matchSnapshot)
  })

  it('take the tunnel and its endpoint from the environment', () => {
    const tunnelOf = (NETWORK_TUNNEL: string, NETWORK_ENDPOINT: string) =>
      (parse('consul://x', { NETWORK_TUNNEL, NETWORK_ENDPOINT }) as NetworkOptions).tunnel
    assert.deepEqual(
      [tunnelOf('', ''), tunnelOf('no', ''), tunnelOf('yes', '')],
      [undefined, undefined, { endpoint: undefined }],
    )
    for (const endpoint of ['198.51.100.7:4500', '[2001:db8::7]:51820'])
      assert.deepEqual(tunnelOf('yes', endpoint), { endpoint })
    for (const endpoint of [
      '198.51.100.7',
      '198.51.100.7:0',
      '198.51.100.7:65536',
      '2001:db8::7:51820',
      '10.211.3.1:51820',
    ])
      assert.throws(
        () => tunnelOf('yes', endpoint),
        (error: Error) => error.message.includes(`"${endpoint}"`),
      )
    assert.throws(() => tunnelOf('yes', 'vps.example.com:51820'), matchSnapshot)
    assert.throws(() => tunnelOf('true', ''), matchSnapshot)
    assert.throws(() => tunnelOf('', '198.51.100.7:4500'), matchSnapshot)
  })

  it('include -help, and all that the help lists', () => {
    for (const line of ['-help', '--help', 'remove -help']) assert.equal(parse(line), 'help')
    for (const [, name] of networkUsage.matchAll(/^ {2}(-\S+)/gm)) assert.equal(parse(`${name}=true -help`), 'help')
  })

  it('are rejected if they are unknown, have no value or have an invalid value', () => {
    for (const line of [
      '-prot=7 consul://x',
      'consul://x -port',
      '-mtu=9 consul://x',
      'remove',
      '-listener-port=0 consul://x',
    ]) {
      assert.throws(() => parse(line), matchSnapshot)
    }
  })
})
