import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { fakeHost, hostAddresses } from '../../../test/fake-host.ts'
import type { HostSystem } from '../host-system.ts'
import { advertiseAddress, oneAddress, reportAdvertiseAddress } from './agent-addresses.ts'
import { temporaryAddresses } from './host-addresses.ts'

const host = (...addresses: [name: string, address: string][]): HostSystem => ({
  ...fakeHost(),
  addresses: () => hostAddresses(addresses),
})

function one(given: string, machine: HostSystem): string {
  const errors: string[] = []
  const address = oneAddress('bind_addr', given, machine, errors)
  return errors.length > 0 ? errors.join('\n') : address
}

describe('addresses of this host', () => {
  const usual = host(
    ['eth0', 'fe80::1'],
    ['eth0', 'fd00::2'],
    ['eth0', '10.0.0.2'],
    ['wlan0', '169.254.7.7'],
    ['wlan0', '93.184.216.34'],
    ['tun0', 'fd00::9'],
  )

  for (const [template, expected] of [
    ['{{ GetPrivateIP }}', '10.0.0.2'],
    ['{{GetPrivateIP}}', '10.0.0.2'],
    ['{{ GetPublicIP }}', '93.184.216.34'],
    ['{{ GetInterfaceIP "eth0" }}', '10.0.0.2'],
    ['{{ GetInterfaceIP "tun0" }}', 'fd00::9'],
    ['[::1]', '::1'],
  ] as const) {
    it(`${template} is ${expected}`, () => assert.equal(one(template, usual), expected))
  }

  it('a template that finds nothing lists the addresses of the host; an unknown one lists the known templates', () => {
    const few = host(['eth0', '10.0.0.2'], ['eth1', '10.1.0.2'])
    const missing = one('{{ GetPublicIP }}', few)
    assertMentions(missing, 'bind_addr', '10.0.0.2', 'eth0', '10.1.0.2', 'eth1')
    matchSnapshot([missing, one('{{ GetPrivateIP }}', host())])
    for (const unknown of ['{{ GetNope }}', '{{ GetAllInterfaces }}', '{{ toString }}']) {
      assertMentions(one(unknown, few), '{{ GetPrivateIP }}', 'GetInterfaceIP "eth0"')
    }
    matchSnapshot(one('{{ GetNope }}', few))
    assert.match(one('10.0.0.1 10.0.0.2', few), /bind_addr cannot contain multiple addresses/)
  })

  it('bound to all, the one private address is advertised; several must be chosen from', () => {
    const advertised = (machine: HostSystem, bind = '0.0.0.0') => {
      const errors: string[] = []
      const address = advertiseAddress('', bind, machine, errors)
      return errors[0] ?? address
    }
    assert.equal(advertised(usual), '10.0.0.2')
    assert.equal(advertised(usual, '::'), '10.0.0.2')
    assert.equal(advertised(usual, '10.9.9.9'), '10.9.9.9')
    const several = advertised(host(['eth0', '10.0.0.2'], ['docker0', '172.17.0.1']))
    assertMentions(several, /^Multiple private IPv4 addresses found/, '10.0.0.2', '172.17.0.1', 'docker0')
    matchSnapshot(several)
    assert.match(advertised(host(['eth0', '93.184.216.34'])), /^No private IPv4 address found/)
  })

  it('without a private address that of a test network is advertised, then one that the host gave itself, then loopback', () => {
    const advertised = (...addresses: [name: string, address: string][]) => {
      const errors: string[] = []
      const address = advertiseAddress('', '0.0.0.0', host(...addresses), errors)
      return errors[0] ?? address
    }
    assert.equal(advertised(['eth0', '169.254.3.4'], ['eth1', '192.0.2.7']), '192.0.2.7')
    assert.equal(advertised(['eth0', 'fe80::1'], ['eth0', '169.254.3.4']), '169.254.3.4')
    assert.equal(advertised(['eth0', '198.18.0.1'], ['eth1', '10.0.0.2']), '10.0.0.2')
    assert.equal(advertised(['eth0', 'fe80::1']), '127.0.0.1')
    assertMentions(advertised(['eth0', '2a01:4f8::7']), /^No private IPv4 address found/, '2a01:4f8::7', 'eth0')
    assert.equal(
      advertised(['eth0', '169.254.3.4'], ['eth1', '169.254.3.5']),
      '169.254.3.4',
      'DHCP may be slow on both',
    )
    const onlyPublic = advertised(['eth0', '93.184.216.34'], ['dummy0', '169.254.25.10'])
    assertMentions(onlyPublic, /^No private IPv4 address found/, '93.184.216.34')
    assert.doesNotMatch(onlyPublic, /169\.254/)
    matchSnapshot(onlyPublic)
    assert.match(advertised(['eth0', '10.0.0.2'], ['eth1', '10.1.0.2']), /^Multiple private IPv4 addresses found/)
  })

  it('with IPv6 alone, an agent that listens on :: advertises the only address that lasts', () => {
    const temporary = '2a02:aaaa::9f3c'
    const advertised = (bind: string, ...addresses: string[]) => {
      const errors: string[] = []
      const machine = host(...['fe80::1', ...addresses].map((address): [string, string] => ['eth0', address]))
      const all = machine.addresses().map((each) => ({ ...each, isTemporary: each.address === temporary }))
      const address = advertiseAddress('', bind, { ...machine, addresses: () => all }, errors)
      return errors[0] ?? address
    }
    assert.equal(advertised('::', '2a02:aaaa::11'), '2a02:aaaa::11')
    assert.equal(advertised('::', temporary, 'fd12::11'), 'fd12::11')
    matchSnapshot(advertised('::', temporary))
    const several = advertised('::', temporary, 'fd12::11', '2a02:aaaa::11')
    assertMentions(several, 'fd12::11', '2a02:aaaa::11')
    matchSnapshot(several)
    assert.match(advertised('::', '93.184.216.34', '2a02:aaaa::11'), /^No private IPv4 address found/)
    assertMentions(advertised('0.0.0.0', '2a02:aaaa::11'), '-bind=::')
  })

  it('temporary IPv6 addresses are those that the kernel marks so', () => {
    const table = `2a02aaaa000000000000000000009f3c 02 40 00 01     eth0
2a02aaaa000000000000000000000011 02 40 00 00     eth0
fd120000000000000000000000000011 02 40 00 80     eth0
2a02aaaa00000000000000000000aaaa 02 40 00 21     eth0
`
    assert.deepEqual(temporaryAddresses(table), ['2a02:aaaa::9f3c', '2a02:aaaa::aaaa'])
  })

  it('an agent on a host with only loopback warns of the consequences', () => {
    const warnings: string[] = []
    reportAdvertiseAddress({ bind: '0.0.0.0', advertise: '127.0.0.1', host: host(), warnings, notes: [] })
    assert.equal(warnings.length, 1)
    matchSnapshot(warnings)
  })

  for (const [bind, advertise, expected] of [
    ['0.0.0.0', '10.0.0.2', 'nothing'],
    ['127.0.0.1', '127.0.0.1', 'nothing'],
    ['127.0.0.1', '127.0.0.9', 'nothing'],
    ['::', '10.0.0.2', 'nothing'],
    ['::', 'fd00::2', 'nothing'],
    ['0.0.0.0', '203.0.113.9', 'note'],
    ['0.0.0.0', '127.0.0.1', 'warning'],
    ['10.0.0.2', 'fd00::2', 'warning'],
    ['fd00::2', '10.0.0.2', 'warning'],
  ] as const) {
    it(`bound to ${bind} and advertised as ${advertise}: ${expected === 'nothing' ? 'no warning' : 'a warning or note'}`, () => {
      const [warnings, notes]: [string[], string[]] = [[], []]
      reportAdvertiseAddress({ bind, advertise, host: usual, warnings, notes })
      assert.deepEqual([warnings.length, notes.length], [Number(expected === 'warning'), Number(expected === 'note')])
      for (const message of [...warnings, ...notes]) matchSnapshot(message)
    })
  }
})
