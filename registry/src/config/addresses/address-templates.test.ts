import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { hostAddresses } from '../../../test/fake-host.ts'
import { expandTemplates } from './address-templates.ts'

const addresses = hostAddresses([
  ['lo', '::1/128'],
  ['eth7', '10.1.2.3/16'],
  ['eth7', '10.1.2.50/32'],
  ['eth7', 'fd00::7/64'],
  ['docker7', '172.17.0.1/12'],
  ['pub7', '93.184.216.34/24'],
  ['pub7', '2a01:4f8::7/64'],
]).map((at) => ({ ...at, isDefault: at.interface === 'eth7' }))
const fill = (text: string) => expandTemplates(text, addresses)

/** The results of Consul 1.8.7 for these templates on a host with these addresses. */
const recorded: [template: string, found: string][] = [
  ['{{ GetPrivateIP }}', '10.1.2.3'],
  ['{{ GetPrivateIPs }}', '172.17.0.1 10.1.2.3 10.1.2.50 fd00::7'],
  ['{{ GetPublicIP }}', '93.184.216.34'],
  ['{{ GetPublicIPs }}', '93.184.216.34 2a01:4f8::7'],
  ['{{ GetInterfaceIP "eth7" }}', '10.1.2.3'],
  ['{{ GetInterfaceIPs "eth7" }}', '10.1.2.3 10.1.2.50 fd00::7'],
  ['{{ GetInterfaceIPs "lo" }}', '127.0.0.1 ::1'],
  ['{{ GetPrivateInterfaces | include "network" "10.0.0.0/8" | attr "address" }}', '10.1.2.3'],
  ['{{ GetPrivateInterfaces | join "address" " " }}', '10.1.2.3 10.1.2.50 fd00::7 172.17.0.1'],
  ['{{ GetPublicInterfaces | join "address" " " }}', '93.184.216.34 2a01:4f8::7'],
  ['{{ GetDefaultInterfaces | join "address" " " }}', '10.1.2.3 10.1.2.50 fd00::7'],
  [
    '{{ GetAllInterfaces | join "address" " " }}',
    '127.0.0.1 ::1 10.1.2.3 10.1.2.50 fd00::7 172.17.0.1 93.184.216.34 2a01:4f8::7',
  ],
  ['{{ GetAllInterfaces | include "name" "^docker" | include "type" "ipv4" | join "address" " " }}', '172.17.0.1'],
  ['{{ GetAllInterfaces | include "flags" "loopback" | join "address" " " }}', '127.0.0.1 ::1'],
  [
    '{{ GetAllInterfaces | include "flags" "forwardable|up" | join "address" " " }}',
    '127.0.0.1 ::1 10.1.2.3 10.1.2.50 fd00::7 172.17.0.1 93.184.216.34 2a01:4f8::7',
  ],
  [
    '{{ GetAllInterfaces | exclude "flags" "loopback" | exclude "type" "ipv6" | join "address" " " }}',
    '10.1.2.3 10.1.2.50 172.17.0.1 93.184.216.34',
  ],
  ['{{ GetAllInterfaces | include "rfc" "1918|6598" | join "address" " " }}', '10.1.2.3 10.1.2.50 172.17.0.1'],
  ['{{ GetAllInterfaces | exclude "rfc" "6890" | join "address" " " }}', '93.184.216.34 2a01:4f8::7'],
  ['{{ GetAllInterfaces | include "size" "24" | join "address" " " }}', '93.184.216.34'],
  ['{{ GetAllInterfaces | include "address" `^10\\.` | join "address" " " }}', '10.1.2.3 10.1.2.50'],
  ['{{ GetAllInterfaces | include "network" "10.1.2.0/24" | join "address" " " }}', '10.1.2.50'],
  [
    '{{ GetAllInterfaces | include "type" "ipv4" | sort "-address" | join "address" " " }}',
    '172.17.0.1 127.0.0.1 93.184.216.34 10.1.2.50 10.1.2.3',
  ],
  [
    '{{ GetAllInterfaces | include "type" "ipv4" | sort "size,address" | join "address" " " }}',
    '127.0.0.1 172.17.0.1 10.1.2.3 93.184.216.34 10.1.2.50',
  ],
  [
    '{{ GetAllInterfaces | include "type" "ipv4" | sort "default,-size" | join "address" " " }}',
    '10.1.2.50 10.1.2.3 93.184.216.34 172.17.0.1 127.0.0.1',
  ],
  [
    '{{ GetAllInterfaces | include "type" "ipv4" | sort "name" | unique "name" | join "address" " " }}',
    '172.17.0.1 10.1.2.3 127.0.0.1 93.184.216.34',
  ],
  [
    '{{ GetAllInterfaces | include "type" "ipv4" | sort "private,address" | limit 2 | join "address" " " }}',
    '10.1.2.3 10.1.2.50',
  ],
  [
    '{{ GetAllInterfaces | include "type" "ipv4" | sort "address" | offset 1 | join "address" " " }}',
    '10.1.2.50 93.184.216.34 127.0.0.1 172.17.0.1',
  ],
  ['{{ GetAllInterfaces | include "type" "ipv4" | sort "address" | offset -1 | join "address" " " }}', '172.17.0.1'],
  ['{{ GetInterfaceIP "eth7" }} {{ GetInterfaceIP "nope" }} 127.0.0.1', '10.1.2.3 127.0.0.1'],
  ['{{ GetPrivateInterfaces | attr "network" }}', '10.1.0.0'],
  ['{{ GetPrivateInterfaces | attr "first_usable" }}', '10.1.0.1'],
  ['{{ GetPrivateInterfaces | attr "last_usable" }}', '10.1.255.254'],
  ['{{ GetPrivateInterfaces | attr "broadcast" }}', '10.1.255.255'],
  ['{{ GetPrivateInterfaces | math "address" "+5" | attr "address" }}', '10.1.2.8'],
  ['{{ GetPrivateInterfaces | math "network" "+5" | attr "address" }}', '10.1.0.5'],
  ['{{ GetPrivateInterfaces | math "network" "-2" | attr "address" }}', '10.1.255.254'],
  ['{{ attr "address" (GetPrivateInterfaces) }}', '10.1.2.3'],
  ['{{ . | include "name" "eth7" | attr "address" }}', '10.1.2.3'],
  ['{{- GetPrivateIP -}}', '10.1.2.3'],
  [
    '{{ GetAllInterfaces | include "name" "eth|pub" | include "type" "ipv4" | join "address" " " }}',
    '10.1.2.3 10.1.2.50 93.184.216.34',
  ],
]

