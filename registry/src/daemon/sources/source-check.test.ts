import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { config, hostAddresses } from '../../../test/fake-host.ts'
import type { Channel } from '../../io/io.ts'
import { expectAllowList } from './agent-sources.ts'
import { dockerNetworks, dockerProxy } from './docker-proxy.ts'
import { SourceCheck } from './source-check.ts'

const channels: Channel[] = ['rpc', 'lan', 'wan']
const stranger = '198.51.100.9'
const member = '203.0.113.1'
const formerMember = '203.0.113.2'
const joinAddress = '203.0.113.3'
const gateway = '172.18.0.1'

function checkOf({ secured = [] as Channel[], httpBind = '0.0.0.0', advertise = member, isOpen = true } = {}) {
  const lines: string[] = []
  const clock = { now: 0 }
  const check = new SourceCheck({
    networks: ['192.0.2.0/24', '2001:db8:a::/48'],
    joinAddresses: [joinAddress],
    channels,
    proxy: dockerProxy(httpBind, advertise, gateway),
    authenticates: (channel) => secured.includes(channel),
    members: () => (isOpen ? { current: [member, '2001:DB8:0::1'], former: [formerMember] } : undefined),
    log: (_level, _area, message) => void lines.push(message),
    now: () => clock.now,
  })
  return { check, api: check.clients('api'), lines, clock }
}

describe('the check of sources', () => {
  it('admits private addresses, members and the allowed networks, in every notation', () => {
    const { api } = checkOf({ secured: channels })
    const local = ['127.0.0.1', '::1', '169.254.1.1', 'fe80::1%eth0', 'fd77::22', '::ffff:10.0.0.1']
    const inside = ['10.0.0.1', '172.31.255.255', '192.168.1.1', '100.64.0.0', '100.127.255.255']
    const known = [member, `::ffff:${member}`, '2001:db8::1', '192.0.2.255', '::ffff:192.0.2.1', '2001:db8:a:1::1']
    for (const address of [...local, ...inside, ...known]) assert.equal(api.admits(address), true, address)
  })

  it('refuses the addresses next to those', () => {
    const { api } = checkOf()
    for (const address of [
      `::ffff:${stranger}`,
      '172.32.0.1',
      '100.128.0.0',
      '192.0.3.0',
      '2001:db8::2',
      '2001:db8:b::1',
    ])
      assert.equal(api.admits(address), false, address)
  })

  it('admits former members and join addresses only until the cluster is secured', () => {
    for (const address of [formerMember, joinAddress]) {
      assert.equal(checkOf().check.peers.admits('lan', address), true)
      assert.equal(checkOf().api.admits(address), true)
      assert.equal(checkOf({ secured: channels }).api.admits(address), false)
    }
  })

  it('leaves a cluster port to its certificates or key, and still checks the other ports', () => {
    const { peers } = checkOf({ secured: ['lan', 'wan'] }).check
    assert.equal(peers.admits('lan', stranger), true)
    assert.equal(peers.admits('rpc', stranger), false)
  })

  it("trusts Docker's gateway unless a port is published on IPv6 towards the internet", () => {
    for (const httpBind of ['0.0.0.0', member, '[::1]', '[fd77::22]'])
      assert.equal(checkOf({ httpBind }).api.admits(gateway), true, httpBind)
    for (const httpBind of ['[::]', '::', '[2001:db8::1]']) {
      const { check, api } = checkOf({ httpBind })
      assert.equal(api.admits(gateway), false, httpBind)
      assert.equal(check.clients('command line').admits(gateway), true, httpBind)
    }
    assert.equal(checkOf({ advertise: '2001:db8::1' }).check.peers.admits('lan', gateway), false)
  })

  it("counts Docker's networks as local, but not the provider's network of the host", () => {
    const inContainer = hostAddresses([['eth0', '172.80.1.2/24']])
    assert.deepEqual(dockerNetworks('0.0.0.0', inContainer), ['127.0.0.1/8', '172.80.1.2/24'])
    const onHost = hostAddresses([
      ['eth0', '203.0.113.1/24'],
      ['br-wan', '198.51.100.1/24'],
      ['docker0', '172.80.0.1/24'],
      ['br-0123456789ab', '172.80.1.1/24'],
    ])
    assert.deepEqual(dockerNetworks(undefined, onHost), ['172.80.0.1/24', '172.80.1.1/24', '192.88.99.248/29'])
  })

  it('logs a source once, and a flood at a limited rate', () => {
    const { check, api, lines, clock } = checkOf()
    api.refuse(stranger)
    check.peers.refuse(`::ffff:${stranger}`)
    assert.equal(lines.length, 1)
    assertMentions(lines, stranger, 'ALLOW_FROM', '-allow-from')
    for (let last = 0; last < 200; last++) api.refuse(`198.18.0.${last}`)
    assert.equal(lines.length, 20)
    clock.now = 60_000
    api.refuse('198.18.0.199')
    assert.equal(lines.length, 21)
  })

  it('blames no peer before the agent knows its members', () => {
    const { check, lines } = checkOf({ isOpen: false })
    assert.equal(check.peers.admits('lan', member), false)
    assert.equal(check.peers.refuse(member), undefined)
    assert.deepEqual(lines, [])
  })
})

describe('a new agent that is not secured', () => {
  const start = (flags: string) => () => expectAllowList(config(`-data-dir=/nonexistent ${flags}`))

  it('needs an allow list on a public address', () => {
    const flags = `-allow-from=private -advertise=${member} -retry-join=${joinAddress}:8301 -retry-join=example.com`
    assert.throws(start(flags), /\nALLOW_FROM=203\.0\.113\.1,203\.0\.113\.3$/)
  })

  it('starts with an allow list, on a private address, or without the check', () => {
    assert.doesNotThrow(start(`-allow-from=${joinAddress} -advertise=${member}`))
    assert.doesNotThrow(start('-allow-from=private'))
    assert.doesNotThrow(start(`-advertise=${member}`))
  })
})