describe('templates of addresses', () => {
  for (const [template, found] of recorded) {
    it(`${template} finds what it finds in Consul`, () => assert.equal(fill(template).replaceAll(/\s+/g, ' '), found))
  }

  it('find the address of loopback, too, which Consul leaves out without a word', () => {
    assert.equal(fill('{{ GetInterfaceIP "lo" }}'), '127.0.0.1')
  })

  it('take an interface by its whole name first: eth1 is not eth10', () => {
    const two = hostAddresses([
      ['eth10', '10.0.0.10'],
      ['eth1', '10.0.0.1'],
    ])
    assert.equal(expandTemplates('{{ GetInterfaceIP "eth1" }}', two), '10.0.0.1')
    assert.equal(expandTemplates('{{ GetInterfaceIP "^eth1" }}', two), '10.0.0.10')
  })

  it('take an address that is kept for tests for a public one where there is no other', () => {
    for (const address of ['198.18.0.1', '203.0.113.9', '2001:db8::9']) {
      const host = hostAddresses([
        ['eth0', '10.0.0.2'],
        ['eth1', address],
      ])
      assert.equal(expandTemplates('{{ GetPublicIP }}', host), address)
    }
  })

  it('prefer the default route, then the first interface: the network of Docker is mostly the largest', () => {
    const host = hostAddresses([
      ['eth0', '10.0.0.2/24'],
      ['docker0', '172.17.0.1/16'],
    ])
    assert.equal(expandTemplates('{{ GetPrivateIP }}', host), '10.0.0.2')
    const routed = host.map((at) => ({ ...at, isDefault: at.interface === 'docker0' }))
    assert.equal(expandTemplates('{{ GetPrivateIP }}', routed), '172.17.0.1')
  })

  for (const template of [
    '{{ GetPrivateAddress }}',
    '{{ GetAllInterfaces }}',
    '{{ GetInterfaceIP }}',
    '{{ GetPrivateIP | attr "address" }}',
    '{{ GetAllInterfaces | include "colour" "red" | attr "address" }}',
    '{{ GetAllInterfaces | include "type" "ipv5" | attr "address" }}',
    '{{ GetAllInterfaces | include "name" "(" | attr "address" }}',
    '{{ GetAllInterfaces | include "network" "10.0.0.0/99" | attr "address" }}',
    '{{ GetAllInterfaces | sort "colour" | attr "address" }}',
    '{{ GetAllInterfaces | attr "colour" }}',
    '{{ with GetPrivateIP }}',
    '{{ (GetPrivateIP }}',
    '{{ GetPrivateIP ) }}',
    '{{ }}',
  ]) {
    it(`${template} is refused with what was expected`, () => {
      assert.throws(
        () => fill(template),
        (error: Error) => error.name === 'BadRequest' && matchSnapshot(error.message),
      )
    })
  }
})
